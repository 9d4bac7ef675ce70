"""G8: no read is older than an earlier answer."""

import pytest

from learnetcd.etcd.member.effects import Reply
from learnetcd.etcd.member.inputs import ApplyDue, RequestSubmitted
from learnetcd.etcd.member.request import KeyRequest, MemberResponse, Method, Outcome, ReadKind

QUORUM_READ = KeyRequest(Method.GET, "/x", read=ReadKind.QUORUM)
LOCAL_READ = KeyRequest(Method.GET, "/x")


def reply_effects(request_id, raft_index, outcome=Outcome.DONE):
    return (Reply(request_id, MemberResponse(outcome, raft_index=raft_index)),)


@pytest.mark.parametrize("read", [ReadKind.INDEX, ReadKind.QUORUM])
def test_healthy_reads_break_nothing(make_cluster, read):
    cluster = make_cluster("etcd-3.3")
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle()
    for member in (1, 2, 3):
        request = cluster.get(member, read)
        cluster.settle()
        assert cluster.replies[request].answer.event.node.value == "a"
    assert cluster.violated == []
    assert cluster.checker.check_count("G8") == 3


def test_a_read_older_than_an_earlier_response_breaks_g8(cluster):
    put = KeyRequest(Method.PUT, "/x", "a")
    cluster.observe(1, RequestSubmitted(0, 1, put))
    cluster.observe(1, effects=reply_effects(1, raft_index=8))
    cluster.observe(2, RequestSubmitted(0, 2, QUORUM_READ))
    cluster.observe(2, effects=reply_effects(2, raft_index=7))
    assert cluster.violation_message("G8") == (
        "it served request 2 at index 7, but an earlier request had completed at index 8"
    )


def test_a_read_concurrent_with_a_write_may_be_older(cluster):
    cluster.observe(2, RequestSubmitted(0, 2, QUORUM_READ))
    cluster.observe(1, RequestSubmitted(0, 3, KeyRequest(Method.PUT, "/x", "a")))
    cluster.observe(1, effects=reply_effects(3, raft_index=8))
    cluster.observe(2, effects=reply_effects(2, raft_index=7))
    assert cluster.violated == []


def test_a_read_older_than_an_earlier_read_breaks_g8(cluster):
    cluster.observe(1, RequestSubmitted(0, 1, QUORUM_READ))
    cluster.observe(1, effects=reply_effects(1, raft_index=8))
    cluster.observe(2, RequestSubmitted(0, 2, QUORUM_READ))
    cluster.observe(2, effects=reply_effects(2, raft_index=7, outcome=Outcome.REFUSED))
    assert "G8" in cluster.violated


def test_local_reads_may_be_stale(cluster):
    cluster.observe(1, RequestSubmitted(0, 1, QUORUM_READ))
    cluster.observe(1, effects=reply_effects(1, raft_index=8))
    cluster.observe(2, RequestSubmitted(0, 2, LOCAL_READ), reply_effects(2, raft_index=1))
    assert cluster.violated == []


def test_an_unknown_outcome_does_not_constrain_later_reads(cluster):
    cluster.observe(1, RequestSubmitted(0, 1, QUORUM_READ))
    cluster.observe(1, effects=reply_effects(1, raft_index=9, outcome=Outcome.UNKNOWN))
    cluster.observe(2, RequestSubmitted(0, 2, QUORUM_READ))
    cluster.observe(2, effects=reply_effects(2, raft_index=7))
    assert cluster.violated == []


def test_open_reads_at_a_member_that_died_are_forgotten(cluster):
    cluster.observe(1, RequestSubmitted(0, 1, QUORUM_READ))
    cluster.observe(2, RequestSubmitted(0, 2, QUORUM_READ))
    cluster.crash(1)
    assert list(cluster.checker.invariants[7].pending) == [2]


def test_reading_without_a_quorum_breaks_g8(cluster):
    """S11: a leader that was deposed without knowing it answers from its old store."""
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle()
    cluster.disable_rule("read-quorum")
    cluster.elect(2, 2, 3)
    cluster.put(2, "b")
    cluster.settle(2, 3)
    cluster.get(1, ReadKind.INDEX)
    cluster.settle()
    assert "completed at index 2" in cluster.violation_message("G8")


def test_reading_before_committing_in_the_current_term_breaks_g8(cluster):
    """A new leader does not know yet what the old one committed and answered."""
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.sync(1)
    cluster.deliver_all(1, 2)
    cluster.sync(2)
    cluster.deliver_all()  # S2's acknowledgement; the news of the commit is lost
    cluster.in_flight.clear()
    cluster.feed(1, ApplyDue(cluster.at, 1))
    assert len(cluster.replies) == 1
    cluster.disable_rule("own-entry-before-read")
    cluster.elect(2, 2, 3)
    cluster.get(2, ReadKind.INDEX)
    cluster.settle(2, 3)
    assert cluster.violation_message("G8").endswith(
        "at index 0, but an earlier request had completed at index 1"
    )
