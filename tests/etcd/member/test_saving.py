"""What is written, what is durable, and when the core hears of it."""

import pytest

from learnetcd.etcd.member.effects import Apply, Reply, SendMessage, SyncWal, WriteWal
from learnetcd.etcd.member.inputs import ApplyDue, MessageReceived, RequestSubmitted, WalSynced
from learnetcd.etcd.member.request import KeyRequest, Method, Outcome
from learnetcd.etcd.raft.messages import AppendEntries, AppendEntriesReply, RequestVoteReply


def effect_names(effects: list[object]) -> list[str]:
    return [type(effect).__name__ for effect in effects]


def test_write_is_logged_replicated_committed_and_applied_in_separate_steps(make_cluster):
    """Written, synced, sent, delivered, committed, applied, answered: no two are the same."""
    cluster = make_cluster()
    cluster.elect(1)
    cluster.now += 1
    leader = cluster.members[1]
    effects = leader.step(RequestSubmitted(cluster.now, 9, KeyRequest(Method.PUT, "/x", "1")))
    # Thesis §10.2.1: sent to the followers while the leader's own disk still writes.
    assert effect_names(effects) == ["SendMessage", "SendMessage", "WriteWal", "SyncWal"]
    sent = next(
        e.message for e in effects if isinstance(e, SendMessage) and e.message.receiver == 2
    )
    batch = effects[-1].batch

    effects = cluster.members[2].step(MessageReceived(cluster.now, sent))
    # The acknowledgement waits for the disk.
    assert effect_names(effects) == [
        "WriteWal",
        "SyncWal",
    ]
    effects = cluster.members[2].step(WalSynced(cluster.now, effects[-1].batch))
    (acknowledgement,) = (e.message for e in effects if isinstance(e, SendMessage))
    assert acknowledgement == AppendEntriesReply(2, 1, 1, 2)

    effects = leader.step(MessageReceived(cluster.now, acknowledgement))
    assert leader.raft.log.commit_index == 1  # its own copy is not durable yet
    effects = leader.step(WalSynced(cluster.now, batch))
    assert leader.raft.log.commit_index == 2
    assert leader.store.etcd_index == 0
    assert Apply(2) in effects
    effects = leader.step(ApplyDue(cluster.now, 2))
    assert leader.store.etcd_index == 1
    assert [e.answer.outcome for e in effects if isinstance(e, Reply)] == [Outcome.DONE]


def test_vote_is_not_sent_before_it_is_durable(make_cluster):
    """Raft Figure 2: responded to only after updating stable storage."""
    cluster = make_cluster()
    cluster.slow_disks = {2}
    cluster.elect(1)  # by the vote of S3
    assert cluster.disks[2].recover().hard_state.vote == 0
    sent = [e for _, effects in cluster.history[2] for e in effects if isinstance(e, SendMessage)]
    assert not [e for e in sent if isinstance(e.message, RequestVoteReply)]
    cluster.sync(2)
    assert cluster.disks[2].recover().hard_state.vote == 1
    sent = [e for _, effects in cluster.history[2] for e in effects if isinstance(e, SendMessage)]
    assert [e for e in sent if isinstance(e.message, RequestVoteReply)]


def test_one_sync_can_cover_several_batches(make_cluster):
    """Group commit: a slow disk must not make an ever longer queue."""
    cluster = make_cluster((1,), hold_proposals=False)  # so that each write is a batch
    cluster.elect(1)
    requests = [cluster.put(1, f"/k{number}", "v") for number in range(5)]
    batches = [batch for batch, _ in cluster.syncs[1]]
    assert len(batches) == 5
    cluster.syncs[1].clear()
    cluster.disks[1].synced = len(cluster.disks[1].records)
    cluster.step(1, WalSynced(cluster.now, batches[-1]))
    cluster.settle()
    assert all(request in cluster.responses for request in requests)
    assert cluster.members[1].unsaved == []


def test_a_sync_that_is_reported_late_or_twice_changes_nothing(make_cluster):
    cluster = make_cluster((1,))
    cluster.elect(1)
    cluster.put(1, "/x", "1")
    cluster.settle()
    before = cluster.members[1].store.digest(), cluster.members[1].raft.log.durable_index
    assert cluster.step(1, WalSynced(cluster.now, 1)) == []
    assert (cluster.members[1].store.digest(), cluster.members[1].raft.log.durable_index) == before


def test_batch_without_a_sync_waits_for_an_earlier_batch_to_sync(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    cluster.slow_disks = {2}
    cluster.put(1, "/x", "1")
    cluster.settle()
    cluster.heartbeat()  # brings S2 the commit index: a batch without a sync, behind the entry's
    member = cluster.members[2]
    assert [batch.must_sync for batch in member.unsaved][:2] == [True, False]
    cluster.slow_disks = set()
    cluster.settle()
    assert member.unsaved == []
    assert member.raft.batches == type(member.raft.batches)()


def test_entries_are_written_before_the_hard_state_that_commits_them(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    cluster.put(1, "/x", "1")
    cluster.settle()
    for id in (1, 2, 3):
        log_end = 0
        for record in cluster.disks[id].records:
            assert isinstance(record, WriteWal)
            log_end = max([log_end, *(entry.index for entry in record.entries)])
            if record.hard_state is not None:
                assert record.hard_state.commit_index <= log_end


@pytest.mark.parametrize("crash_after", range(8))
def test_crash_at_any_step_loses_no_acknowledged_write(make_cluster, crash_after: int):
    """Raft §5.1, Figure 3, leader completeness: what a client was told is true for ever."""
    cluster = make_cluster((1,))
    cluster.elect(1)
    steps = [
        lambda: cluster.put(1, "/x", "1"),
        lambda: cluster.sync(1),
        lambda: cluster.apply(1),
        lambda: cluster.put(1, "/x", "2"),
        lambda: cluster.put(1, "/y", "3"),
        lambda: cluster.sync(1),
        lambda: cluster.sync(1),
        lambda: cluster.apply(1),
    ]
    for step in steps[: crash_after + 1]:
        step()
    acknowledged = {id: response.event.node for id, response in cluster.responses.items()}
    cluster.crash(1)
    cluster.start(1)
    cluster.elect(1)
    for node in acknowledged.values():
        assert cluster.members[1].node_at(node.key).modified_index >= node.modified_index
    # And what was durable is there, answered or not: each sync but the first adds one.
    assert cluster.members[1].store.etcd_index == [0, 1, 1, 1, 1, 2, 3, 3][crash_after]


def test_follower_acknowledges_only_durable_entries(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    for number in range(3):
        cluster.put(1, "/x", str(number))
    while cluster.messages or cluster.syncs[2]:
        if cluster.messages:
            message = cluster.messages[0]
            if isinstance(message, AppendEntriesReply) and not message.rejected:
                stored = cluster.disks[message.sender].recover()
                last = stored.entries[-1].index if stored.entries else 0
                assert message.index <= max(last, stored.snapshot.index)
            cluster.deliver()
        else:
            cluster.sync(2)


def test_leader_sends_the_same_entries_that_it_writes(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    cluster.put(1, "/x", "1")
    (record,) = [r for r in cluster.disks[1].records if r.entries and r.entries[0].index == 2]
    sent = [m for m in cluster.messages if isinstance(m, AppendEntries)]
    assert {message.entries for message in sent} == {record.entries}
    assert SyncWal(cluster.syncs[1][-1][0]) in cluster.history[1][-1][1]
