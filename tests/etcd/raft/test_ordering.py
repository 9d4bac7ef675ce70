"""What must be durable, applied or told before what: the constraints O1 to O12 of a Raft core.

Five effects leave a core, and a member may crash between any two of them: save, send now, send
after saving, apply, answer reads. Each test holds back one of them.
"""

import pytest

from learnetcd.etcd.raft import Configuration
from learnetcd.etcd.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    Heartbeat,
    HeartbeatReply,
    RequestPreVote,
    RequestPreVoteReply,
    RequestVote,
    RequestVoteReply,
)
from tests.etcd.raft.network import (
    ETCD,
    PAPER,
    Host,
    Network,
    all_of,
    append,
    append_ack,
    install_snapshot,
    only,
    remove,
    stored_state,
    vote_request,
)


def with_slow_disk(host: Host) -> Host:
    host.slow_disk = True
    return host


def test_o1_vote_is_sent_only_after_it_is_durable():
    host = with_slow_disk(Host(1, stored_state()))
    assert host.receive(vote_request(1)) == []
    assert only(RequestVoteReply, host.save()).granted
    assert host.disk.hard_state.vote == 2


def test_o1_pre_vote_is_sent_only_after_earlier_writes_are_durable():
    """etcd holds it back too; it promises nothing, but its term must not be forgotten."""
    host = with_slow_disk(Host(1, stored_state()))
    assert host.receive(RequestPreVote(2, 1, 1, 0, 0)) == []
    assert only(RequestPreVoteReply, host.save()).granted


def test_o2_acknowledgement_is_sent_only_after_the_entries_are_durable():
    host = with_slow_disk(Host(1, stored_state()))
    assert host.receive(append((0, 0), 1, 1)) == []
    assert only(AppendEntriesReply, host.save_all()).index == 2
    assert host.disk_log == "1@1 2@1"


def test_o2_snapshot_is_acknowledged_only_after_it_is_durable():
    host = with_slow_disk(Host(1, stored_state()))
    assert host.receive(install_snapshot(4, 2, term=2)) == []
    assert only(AppendEntriesReply, host.save_all()).index == 4


def test_o2_a_repeated_append_is_acknowledged_after_the_first_one_is_durable():
    """The second message writes nothing of its own, but it speaks of what is under way."""
    host = with_slow_disk(Host(1, stored_state()))
    message = append((0, 0), 1, 1)
    host.receive(message)
    assert host.receive(message) == []
    assert len(host.unsaved) == 2
    assert all_of(AppendEntriesReply, host.save())
    assert host.disk_log == "1@1 2@1"


def test_o2_rejection_also_waits_for_the_disk():
    """To be on the safe side, as in etcd."""
    host = with_slow_disk(Host(1, stored_state()))
    assert host.receive(append((3, 1), 1)) == []
    assert only(AppendEntriesReply, host.save_all()).rejected


def test_o3_a_candidates_own_vote_counts_after_it_is_durable():
    host = with_slow_disk(Host(1, stored_state((1, 2, 3))))
    host.campaign()
    assert host.raft.role.votes == {}
    host.save_all()
    assert host.raft.role.votes == {1: True}


def test_o3_a_leaders_own_copy_counts_after_it_is_durable():
    host = Host(1, stored_state((1,)))
    host.campaign()
    with_slow_disk(host).propose(b"x")
    assert host.progress(1).match_index == 1
    host.save_all()
    assert host.progress(1).match_index == 2


def test_o3_an_own_vote_of_an_older_term_is_not_counted():
    host = with_slow_disk(Host(1, stored_state((1, 2, 3))))
    host.campaign()
    host.campaign()
    host.save()
    assert host.term == 2
    assert host.raft.role.votes == {}


def test_o4_requests_do_not_wait_for_the_disk():
    """Thesis §10.2.1. Vote requests, appends and heartbeats promise nothing."""
    host = with_slow_disk(Host(1, stored_state()))
    assert all_of(RequestVote, host.campaign())
    host.save_all()
    assert all_of(AppendEntries, host.receive(RequestVoteReply(2, 1, 1, True)))
    assert all_of(Heartbeat, host.fire_timer())


def test_o4_a_heartbeat_gets_a_reply_without_waiting_for_the_disk():
    """It says "I heard you", and nothing about the log."""
    host = with_slow_disk(Host(1, stored_state(log=(1,), term=1)))
    assert all_of(HeartbeatReply, host.receive(Heartbeat(2, 1, 1, 1)))


def test_o5_a_snapshot_comes_with_or_before_the_hard_state_that_refers_to_it():
    host = with_slow_disk(Host(1, stored_state()))
    host.receive(install_snapshot(4, 2, term=2))
    assert host.unsaved[0].snapshot is not None
    assert host.unsaved[0].hard_state.commit_index == 4
    assert host.unsaved[0].must_sync


def test_o6_batches_are_numbered_in_the_order_in_which_they_are_to_be_saved():
    host = with_slow_disk(Host(1, stored_state()))
    host.receive(append((0, 0), 1))
    host.receive(append((1, 1), 1))
    assert [save.batch for save in host.unsaved] == [1, 2]
    assert [e.index for save in host.unsaved for e in save.entries] == [1, 2]


def test_o6_confirming_a_batch_confirms_all_before_it():
    """One sync may cover everything that was queued."""
    host = with_slow_disk(Host(1, stored_state()))
    host.receive(append((0, 0), 1))
    host.receive(append((1, 1), 1))
    while len(host.unsaved) > 1:
        host.disk.write(host.unsaved.popleft())
    responses = host.save()
    assert [m.index for m in all_of(AppendEntriesReply, responses)] == [1, 2]


def test_o6_slow_apply_does_not_delay_saving():
    host = Host(1, stored_state(log=(1, 1), commit=0), slow_store=True)
    host.receive(append((2, 1), term=1, commit=2))
    assert host.unapplied
    assert only(AppendEntriesReply, host.receive(append((2, 1), 1))).index == 3


def test_o6_entries_are_handed_out_for_applying_once_and_in_order():
    host = Host(1, stored_state(), slow_store=True)
    host.receive(append((0, 0), 1, 1, commit=1))
    host.receive(append((2, 1), 1, commit=3))
    indexes = [entry.index for entries in host.unapplied for entry in entries]
    assert indexes == [1, 2, 3]


def test_o7_an_entry_is_applied_after_it_is_durable_here():
    host = with_slow_disk(Host(1, stored_state()))
    host.receive(append((0, 0), 1, 1, commit=2))
    assert host.commit == 2
    assert host.applied == []
    host.save_all()
    assert host.applied == [b"1@1", b"2@1"]


def test_o8_old_write_does_not_confirm_a_newer_entry_at_the_same_index():
    """The ABA case: two writes of one index under way; the first is x@1, the second y@2."""
    host = with_slow_disk(Host(1, stored_state()))
    host.receive(append((0, 0), 1))
    host.receive(append((0, 0), 2))
    assert host.log == "1@2"
    host.save()
    assert host.raft.log.durable_index == 0
    host.save_all()
    assert host.raft.log.durable_index == 1
    assert host.disk_log == "1@2"


def test_o8_old_write_does_not_confirm_an_entry_restored_by_a_third_leader():
    """x@1 is under way, y@2 overwrote it, then x@1 again: the first write speaks of another log.

    The index and the term fit; only the member's own term at the time of the write tells. Between
    the two the disk holds y@2, so a crash after a premature confirmation would lose x@1.
    """
    host = with_slow_disk(Host(1, stored_state()))
    host.receive(append((0, 0), 1, term=1))  # batch 1: 1@1
    host.receive(append((0, 0), 2, term=2))  # batch 2: 1@2
    host.receive(append((0, 0), 1, term=3, sender=3))  # batch 3: 1@1
    assert host.log == "1@1"
    host.save()
    assert host.raft.log.durable_index == 0
    host.save()
    assert host.disk_log == "1@2"
    assert host.raft.log.durable_index == 0
    host.save()
    assert host.raft.log.durable_index == 1


def test_o8_write_pending_at_a_term_change_is_confirmed_by_the_next_write():
    """The batch of the new term attests the whole log, so nothing stays unconfirmed for ever."""
    host = with_slow_disk(Host(1, stored_state()))
    host.receive(append((0, 0), 1, 1))
    host.receive(Heartbeat(3, 1, 2, 0))
    host.save()
    assert host.raft.log.durable_index == 0
    host.save()
    assert host.raft.log.durable_index == 2


def test_o9_while_a_snapshot_waits_for_the_disk_nothing_is_handed_out_for_applying():
    host = with_slow_disk(Host(1, stored_state(log=(1, 1))))
    host.receive(install_snapshot(3, 2, term=2))
    host.receive(append((3, 2), 2, commit=4))
    assert host.commit == 4
    assert not host.unapplied
    host.save_all()
    assert [entry.index for entry in host.store] == [4]


def test_o9_a_snapshot_is_given_to_the_disk_once():
    """Written again after the entries behind it, it would void them."""
    host = with_slow_disk(Host(1, stored_state()))
    host.receive(install_snapshot(3, 2, term=2))
    host.receive(append((3, 2), 2))
    host.receive(append((4, 2), 2))
    assert [save.snapshot is not None for save in host.unsaved] == [True, False, False]
    host.save_all()
    assert host.disk_log == "4@2 5@2"


def test_o9_newer_snapshot_supersedes_a_pending_older_one():
    host = with_slow_disk(Host(1, stored_state()))
    host.receive(install_snapshot(3, 2, term=2))
    host.receive(install_snapshot(6, 2, term=2))
    host.save()
    assert host.raft.log.pending_snapshot is not None
    assert host.raft.log.durable_index == 0
    host.save_all()
    assert host.raft.log.durable_index == 6
    assert host.disk.snapshot.index == 6


@pytest.mark.parametrize("config", [PAPER, ETCD], ids=["paper", "etcd"])
def test_o10_no_vote_is_requested_while_a_committed_change_is_unapplied(config):
    network = Network(config=config)
    network.elect(1)
    follower = network[2]
    follower.slow_store = True
    network[1].propose(b"x", remove(3))
    network.settle()
    network[1].fire_timer()
    network.settle()
    assert follower.commit > follower.raft.log.applied_index
    assert all_of(RequestVote, follower.fire_timer()) == []
    while follower.unapplied:
        follower.apply()
    assert [m.receiver for m in all_of(RequestVote, follower.fire_timer())] == [1]


def test_o11_a_write_is_seen_by_the_store_after_it_is_committed():
    network = Network()
    leader = network.elect(1)
    leader.slow_store = True
    leader.propose(b"x")
    network.settle()
    assert leader.applied == []
    while leader.unapplied:
        leader.apply()
    assert leader.applied == [b"x"]


def test_o11_a_read_names_the_index_that_must_be_applied_first():
    network = Network()
    leader = network.elect(1)
    leader.slow_store = True
    leader.propose(b"x")
    network.settle()
    leader.read()
    network.settle()
    assert leader.reads[0].read_index == 2 > leader.raft.log.applied_index


def test_o12_unsaved_state_is_lost_in_a_crash_and_was_never_acknowledged():
    host = with_slow_disk(Host(1, stored_state()))
    assert host.receive(append((0, 0), 1), vote_request(2, (1, 1), sender=3)) == []
    host.crash()
    assert (host.term, host.vote, host.log) == (0, 0, "")


def test_only_entries_term_and_vote_require_a_sync():
    """etcd/raft MustSync: entries, term and vote; a commit index alone can be learned again."""
    host = with_slow_disk(Host(1, stored_state(log=(1,), term=1)))
    host.receive(Heartbeat(2, 1, 1, 1))
    assert not host.unsaved[0].must_sync
    host.receive(append((1, 1), 1, term=1))
    assert host.unsaved[1].must_sync
    host.receive(Heartbeat(2, 1, 2, 1))
    assert host.unsaved[2].must_sync


def test_poll_returns_none_when_there_is_no_work():
    host = Host(1, stored_state(log=(1,)))
    assert host.raft.poll() is None
    host.receive(append(term=1, commit=0))
    assert host.raft.poll() is None


def test_late_applied_call_does_not_override_an_installed_snapshot():
    """O9, the host's part: the snapshot's members count, and a late `applied` does no harm."""
    host = Host(1, stored_state(log=(1, 1), commit=2), slow_store=True)
    host.receive(
        install_snapshot(3, 2, term=2, configuration=Configuration((1, 2), outgoing=(1, 3)))
    )
    host.raft.applied(2)
    assert host.raft.log.applied_index == 3
    assert host.raft.configuration.joint


def test_acknowledgement_from_a_non_member_is_ignored():
    leader = Network().elect(1)
    leader.propose(b"x")
    leader.receive(append_ack(9, 1, 1, 2), HeartbeatReply(9, 1, 1), RequestVoteReply(9, 1, 1, True))
    assert leader.commit == 1
