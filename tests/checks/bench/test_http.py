"""`learnetcd bench http` measures real servers; here ours alone, and only for a moment."""

from argparse import Namespace
from collections.abc import Iterator
from pathlib import Path

import pytest

from learnetcd.checks.bench import http, lock, proxy, servers, watchers
from learnetcd.checks.bench.figure import require_responses
from learnetcd.checks.bench.servers import Server, measure_rate, running_server
from learnetcd.checks.bench.v3_keys import measure_many_v3_keys
from learnetcd.errors import UserError
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.recovery import recover
from learnetcd.etcd.store_v3 import Mvcc


@pytest.fixture(scope="module")
def ours(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with running_server("learnetcd", tmp_path_factory.mktemp("bench") / "data") as server:
        yield server


@pytest.mark.parametrize("method", ["PUT", "GET", "Put", "Range"])
def test_response_rate_and_cpu_cost_are_measured(ours: Server, method: str):
    seconds = 1.0 if method.upper() == "PUT" else 0.3  # one slow fsync must not fill the round
    measured = measure_rate(ours, method, seconds, 4)
    assert measured.per_second > 10
    assert measured.cpu_us > 1


def test_notified_watchers_are_counted(ours: Server, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(watchers, "WATCHERS", 200)
    figures = list(watchers.measure_watchers(ours, ours))
    assert len(figures) == 2 * 2 * 2
    for memory, notified in zip(figures[::2], figures[1::2], strict=True):
        assert memory.value.endswith(" KiB")
        assert (notified.value, notified.missed_goal) == ("200", "")


def test_puts_are_measured_while_watchers_leave(ours: Server, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(watchers, "WATCHERS", 200)
    figure = watchers.measure_disconnection(ours, ours)
    assert figure.value.endswith(" s")
    assert "etcd" in figure.details


def test_lock_handovers_are_measured(ours: Server, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(lock, "ROUNDS", 2)
    monkeypatch.setattr(lock, "ROUND_S", 1.0)
    assert float(lock.measure_lock(ours, ours).value.removesuffix(" x")) > 0


def test_proxy_throughput_is_compared_with_direct_requests(
    ours: Server, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setattr(proxy, "ROUNDS", 3)  # the median ignores one disturbed round
    monkeypatch.setattr(proxy, "ROUND_S", 0.2)
    figure = proxy.measure_proxy(ours, ours, tmp_path)
    assert 0 < float(figure.value.removesuffix(" x")) < 2
    assert (tmp_path / "our-proxy" / "proxy" / "cluster").exists()


def test_the_cost_of_tls_is_measured(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setitem(servers.PROGRAMS, "etcd", servers.PROGRAMS["learnetcd"])
    monkeypatch.setattr(http, "TLS_ROUNDS", 1)
    monkeypatch.setattr(http, "TLS_ROUND_S", 0.2)
    figure = http.measure_tls_cost(tmp_path)
    assert figure.value.endswith(" x")
    assert "times as fast without TLS" in figure.details


def test_a_server_starts_on_the_log_that_is_measured(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setattr(http, "ENTRIES", 300)
    figure = http.measure_long_log_startup(tmp_path)
    assert figure.name == "Start with a log of 300 writes"


def test_a_server_starts_with_the_v3_keys_that_are_measured(tmp_path: Path):
    start, memory = measure_many_v3_keys(tmp_path, 300)
    assert start.name == "Start with 300 v3 keys"
    assert memory.value.endswith(" bytes")
    store = recover(RealFiles(), Directory(str(tmp_path / "many"))).stored.snapshot.v3
    assert isinstance(store, Mvcc)
    assert store.revision == 301


def test_a_missing_etcd_is_reported_with_the_install_command(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(servers, "etcd_has_v2", lambda: False)
    with pytest.raises(UserError, match="apt-get install etcd-server"):
        http.run(Namespace(writes=0))


def test_a_server_that_ends_by_itself_is_noticed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setitem(servers.PROGRAMS, "learnetcd", ("false",))
    with (
        pytest.raises(AssertionError, match="ended by itself"),
        running_server("learnetcd", tmp_path / "x"),
    ):
        pass


def test_zero_completed_requests_is_an_error():
    assert require_responses(3, 0.5) == 3
    with pytest.raises(UserError, match=r"No request completed within 0\.5 s"):
        require_responses(0, 0.5)
