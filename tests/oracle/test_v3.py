"""The v3 keys and leases of real etcds, when a member of ours has a part in their data."""

import os
import re
import shutil
import signal
import subprocess

import pytest

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster, watcher_count
from tests.support.processes import OURS, PATIENT_V3, REAL, Process
from tests.support.waiting import TIMEOUT_S, wait_until

MORE_THAN_ETCD_KEEPS = 5_600


def etcdctl_v3(port: int, *args: str) -> str:
    """What etcdctl says."""
    result = subprocess.run(
        ["etcdctl", f"--endpoints=http://127.0.0.1:{port}", *PATIENT_V3, *args],
        env={**os.environ, "ETCDCTL_API": "3"},
        capture_output=True,
        text=True,
        check=False,
    )
    return result.stdout.strip()


def test_v3_key_survives_switching_from_etcd_to_ours_and_back(tmp_path):
    for command, number in ((REAL, 0), (OURS, 1), (REAL, 2)):
        server = Process(command, tmp_path / "data", "--snapshot-count=10")
        try:
            server.wait_until_serving()
            if number == 0:
                etcdctl_v3(server.port, "put", "old", "kept")
            for value in range(30):
                server.put("/n", f"{value}")
            if command is REAL:
                assert etcdctl_v3(server.port, "get", "--print-value-only", "old") == "kept"
        finally:
            server.stop(signal.SIGTERM)


@pytest.mark.parametrize("args", [("member", "list"), ("endpoint", "status")])
def test_etcdctl_output_from_our_server_matches_etcd(tmp_path, args):
    """But for the database, which ours doesn't have, and the log, which has other entries."""
    outputs = []
    for command in (REAL, OURS):
        server = Process(command, tmp_path / command[0].rpartition("/")[2], "--name=n1")
        try:
            server.wait_until_serving()
            outputs.append(
                re.sub(r"[0-9]+", "N", etcdctl_v3(server.port, "--write-out=fields", *args))
            )
        finally:
            server.stop(signal.SIGTERM)
    filtered = [
        [line for line in output.splitlines() if "DBSize" not in line] for output in outputs
    ]
    assert filtered[0] == filtered[1] != []


@pytest.fixture
def cluster(tmp_path):
    started = Cluster(tmp_path, (OURS, REAL, REAL), "--snapshot-count=100", STABLE_LEADER)
    try:
        started.wait_until_they_serve()
        yield started
    finally:
        started.kill_all()
        shutil.rmtree(tmp_path)


def test_lease_expires_after_leadership_moves_to_our_member(cluster):
    real = cluster.processes[2].port
    [ours] = [member["id"] for member in cluster.members(2) if member["name"] == "n1"]
    lease = etcdctl_v3(real, "lease", "grant", "2").split()[1]
    etcdctl_v3(real, "put", "short", "x", f"--lease={lease}")
    if cluster.wait_for_leader() != 1:
        etcdctl_v3(cluster.processes[cluster.wait_for_leader()].port, "move-leader", ours)
    wait_until(lambda: not etcdctl_v3(real, "get", "short"), cluster.server_logs)


def test_v3_keys_from_a_leader_snapshot_survive_switching_to_etcd(cluster):
    cluster.end(1)
    real = cluster.processes[cluster.wait_for_leader()].port
    etcdctl_v3(real, "put", "old", "kept")
    cluster.put_many(2, "/n", MORE_THAN_ETCD_KEEPS)
    cluster.start(1).wait_until_serving()
    cluster.put(1, "/last", "1")
    assert "received a snapshot" in cluster.server_logs()
    cluster.end(1)
    cluster.specs[0].command = REAL
    cluster.start(1).wait_until_serving()
    assert etcdctl_v3(cluster.processes[1].port, "get", "--print-value-only", "old") == "kept"


@pytest.mark.parametrize("leader", [1, 2], ids=["ours leads", "etcd leads"])
def test_every_member_reports_the_lease_ttl_from_the_leader(cluster, leader):
    lease = etcdctl_v3(cluster.processes[2].port, "lease", "grant", "100").split()[1]
    [member] = [
        candidate["id"] for candidate in cluster.members(2) if candidate["name"] == f"n{leader}"
    ]
    if cluster.wait_for_leader() != leader:
        etcdctl_v3(cluster.processes[cluster.wait_for_leader()].port, "move-leader", member)
    for process in cluster.processes.values():
        output = etcdctl_v3(process.port, "lease", "timetolive", lease)
        # A new leader extends each lease by its election timeout.
        assert re.search(r"granted with TTL\(100s\), remaining\((\d\d|10[0-4])s\)", output), output
        output = etcdctl_v3(process.port, "lease", "keep-alive", "--once", lease)
        assert output == f"lease {lease} keepalived with TTL(100)"
        assert "already expired" in etcdctl_v3(process.port, "lease", "timetolive", "7b")


def test_a_watch_ends_when_there_is_no_leader_any_more(tmp_path):
    members = Cluster(tmp_path, (OURS, OURS))
    try:
        members.wait_until_they_serve()
        members.wait_for_leader()
        watch = subprocess.Popen(
            ["etcdctl", f"--endpoints={members.clients[0]}", *PATIENT_V3, "watch", "a"],
            env={**os.environ, "ETCDCTL_API": "3"},
            stderr=subprocess.PIPE,
            text=True,
        )
        # After a stall, there may already be no leader.
        wait_until(lambda: watcher_count(members.clients[0]) or watch.poll() is not None)
        members.kill(2)
        assert (
            "watch was canceled (etcdserver: no leader)" in watch.communicate(timeout=TIMEOUT_S)[1]
        )
    finally:
        members.kill_all()
