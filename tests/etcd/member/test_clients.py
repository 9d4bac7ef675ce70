"""When a client is answered, by which member, and with what."""

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.effects import Reply
from learnetcd.etcd.member.inputs import RequestSubmitted, TimerFired
from learnetcd.etcd.member.request import (
    KeyRequest,
    MembershipRequest,
    Method,
    Outcome,
    ReadKind,
)
from learnetcd.etcd.raft import Change, ChangeKind, ConfigChange
from learnetcd.etcd.store_v2 import EtcdError
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RangeRequest, RequestOp, TxnRequest


def add_learner(member: int) -> MembershipRequest:
    return MembershipRequest(ConfigChange((Change(ChangeKind.ADD_LEARNER, member),)))


def fire_timers_until_response(cluster, member: int, request: int) -> None:
    for _ in range(200):
        if request in cluster.responses:
            return
        cluster.fire_timer(member)
    raise AssertionError(f"request {request} is never answered")


# --- writes -------------------------------------------------------------------------------------


def test_single_member_responds_to_a_write_only_after_sync_and_apply(make_cluster):
    cluster = make_cluster((1,))
    cluster.elect(1)
    request = cluster.put(1, "/x", "1")
    assert request not in cluster.responses  # written
    cluster.sync(1)
    assert request not in cluster.responses  # durable and committed
    cluster.apply(1)
    assert cluster.responses[request].outcome is Outcome.DONE
    assert cluster.value(request) == "1"


def test_member_responds_to_a_write_only_after_applying_it_locally(make_cluster):
    """Raft §5.3; etcd's wait list: so the client reads its own write at the same member."""
    cluster = make_cluster()
    cluster.elect(1)
    cluster.slow_stores = {2}
    request = cluster.put(2, "/x", "1")
    cluster.settle()
    cluster.heartbeat()
    assert cluster.leader.applied_index == cluster.members[2].raft.log.commit_index
    assert request not in cluster.responses
    cluster.apply(2)
    assert cluster.value(request) == "1"
    assert cluster.value(cluster.get(2, "/x")) == "1"


def test_response_headers_carry_raft_index_term_and_etcd_index(make_cluster):
    cluster = make_cluster((1,))
    cluster.elect(1)
    request = cluster.put(1, "/x", "1")
    cluster.settle()
    response = cluster.responses[request]
    assert (response.raft_index, response.raft_term, response.etcd_index) == (2, 1, 1)


def test_failed_write_is_applied_identically_on_all_members(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    request = cluster.submit(1, KeyRequest(Method.DELETE, "/x"))
    cluster.settle()
    cluster.heartbeat()
    assert cluster.responses[request].outcome is Outcome.REFUSED
    assert cluster.responses[request].error == EtcdError(100, "/x", 0)
    assert {member.applied_index for member in cluster.members.values()} == {2}
    assert len({member.store.digest() for member in cluster.members.values()}) == 1


def test_error_in_a_response_has_no_traceback_or_context(make_cluster):
    """A traceback would keep alive the store of that moment, and with it the whole member."""
    cluster = make_cluster((1,))
    request = cluster.get(1, "/x")
    error = cluster.responses[request].error
    assert error is not None
    assert error.__traceback__ is None
    assert error.__context__ is None


# --- reads --------------------------------------------------------------------------------------


def test_local_read_returns_immediately_and_may_be_stale(make_cluster):
    """Jepsen 2014, etcd issue 741: v2 reads locally unless told otherwise."""
    cluster = make_cluster()
    cluster.elect(1)
    cluster.isolated = {3}
    cluster.put(1, "/x", "1")
    cluster.settle()
    assert cluster.value(cluster.get(1, "/x")) == "1"
    assert cluster.responses[cluster.get(3, "/x")].error == EtcdError(100, "/x", 0)


def test_a_quorum_read_goes_through_the_log(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    cluster.put(1, "/x", "1")
    cluster.settle()
    last_index = cluster.leader.raft.log.last_index
    request = cluster.get(2, "/x", ReadKind.QUORUM)
    cluster.settle()
    cluster.heartbeat()
    assert cluster.value(request) == "1"
    assert cluster.leader.raft.log.last_index == last_index + 1
    assert cluster.leader.store.etcd_index == 1  # a read is no write


@pytest.mark.parametrize("member_id", [1, 2])
def test_index_read_is_linearizable_and_appends_no_entry(make_cluster, member_id: int):
    """Thesis §6.4."""
    cluster = make_cluster()
    cluster.elect(1)
    cluster.put(1, "/x", "1")
    cluster.settle()
    last_index = cluster.leader.raft.log.last_index
    request = cluster.get(member_id, "/x", ReadKind.INDEX)
    assert request not in cluster.responses  # does the leader still lead?
    cluster.settle()
    cluster.heartbeat()
    assert cluster.value(request) == "1"
    assert cluster.leader.raft.log.last_index == last_index


def test_index_read_waits_until_the_read_index_is_applied(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    cluster.heartbeat()
    cluster.slow_stores = {2}
    cluster.put(1, "/x", "1")
    cluster.settle()
    request = cluster.get(2, "/x", ReadKind.INDEX)
    cluster.settle()
    cluster.heartbeat()
    assert cluster.members[2].fresh_reads == {request: 2}
    assert request not in cluster.responses
    cluster.apply(2)
    assert cluster.value(request) == "1"
    assert cluster.members[2].fresh_reads == {}


def test_index_read_at_a_partitioned_leader_never_returns_stale_data(make_cluster):
    """Etcd issue 741: a deposed leader does not know it."""
    cluster = make_cluster()
    cluster.elect(1)
    cluster.heartbeat()
    cluster.isolated = {1}
    cluster.elect(2)
    cluster.put(2, "/x", "new")
    cluster.settle()
    request = cluster.get(1, "/x", ReadKind.INDEX)
    cluster.settle()
    assert request not in cluster.responses
    fire_timers_until_response(cluster, 1, request)
    assert cluster.responses[request].outcome is Outcome.UNKNOWN


@pytest.mark.parametrize("is_v3", [False, True])
def test_read_at_a_restarted_member_is_retried(make_cluster, is_v3: bool):
    """Etcd repeats the question every 500 ms: the first one may find no leader, or get lost."""
    cluster = make_cluster(ask_again_ms=500)
    cluster.elect(1)
    cluster.put(1, "/x", "1")
    cluster.heartbeat()
    cluster.crash(2)
    cluster.start(2)
    v3_read = V3Request(RangeRequest(b"a"))
    request = cluster.submit(2, v3_read) if is_v3 else cluster.get(2, "/x", ReadKind.INDEX)
    cluster.heartbeat(2)
    assert request not in cluster.responses  # it knew no leader when it was asked
    assert cluster.members[2].deadline() == cluster.members[2].waiting[request].since_ms + 500
    cluster.fire_timer(2)
    cluster.settle()
    assert cluster.responses[request].outcome is Outcome.DONE
    assert cluster.members[2].asked_reads == {}


def test_retried_read_index_proposes_its_transaction_once(make_cluster):
    """Both answers come. The transaction that waited for them is proposed once."""
    cluster = make_cluster(ask_again_ms=20)
    cluster.elect(1)
    read_at_revision = RequestOp(request_range=RangeRequest(b"a", revision=1))
    put = RequestOp(request_put=PutRequest(b"a", b"1"))
    request = cluster.submit(2, V3Request(TxnRequest(success=(read_at_revision, put))))
    cluster.fire_timer(2)
    cluster.settle()
    cluster.heartbeat()
    assert cluster.responses[request].outcome is Outcome.DONE
    assert cluster.members[2].v3.store.revision == 2


# --- waiting in vain ----------------------------------------------------------------------------


def test_write_without_a_leader_times_out_with_unknown_outcome(make_cluster):
    """As in etcd: the proposal is dropped, the client hears of it by time alone."""
    cluster = make_cluster(request_timeout_ms=700)
    assert cluster.members[1].deadline() > 700
    request = cluster.put(1, "/x", "1")
    assert request not in cluster.responses
    assert cluster.members[1].deadline() == 700
    cluster.now = 699
    cluster.step(1, TimerFired(cluster.now))
    assert request not in cluster.responses
    cluster.fire_timer(1)
    response = cluster.responses[request]
    assert response.outcome is Outcome.UNKNOWN
    assert response.error == EtcdError(300, "etcdserver: request timed out", 0)
    assert cluster.members[1].waiting == {}


def test_request_times_out_only_when_a_timer_fires(make_cluster):
    """So a recording holds decisions, and no clock readings decide anything."""
    cluster = make_cluster(request_timeout_ms=700)
    request = cluster.put(1, "/x", "1")
    cluster.now = 5_000
    cluster.get(1, "/x")
    assert request not in cluster.responses


def test_timed_out_write_may_still_be_applied(make_cluster):
    """The reason for the word: a client that is told "failed" would be told a lie."""
    cluster = make_cluster(request_timeout_ms=700)
    cluster.elect(1)
    cluster.slow_disks = {1, 2, 3}
    request = cluster.put(1, "/x", "1")
    fire_timers_until_response(cluster, 1, request)
    assert cluster.responses[request].outcome is Outcome.UNKNOWN
    cluster.slow_disks = set()
    cluster.settle()
    assert cluster.value(cluster.get(1, "/x")) == "1"


def test_oldest_requests_time_out_first(make_cluster):
    cluster = make_cluster(request_timeout_ms=300)
    requests = []
    for cluster.now in (0, 50, 100):
        requests.append(cluster.put(1, "/x", "1"))
    cluster.now = 350
    effects = cluster.step(1, TimerFired(cluster.now))
    assert [e.request_id for e in effects if isinstance(e, Reply)] == requests[:2]
    assert cluster.members[1].deadline() == 400


def test_read_index_that_arrives_after_the_timeout_is_ignored(make_cluster):
    cluster = make_cluster(request_timeout_ms=50)
    cluster.elect(1)
    cluster.heartbeat()
    request = cluster.get(1, "/x", ReadKind.INDEX)
    cluster.fire_timer(1)
    cluster.settle()
    assert cluster.responses[request].outcome is Outcome.UNKNOWN
    assert cluster.members[1].fresh_reads == {}


def test_index_read_that_times_out_waiting_for_apply_is_discarded(make_cluster):
    cluster = make_cluster(request_timeout_ms=350)
    cluster.elect(1)
    cluster.heartbeat()
    cluster.slow_stores = {2}
    cluster.put(1, "/x", "1")
    cluster.settle()
    request = cluster.get(2, "/x", ReadKind.INDEX)
    cluster.settle()
    cluster.heartbeat()
    assert request in cluster.members[2].fresh_reads
    fire_timers_until_response(cluster, 2, request)
    assert cluster.responses[request].outcome is Outcome.UNKNOWN
    assert cluster.members[2].fresh_reads == {}
    cluster.apply(2)


# --- changes of members -------------------------------------------------------------------------


def test_membership_change_returns_once_applied_locally(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    cluster.slow_stores = {2}
    request = cluster.submit(2, add_learner(4))
    cluster.settle()
    assert 4 in cluster.leader.raft.configuration.members
    assert 4 not in cluster.members[2].raft.configuration.members
    assert request not in cluster.responses
    cluster.apply(2)
    assert cluster.responses[request].outcome is Outcome.DONE
    assert 4 in cluster.members[2].raft.configuration.members


def test_identical_membership_changes_get_separate_responses(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    first = cluster.submit(1, add_learner(4))
    cluster.settle()
    second = cluster.submit(1, add_learner(4))
    assert first in cluster.responses
    assert second not in cluster.responses
    cluster.settle()
    assert cluster.responses[second].outcome is Outcome.DONE


def test_concurrent_membership_change_is_dropped_without_a_response(make_cluster):
    """The leader puts an empty entry in its place, as in etcd/raft stepLeader."""
    cluster = make_cluster()
    cluster.elect(1)
    cluster.slow_stores = {1}
    first, second = cluster.submit(1, add_learner(4)), cluster.submit(1, add_learner(5))
    cluster.settle()
    cluster.apply(1)
    assert first in cluster.responses
    assert second not in cluster.responses
    assert 5 not in cluster.leader.raft.configuration.members


def test_invalid_membership_change_is_rejected_by_every_member_on_apply(make_cluster):
    cluster = make_cluster(check_changes=False)
    cluster.elect(1)
    removals = tuple(Change(ChangeKind.REMOVE, member) for member in (1, 2, 3))
    request = cluster.submit(1, MembershipRequest(ConfigChange(removals)))
    cluster.settle()
    cluster.heartbeat()
    assert cluster.responses[request].outcome is Outcome.REFUSED
    assert "removed all voters" in str(cluster.responses[request].error)
    for member in cluster.members.values():
        assert member.raft.configuration.voters == (1, 2, 3)
        assert member.applied_index == 2


# --- conditions and directories -------------------------------------------------------------------


def test_write_condition_is_checked_on_apply_not_on_submit(make_cluster):
    """Two clients saw the same value; one of them is told that it was too late."""
    cluster = make_cluster()
    cluster.elect(1)
    cluster.put(1, "/x", "1")
    cluster.settle()
    first, second = (
        cluster.submit(1, KeyRequest(Method.PUT, "/x", value, prev_value="1")) for value in "ab"
    )
    cluster.settle()
    cluster.heartbeat()
    assert cluster.responses[first].outcome is Outcome.DONE
    assert cluster.responses[second].outcome is Outcome.REFUSED
    assert cluster.responses[second].error == EtcdError(101, "[1 != a]", 2)
    assert len({member.store.digest() for member in cluster.members.values()}) == 1


def test_in_order_keys_get_the_same_names_on_all_members(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    cluster.submit(1, KeyRequest(Method.POST, "/jobs", "mow"))
    cluster.submit(1, KeyRequest(Method.POST, "/jobs", "rake"))
    cluster.settle()
    cluster.heartbeat()
    names = ["/0", "/1", "/1/jobs", f"/1/jobs/{1:020}", f"/1/jobs/{2:020}"]
    for member in cluster.members.values():
        assert [node.key for node in member.store.nodes()] == names


def test_write_to_the_root_is_rejected(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    request = cluster.submit(1, KeyRequest(Method.PUT, "/", "1"))
    cluster.settle()
    cluster.heartbeat()
    assert cluster.responses[request].error == EtcdError(107, "/", 0)


# --- what is no request -------------------------------------------------------------------------


def test_request_without_a_key_is_rejected():
    with pytest.raises(UserError, match="The key is missing"):
        KeyRequest(Method.PUT, "", "1")


def test_duplicate_request_id_raises(make_cluster):
    cluster = make_cluster()
    cluster.put(1, "/x", "1")
    with pytest.raises(AssertionError, match="submitted twice"):
        cluster.step(1, RequestSubmitted(0, 1, KeyRequest(Method.PUT, "/x", "2")))
