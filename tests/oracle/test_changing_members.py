"""Members come and go, ours and real ones, in clusters of ours and of real ones."""

import shutil

import pytest

from tests.etcd.conformance.clusters import Cluster
from tests.support.processes import OURS, REAL, free_ports, url_of
from tests.support.waiting import wait_until

OPTIONS = ("--snapshot-count=50", "--heartbeat-interval=50", "--election-timeout=500")


@pytest.fixture
def start(tmp_path):
    started = []

    def start(*commands):
        cluster = Cluster(tmp_path, commands, *OPTIONS)
        started.append(cluster)
        cluster.wait_until_they_serve()
        return cluster

    yield start
    for cluster in started:
        cluster.kill_all()
        assert "panic" not in cluster.server_logs()
        assert "Traceback" not in cluster.server_logs()
    shutil.rmtree(tmp_path)


def change_members(cluster, via, method, path="", body=None):
    """Change members, as soon as that is allowed."""

    def change():
        response = cluster.request(via, method, f"/v2/members{path}", json_body=body)
        return response.status != 500 and response

    return wait_until(change, cluster.server_logs)


def member_ids(cluster, via):
    return {member["peerURLs"][0]: member["id"] for member in cluster.members(via)}


def remove(cluster, via, number):
    id = member_ids(cluster, via)[cluster.peers[number - 1]]
    assert change_members(cluster, via, "DELETE", f"/{id}").status == 204


@pytest.mark.parametrize(
    ("commands", "new_command"),
    [((REAL, REAL), OURS), ((OURS, OURS), REAL), ((OURS, OURS), OURS)],
    ids=["ours to real", "real to ours", "ours to ours"],
)
def test_added_member_joins_and_catches_up(start, tmp_path, commands, new_command):
    cluster = start(*commands)
    cluster.put(1, "/before", "it came")
    cluster.put(1, "/short", "and goes", ttl="2")
    new = cluster.add_member_spec(tmp_path, new_command)
    response = change_members(cluster, 1, "POST", body={"peerURLs": [cluster.peers[new - 1]]})
    assert response.status == 201
    cluster.start(new, "--initial-cluster-state=existing").wait_until_serving()
    cluster.put(new, "/after", "it can write")

    cluster.check_that_trees_are_equal()
    assert [member["name"] for member in cluster.members(new)].count(f"n{new}") == 1
    # It has a vote: without the other one it is a majority.
    cluster.kill(2)
    cluster.wait_for_leader()
    cluster.put(new, "/later", "still")


def test_a_member_that_moves_is_found_at_its_new_address(start):
    cluster = start(OURS, OURS, REAL)
    moved = 3
    (new_port,) = free_ports(1)
    id, spec = member_ids(cluster, 1)[cluster.peers[moved - 1]], cluster.specs[moved - 1]
    body = {"peerURLs": [url_of(new_port)]}
    assert change_members(cluster, 1, "PUT", f"/{id}", body).status == 204
    cluster.kill(moved)
    spec.ports = (spec.ports[0], new_port)
    cluster.put(1, "/meanwhile", "it moved")
    cluster.start(moved).wait_until_serving()
    cluster.check_that_trees_are_equal()
    # Its vote counts again: without one of the others it is a majority.
    cluster.kill(2)
    cluster.wait_for_leader()
    cluster.put(moved, "/later", "still")


@pytest.mark.parametrize("is_leader", [True, False], ids=["the leader", "a follower"])
@pytest.mark.parametrize(
    "commands", [(OURS, OURS, REAL), (REAL, REAL, OURS)], ids=["mostly ours", "mostly real"]
)
def test_a_removed_member_stops_and_does_not_start_again(start, commands, is_leader):
    cluster = start(*commands)
    leader = cluster.wait_for_leader()
    removed = leader if is_leader else next(n for n in cluster.numbers if n != leader)
    remove(cluster, next(n for n in cluster.numbers if n != removed), removed)
    assert cluster.processes.pop(removed).exit_code() == 0
    restarted = cluster.start(removed)
    assert restarted.exit_code() == 0
    assert "removed" in restarted.server_log()
    del cluster.processes[removed]
    cluster.put(cluster.wait_for_leader(), "/after", "the others go on")
    cluster.check_that_trees_are_equal()
