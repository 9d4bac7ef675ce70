"""The real etcdctl against `learnetcd serve`, through ends of every kind."""

import random
import signal
import subprocess
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.etcd.etcdctl.running import run
from tests.etcd.server.test_serve import last_entry_if_committed
from tests.support.processes import OURS, PATIENT_V2, Process, environment, serve
from tests.support.waiting import TIMEOUT_S, wait_until

Start = Callable[..., Process]
ROUNDS = 8


@pytest.fixture
def start(folder: Path) -> Iterator[Start]:
    started: list[Process] = []

    def start(*flags: str, data: Path | None = None) -> Process:
        server = Process(OURS, data or folder / "data", *flags)
        started.append(server)
        return server.wait_until_ready()

    yield start
    for server in started:
        server.stop(signal.SIGKILL)


def etcdctl(server: Process, *args: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        ["etcdctl", *PATIENT_V2, f"--endpoints={server.url}", *args],
        env={**environment(), "ETCDCTL_API": "2"},
        capture_output=True,
        text=True,
        check=False,
        timeout=TIMEOUT_S,
    )


def test_writes_acknowledged_to_etcdctl_survive_repeated_kills(start: Start):
    """A few writers, SIGKILL at any moment, and everything that was acknowledged is there."""
    acknowledged: dict[str, str] = {}
    rng = random.Random(4711)
    for round_number in range(ROUNDS):
        server = start()
        for key, value in acknowledged.items():
            if rng.random() < 0.2:
                assert server.value(key) == value

        goal = len(acknowledged) + rng.randint(1, 30)

        def write(writer: int, server: Process = server, round_number: int = round_number) -> None:
            for number in range(1000):
                key, value = f"/{round_number}/{writer}/{number}", f"{round_number}.{number}"
                if etcdctl(server, "set", key, value).returncode != 0:
                    return
                acknowledged[key] = value

        writers = [threading.Thread(target=write, args=(number,)) for number in range(3)]
        for writer in writers:
            writer.start()
        wait_until(lambda goal=goal: len(acknowledged) >= goal)
        server.stop(signal.SIGKILL)
        for writer in writers:
            writer.join()
    assert len(acknowledged) >= ROUNDS
    server = start()
    assert {key: server.value(key) for key in acknowledged} == acknowledged
    result = etcdctl(server, "get", max(acknowledged))
    assert result.stdout.strip() == acknowledged[max(acknowledged)]


def test_etcdctl_sees_a_healthy_cluster_of_one(start: Start):
    server = start("--name=infra0")
    output = etcdctl(server, "member", "list").stdout
    assert "name=infra0" in output
    assert f"clientURLs={server.url} isLeader=true" in output
    assert "cluster is healthy" in etcdctl(server, "cluster-health").stdout


def test_a_backup_of_etcdctl_holds_the_last_write_and_can_be_restored(start: Start, folder: Path):
    """A server that is started on an unrestored v2 backup says what to do."""
    server = start()
    assert etcdctl(server, "set", "/kept", "yes").returncode == 0
    wait_until(lambda: last_entry_if_committed(server))
    backup, data = folder / "backup", folder / "restored"
    command = ["etcdctl", "backup", f"--data-dir={server.data}", f"--backup-dir={backup}"]
    environ = {**environment(), "ETCDCTL_API": "2"}
    subprocess.run(command, env=environ, check=True, capture_output=True, timeout=TIMEOUT_S)
    rejected = Process(OURS, backup)
    assert rejected.exit_code() == 1
    assert "`learnetcd ctl restore --backup-dir=" in rejected.server_log()
    assert run("restore", f"--backup-dir={backup}", f"--data-dir={data}").code == 0
    assert etcdctl(start(data=data), "get", "/kept").stdout == "yes\n"


# --- disks that say no --------------------------------------------------------------------------


@pytest.fixture
def mount_disk(folder: Path) -> Iterator[Callable[[str], Path]]:
    """A small disk of our own in memory; mounting one is for root alone."""
    disk = folder / "disk"
    disk.mkdir()

    def mount(options: str) -> Path:
        verb = "remount," if disk.is_mount() else ""
        command = ["mount", "-t", "tmpfs", "-o", verb + options, "none", str(disk)]
        subprocess.run(command, check=True)
        return disk

    yield mount
    if disk.is_mount():
        subprocess.run(["umount", str(disk)], check=True)


def test_read_only_disk_prints_an_error_without_a_traceback(
    mount_disk: Callable[[str], Path], folder: Path
):
    result = serve([f"--data-dir={mount_disk('ro')}/data"], folder)
    assert result.returncode == 1
    assert "Read-only file system" in result.stderr
    assert "Traceback" not in result.stderr


def test_too_small_disk_prints_an_error_without_a_traceback(
    mount_disk: Callable[[str], Path], folder: Path
):
    """A file of the log is 64 MB large from the start."""
    result = serve([f"--data-dir={mount_disk('size=1m')}/data"], folder)
    assert result.returncode == 1
    assert "No space left on device" in result.stderr
    assert "Traceback" not in result.stderr


def test_a_disk_that_gets_full_stops_the_server_and_nothing_acknowledged_is_lost(
    mount_disk: Callable[[str], Path], start: Start
):
    """There is room for one file of the log, and none for the next."""
    data = mount_disk("size=72m") / "data"
    server = start(data=data)
    acknowledged = []
    for number in range(100):
        try:
            if server.put(f"/{number}", str(number % 10) * 1_000_000).get("action") != "set":
                break
        except OSError:
            break
        acknowledged.append(number)
    assert 10 < len(acknowledged) < 100
    assert server.exit_code() == 1
    assert "No space left on device" in server.server_log()
    assert "Traceback" not in server.server_log()
    mount_disk("size=400m")
    restarted = start(data=data)
    for number in acknowledged:
        assert restarted.value(f"/{number}") == str(number % 10) * 1_000_000
