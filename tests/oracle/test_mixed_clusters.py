"""learnetcd and etcd in one cluster: under each leader, all members end with the same keys."""

import json
import shutil
import signal
import threading

import pytest

from tests.etcd.conformance.clusters import Cluster
from tests.etcd.conformance.exchange import ConnectionClosedError, ReadTimeoutError
from tests.support.processes import OURS, REAL
from tests.support.waiting import wait_until

KINDS = {
    "two real, one ours": (REAL, REAL, OURS),
    "one real, two ours": (REAL, OURS, OURS),
    "three ours": (OURS, OURS, OURS),
}
MORE_THAN_ETCD_KEEPS = 5_600
"""A real etcd keeps the last 5,000 entries for slow members, and so does learnetcd."""
MAX_KILLS = 30
"""Each kind wins about half of the elections, and ours fewer on a busy machine."""
OPTIONS = ("--snapshot-count=100", "--heartbeat-interval=50", "--election-timeout=500")
"""Snapshots after few writes, and elections in half the time."""


@pytest.fixture(scope="module", params=KINDS)
def cluster(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("mixed")
    started = Cluster(folder, KINDS[request.param], *OPTIONS)
    try:
        started.wait_until_they_serve()
        yield started
    finally:
        started.kill_all()
        shutil.rmtree(folder)
    assert "panic" not in started.server_logs()
    assert "Traceback" not in started.server_logs()


def kinds_in(cluster):
    return dict.fromkeys(spec.command for spec in cluster.specs)


def leader_of_kind(cluster, command):
    """Kill leaders, and start them again, until one of that kind leads."""
    for _ in range(MAX_KILLS):
        leader = cluster.wait_for_leader()
        if cluster.specs[leader - 1].command == command:
            return leader
        cluster.kill(leader)
        cluster.wait_for_leader()
        cluster.start(leader).wait_until_serving()
    raise AssertionError(f"in {MAX_KILLS} elections, none of {command} was elected")


def other_than(cluster, number):
    return next(other for other in cluster.processes if other != number)


def test_a_write_at_any_member_is_read_at_all(cluster):
    for number in cluster.numbers:
        cluster.put(number, f"/first/{number}", f"by n{number}")
    cluster.check_that_trees_are_equal()
    tree, _, members = cluster.tree(1)
    (first,) = [node for node in tree["nodes"] if node["key"] == "/first"]
    assert {node["value"] for node in first["nodes"]} == {"by n1", "by n2", "by n3"}
    assert {member["name"] for member in members} == {spec.name for spec in cluster.specs}


def test_keys_expire_everywhere_under_each_leader(cluster):
    """Only the leader looks at the clock: the others delete what it tells them to."""
    for command in kinds_in(cluster):
        leader = leader_of_kind(cluster, command)
        cluster.put(other_than(cluster, leader), "/short", "gone soon", ttl="1")

        def is_gone_everywhere() -> bool:
            responses = [
                cluster.request(number, "GET", "/v2/keys/short") for number in cluster.processes
            ]
            return {response.status for response in responses} == {404}

        wait_until(is_gone_everywhere, cluster.server_logs)
        cluster.check_that_trees_are_equal()


def test_frozen_member_does_not_block_the_others(cluster):
    """What is for it waits in its own queue; the others are enough, and it gets all of it later."""
    leader = cluster.wait_for_leader()
    frozen = other_than(cluster, leader)
    cluster.processes[frozen].send_signal(signal.SIGSTOP)
    try:
        cluster.put_many(leader, "/meanwhile", 500)
    finally:
        cluster.processes[frozen].send_signal(signal.SIGCONT)
    cluster.check_that_trees_are_equal()


class Writer(threading.Thread):
    """A client that writes at different members, and records the acknowledged writes."""

    def __init__(self, cluster, name):
        super().__init__()
        self.cluster = cluster
        self.folder = f"/written/{name}"
        self.acknowledged = set()
        self.stop = threading.Event()

    def run(self):
        number = 0
        while not self.stop.wait(0.005):
            number += 1
            member = number % len(self.cluster.specs) + 1
            key = f"{self.folder}/{number}"
            try:
                response = self.cluster.request(
                    member, "PUT", f"/v2/keys{key}", form={"value": "1"}, timeout_s=2
                )
            except OSError, ConnectionClosedError, ReadTimeoutError:
                continue  # it may have been done: nobody knows
            if response.status == 201:
                self.acknowledged.add(key)


def test_no_acknowledged_write_is_lost_when_leaders_of_every_kind_are_killed(cluster):
    writers = [Writer(cluster, name) for name in range(4)]
    for writer in writers:
        writer.start()
    try:
        wait_until(
            lambda: all(len(writer.acknowledged) > 20 for writer in writers), cluster.server_logs
        )
        for command in kinds_in(cluster):
            killed = leader_of_kind(cluster, command)
            cluster.kill(killed)
            cluster.wait_for_leader()
            cluster.start(killed).wait_until_serving()
    finally:
        for writer in writers:
            writer.stop.set()
        for writer in writers:
            writer.join()
    cluster.check_that_trees_are_equal()
    for writer in writers:
        listing = json.loads(cluster.request(1, "GET", f"/v2/keys{writer.folder}").body)
        assert writer.acknowledged
        assert writer.acknowledged <= {node["key"] for node in listing["node"]["nodes"]}


@pytest.mark.parametrize(
    ("kinds", "leader_command", "lagging_command"),
    [("two real, one ours", REAL, OURS), ("one real, two ours", OURS, REAL)],
    ids=["real to ours", "ours to real"],
)
def test_member_behind_the_compacted_log_gets_a_snapshot(
    tmp_path, kinds, leader_command, lagging_command
):
    """Only one kind misses anything, so it is the other one that sends."""
    cluster = Cluster(tmp_path, KINDS[kinds], "--snapshot-count=100")
    try:
        cluster.wait_until_they_serve()
        leader = leader_of_kind(cluster, leader_command)
        (slow,) = [n for n in cluster.numbers if cluster.specs[n - 1].command == lagging_command]
        cluster.put(leader, "/before", "1")
        cluster.end(slow, signal.SIGKILL)
        cluster.put_many(leader, "/missed", MORE_THAN_ETCD_KEEPS)
        restarted = cluster.start(slow)
        restarted.wait_until_serving()
        cluster.check_that_trees_are_equal()
        received = "successfully received and saved database snapshot"
        assert (
            received if lagging_command == REAL else "received a snapshot"
        ) in restarted.server_log()
    finally:
        cluster.kill_all()
        shutil.rmtree(tmp_path)
    assert "panic" not in cluster.server_logs()


@pytest.mark.parametrize("kinds", [(OURS, OURS, REAL), (REAL, REAL, OURS)], ids=["ours", "real"])
def test_cluster_version_rises_once_all_members_report_theirs(tmp_path, kinds):
    """Both kinds ask each other, and both begin with the oldest version if a member is missing."""
    cluster = Cluster(tmp_path, ())

    def versions() -> set[str]:
        bodies = [cluster.request(number, "GET", "/version").body for number in cluster.processes]
        return {json.loads(body)["etcdcluster"] for body in bodies}

    try:
        for command in kinds:
            cluster.add_member_spec(tmp_path, command)
        for number in (1, 2):
            cluster.start(number)
        cluster.wait_until_they_serve()
        wait_until(lambda: versions() == {"3.0.0"}, cluster.server_logs)
        cluster.start(3).wait_until_serving()
        wait_until(lambda: versions() == {"3.4.0"}, cluster.server_logs)
        cluster.check_that_trees_are_equal()
    finally:
        cluster.kill_all()
        shutil.rmtree(tmp_path)
    assert "panic" not in cluster.server_logs()
