"""Without a leader, or while the disk is busy, a proposal waits; none is proposed twice."""

import pytest

from learnetcd.etcd.member.inputs import (
    CampaignAsked,
    MessageReceived,
    RequestCancelled,
    TimerFired,
    TransferAsked,
)
from learnetcd.etcd.member.request import Outcome
from learnetcd.etcd.raft.entry import MAX_PAYLOAD_BYTES
from learnetcd.etcd.raft.messages import AppendEntries, ForwardProposal
from learnetcd.etcd.tracing.clients import ProposalHeld

LEADER_FAILED = "etcdserver: request timed out, possibly due to previous leader failure"


def wait_for_timeout(cluster, member, request):
    while request not in cluster.responses:
        cluster.fire_timer(member)


def test_write_without_a_leader_is_held_until_one_is_elected(make_cluster):
    """etcd/raft node.go: no proposals are taken as long as there is no leader."""
    cluster = make_cluster(hold_proposals=True)
    follower_request, leader_request = cluster.put(2, "/a", "1"), cluster.put(1, "/b", "1")
    cluster.settle()
    assert cluster.responses == {}
    cluster.elect(1)
    cluster.settle()
    cluster.heartbeat()
    assert cluster.responses[follower_request].outcome is Outcome.DONE
    assert cluster.responses[leader_request].outcome is Outcome.DONE
    assert cluster.members[1].held == cluster.members[2].held == {}


def test_write_without_a_leader_is_dropped_unless_proposals_are_held(make_cluster):
    cluster = make_cluster(hold_proposals=False)
    request = cluster.put(2, "/a", "1")
    cluster.elect(1)
    cluster.settle()
    cluster.heartbeat()
    assert request not in cluster.responses


def test_canceled_or_timed_out_held_request_is_not_proposed(make_cluster):
    cluster = make_cluster(hold_proposals=True, request_timeout_ms=50)
    canceled, timed_out = cluster.put(2, "/a", "1"), cluster.put(2, "/b", "1")
    cluster.step(2, RequestCancelled(cluster.now, canceled))
    cluster.now = 50
    cluster.step(2, TimerFired(cluster.now))
    assert cluster.responses[timed_out].outcome is Outcome.UNKNOWN
    assert cluster.members[2].held == {}
    cluster.elect(1)
    cluster.settle()
    assert cluster.members[1].node_at("/a") is cluster.members[1].node_at("/b") is None


def test_proposal_forwarded_to_a_failed_leader_is_not_resent(make_cluster):
    cluster = make_cluster(hold_proposals=True, request_timeout_ms=9_000)
    cluster.elect(1)
    cluster.heartbeat()
    cluster.isolated = {1}
    lost = cluster.put(2, "/a", "1")
    cluster.settle()
    cluster.elect(3)
    cluster.settle()
    wait_for_timeout(cluster, 2, lost)
    assert cluster.members[3].node_at("/a") is None


@pytest.mark.parametrize("steps_down_first", [False, True])
def test_proposal_during_a_leadership_transfer_reaches_the_new_leader(
    make_cluster, steps_down_first
):
    """Members learn of a new leader one after the other; and etcd drops what comes in between."""
    cluster = make_cluster(hold_proposals=True)
    cluster.elect(1)
    cluster.heartbeat()
    if steps_down_first:
        request = cluster.put(3, "/a", "1")
        (forwarded,) = cluster.messages
        cluster.messages.clear()
        cluster.step(1, TransferAsked(cluster.now, 2))
        while cluster.members[1].raft.leader == 1:
            cluster.deliver()
        cluster.messages.append(forwarded)
    else:
        cluster.step(1, TransferAsked(cluster.now, 2))
        request = cluster.put(3, "/a", "1")
    cluster.settle()
    cluster.heartbeat()
    assert cluster.leader is cluster.members[2]
    assert cluster.responses[request].outcome is Outcome.DONE
    assert cluster.members[2].node_at("/a").value == "1"
    assert cluster.members[1].held_for_others == []


@pytest.mark.parametrize(
    ("elected_after_ms", "expected_cause"),
    [(1_000, LEADER_FAILED), (1_999, LEADER_FAILED), (2_001, "etcdserver: request timed out")],
)
def test_timeout_shortly_after_an_election_reports_leader_failure(
    make_cluster, elected_after_ms, expected_cause
):
    """etcdserver/server.go, parseProposeCtxErr: within two election timeouts."""
    cluster = make_cluster(request_timeout_ms=7_000)
    cluster.elect(1)
    cluster.heartbeat()
    cluster.isolated = {1}
    cluster.now += 1
    lost = cluster.put(2, "/a", "1")
    cluster.settle()
    cluster.now += elected_after_ms
    cluster.step(2, CampaignAsked(cluster.now))
    cluster.settle()
    wait_for_timeout(cluster, 2, lost)
    assert cluster.responses[lost].error.cause == expected_cause


def test_timeout_under_a_stable_leader_reports_a_plain_timeout(make_cluster):
    cluster = make_cluster(request_timeout_ms=300)
    cluster.elect(1)
    cluster.now += 1
    cluster.slow_disks = {1, 2, 3}
    request = cluster.put(1, "/a", "1")
    wait_for_timeout(cluster, 1, request)
    assert cluster.responses[request].error.cause == "etcdserver: request timed out"


# -- too large --------------------------------------------------------------------------------


def test_oversized_request_is_rejected_before_it_is_proposed(make_cluster):
    """Once it was written down, it ended the leader, and the next one."""
    cluster = make_cluster(hold_proposals=True)
    cluster.elect(1)
    request = cluster.put(1, "/a", "1" * MAX_PAYLOAD_BYTES)
    assert cluster.responses[request].outcome is Outcome.REFUSED
    assert cluster.responses[request].error.cause == "etcdserver: request is too large"
    assert not cluster.messages
    assert cluster.members[1].waiting == {}


def test_leader_skips_oversized_forwarded_proposals(make_cluster):
    """An etcd that follows takes it from its client, and sends it on."""
    cluster = make_cluster(hold_proposals=True)
    leader = cluster.elect(1)
    large, small = bytes(MAX_PAYLOAD_BYTES + 1), b"small"
    before = leader.raft.log.last_index
    for payloads in ((large, small), (large,)):
        cluster.step(1, MessageReceived(cluster.now, ForwardProposal(2, 1, 0, payloads)))
    assert leader.raft.log.last_index == before + 1
    assert leader.raft.log.entry(before + 1).payload == small


# -- together ---------------------------------------------------------------------------------


def cluster_with_busy_disk(make_cluster, member, tracer=None, **settings):
    """Three members; one of them has begun to write, and its disk takes its time."""
    options = {"tracer": tracer} if tracer is not None else {}
    cluster = make_cluster(hold_proposals=True, **options, **settings)
    cluster.elect(1)
    cluster.heartbeat()
    cluster.slow_disks = {member}
    first = cluster.put(1, "/first", "1")
    cluster.settle()
    return cluster, first


def test_proposals_during_a_sync_are_batched_into_one_append(make_cluster):
    """Thesis §10.2.2: a leader collects commands, and appends them by one AppendEntries."""
    cluster, first = cluster_with_busy_disk(make_cluster, 1)
    requests = [cluster.put(1, f"/{number}", "1") for number in range(5)]
    assert not cluster.messages
    assert cluster.members[1].held.keys() == set(requests)
    cluster.sync(1)
    appends = [
        message
        for message in cluster.messages
        if isinstance(message, AppendEntries) and message.entries
    ]
    assert {append.receiver: len(append.entries) for append in appends} == {2: 5, 3: 5}
    cluster.slow_disks = set()
    cluster.settle()
    assert all(
        cluster.responses[request_id].outcome is Outcome.DONE for request_id in (first, *requests)
    )


def test_follower_forwards_proposals_held_during_a_sync_in_one_message(make_cluster):
    cluster, _ = cluster_with_busy_disk(make_cluster, 2)
    requests = [cluster.put(2, f"/{number}", "1") for number in range(3)]
    assert not cluster.messages
    cluster.slow_disks = set()
    cluster.sync(2)
    (forwarded,) = [message for message in cluster.messages if isinstance(message, ForwardProposal)]
    assert len(forwarded.payloads) == 3
    cluster.settle()
    cluster.heartbeat()
    assert all(cluster.responses[request_id].outcome is Outcome.DONE for request_id in requests)


def test_single_proposal_is_sent_immediately(make_cluster):
    cluster = make_cluster(hold_proposals=True)
    cluster.elect(1)
    cluster.put(1, "/a", "1")
    assert [
        message.receiver for message in cluster.messages if isinstance(message, AppendEntries)
    ] == [2, 3]


def test_request_canceled_during_a_sync_is_not_proposed(make_cluster):
    cluster, _ = cluster_with_busy_disk(make_cluster, 1)
    canceled, remaining = cluster.put(1, "/gone", "1"), cluster.put(1, "/stays", "1")
    cluster.step(1, RequestCancelled(cluster.now, canceled))
    cluster.slow_disks = set()
    cluster.settle()
    assert cluster.responses[remaining].outcome is Outcome.DONE
    assert cluster.members[1].node_at("/gone") is None


def test_held_proposal_is_traced_with_its_reason(make_cluster):
    events = []
    cluster, _ = cluster_with_busy_disk(
        make_cluster, 1, tracer=lambda _, event: events.append(event)
    )
    request = cluster.put(1, "/a", "1")
    assert [event for event in events if isinstance(event, ProposalHeld)] == [
        ProposalHeld(request, "its disk is busy")
    ]


def test_proposals_are_not_batched_unless_they_are_held(make_cluster):
    cluster = make_cluster(hold_proposals=False)
    cluster.elect(1)
    cluster.slow_disks = {1}
    for number in range(3):
        cluster.put(1, f"/{number}", "1")
    appends = [message for message in cluster.messages if isinstance(message, AppendEntries)]
    assert [len(message.entries) for message in appends if message.receiver == 2] == [1, 1, 1]
