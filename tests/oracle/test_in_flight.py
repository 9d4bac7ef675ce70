"""Writes under way when the leader goes: clients are answered, as by etcd, and not for long.

Mostly played on ours alone: what a real etcd does hangs on whether it saw the freeze in time.
"""

import json
import shutil
import signal
from contextlib import closing

import pytest

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.etcd.conformance.exchange import Connection
from tests.support.processes import OURS, REAL
from tests.support.waiting import TIMEOUT_S, elapsed, wait_until

ELECTION_S = 1
REQUEST_TIMEOUT_S = 5 + 2 * ELECTION_S
TIMED_OUT = "etcdserver: request timed out"
# So it is said if the next leader was elected within two election timeouts (tests/etcd/member).
LEADER_FAILED = f"{TIMED_OUT}, possibly due to previous leader failure"


@pytest.fixture(scope="module", params=[(OURS,) * 3], ids=["ours"])
def cluster(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("in_flight")
    started = Cluster(folder, request.param)
    try:
        started.wait_until_they_serve()
        yield started
    finally:
        started.kill_all()
        shutil.rmtree(folder)


def response_despite_frozen_leader(cluster, method, target, body=None):
    """Send a request to a follower that has not yet noticed; the others elect another leader."""
    leader = cluster.wait_for_leader()
    follower = next(number for number in cluster.numbers if number != leader)
    (election := cluster.short_timers()).start(ELECTION_S / 5)
    cluster.processes[leader].send_signal(signal.SIGSTOP)
    with pending_request(cluster, follower, method, target, body) as write:
        election.clear()
        response = write.response(method, TIMEOUT_S)
    cluster.processes[leader].send_signal(signal.SIGCONT)
    return response


def test_write_lost_with_its_leader_times_out_like_etcd(cluster):
    has_timed_out = elapsed(REQUEST_TIMEOUT_S - 0.5)
    response = response_despite_frozen_leader(cluster, "POST", "/v3/kv/put", b'{"key": "eA=="}')
    assert has_timed_out(), response
    assert json.loads(response.body)["message"] in {TIMED_OUT, LEADER_FAILED}


def test_a_v2_write_that_the_frozen_leader_never_got_goes_to_the_next_one(cluster):
    """A follower first asks its leader whether authentication is on, so it has proposed nothing."""
    response = response_despite_frozen_leader(cluster, "PUT", "/v2/keys/y?value=1&prevExist=false")
    assert response.status == 201, response


def test_a_write_without_a_leader_waits_for_the_next_one(cluster):
    first, second, survivor = cluster.numbers
    cluster.kill(second)
    cluster.kill(first)
    wait_until(lambda: not knows_a_leader(cluster, survivor), cluster.server_logs)
    may_time_out = elapsed(REQUEST_TIMEOUT_S - 3)
    with pending_request(cluster, survivor, "PUT", "/v2/keys/x?value=1") as write:
        cluster.start(first)
        wait_until(lambda: knows_a_leader(cluster, survivor), cluster.server_logs)
        statuses = {200, 201, 500} if may_time_out() else {200, 201}
        assert write.response("PUT", TIMEOUT_S).status in statuses
    cluster.start(second).wait_until_serving()


def pending_request(cluster, number, method, target, body=None):
    """A connection on which a member has read a request."""
    connection = Connection(cluster.processes[number].port)
    connection.send_request(method, target, [], body)
    cluster.processes[number].wait_until_idle()
    return closing(connection)


def knows_a_leader(cluster, number):
    return cluster.request(number, "GET", "/v2/members/leader").status == 200


def test_stopping_leader_transfers_leadership_first(tmp_path):
    """So clients of the others wait for a few milliseconds, not for an election timeout."""
    cluster = Cluster(tmp_path, (OURS,) * 3, STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        leader = cluster.wait_for_leader()
        ids = {member["name"]: member["id"] for member in cluster.members(leader)}
        process = cluster.processes[leader]
        earlier_log = process.server_log()
        cluster.end(leader, signal.SIGTERM)
        last_lines = process.server_log().removeprefix(earlier_log)
        assert f"leader: {ids[f'n{cluster.wait_for_leader()}']}" in last_lines
    finally:
        cluster.kill_all()


@pytest.mark.parametrize("kind", [OURS, REAL], ids=["ours", "real"])
def test_a_client_of_a_member_that_stops_gets_an_error(tmp_path, kind):
    """It is alone and can't commit anything, but its clients don't have to wait."""
    cluster = Cluster(tmp_path, (kind,) * 3)
    try:
        cluster.wait_until_they_serve()
        survivor = cluster.wait_for_leader()
        for number in set(cluster.numbers) - {survivor}:
            cluster.kill(number)
        with (
            pending_request(cluster, survivor, "PUT", "/v2/keys/x?value=1") as write,
            pending_request(cluster, survivor, "GET", "/v2/keys/x?quorum=true") as read,
        ):
            cluster.end(survivor, signal.SIGTERM)
            for response in (write.response("PUT", TIMEOUT_S), read.response("GET", TIMEOUT_S)):
                assert response.status == 500
                assert json.loads(response.body)["cause"] == "etcdserver: server stopped"
    finally:
        cluster.kill_all()
        shutil.rmtree(tmp_path)
