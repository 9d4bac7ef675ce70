"""A server that the real etcdctl has talked to is played again, from its recording alone."""

import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.etcd.conformance.clusters import Cluster
from tests.etcd.server.monitored import samples_of
from tests.etcd.server.replay_helpers import assert_same_log, keys_of, replay_member
from tests.support.processes import OURS, PATIENT_V2, REAL, Process, environment
from tests.support.waiting import TIMEOUT_S, wait_until


@pytest.fixture
def server(folder: Path) -> Iterator[Process]:
    flags = (f"--record={folder / 'recording'}", "--snapshot-count=25")
    server = Process(OURS, folder / "data", *flags)
    yield server.wait_until_ready()
    server.stop(signal.SIGKILL)


def etcdctl(server: Process, *args: str, exit_code: int = 0) -> str:
    result = subprocess.run(
        ["etcdctl", *PATIENT_V2, "--endpoints", server.url, *args],
        env={**environment(), "ETCDCTL_API": "2"},
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
        check=False,
    )
    assert result.returncode == exit_code, result
    return result.stdout


def test_replay_of_etcdctl_requests_gives_the_same_log_and_keys(server: Process, folder: Path):
    watcher = subprocess.Popen(
        ["etcdctl", *PATIENT_V2, "--endpoints", server.url, "watch", "/config", "--recursive"],
        env={**environment(), "ETCDCTL_API": "2"},
        stdout=subprocess.PIPE,
        text=True,
    )
    wait_until(lambda: samples_of(server)["etcd_debugging_store_watchers"])
    for number in range(12):
        etcdctl(server, "set", f"/services/web/{number % 5}", f"10.0.0.{number}")
    etcdctl(server, "mkdir", "/config")
    etcdctl(server, "mk", "/config/lock", "free", "--in-order")
    etcdctl(server, "mk", "/config/a", "1")
    etcdctl(server, "mk", "/config/a", "2", exit_code=4)
    etcdctl(server, "set", "/config/a", "3", "--swap-with-value", "1")
    etcdctl(server, "set", "/session", "mine", "--ttl", "1")
    etcdctl(server, "rm", "/services/web/0")
    etcdctl(server, "updatedir", "/config", "--ttl", "300")
    out, _ = watcher.communicate(timeout=TIMEOUT_S)
    assert out != ""
    wait_until(lambda: "/session" not in etcdctl(server, "ls", "/"))
    for number in range(6):
        etcdctl(server, "set", "/last", str(number))
    keys = etcdctl(server, "ls", "/", "--recursive").split()
    server.stop()
    member = replay_member(folder / "recording")
    assert_same_log(member, server.data)
    assert keys_of(member) == sorted(keys)


def test_member_in_a_mixed_cluster_replays_from_its_recording(folder: Path):
    ours = (*OURS, f"--record={folder / 'part'}")
    cluster = Cluster(folder, [REAL, ours, REAL], "--snapshot-count=25")
    try:
        cluster.wait_until_they_serve()
        for number in range(40):
            cluster.put(number % 3 + 1, f"/k{number % 7}", str(number))
        cluster.kill(1)  # it may have led
        for number in range(20):
            cluster.put(2, f"/last{number % 3}", str(number))
        data = cluster.specs[1].data
        cluster.end(2)
    finally:
        cluster.kill_all()
    member = replay_member(folder / "part")
    assert_same_log(member, data)
    assert {f"/k{n}" for n in range(7)} | {f"/last{n}" for n in range(3)} <= {*keys_of(member)}
