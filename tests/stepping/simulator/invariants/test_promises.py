"""L2, L3, L8: what leaves a member rests on its disk, and the judge sees when it does not."""

from learnetcd.etcd.member.effects import SendMessage, SyncWal, WriteWal
from learnetcd.etcd.member.inputs import WalSynced
from learnetcd.etcd.raft.entry import Entry, HardState
from learnetcd.etcd.raft.messages import AppendEntriesReply, RequestVoteReply


def test_replies_sent_after_the_sync_violate_no_invariant(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle()
    assert cluster.violated == []
    assert all(cluster.checker.check_count(invariant) > 0 for invariant in ("L2", "L3", "L8"))


def test_sending_votes_early_breaks_l2(cluster):
    cluster.disable_rule("sync-before-reply")
    cluster.campaign(1)
    cluster.deliver_all()
    assert (
        cluster.violation_message("L2")
        == "it sent its vote for S1 in term 1, but its disk has term 0, no vote"
    )


def test_a_vote_that_differs_from_the_one_on_disk_breaks_l2(cluster):
    cluster.elect(1)
    cluster.observe(2, effects=(SendMessage(RequestVoteReply(2, 3, 1, granted=True)),))
    assert cluster.violation_message("L2").endswith("its disk has term 1, a vote for S1")


def test_older_vote_may_be_sent_after_a_newer_one_is_durable(cluster):
    """Two batches are confirmed at once: the first one's vote leaves when the second is durable."""
    effects = (
        WriteWal((), HardState(1, 3)),
        SyncWal(1),
        WriteWal((), HardState(2, 1)),
        SyncWal(2),
    )
    cluster.observe(2, effects=effects)
    votes = (RequestVoteReply(2, 3, 1, granted=True), RequestVoteReply(2, 1, 2, granted=True))
    cluster.observe(2, WalSynced(cluster.at, 2), tuple(map(SendMessage, votes)))
    assert cluster.violated == []


def test_acknowledging_early_breaks_l3(cluster):
    cluster.elect(1)
    cluster.disable_rule("sync-before-reply")
    cluster.put(1, "a")
    cluster.deliver_all()
    assert cluster.violation_message("L3") == "it acknowledged entry 1, but its disk ends at 0"


def test_an_acknowledgement_in_a_term_that_is_not_on_disk_breaks_l3(cluster):
    cluster.observe(2, effects=(SendMessage(AppendEntriesReply(2, 1, 3, 0)),))
    assert cluster.violation_message("L3") == "it acknowledged in term 3, but its disk has term 0"


def test_acknowledging_another_entry_than_the_one_on_disk_breaks_l3(cluster):
    cluster.elect(1)
    cluster.raft(2).log.append((Entry(1, 1),))
    cluster.observe(2, effects=(WriteWal((Entry(1, 0),), None), SyncWal(9)))
    cluster.observe(2, WalSynced(cluster.at, 9), (SendMessage(AppendEntriesReply(2, 1, 1, 1)),))
    assert cluster.violation_message("L3") == "it acknowledged 1@1, but its disk has 1@0"


def test_a_rejection_needs_no_durable_state(cluster):
    cluster.observe(2, effects=(SendMessage(AppendEntriesReply(2, 1, 1, 7, rejected=True)),))
    assert cluster.violated == []


def test_an_entry_marked_durable_by_the_wrong_sync_breaks_l8(cluster):
    """Two entries wait for one place on the disk; the first's sync is taken for the second's."""
    cluster.raft(2).log.append((Entry(1, 1),))
    cluster.observe(2, effects=(WriteWal((Entry(1, 1),), None), SyncWal(1)))
    cluster.raft(2).log.append((Entry(1, 2),))
    cluster.observe(2, effects=(WriteWal((Entry(1, 2),), None), SyncWal(2)))
    cluster.raft(2).log.durable_index = 1
    cluster.observe(2, WalSynced(cluster.at, 1))
    assert cluster.violation_message("L8") == "it considers 1@2 durable, but its disk has 1@1"


def test_treating_an_unsynced_entry_as_durable_breaks_l8(cluster):
    cluster.raft(2).log.append((Entry(1, 1),))
    cluster.observe(2, effects=(WriteWal((Entry(1, 1),), None), SyncWal(1)))
    cluster.raft(2).log.durable_index = 1
    cluster.observe(2)
    assert cluster.violation_message("L8") == "it considers 1@1 durable, but its disk has nothing"
