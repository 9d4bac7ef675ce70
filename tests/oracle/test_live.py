"""The real etcdctl and curl at members that stand still."""

import json
import os
import shutil
import signal
import subprocess

import pytest

from learnetcd.etcd.api_v3 import request_lines
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    CompareResult,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseLeasesRequest,
    LeaseRevokeRequest,
    LeaseTimeToLiveRequest,
)
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.session.session import StepSize
from learnetcd.views.controller.controller import Controller
from tests.stepping.session.demos import (
    HEAL,
    QUORUM_READ,
    SUCCESSFUL_WRITE,
    TIMED_OUT_WRITE_COMMITS,
    TWO_LEADERS,
    WRITE_TIMES_OUT,
    WRITE_WITH_ONE_MEMBER_DOWN,
    LiveDemo,
)
from tests.stepping.session.live import READ_QUERIES, choose_ports, ready_session, step_until
from tests.support.processes import PATIENT_V2, PATIENT_V3, environment
from tests.support.waiting import TIMEOUT_S, wait_until
from tests.tui.test_terminal import Tmux


@pytest.fixture
def folder(tmp_path):
    yield tmp_path / "data"
    shutil.rmtree(tmp_path)


# Left to itself it gives up after some seconds.
TIMEOUTS = {"2": PATIENT_V2, "3": PATIENT_V3}


def etcdctl(url, *args, api="2"):
    return subprocess.Popen(
        ["etcdctl", "--endpoints", url, *TIMEOUTS[api], *args],
        env={**environment(), "ETCDCTL_API": api},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    )


@pytest.mark.parametrize(
    ("api", "verb", "expected"), [("2", "set", b"hello\n"), ("3", "put", b"OK\n")]
)
@pytest.mark.parametrize("member", [1, 2, 3])
def test_etcdctl_write_returns_at_the_step_that_applies_its_entry(
    folder, member, api, verb, expected
):
    with ready_session(folder) as session:
        client = etcdctl(session.client_urls[member - 1], verb, "/msg", "hello", api=api)
        # With v2 it asks for the members first, which takes no step.
        wait_until(session.waiting_requests)
        number = session.waiting_requests()[0].request_id

        def outcome():
            return next(
                client_view.outcome
                for client_view in session.view().clients
                if client_view.id == number
            )

        while outcome() == "pending":
            assert client.poll() is None
            session.forward(StepSize.EFFECT)
        assert outcome() == "done"
        assert client.communicate(timeout=TIMEOUT_S)[0] == expected
        assert client.returncode == 0
        assert session.live_digest() == session.past()._world.checkpoint_digest()
        (exchange,) = [
            client_view.exchange()
            for client_view in session.view().clients
            if client_view.id == number
        ]
        assert any(b"user-agent: " in chunk.data.lower() for chunk in exchange.asked), (
            "as it was sent"
        )


REQUESTS = [
    PutRequest(b"msg", b"two words"),
    PutRequest(b"msg", b"-1", lease=0x7F),
    RangeRequest(b"a"),
    RangeRequest(b"a", b"b", revision=1, serializable=True),
    RangeRequest(b"a", b"d"),
    DeleteRangeRequest(b"a", b"\0"),
    CompactionRequest(5),
    TxnRequest(
        (
            Compare(CompareResult.EQUAL, CompareTarget.VERSION, b"x", version=0),
            Compare(CompareResult.GREATER, CompareTarget.VALUE, b"y", value=b"two words"),
        ),
        (RequestOp(request_put=PutRequest(b"x", b"100 %")),),
        (RequestOp(request_range=RangeRequest(b"x")),),
    ),
    LeaseGrantRequest(30),
    LeaseRevokeRequest(0x7F),
    LeaseTimeToLiveRequest(0x7F, keys=True),
    LeaseLeasesRequest(),
    WatchCreateRequest(b"a", b"b", start_revision=7),
]


def test_displayed_commands_send_exactly_the_displayed_request(folder):
    with ready_session(folder) as session:
        leader = next(
            client_view.id for client_view in session.view().members if client_view.role == "leader"
        )
        url = session.client_urls[leader - 1]
        for message in REQUESTS:
            method, sent = request_lines.rpc_for_request(message)
            lines = (
                request_lines.etcdctl_command(message, url, "--command-timeout=60s"),
                request_lines.curl_command(method, sent, url),
            )
            for line in lines:
                client = subprocess.Popen(
                    line, shell=True, env=environment(), stdout=subprocess.PIPE, process_group=0
                )
                wait_until(session.waiting_requests)
                assert session.waiting_requests()[0].request == V3Request(message), line
                os.killpg(client.pid, signal.SIGKILL)  # a pipe has two processes
                client.communicate()
                while session.waiting_requests():
                    session.forward(StepSize.EFFECT)


def test_v3_watch_is_notified_when_its_member_applies_the_write(folder):
    with ready_session(folder) as session:
        watcher = etcdctl(session.client_urls[0], "watch", "msg", api="3")
        try:
            wait_until(session.waiting_requests)
            session.forward()
            writer = etcdctl(session.client_urls[2], "put", "msg", "1", api="3")
            wait_until(session.waiting_requests)
            step_until(session, lambda: writer.poll() is not None)
            writer.communicate()
            for _ in range(20):
                session.forward()
            assert [watcher.stdout.readline() for _ in range(3)] == [b"PUT\n", b"msg\n", b"1\n"]
        finally:
            watcher.kill()
            watcher.communicate()


def test_etcdctl_watch_and_curl_are_clients_like_any_other(folder):
    with ready_session(folder) as session:
        watcher = etcdctl(session.client_urls[0], "watch", "/msg")
        wait_until(session.waiting_requests)
        session.forward()
        curl = subprocess.Popen(
            ["curl", "-sS", "-XPUT", "-d", "value=1", f"{session.client_urls[1]}/v2/keys/msg"],
            stdout=subprocess.PIPE,
        )
        wait_until(session.waiting_requests)
        step_until(session, lambda: curl.poll() is not None)
        step_until(session, lambda: watcher.poll() is not None)
        assert b'"action":"set"' in curl.communicate()[0]
        assert watcher.communicate()[0] == b"1\n"


class RealClient:
    """A program in another terminal."""

    process: subprocess.Popen[bytes]

    @property
    def is_pending(self):
        return self.process.poll() is None

    def read_output(self):
        return self.process.communicate(timeout=TIMEOUT_S)[0]


class RealEtcdctl(RealClient):
    def __init__(self, url, key, value, read="local"):
        quorum = ("--quorum",) if read == "quorum" else ()
        verb = ("get", *quorum, key) if value is None else ("set", key, value)
        self.process = etcdctl(url, "--no-sync", *verb)

    def answer(self):
        """The value; None if it was refused."""
        output = self.read_output()
        if self.process.returncode == 0:
            return output.decode().strip()
        assert b"has no leader" in output, "etcdctl takes every 500 for this"
        return None


class RealCurl(RealClient):
    def __init__(self, url, key, value, read="local"):
        form = () if value is None else ("-XPUT", "-d", f"value={value}")
        self.process = subprocess.Popen(
            ["curl", "-sS", *form, f"{url}/v2/keys/{key}{READ_QUERIES[read]}"],
            stdout=subprocess.PIPE,
        )

    def answer(self):
        """The value; None if it was refused."""
        output = json.loads(self.read_output())
        if "errorCode" not in output:
            return output["node"]["value"]
        assert output["cause"].startswith("etcdserver: request timed out")
        return None


both_clients = pytest.mark.parametrize("client", [RealEtcdctl, RealCurl])


@both_clients
def test_demo_3_with_real_clients(folder, client):
    with LiveDemo("one-write", folder, client) as demo:
        demo.play(SUCCESSFUL_WRITE)
        assert demo.clients["P 1 x=1"].answer() == "1"
        demo.play(WRITE_WITH_ONE_MEMBER_DOWN)
        assert demo.clients["P 2 x=2"].answer() == "2"
        demo.play(WRITE_TIMES_OUT)
        assert demo.clients["P 2 x=3"].answer() is None
        demo.play(TIMED_OUT_WRITE_COMMITS)
        client_view = demo.client("put x=3 → S2")
        assert (client_view.outcome, client_view.truth) == (
            "unknown",
            f"committed at {3 + demo.entries}",
        )


@both_clients
def test_demo_4_with_real_clients(folder, client):
    with LiveDemo("cut-leader", folder, client) as demo:
        demo.play(TWO_LEADERS)
        assert demo.clients["P 2 x=B"].answer() == "B"
        assert [demo.clients[f"G {member} x"].answer() for member in (1, 2, 3)] == ["1", "B", "B"]
        assert demo.clients["P 1 x=A"].is_pending
        demo.play(QUORUM_READ)
        assert demo.clients["G 1 x quorum"].answer() is None
        demo.play(HEAL)
        assert demo.clients["P 1 x=A"].answer() is None, "unknown for ever"
        for label in ("put x=A → S1", "get x (quorum) → S1"):
            assert demo.client(label).truth == "overwritten"


def test_displayed_command_can_be_copied_and_blocks_until_commit(folder, tmp_path):
    """At 80x24 it is too long for a line, and a shell takes it all the same."""
    choose_ports(folder, 3)
    # With animation, the next key would come before the response is drawn.
    arguments = ("--live", "--no-animation", "--data-dir", str(folder))
    terminal = Tmux(tmp_path / "tmux", 80, 24, arguments=arguments)
    try:
        terminal.wait_for("In another terminal")
        terminal.wait_for("★ leader")
        terminal.press("h")
        screen = "\n".join(row[2:-2].rstrip() for row in terminal.wait_for("curl").splitlines())
        line = screen[screen.index("ETCDCTL_API=3") : screen.index("curl")].strip()
        client = subprocess.Popen(
            line, shell=True, stdout=subprocess.PIPE, env={**os.environ, "ETCDCTL_API": "2"}
        )
        terminal.wait_for("A client is waiting")
        terminal.press("Escape")
        terminal.wait_for("P put  ? why")
        terminal.press(".")
        terminal.wait_for("waiting…")
        assert client.poll() is None
        for _ in range(60):
            if "─ OK ─" in (screen := terminal.screen()):
                break
            terminal.press(".")
            wait_until(lambda screen=screen: terminal.screen() != screen)
        assert client.communicate(timeout=TIMEOUT_S)[0] == b"OK\n"
        terminal.wait_for("─ OK ─")
    finally:
        terminal.kill()


def test_suggested_commands_work_unmodified(folder):
    with ready_session(folder) as session:
        for line in session.example_commands:
            client = subprocess.Popen(line, shell=True, stdout=subprocess.PIPE, env=environment())
            wait_until(session.waiting_requests)
            step_until(session, lambda client=client: client.poll() is not None)
            output = client.communicate()[0]
            assert output == b"OK\n" if "API=3" in line else b'"revision"' in output
            assert client.returncode == 0


def test_etcdctl_reads_what_the_put_key_wrote(folder):
    with ready_session(folder) as session:
        Controller(session).do("put", "x=1")
        assert session.run_until("request put x=1 done").came_true
        line = session.example_commands[0].replace("put msg hello", "get x")
        client = subprocess.Popen(line, shell=True, stdout=subprocess.PIPE, env=environment())
        wait_until(session.waiting_requests)
        step_until(session, lambda: client.poll() is not None)
        assert client.communicate()[0] == b"x\n1\n"
