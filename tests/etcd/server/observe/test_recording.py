"""A server that records: its run is played again in the simulator, and comes to the same end."""

import shutil
import signal
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.member.inputs import TimerFired
from learnetcd.etcd.server.observe.recording import MemberStart, Recorder
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.simulator.recording import Recording
from tests.etcd.server.replay_helpers import assert_same_log, keys_of, replay_member
from tests.support.openers import OPENER
from tests.support.processes import OURS, Process, free_ports, serve, url_of
from tests.support.waiting import TIMEOUT_S, wait_until

StartRecording = Callable[[str], Process]


@pytest.fixture
def start(tmp_path: Path) -> Iterator[StartRecording]:
    """Start a server on one data directory, recording into a file of that name."""
    started: list[Process] = []

    def start(name: str) -> Process:
        flags = (f"--record={tmp_path / name}", "--snapshot-count=15")
        started.append(Process(OURS, tmp_path / "data", *flags))
        return started[-1].wait_until_ready()

    yield start
    for server in started:
        server.stop(signal.SIGKILL)


def run_workload(server: Process) -> None:
    """Writes, conditions, times to live, queues, errors, a watch and a stream."""
    # This returns with the headers, which the server sends once the watch is registered.
    watch = OPENER.open(f"{server.url}/v2/keys/watched?wait=true", timeout=TIMEOUT_S)
    stream_client = server.connect()
    stream_client.sendall(
        b"GET /v2/keys/?wait=true&stream=true&recursive=true HTTP/1.1\r\nHost: x\r\n\r\n"
    )
    for number in range(20):
        server.put(f"/n/{number % 7}", f"value {number} \u20ac")
    server.put("/short", "x", ttl="1")
    server.put("/n/0?prevValue=wrong", "x")
    server.request("POST", "/queue", value="job")
    server.request("DELETE", "/n/1")
    server.request("GET", "/missing?quorum=true")
    server.put("/watched", "now")
    with watch:
        assert b'"value":"now"' in watch.read()
    stream_client.close()
    wait_until(lambda: "errorCode" in server.get("/short"))


def keys_at(server: Process) -> list[str]:
    """All keys that clients see, sorted."""

    def walk_keys(nodes: list[dict[str, Any]]) -> Iterator[str]:
        for node in nodes:
            yield node["key"]
            yield from walk_keys(node.get("nodes", []))

    return sorted(walk_keys(server.get("/?recursive=true")["node"]["nodes"]))


def test_recordings_replay_before_and_after_a_restart_from_a_snapshot(
    start: StartRecording, tmp_path: Path
):
    for name in ("first", "second"):
        server = start(name)
        run_workload(server)
        keys = keys_at(server)
        assert server.stop() == -signal.SIGTERM
        assert not Recording.read(tmp_path / name).is_truncated
        member = replay_member(tmp_path / name)
        assert_same_log(member, server.data)
        assert keys_of(member) == keys
    lines = (tmp_path / "second").read_text().splitlines()
    assert any(line.startswith("snapshot ") for line in lines)


def test_recording_of_a_killed_server_has_all_its_inputs(start: StartRecording, tmp_path: Path):
    server = start("killed")
    for number in range(30):
        server.put("/last", str(number))
    server.stop(signal.SIGKILL)
    assert Recording.read(tmp_path / "killed").is_truncated
    node = replay_member(tmp_path / "killed").node_at("/last")
    assert node is not None
    assert node.value == "29"


def test_server_recording_opens_as_a_session(start: StartRecording, tmp_path: Path):
    server = start("past")
    server.put("/x", "1")
    server.stop()
    session = Session.load(tmp_path / "past")
    end, length = session.digest(), session.view().length
    session.seek(0)
    roles = []
    for _ in range(12):
        session.forward(StepSize.CHANGE)
        roles.append(session.view().members[0].role)
    assert (roles[0], roles[-1]) == ("follower", "leader")
    assert session.view().branch == "main", "one goes forward on what was recorded"
    session.seek(length)
    assert session.digest() == end


def test_recording_is_readable_only_by_its_owner(tmp_path: Path):
    Recorder(str(tmp_path / "mine"), lambda start, write: FailingTape()).end()
    assert (tmp_path / "mine").stat().st_mode & 0o077 == 0


def test_existing_recording_is_not_overwritten(tmp_path: Path):
    path = tmp_path / "kept"
    path.write_text("mine")
    result = serve([f"--data-dir={tmp_path / 'data'}", f"--record={path}"], tmp_path)
    assert result.returncode == 1
    assert "it already exists. Choose another name, or remove it first." in result.stderr
    assert path.read_text() == "mine"


def test_each_member_replays_from_its_own_recording(tmp_path: Path):
    ports = [free_ports(2) for _ in range(3)]
    initial_cluster = ",".join(f"m{n}={url_of(peer)}" for n, (_, peer) in enumerate(ports, 1))
    servers = [
        Process(
            *(OURS, tmp_path / f"m{number}"),
            *(f"--record={tmp_path / f'part{number}'}", "--snapshot-count=15"),
            name=f"m{number}",
            ports=(client, peer),
            cluster=initial_cluster,
        )
        for number, (client, peer) in enumerate(ports, 1)
    ]
    try:
        for server in servers:
            server.wait_until_ready()
        for number in range(30):
            servers[number % 3].put(f"/n/{number % 5}", str(number))
        keys = keys_at(servers[0])
        for server in servers:
            server.stop()
    finally:
        for server in servers:
            server.stop(signal.SIGKILL)
    for number, server in enumerate(servers, 1):
        member = replay_member(tmp_path / f"part{number}")
        assert_same_log(member, server.data)
        assert keys_of(member) == keys
        assert "\nreceive " in (tmp_path / f"part{number}").read_text()
        shutil.rmtree(server.data)  # a log is a file of 64 MB


class FailingTape:
    """A tape that has no words."""

    def __init__(self) -> None:
        self.calls = 0

    def record(self, input: object) -> None:
        self.calls += 1
        raise UserError("no words")

    def end(self) -> None:
        raise AssertionError("it has ended before")


def test_recording_stops_on_error_and_the_server_continues(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
):
    tape = FailingTape()
    recorder = Recorder(str(tmp_path / "x"), lambda start, write: tape)
    note = recorder.begin(MemberStart(None, None, 1, 2, "etcd-3.3"))  # type: ignore[arg-type]  # not looked at
    note(TimerFired(1))
    note(TimerFired(2))
    recorder.end()
    assert tape.calls == 1
    assert "stopped recording after an error" in caplog.text
