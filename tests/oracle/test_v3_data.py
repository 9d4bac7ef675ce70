"""No key, revision or lease of the v3 API is lost between learnetcd and etcd: on disk, in snapshots
for members, and in those for operators."""

import json
import os
import signal
import subprocess
from dataclasses import replace

import pytest

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.support.processes import OURS, PATIENT_V3, REAL, Process
from tests.support.waiting import TIMEOUT_S, wait_until

MORE_THAN_A_LEADER_KEEPS = 5_600
KILLED, STOPPED = signal.SIGKILL, signal.SIGTERM


def etcdctl(port, *args):
    result = subprocess.run(
        ["etcdctl", *PATIENT_V3, f"--endpoints=http://127.0.0.1:{port}", *map(str, args)],
        env={**os.environ, "ETCDCTL_API": "3"},
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )
    assert result.returncode == 0, result.stderr
    return result.stdout


def hash_of(port, revision=0):
    [response] = json.loads(etcdctl(port, "endpoint", "hashkv", f"--rev={revision}", "-w", "json"))
    return response["HashKV"]["header"]["revision"], response["HashKV"]["hash"]


def leases(port):
    """All leases, with their keys."""
    found = {}
    for lease in etcdctl(port, "lease", "list").split()[3:]:
        response = json.loads(etcdctl(port, "lease", "timetolive", lease, "--keys", "-w", "json"))
        found[lease] = response["granted-ttl"], sorted(response["keys"] or [])
    return found


def content(port):
    return hash_of(port), leases(port)


def write(port, name):
    """Puts, a deletion, a lease with a key: ten revisions."""
    for number in range(8):
        etcdctl(port, "put", f"{name}{number % 5}", number)
    lease = etcdctl(port, "lease", "grant", "1000").split()[1]
    etcdctl(port, "put", f"{name} leased", "x", f"--lease={lease}")
    etcdctl(port, "del", f"{name}1")


def test_a_tombstone_that_only_we_keep_does_not_change_the_hash(tmp_path):
    cluster = Cluster(tmp_path, (OURS, REAL, OURS))
    try:
        cluster.wait_until_they_serve()
        port = cluster.processes[1].port
        write(port, "k")  # ends with a delete
        etcdctl(port, "compaction", "--physical", 11)
        cluster.end(3)
        cluster.specs[2] = replace(cluster.specs[2], command=REAL)  # etcd opens our database
        cluster.start(3)
        cluster.wait_until_they_serve()
        for revision in (11, 12):
            for process in cluster.processes.values():
                etcdctl(process.port, "get", "k0")  # it has applied everything
            hashes = {hash_of(process.port) for process in cluster.processes.values()}
            assert [found for found, _ in hashes] == [revision]
            etcdctl(port, "put", "k1", "again")
    finally:
        cluster.kill_all()


@pytest.mark.parametrize("stop_signal", [KILLED, STOPPED])
def test_data_survives_switching_between_etcd_and_ours(tmp_path, stop_signal):
    before = None
    for turn, command in enumerate((REAL, OURS, OURS, REAL, OURS, REAL)):
        server = Process(command, tmp_path / "data", "--snapshot-count=20")
        try:
            server.wait_until_serving()
            assert content(server.port) == (before or content(server.port))
            write(server.port, f"v3 of {turn}, ")
            for number in range(turn * 5):  # now and then a snapshot is the last thing
                server.put("/v2", f"{number}")
            if turn == 3:
                etcdctl(server.port, "compact", 20, "--physical")
            before = content(server.port)
        finally:
            server.stop(stop_signal)


@pytest.mark.parametrize(
    ("commands", "leader"), [((REAL, OURS, OURS), 2), ((OURS, REAL, REAL), 2)], ids=["ours", "etcd"]
)
def test_lagging_member_of_the_other_kind_gets_all_v3_keys(tmp_path, commands, leader):
    cluster = Cluster(tmp_path, commands, "--snapshot-count=100", STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        write(cluster.processes[leader].port, "old ")
        cluster.end(1)
        cluster.wait_for_leader()
        write(cluster.processes[leader].port, "new ")
        cluster.put_many(leader, "/n", MORE_THAN_A_LEADER_KEEPS)
        cluster.start(1).wait_until_serving()
        etcdctl(cluster.processes[1].port, "put", "last", "1")

        def are_equal():
            found = [hash_of(process.port) for process in cluster.processes.values()]
            return found == found[:1] * 3

        wait_until(are_equal, cluster.server_logs)
        assert "snapshot" in cluster.processes[1].server_log()
        assert leases(cluster.processes[1].port) == leases(cluster.processes[leader].port) != {}
    finally:
        cluster.kill_all()


def test_snapshot_of_our_server_is_restored_and_served_by_both(tmp_path):
    server = Process(OURS, tmp_path / "data")
    try:
        server.wait_until_serving()
        write(server.port, "saved ")
        etcdctl(server.port, "put", "large", "x" * 100_000)
        before = content(server.port)
        etcdctl(server.port, "snapshot", "save", tmp_path / "saved")
    finally:
        server.stop()
    status = json.loads(etcdctl(0, "snapshot", "status", tmp_path / "saved", "-w", "json"))
    assert status["revision"] == before[0][0]
    for command, name in ((REAL, "etcd"), (OURS, "ours")):
        data = tmp_path / name
        etcdctl(0, "snapshot", "restore", tmp_path / "saved", f"--data-dir={data}")
        server = Process(command, data, "--force-new-cluster")
        try:
            server.wait_until_serving()
            assert content(server.port) == before
        finally:
            server.stop()
