"""Verbs of the v3 API that write many keys: mirrors and checks."""

import http.client
import subprocess
import threading
from functools import partial

import pytest

from learnetcd.etcd.etcdctl.v3.commands import check
from tests.etcd.etcdctl.running import CTL, UNREACHABLE_URL, environment, interrupt, run
from tests.support.waiting import TIMEOUT_S, wait_until


@pytest.fixture
def url(our_cluster):
    url = our_cluster.clients[0]
    ctl(url, "del", "--prefix", "")
    return url


def ctl(url, *args):
    return run("--endpoints", url, *args, ETCDCTL_API="3")


def wait_for_keys(url, prefix, *lines):
    """Whether these are the keys and values below a prefix, at last."""
    found = partial(ctl, url, "get", "--prefix", prefix)
    return wait_until(lambda: found().out.split() == [*lines], found)


def test_a_mirror_has_all_keys_and_follows_each_change(url):
    """Here into the same cluster, below another prefix."""
    ctl(url, "put", "a/1", "one")
    ctl(url, "put", "b", "not below a/")
    args = ["make-mirror", "--prefix=a/", "--dest-prefix=copy/", url]
    mirror = subprocess.Popen([*CTL, "--endpoints", url, *args], env=environment(ETCDCTL_API="3"))
    try:
        assert wait_for_keys(url, "copy/", "copy/1", "one")
        ctl(url, "put", "a/2", "two")
        assert wait_for_keys(url, "copy/", "copy/1", "one", "copy/2", "two")
        ctl(url, "del", "a/1")
        assert wait_for_keys(url, "copy/", "copy/2", "two")
    finally:
        interrupt(mirror)
    assert mirror.returncode == 130


def test_ctrl_c_is_not_lost_while_a_response_is_closed(url, monkeypatch):
    close = http.client.HTTPResponse.close

    def close_and_interrupt(response):
        close(response)
        raise KeyboardInterrupt

    monkeypatch.setattr(http.client.HTTPResponse, "close", close_and_interrupt)
    assert ctl(url, "put", "a", "1").code == 130


def test_mirror_rejects_conflicting_destination_prefix_flags(url):
    result = ctl(url, "make-mirror", "--dest-prefix=x", "--no-dest-prefix", url)
    assert result.code == 128
    assert "choose one" in result.err


def test_a_mirror_that_fails_stops_reporting_its_progress():
    assert ctl(UNREACHABLE_URL, "make-mirror", UNREACHABLE_URL).code != 0
    reporters = [thread for thread in threading.enumerate() if "report_progress" in thread.name]
    for thread in reporters:
        thread.join(TIMEOUT_S)
    assert not any(thread.is_alive() for thread in reporters)


@pytest.fixture
def small_loads(monkeypatch):
    monkeypatch.setattr(check, "SECONDS", 1)
    monkeypatch.setattr(check, "PAIRS", {"s": 100})
    monkeypatch.setattr(check, "MAX_LATENCY_S", TIMEOUT_S)
    monkeypatch.setattr(check, "MAX_DEVIATION_S", TIMEOUT_S)
    monkeypatch.setattr(check, "MIN_THROUGHPUT_RATIO", 0)


@pytest.mark.usefixtures("small_loads")
def test_check_prints_its_results_and_leaves_no_keys(url, monkeypatch):
    result = ctl(url, "check", "perf", "--auto-compact")
    assert result.code == 0
    assert [line.split()[0] for line in result.out.splitlines()] == [
        *["PASS:"] * 3,
        "PASS",
        "Compacted",
    ]
    monkeypatch.setattr(check, "MAX_LATENCY_S", 0)
    result = ctl(url, "check", "perf")
    assert result.code == 1
    assert "FAIL: Slowest request took " in result.out
    result = ctl(url, "check", "datascale")
    assert result.code == 0
    assert "[100 key-value pairs, 1024 bytes per key-value" in result.out
    assert ctl(url, "get", "--prefix", "").out == ""


def test_check_rejects_a_used_prefix_or_an_unsupported_load(url):
    ctl(url, "put", "/etcdctl-check-perf/mine", "1")
    for args, code, message in (
        (["perf"], 3, 'prefix "/etcdctl-check-perf/" has keys'),
        (["perf", "--load=huge"], 4, "unknown load option huge"),
        (["perf", "--load=xLarge"], 4, "for larger loads use etcdctl"),
    ):
        result = ctl(url, "check", *args)
        assert (result.code, message in result.err) == (code, True)
