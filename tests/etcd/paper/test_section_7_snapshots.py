"""Raft §7, log compaction, and Figure 13, the InstallSnapshot RPC."""

from dataclasses import replace

import pytest

from learnetcd.etcd.raft import Configuration, Mode, Snapshot
from learnetcd.etcd.raft.messages import (
    AppendEntriesReply,
    Heartbeat,
    InstallSnapshot,
    RequestVoteReply,
)
from learnetcd.etcd.tracing.replication import SnapshotHeldBack, SnapshotNotNeeded
from tests.etcd.raft.network import (
    ETCD,
    PAPER,
    Host,
    Network,
    add_learner,
    all_of,
    append,
    append_ack,
    install_snapshot,
    only,
    stored_state,
)


def compacted_network() -> Network:
    """S1 leads; S3 was cut off and needs entries that S1 has compacted at 4."""
    network = Network()
    leader = network.elect(1)
    network.isolated = {3}
    for command in (b"x", b"y", b"z"):
        leader.propose(command)
        network.settle()
    leader.take_snapshot()
    network.isolated = set()
    return network


def run_until_snapshot_sent(network: Network) -> InstallSnapshot:
    """Let S1 find out what S3 needs, up to the moment at which it sends its snapshot."""
    network[1].fire_timer()
    for _ in range(20):
        if not network.find(InstallSnapshot):
            network._deliver(network.in_flight.pop(0))
    return only(InstallSnapshot, network.in_flight)


def test_each_member_snapshots_its_applied_state_independently():
    """§7: each server takes snapshots independently, covering just the committed entries."""
    network = Network()
    network.elect(1)
    network[1].propose(b"x")
    network.settle()
    assert network[2].take_snapshot().state == tuple(network[2].store)
    assert network[1].raft.log.first_index == 1
    assert network[2].raft.log.first_index > 1


def test_a_snapshot_remembers_the_last_index_and_term_that_it_replaces():
    """§7: preserved to support the AppendEntries consistency check."""
    host = Host(1, stored_state(log=(1, 2, 2), commit=3))
    snapshot = host.take_snapshot()
    assert (snapshot.index, snapshot.term) == (3, 2)
    assert only(AppendEntriesReply, host.receive(append((3, 2), 3))).index == 4
    assert only(AppendEntriesReply, host.receive(append((4, 9), 9))).rejected


def test_a_snapshot_includes_the_latest_configuration():
    """§7: to enable cluster membership changes."""
    network = Network(learners=(4,))
    network.elect(1)
    assert network[1].take_snapshot().configuration == Configuration((1, 2, 3), learners=(4,))


def test_after_a_snapshot_the_entries_that_it_covers_may_be_deleted():
    """§7: it may delete all log entries up through the last included index."""
    host = Host(1, stored_state(log=(1, 1, 1, 1), commit=3))
    host.take_snapshot()
    assert host.log == "4@1"
    assert host.raft.log.last_index == 4


def test_compaction_does_not_discard_unapplied_entries():
    """§7: only what the state machine holds can be forgotten."""
    host = Host(1, stored_state(log=(1, 1, 1), commit=2), slow_store=True)
    host.raft.snapshot_taken(Snapshot(3, 1, Configuration((1, 2, 3))))
    host.raft.compact(3)
    assert host.raft.log.first_index == 1


def test_a_member_restarts_from_its_snapshot_and_the_entries_after_it():
    """§7: the log begins where the snapshot ends."""
    host = Host(1, stored_state(log=(1, 1, 1, 1), commit=3))
    host.take_snapshot()
    host.crash()
    assert (host.log, host.commit) == ("4@1", 3)
    assert host.applied == [b"1@1", b"2@1", b"3@1"]


def test_a_leader_sends_its_snapshot_when_the_next_entry_is_gone():
    """§7: ... when the leader has already discarded the next log entry to send."""
    network = compacted_network()
    leader = network[1]
    sent = run_until_snapshot_sent(network)
    assert (sent.receiver, sent.snapshot.index, sent.term) == (3, 4, 1)
    assert leader.progress(3).mode is Mode.SNAPSHOT
    assert leader.progress(3).pending_snapshot == 4


def test_a_follower_that_keeps_up_gets_no_snapshot():
    """§7: this is unlikely in normal operation."""
    network = compacted_network()
    leader = network[1]
    leader.propose(b"more")
    assert all_of(InstallSnapshot, leader.sent) == []
    network.settle()
    assert network[2].log == "1@1 2@1 3@1 4@1 5@1"


def test_an_exceptionally_slow_follower_is_brought_up_to_date_by_a_snapshot():
    """§7: the leader sends a snapshot over the network, and goes on with entries."""
    network = compacted_network()
    network[1].fire_timer()
    network.settle()
    assert network[3].applied == [b"x", b"y", b"z"]
    network[1].propose(b"more")
    network.settle()
    assert network[3].log == "5@1"
    assert network[1].progress(3).mode is Mode.REPLICATE


def test_a_member_new_to_the_cluster_is_brought_up_to_date_by_a_snapshot():
    """§7: ... or a new server joining the cluster."""
    network = compacted_network()
    network.join(4, (1, 2, 3))
    network.isolated = {4}
    network[1].propose(add_learner(4))
    network.settle()
    network[1].take_snapshot()  # one that knows S4: see the test on those that do not list it
    network.isolated = set()
    network[1].fire_timer()
    network.settle()
    assert network[4].applied[:3] == [b"x", b"y", b"z"]
    assert network[4].raft.configuration.learners == (4,)


# -- Figure 13 -----------------------------------------------------------------------------------


def test_figure_13_step_1_a_snapshot_of_an_older_term_is_rejected():
    """Figure 13, step 1: reply immediately if term < currentTerm."""
    host = Host(1, stored_state(log=(1,), term=3), PAPER)
    reply = only(AppendEntriesReply, host.receive(install_snapshot(5, 2, term=2)))
    assert reply.term == 3
    assert host.log == "1@1"


def test_figure_13_step_1_differs_etcd_ignores_a_snapshot_of_an_older_term():
    """etcd/raft Step: the next heartbeat tells the old leader."""
    host = Host(1, stored_state(log=(1,), term=3), ETCD)
    assert host.receive(install_snapshot(5, 2, term=2)) == []


def test_figure_13_steps_2_to_4_differ_a_snapshot_comes_in_one_piece():
    """Figure 13, steps 2-4: chunks are the transport's affair."""
    assert not hasattr(install_snapshot(5, 2, term=2), "offset")


@pytest.mark.parametrize("compacted_here", [False, True])
def test_figure_13_step_5_an_older_snapshot_is_not_taken(compacted_here):
    """Figure 13, step 5: discard any existing snapshot with a *smaller* index."""
    host = Host(1, stored_state(log=(1, 1, 1, 1), commit=4))
    if compacted_here:
        host.take_snapshot()
    before = (host.log, host.applied)
    reply = only(AppendEntriesReply, host.receive(install_snapshot(3, 1, term=2)))
    assert reply.index == 4
    assert (host.log, host.applied, host.commit) == (*before, 4)
    assert host.events_of(SnapshotNotNeeded)


def test_figure_13_step_6_entries_after_the_snapshots_last_entry_are_kept():
    """Figure 13, step 6: if an existing entry has the same index and term, retain what follows."""
    host = Host(1, stored_state(log=(1, 1, 1, 1)))
    reply = only(AppendEntriesReply, host.receive(install_snapshot(2, 1, term=2)))
    assert host.log == "1@1 2@1 3@1 4@1"
    assert host.commit == 2
    assert reply.index == 2


def test_figure_13_step_7_otherwise_the_entire_log_is_discarded():
    """Figure 13, step 7: it covers entries that are not there, or that conflict."""
    host = Host(1, stored_state(log=(1, 1, 1, 1)))
    host.receive(install_snapshot(2, 2, term=2))
    assert host.log == ""
    assert (host.raft.log.last_index, host.raft.log.last_term) == (2, 2)
    assert host.disk_log == ""


def test_figure_13_step_8_the_state_machine_is_reset_with_the_snapshots_contents():
    """Figure 13, step 8: ... and load its cluster configuration."""
    host = Host(1, stored_state(log=(1,), commit=1))
    members = Configuration((1, 2, 4), learners=(5,))
    state = stored_state(log=(1, 2, 2)).entries
    host.receive(install_snapshot(3, 2, term=2, configuration=members, state=state))
    assert host.applied == [b"1@1", b"2@2", b"3@2"]
    assert host.raft.configuration == members
    assert (host.commit, host.raft.log.applied_index) == (3, 3)


def test_a_snapshot_is_acknowledged_after_it_is_durable():
    """Figure 2 for snapshots: the leader will rely on it."""
    host = Host(1, stored_state(log=(1,)), slow_disk=True)
    assert host.receive(install_snapshot(3, 2, term=2)) == []
    assert only(AppendEntriesReply, host.save_all()).index == 3
    assert host.disk.snapshot.index == 3


def test_a_snapshot_restarts_the_election_timer():
    """§7: it comes from the current leader."""
    host = Host(1, stored_state(term=2))
    host.advance_ticks(9)
    host.receive(install_snapshot(3, 2, term=2))
    assert (host.raft.election_elapsed, host.raft.leader) == (0, 2)


def test_member_does_not_campaign_before_its_snapshot_is_durable():
    """etcd/raft promotable: its log is not whole."""
    host = Host(1, stored_state(), slow_disk=True)
    host.receive(install_snapshot(3, 2, term=2))
    assert host.raft.deadline() is None
    host.campaign()
    assert host.is_follower
    host.save_all()
    host.campaign()
    assert host.is_candidate


def test_a_snapshot_that_does_not_list_the_receiver_is_not_taken():
    """etcd/raft restore: it is of a time when this member was none."""
    host = Host(1, stored_state(log=(1,)))
    host.receive(install_snapshot(3, 2, term=2, configuration=Configuration((2, 3))))
    assert host.log == "1@1"


# -- the leader's side, after etcd/raft ----------------------------------------------------------


def test_nothing_is_sent_to_a_member_that_waits_for_its_snapshot():
    """etcd/raft StateSnapshot: paused until it is heard of."""
    network = compacted_network()
    leader = network[1]
    run_until_snapshot_sent(network)
    network.drop()
    before = len(leader.sent)
    leader.propose(b"more")
    leader.fire_timer()
    network.settle()
    assert {type(m) for m in leader.sent[before:] if m.receiver == 3} == {Heartbeat}
    assert leader.progress(3).mode is Mode.SNAPSHOT


@pytest.mark.parametrize(("delivered", "next_index"), [(True, 5), (False, 2)])
def test_leader_probes_again_after_a_snapshot_status_report(delivered, next_index):
    """etcd/raft MsgSnapStatus: probe after it, or, if it was lost, from where we were."""
    network = compacted_network()
    leader = network[1]
    snapshot = run_until_snapshot_sent(network)
    network.drop()
    leader.raft.snapshot_reported(3, delivered)
    progress = leader.progress(3)
    assert (progress.mode, progress.next_index) == (Mode.PROBE, next_index)
    assert progress.paused
    if delivered:
        network[3].receive(snapshot)
    leader.fire_timer()
    network.settle()
    assert network[3].applied == [b"x", b"y", b"z"]


def test_acknowledgement_within_the_leader_log_ends_snapshot_mode():
    """etcd/raft: not only that of the snapshot sent; another member may have helped."""
    network = compacted_network()
    leader = network[1]
    run_until_snapshot_sent(network)
    leader.propose(b"more")
    assert leader.progress(3).mode is Mode.SNAPSHOT
    leader.receive(append_ack(3, 1, 1, 3))
    assert leader.progress(3).mode is Mode.SNAPSHOT  # entry 4 is gone: 3 does not reach it
    leader.receive(append_ack(3, 1, 1, 4))
    assert leader.progress(3).mode is Mode.REPLICATE
    assert leader.sent[-1].previous_index == 4


def test_snapshot_is_not_sent_to_an_inactive_member():
    """etcd/raft maybeSendSnapshot: it would be large, and probably lost."""
    host = Host(1, stored_state(log=(1, 1, 1), commit=3))
    host.take_snapshot()
    host.campaign()
    host.receive(RequestVoteReply(2, 1, 2, True))
    assert host.is_leader
    assert not host.progress(3).recent_active
    host.receive(replace(append_ack(2, 1, 2, 3), rejected=True))
    assert host.progress(2).mode is Mode.SNAPSHOT
    progress = host.progress(3)
    progress.next_index = 1
    progress.waiting = False
    host.propose(b"x")
    assert host.events_of(SnapshotHeldBack)
    assert progress.mode is Mode.PROBE
