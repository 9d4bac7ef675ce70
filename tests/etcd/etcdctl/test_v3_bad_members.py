"""`learnetcd etcdctl` with members that are frozen, down, or without a gateway."""

import fcntl
import signal
import socket
from contextlib import suppress

import pytest

from learnetcd.etcd.etcdctl.v3 import balancer
from learnetcd.etcd.etcdctl.v3.commands import snapshot
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from tests.etcd.etcdctl.running import UNREACHABLE_URL, run_program
from tests.etcd.etcdctl.test_bad_servers import http_response, stub_server
from tests.etcd.etcdctl.test_etcdctl import start_in_background
from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S

VERSION = http_response("200 OK", b'{"etcdserver":"3.4.23"}')
WRITES = [
    *("put k v", "del k", "compaction 1", "lease grant 5", "lease revoke 1"),
    *("member add m --peer-urls=http://127.0.0.1:1", "member remove 1", "member promote 1"),
    "member update 1 --peer-urls=http://127.0.0.1:1",
    *("auth enable", "auth disable", "user add u:p", "user delete u", "role add r"),
    *("user passwd u --interactive=false", "user grant-role u r", "user revoke-role u r"),
    *("role delete r", "role grant-permission r read k", "role revoke-permission r k"),
]
OTHERS = [
    *("get k", "lease timetolive 1", "lease list", "lease keep-alive 1", "lock l"),
    *("elect e p", "member list", "move-leader 1", "endpoint health", "endpoint hashkv"),
    *("endpoint status", "defrag", "snapshot save s.db", "make-mirror 127.0.0.1:1", "check perf"),
    *("check datascale", "alarm list", "alarm disarm", "auth status", "user get u", "user list"),
    *("role get r", "role list"),
]


def etcdctl(urls, line):
    return run_program("etcdctl", f"--endpoints={urls}", *line.split())


class FrozenMember:
    """Like a stopped process, whose kernel accepts connections and data."""

    def __init__(self, listener):
        self.listener, self.url = listener, f"http://127.0.0.1:{listener.getsockname()[1]}"

    def received(self):
        self.listener.setblocking(False)
        data = b""
        with suppress(BlockingIOError):
            while True:
                with self.listener.accept()[0] as connection:
                    data += connection.recv(65536)
        return data


@pytest.fixture
def frozen(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        yield FrozenMember(listener)


def test_every_command_fails_if_its_member_is_frozen_or_down(frozen, tmp_path):
    verbs = {verb.name for verb in ETCDCTL.verbs if verb.endpoint_mode != "none"}
    lines = [f"{line} " for line in WRITES + OTHERS]
    assert {verb for verb in verbs if not any(line.startswith(f"{verb} ") for line in lines)} == {
        "watch",
        "shell",
        "txn",
    }
    for line in lines:
        for url, timeout in ((frozen.url, "20ms"), (UNREACHABLE_URL, "10s")):
            result = etcdctl(url, f"{line} --command-timeout={timeout}")
            assert result.code in (1, 5), line
            assert "deadline exceeded" in result.err or "refused" in result.err, line
    assert not list(tmp_path.iterdir())


def test_a_frozen_member_is_passed_over_and_receives_no_write(frozen, our_cluster):
    urls = f"{frozen.url},{UNREACHABLE_URL},{our_cluster.clients[0]}"
    assert etcdctl(urls, "put k v") == (0, "OK\n", "")
    assert etcdctl(urls, "get k") == (0, "k\nv\n", "")
    assert b"POST" not in frozen.received()


@pytest.mark.parametrize("response", [b"", http_response("503 Service Unavailable", b"")])
def test_a_write_that_may_have_arrived_is_not_sent_again(frozen, response):
    for line in WRITES:
        with stub_server(VERSION, response) as url:
            assert etcdctl(f"{url},{frozen.url}", line).code == 1
        assert frozen.received() == b"", line


def test_a_watch_leaves_a_member_that_freezes(our_cluster, monkeypatch):
    monkeypatch.setattr(balancer, "PING_INTERVAL_S", 0.05)
    monkeypatch.setattr(balancer, "PING_TIMEOUT_S", 0.05)
    healthy = our_cluster.clients[0]
    etcdctl(healthy, "put watched 1")
    headers = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
    with stub_server(VERSION, headers, None, keeps_open=True) as url:
        result = etcdctl(f"{url},{healthy}", "watch watched --rev=1 --dial-timeout=1s -- false")
    assert result.out == "PUT\nwatched\n1\n"


def test_a_stalled_snapshot_gives_up_and_keeps_the_previous_file(frozen, tmp_path, monkeypatch):
    monkeypatch.setattr(snapshot, "STALL_S", 0.05)
    (tmp_path / "s.db").write_text("yesterday")
    begun = b'HTTP/1.1 200 OK\r\n\r\n{"result":{"blob":"AAAA"}}\n'
    with stub_server(begun, keeps_open=True) as stalling:
        for url in (frozen.url, stalling):
            args = ("--endpoints", url, "snapshot", "save", "s.db")
            result = run_program("etcdctl", *args, ETCDCTL_COMMAND_TIMEOUT="")
            assert result.code == 5
            assert "has sent nothing" in result.err
    assert [path.read_text() for path in tmp_path.iterdir()] == ["yesterday"]


def test_sigterm_removes_a_partial_snapshot(frozen, tmp_path):
    frozen.listener.settimeout(TIMEOUT_S)
    with start_in_background(frozen.url, "snapshot", "save", "s.db") as process:
        with frozen.listener.accept()[0]:
            assert (tmp_path / "s.db.part").exists()
            process.send_signal(signal.SIGTERM)
        process.wait(TIMEOUT_S)
    assert not list(tmp_path.iterdir())


def test_save_checks_its_target_before_it_connects(frozen, tmp_path):
    assert "not a regular file" in etcdctl(frozen.url, "snapshot save .").err
    with (tmp_path / "s.db.part").open("w") as part:
        fcntl.flock(part, fcntl.LOCK_EX)
        assert "another `snapshot save`" in etcdctl(frozen.url, "snapshot save s.db").err
    assert (tmp_path / "s.db.part").exists()
    assert frozen.received() == b""


def test_a_disabled_gateway_is_named(tmp_path, our_cluster):
    server = Process(OURS, tmp_path / "data", "--enable-grpc-gateway=false")
    try:
        server.wait_until_ready()
        for line in ("get k", "watch k", "auth status", f"snapshot save {tmp_path}/s.db"):
            assert "--enable-grpc-gateway" in etcdctl(server.url, line).err
        assert etcdctl(f"{server.url},{our_cluster.clients[0]}", "put k v").code == 0
    finally:
        server.kill()
