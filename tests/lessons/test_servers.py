"""Commands of a learner start real servers and repair real files; all ends with the exercise."""

from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd_lessons.checks.server_commands import filter_lines
from learnetcd_lessons.checks.servers import Servers, SetupError


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("touch x", "A command must begin with 'learnetcd serve', .*; found 'touch x'"),
        ("learnetcd ctl --endpoints x get y", "Use local endpoints"),
        ("etcdctl get y --endpoints=localhost", "Use local endpoints"),
        ("etcdctl get y --endpoints", "Use local endpoints"),
        ("export ETCDCTL_ENDPOINTS=127.0.0.1:1,127.0.0.2:1\netcdctl get y", "Use local endpoints"),
        ("etcdctl get y --discovery-srv=x", "--discovery-srv is not allowed"),
        ("ETCD_NAME=m1 learnetcd serve", "The only variables .*; found ETCD_NAME"),
        ("ETCDCTL_API=4 etcdctl get y", "must be 2 or 3"),
        ("etcdctl compaction $(etcdctl get y)", "there is no shell"),
        ("stop m1; touch x", "A command must begin with"),
        ("etcdctl", "A command must begin with"),
        ("etcdctl make-mirror x", "A command must begin with"),
        ("ETCDCTL_API=3 etcdctl snapshot save /x", "Use a relative path"),
        ("learnetcd serve --name 'm1", "Cannot parse .*: No closing quotation"),
        (
            "learnetcd serve --listen-client-urls http://127.0.0.2:1",
            "Use a local address",
        ),
        ("learnetcd ctl member add m2 127.0.0.2:2380", "Use a local address"),
        ("learnetcd serve --discovery http://127.0.0.1:1/x", "not allowed in this exercise"),
        ("learnetcd serve --data-dir=/x", "Use a relative path"),
        ("cp ../x y", "Use a relative path"),
        ("learnetcd serve --no-such-flag", "There is no flag --no-such-flag"),
        ("stop m1\n" * 21, "at most 20 commands; found 21"),
    ],
)
def test_an_invalid_or_nonlocal_command_is_rejected(text: str, expected: str):
    with pytest.raises(UserError, match=expected):
        Servers(text)


def test_a_server_gets_free_ports_and_ends_with_the_block():
    with Servers("# one\nlearnetcd serve --name m1") as servers:
        url = servers.running[0].url
        assert url != "http://127.0.0.1:2379"
        action = servers.wait(lambda: str(servers.request(0, "/v2/keys/x", "1")["action"]))
        assert action == "set"
    with pytest.raises(OSError, match="refused"):
        servers.request(0, "/version")


def test_a_server_that_exits_during_a_check_is_named_instead_of_the_lost_quorum(monkeypatch):
    monkeypatch.setattr("learnetcd_lessons.checks.servers.DIAGNOSIS_INTERVAL_S", -1)
    monkeypatch.setattr(
        "learnetcd_lessons.checks.servers.explain_outage",
        lambda running: "no quorum" if running[0].has_exited else "",
    )
    with Servers("learnetcd serve --name m1") as servers:

        def check():
            servers.running[0].process.kill()
            servers.running[0].process.wait()
            raise ConnectionResetError

        assert servers.wait(check).startswith("m1 exited")


def test_endpoints_reach_only_the_servers_of_the_exercise():
    commands = """
        learnetcd serve &
        learnetcd ctl --endpoints localhost:2379 set a 1
        etcdctl put b 2 --endpoints=http://127.0.0.1:2379
        etcdctl get b --endpoints=127.0.0.1:2381
    """
    with Servers(commands) as servers:
        assert servers.v3_value(0, "b") == "2"
        assert servers.error == (
            "Command 4 failed: no server listens for clients at 127.0.0.1:2381. Use one of "
            "http://127.0.0.1:2379."
        )


def test_etcdctl_defaults_to_the_v3_api():
    commands = "learnetcd serve\netcdctl put a 1\nETCDCTL_API=2 etcdctl set b 2"
    with Servers(commands) as servers:
        assert servers.error == ""
        assert (servers.v3_value(0, "a"), servers.v3_value(0, "b")) == ("1", None)


def test_a_server_that_fails_to_start_is_reported_with_its_last_log_line():
    with Servers("learnetcd serve --name m1 --election-timeout 1") as servers:
        assert "m1 exited: " in servers.wait(lambda: str(servers.request(0, "/version")))


# --- real files -----------------------------------------------------------------------------------


def serve_command() -> str:
    return (
        "learnetcd serve --name m1 --initial-advertise-peer-urls http://127.0.0.1:2380 "
        "--initial-cluster m1=http://127.0.0.1:2380\n"
    )


def corrupt_wal(folder: Path) -> None:
    log = folder / "m1.etcd/member/wal/0000000000000000-0000000000000000.wal"
    data = bytearray(log.read_bytes())
    data[60] ^= 0xFF
    log.write_bytes(data)


def test_files_are_corrupted_after_the_setup_commands():
    """What servers do with commands that help is tested by the solutions of the chapters."""
    before = f"{serve_command()}learnetcd ctl set lesson kept\nstop m1"
    with Servers(serve_command(), before, corrupt_wal) as servers:
        assert "m1 exited" in servers.wait(lambda: "it runs")


def test_the_first_failing_command_is_reported():
    with Servers("rm nothing\nstop m1") as servers:
        assert servers.error.startswith("Command 1 failed: rm: cannot remove 'nothing'")
    with Servers("learnetcd ctl get x") as servers:
        assert servers.error == "Command 1 failed: no server is running."


# --- looking at the servers -----------------------------------------------------------------------


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("curl", "curl takes one URL"),
        ("curl -o out http://127.0.0.1:2379/metrics", "curl takes one URL"),
        ("curl http://127.0.0.1:2379/metrics | wc", "curl takes one URL"),
        ("curl http://127.0.0.1:2379/metrics | grep '('", "not a valid pattern"),
        ("learnetcd certs ../pki --renew", "Use a relative path"),
    ],
)
def test_curl_and_certs_reject_unsupported_arguments(text: str, expected: str):
    with pytest.raises(UserError, match=expected):
        Servers(text)


def test_curl_shows_the_metrics_of_a_slow_disk_and_reads_only_from_running_servers():
    text = (
        "curl -s 127.0.0.1:2379/metrics | grep 'wal_fsync.*le=\"(0.032|.Inf)\"'\n"
        "stop m1\n"
        "curl http://127.0.0.1:2379/metrics"
    )
    with Servers(text, before="learnetcd serve --name m1 --slow-disk 40ms") as servers:
        command, fast, total = servers.transcript.splitlines()
        assert command.startswith("$ curl http://127.0.0.1:2379/metrics")
        assert int(fast.split()[-1]) == 0 < int(total.split()[-1])
        assert servers.error.startswith("Command 3 failed: expected a path on a running server")


def test_the_filters_after_curl_apply_in_order():
    pipe = ["|", "grep", "-i", "A", "|", "grep", "[0-9]", "|", "head", "-n", "2"]
    assert filter_lines("a\nb1\na2\nA3\na4", pipe) == "a2\nA3"


def test_a_setup_that_fails_is_not_the_learners_mistake():
    def prepare(_: Servers) -> None:
        raise OSError("refused")

    with pytest.raises(SetupError, match="refused"), Servers("", prepare=prepare):
        pass


def test_a_dollar_sign_in_an_offline_command_needs_no_server():
    with Servers("etcdutl snapshot status $BACKUP") as servers:
        assert servers.error.startswith("Command 1 failed")
        assert "$BACKUP" in servers.error
