"""`learnetcd serve` as people meet it: a process, its exit code, what it says, what it keeps."""

import errno
import json
import os
import select
import signal
import socket
import threading
from collections.abc import Callable, Iterator
from http.client import HTTPException
from pathlib import Path

import pytest

from learnetcd.cli import serve as command
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.recovery import recover
from tests.support.processes import OURS, Process, listen_flags, serve
from tests.support.waiting import TIMEOUT_S, wait_until

Start = Callable[..., Process]


@pytest.fixture
def start(tmp_path: Path) -> Iterator[Start]:
    started: list[Process] = []

    def start(*flags: str, is_cold: bool = False) -> Process:
        server = Process(OURS, tmp_path / "data", *flags, is_cold=is_cold)
        started.append(server)
        return server.wait_until_ready()

    yield start
    for server in started:
        server.stop(signal.SIGKILL)


def startup_error(folder: Path, *args: str) -> str:
    """The one sentence of a server that does not start; exit code 1."""
    result = serve(args, folder)
    assert result.returncode == 1, result
    assert "Traceback" not in result.stderr
    errors = [line for line in result.stderr.splitlines() if " I | " not in line]
    assert len(errors) == 1, result.stderr
    return errors[0]


# --- from the start to the end ------------------------------------------------------------------


def test_first_log_lines_show_the_ids_and_the_address(start: Start):
    """The ids are those that etcd 3.4.23 gives to the same member."""
    server = start(is_cold=True)
    server.wait_for_log("setting the cluster version")
    program, member, leader, *others = server.server_log().splitlines()
    assert f"(name: default, data dir: {server.data})" in program
    assert "starting a new member (member id: 8e9e05c52164694d" in member
    assert "cluster id: cdf818194e3a8c32" in member
    assert f"advertised: {server.url})" in member
    assert leader.endswith(" I | elected leader (leader: 8e9e05c52164694d, term: 2)")
    version, ready = sorted(others, key=lambda line: "ready" in line)  # side by side
    assert version.endswith(" I | setting the cluster version (version: 3.4.0, members: 3.4.45)")
    assert ready.endswith(f" I | ready to serve client requests (urls: {server.url})")


def test_a_member_alone_elects_itself_without_waiting_for_its_timeout(start: Start):
    server = start("--election-timeout=50000", "--heartbeat-interval=100")
    server.put("/x", "1")
    assert "elected leader" in server.server_log()


def test_exit_status_reflects_the_terminating_signal(start: Start):
    for number in (signal.SIGTERM, signal.SIGINT):
        server = start(is_cold=True)
        assert server.stop(number) == -number
        assert server.error_lines() == []


def test_zap_logger_writes_json_lines(start: Start):
    server = start("--logger=zap")
    server.stop()
    lines = [json.loads(line) for line in server.server_log().splitlines()]
    assert {"level", "ts", "msg"} <= set.intersection(*(set(line) for line in lines))
    assert lines[0]["data-dir"] == str(server.data)


def test_acknowledged_writes_survive_sigterm_and_sigkill(start: Start):
    for number, key in ((signal.SIGTERM, "/gentle"), (signal.SIGKILL, "/violent")):
        server = start()
        server.put(key, "kept")
        server.stop(number)
    server = start()
    assert [server.value("/gentle"), server.value("/violent")] == ["kept", "kept"]


def test_a_write_that_is_under_way_at_sigterm_is_done_or_was_never_acknowledged(start: Start):
    server = start()
    acknowledged: list[int] = []

    def write() -> None:
        for number in range(100_000):
            try:
                if server.put(f"/n/{number}", str(number)).get("action") != "set":
                    return
            except OSError, HTTPException:  # the server has gone
                return
            acknowledged.append(number)

    writer = threading.Thread(target=write)
    writer.start()
    wait_until(lambda: len(acknowledged) >= 20, server.server_log)
    assert server.stop() == -signal.SIGTERM
    writer.join()
    restarted = start()
    stored = {node["key"]: node["value"] for node in restarted.get("/n")["node"]["nodes"]}
    assert [stored[f"/n/{number}"] for number in acknowledged] == [str(n) for n in acknowledged]
    assert len(stored) - len(acknowledged) in (0, 1)


def test_idle_member_persists_its_last_commit_index(start: Start):
    """The commit index is written, too, although no client waits for it."""
    server = start()
    server.put("/last", "1")
    assert b"/last" in wait_until(lambda: last_entry_if_committed(server)).payload


def last_entry_if_committed(server: Process):
    stored = recover(RealFiles(), Directory(str(server.data))).stored
    return stored.hard_state.commit_index == stored.entries[-1].index and stored.entries[-1]


# --- the command line ---------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("args", "exit_code", "message"),
    [
        (["--help"], 0, "Runs one etcd member"),
        (["--version"], 0, "learnetcd "),
        (["--nmae=a"], 2, "There is no flag --nmae. Did you mean '--name'?"),
        (["--max-wals=x"], 2, "--max-wals=x: expected a non-negative integer."),
        (["start"], 1, "'start' is not a valid flag"),
        (["--cert-file=x"], 1, "--cert-file and --key-file must be set together"),
        (
            ["--listen-peer-urls=https://127.0.0.1:1"],
            1,
            "--listen-peer-urls has an https URL, which",
        ),
        (["--config-file=x"], 1, "Cannot read x: No such file or directory."),
    ],
)
def test_command_line_gives_the_expected_output_and_exit_code(
    args: list[str], exit_code: int, message: str, tmp_path: Path
):
    result = serve(args, tmp_path)
    assert result.returncode == exit_code
    assert message in (result.stderr if exit_code else result.stdout)
    assert not (tmp_path / "default.etcd").exists()


def test_warnings_come_before_anything_is_served(start: Start):
    server = start("--unsafe-no-fsync")
    lines = server.server_log().splitlines()
    expected = "These settings have no effect: --unsafe-no-fsync (every write is synced"
    assert f" W | {expected}" in lines[1]


# --- what the world may have done ---------------------------------------------------------------


def test_port_in_use_gives_a_clear_error_and_leaves_no_data(tmp_path: Path):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        args = listen_flags(url)
        assert f"Cannot listen on {url}: Address already in use." in startup_error(tmp_path, *args)
    assert not (tmp_path / "default.etcd").exists()


def test_second_process_on_the_same_data_is_rejected(start: Start, tmp_path: Path):
    server = start()
    message = startup_error(tmp_path, f"--data-dir={server.data}", *listen_flags())
    assert "is in use: is a member already running on this data directory?" in message
    server.put("/x", "unharmed")
    assert server.value("/x") == "unharmed"


@pytest.mark.parametrize("path", ["a-file", "a-file/data", "/proc/learnetcd"])
def test_unusable_data_directory_gives_a_clear_error(path: str, tmp_path: Path):
    (tmp_path / "a-file").write_text("not a directory")
    assert path in startup_error(tmp_path, f"--data-dir={path}", *listen_flags())
    assert (tmp_path / "a-file").read_text() == "not a directory"


def test_corrupt_log_is_rejected_with_file_and_offset(start: Start, tmp_path: Path):
    server = start()
    for number in range(10):
        server.put(f"/{number}", "x" * 100)
    server.stop(signal.SIGKILL)
    [log] = (server.data / "member" / "wal").glob("*-*.wal")
    content = bytearray(log.read_bytes())
    content[1000] ^= 1
    log.write_bytes(content)
    message = startup_error(tmp_path, f"--data-dir={server.data}", *listen_flags())
    assert str(log) in message
    assert ", byte " in message
    assert log.read_bytes() == content  # nothing is changed where nothing is understood


def test_repair_at_startup_is_logged_as_a_warning(start: Start):
    server = start()
    server.stop()
    name = "000000000000000f-000000000000000f.snap"
    (server.data / "member" / "snap" / name).write_bytes(b"x")
    restarted = start()
    [warning] = [line for line in restarted.server_log().splitlines() if " W | " in line]
    assert warning.endswith(f"/{name}.broken")


def test_member_identity_comes_from_its_data_not_its_flags(start: Start):
    """As in etcd: a name may change, the member stays the same."""
    first = start("--name=a", "--initial-cluster-token=one")
    first.put("/x", "1")
    first.stop()
    second = start("--name=b", "--initial-cluster-token=two")
    assert second.value("/x") == "1"


def test_joining_an_unreachable_cluster_fails(tmp_path: Path):
    message = startup_error(tmp_path, "--initial-cluster-state=existing", *listen_flags())
    assert "cannot fetch cluster info" in message
    assert not (tmp_path / "default.etcd").exists()


def test_server_keeps_running_when_its_log_pipe_is_closed(start: Start, tmp_path: Path):
    """The terminal is gone, the pipe is closed: no reason for a database to stop."""
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
    server = start(f"--log-outputs=stderr,{pipe}")
    # Each output has its own writer, so the pipe may get the line later than stderr.
    received = b""
    while b"ready" not in received:
        assert select.select([reader], [], [], TIMEOUT_S)[0], received
        received += os.read(reader, 10_000)
    os.close(reader)
    assert server.stop() == -signal.SIGTERM  # about which it would have something to say
    assert "stopping (signal: SIGTERM)" in server.server_log()


def test_fatal_error_is_written_to_the_server_log(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    """Without a user at the terminal, the journal is the only place for errors."""

    def fail(settings: Settings, **_: object) -> int:
        raise AssertionError("1000 can't be committed: the log ends at 5")

    monkeypatch.setattr(command, "serve_blocking", fail)
    with pytest.raises(AssertionError):
        command.run(["--log-outputs", str(tmp_path / "log")])
    last = (tmp_path / "log").read_text().splitlines()[-1]
    assert last.endswith(
        " E | stopped by AssertionError: 1000 can't be committed: the log ends at 5"
    )


@pytest.mark.parametrize(
    ("error", "expected"),
    [
        (MemoryError(), "Out of memory: "),
        (OSError(errno.EMFILE, "Too many open files"), "Out of file descriptors: "),
        (RuntimeError("can't start new thread"), "Out of threads: "),
    ],
)
def test_resource_exhaustion_is_not_an_internal_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, error: Exception, expected: str
):
    def fail(settings: Settings, **_: object) -> int:
        raise ExceptionGroup("tasks", [error])

    monkeypatch.setattr(command, "serve_blocking", fail)
    assert command.run(["--log-outputs", str(tmp_path / "log")]) == 1
    assert f" E | {expected}" in (tmp_path / "log").read_text().splitlines()[-1]
