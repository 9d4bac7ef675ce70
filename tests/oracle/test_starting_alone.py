"""--force-new-cluster: on what is left of a cluster, and on backups, ours and etcd's."""

import shutil
import subprocess

import pytest

from tests.etcd.conformance.clusters import Cluster
from tests.support.processes import OURS, REAL, environment
from tests.support.waiting import TIMEOUT_S

OPTIONS = ("--snapshot-count=20", "--heartbeat-interval=50", "--election-timeout=500")
FORCE_NEW_CLUSTER = "--force-new-cluster"


@pytest.fixture
def folder(tmp_path):
    yield tmp_path
    shutil.rmtree(tmp_path)


def keys_of(cluster, number):
    return {node["key"] for node in cluster.tree(number)[0]["nodes"]}


@pytest.mark.parametrize("survivor", [1, 3], ids=["what a real one left", "what ours left"])
def test_force_new_cluster_recovers_from_a_lost_majority(folder, survivor):
    cluster = Cluster(folder, (REAL, REAL, OURS), *OPTIONS)
    try:
        cluster.wait_until_they_serve()
        for number in range(30):
            cluster.put(1, f"/{number}", "1")
        cluster.put(1, "/last", "no log says yet that this is decided")
        cluster.check_that_trees_are_equal()
        keys = keys_of(cluster, 1) - {"/last"}
        cluster.kill_all()
        cluster.specs[survivor - 1].command = OURS
        cluster.start(survivor, FORCE_NEW_CLUSTER).wait_until_serving()
        assert keys_of(cluster, survivor) | {"/last"} == keys | {"/last"}
        (only_member,) = cluster.members(survivor)
        assert only_member["peerURLs"] == [cluster.peers[survivor - 1]]
        # From now on it needs the flag no more, and others may join.
        cluster.end(survivor)
        cluster.start(survivor).wait_until_serving()
        cluster.put(survivor, "/after", "1")
    finally:
        cluster.kill_all()


@pytest.mark.parametrize("count", [5, 30], ids=["a log", "a log and a snapshot"])
@pytest.mark.parametrize("command", [OURS, REAL], ids=["of ours", "of etcd"])
def test_ours_starts_on_a_backup_that_etcdctl_made(folder, command, count):
    before = Cluster(folder, (command,), *OPTIONS)
    after = None
    try:
        before.wait_until_they_serve()
        for number in range(count):
            before.put(1, f"/{number}", "1")
        before.put(1, "/last", "the log does not say yet that this is decided")
        backup = folder / "backup"
        etcdctl("backup", f"--data-dir={before.folder}", f"--backup-dir={backup}")
        after = Cluster(folder, ())
        after.add_member_spec(folder, OURS)
        after.specs[0].data = backup
        after.start(1, FORCE_NEW_CLUSTER).wait_until_serving()
        assert keys_of(after, 1) | {"/last"} == keys_of(before, 1)
        (only_member,) = after.members(1)
        assert (only_member["name"], only_member["peerURLs"]) == ("n1", after.peers)
    finally:
        before.kill_all()
        if after is not None:
            after.kill_all()


def etcdctl(*args):
    variables = environment() | {"ETCDCTL_API": "2"}
    subprocess.run(
        ["etcdctl", *args], env=variables, check=True, capture_output=True, timeout=TIMEOUT_S
    )
