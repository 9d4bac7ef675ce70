"""Ongaro's thesis, where the paper is silent: hand-over, single steps, leases, reads, pre-vote."""

from dataclasses import replace

import pytest

from learnetcd.etcd.raft import (
    NO_MEMBER,
    PROFILES,
    Config,
    Mode,
    ProposalDroppedError,
    ReadOption,
    ReadReady,
)
from learnetcd.etcd.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    ForwardRead,
    ForwardReadReply,
    ForwardTransfer,
    Heartbeat,
    HeartbeatReply,
    RequestPreVote,
    RequestPreVoteReply,
    RequestVote,
    RequestVoteReply,
    TimeoutNow,
)
from learnetcd.etcd.tracing.membership import ChangeRefused
from tests.etcd.raft.network import (
    ETCD,
    Host,
    Network,
    add,
    add_learner,
    all_of,
    append_ack,
    only,
    remove,
    stored_state,
    vote_request,
)

CHECK_QUORUM = PROFILES["etcd-3.3"]
PRE_VOTE = replace(ETCD, pre_vote=True)
CHECK_QUORUM_AND_PRE_VOTE = PROFILES["etcd-3.5"]

# -- §3.10 leadership transfer --------------------------------------------------------------------


def test_3_10_the_leader_stops_taking_proposals_while_it_hands_over():
    """Thesis §3.10, step 1."""
    network = Network()
    leader = network.elect(1)
    leader.raft.transfer(2)
    with pytest.raises(ProposalDroppedError, match="transferring leadership"):
        leader.propose(b"x")


def test_3_10_the_leader_first_brings_the_targets_log_up_to_date():
    """Thesis §3.10, step 2: ... using the normal log replication mechanism."""
    network = Network()
    leader = network.elect(1)
    network.isolated = {2}
    leader.propose(b"x")
    network.settle()
    leader.raft.unreachable(2)
    network.isolated = set()
    assert all_of(TimeoutNow, leader.perform(lambda: leader.raft.transfer(2))) == []
    network.deliver(AppendEntries, to=2)
    network.deliver(AppendEntriesReply, sender=2)
    assert network.find(TimeoutNow, to=2)


def test_3_10_timeout_now_makes_the_target_campaign_immediately():
    """Thesis §3.10, step 3: as if the target's election timer had elapsed."""
    network = Network()
    leader = network.elect(1)
    leader.perform(lambda: leader.raft.transfer(2))
    network.settle()
    assert network[2].is_leader
    assert leader.is_follower
    assert network[2].term == 2


def test_3_10_transfer_vote_requests_bypass_the_leader_lease():
    """Thesis §4.2.3: a special flag says that this disruption is wanted."""
    network = Network(config=CHECK_QUORUM_AND_PRE_VOTE)
    leader = network.elect(1)
    leader.perform(lambda: leader.raft.transfer(3))
    network.deliver(TimeoutNow)
    assert all(m.transfer for m in network.find(RequestVote))
    assert network.find(RequestPreVote) == []  # and no time is lost by asking first
    network.settle()
    assert network[3].is_leader


def test_3_10_transfer_is_aborted_after_an_election_timeout():
    """Thesis §3.10: the prior leader resumes accepting client requests."""
    network = Network()
    leader = network.elect(1)
    network.isolated = {2}
    leader.perform(lambda: leader.raft.transfer(2))
    leader.advance_ticks(leader.config.election_ticks)
    leader.propose(b"x")
    network.settle()
    assert leader.applied == [b"x"]


def test_3_10_a_transfer_does_not_survive_a_change_of_leadership():
    """hashicorp/raft #696: a flag that stays makes the next leadership refuse all writes."""
    network = Network()
    leader = network.elect(1)
    network.isolated = {2}
    leader.raft.transfer(2)
    network.elect(3)
    network.isolated = set()
    network.elect(1)
    assert leader.leader_state.transfer_target == NO_MEMBER
    leader.propose(b"x")


def test_3_10_second_transfer_request_replaces_the_first():
    """etcd/raft MsgTransferLeader: the latest wins; the same again changes nothing."""
    network = Network()
    leader = network.elect(1)
    network.isolated = {2, 3}
    leader.perform(lambda: leader.raft.transfer(2))
    assert leader.perform(lambda: leader.raft.transfer(2)) == []
    leader.perform(lambda: leader.raft.transfer(3))
    assert leader.leader_state.transfer_target == 3
    leader.perform(lambda: leader.raft.transfer(1))
    assert leader.leader_state.transfer_target == NO_MEMBER


def test_3_10_leadership_is_not_transferred_to_a_learner_or_non_member():
    """etcd/raft: neither could win."""
    network = Network(learners=(4,))
    leader = network.elect(1)
    for target in (4, 9):
        assert leader.perform(lambda target=target: leader.raft.transfer(target)) == []
        assert leader.leader_state.transfer_target == NO_MEMBER


def test_3_10_follower_forwards_a_transfer_request_to_the_leader():
    """etcd/raft stepFollower."""
    network = Network()
    network.elect(1)
    network[2].perform(lambda: network[2].raft.transfer(3))
    assert [m.target for m in network.find(ForwardTransfer, to=1)] == [3]
    network.settle()
    assert network[3].is_leader


def test_3_10_a_target_that_is_removed_meanwhile_ends_the_transfer():
    """etcd/raft switchToConfig."""
    network = Network()
    leader = network.elect(1)
    leader.propose(remove(3))
    network.isolated = {3}
    leader.perform(lambda: leader.raft.transfer(3))
    network.settle()
    assert leader.raft.configuration.voters == (1, 2)
    assert leader.leader_state.transfer_target == NO_MEMBER


def test_3_10_learner_ignores_timeout_now():
    """etcd/raft hup: not promotable."""
    host = Host(4, stored_state((1, 2, 3), learners=(4,), term=1))
    assert host.receive(TimeoutNow(1, 4, 1)) == []
    assert host.is_follower


def test_a_follower_that_forgets_its_leader_may_vote_in_the_same_term():
    """etcd/raft ForgetLeader: leaderless in its term, with its term unchanged."""
    network = Network(config=CHECK_QUORUM)
    network.elect(1)
    follower = network[2]
    follower.raft.forget_leader()
    assert (follower.raft.leader, follower.term) == (NO_MEMBER, 1)
    assert follower.receive(vote_request(2, (1, 1), sender=3, to=2))
    leader = network[1]
    leader.raft.forget_leader()
    assert leader.is_leader


def test_a_follower_under_a_lease_does_not_forget_its_leader():
    """etcd/raft ForgetLeader: lease reads rest on it."""
    network = Network(config=replace(CHECK_QUORUM, read_option=ReadOption.LEASE))
    network.elect(1)
    network[2].raft.forget_leader()
    assert network[2].raft.leader == 1


# -- §4.1 single-server changes -------------------------------------------------------------------


def test_4_1_one_member_is_added_or_removed_at_a_time():
    """Thesis §4.1: any majority of the old overlaps any majority of the new configuration."""
    network = Network()
    leader = network.elect(1)
    leader.propose(add(4))
    leader.propose(remove(3))
    assert leader.raft.log.entry(3).payload == b""
    assert leader.events_of(ChangeRefused)


def test_4_1_the_next_change_may_start_when_the_last_one_is_done():
    """Thesis §4.1: ... it is committed; here, as in etcd, applied."""
    network = Network()
    leader = network.elect(1)
    for change, voters in (
        (add(4), (1, 2, 3, 4)),
        (remove(4), (1, 2, 3)),
        (add_learner(4), (1, 2, 3)),
    ):
        leader.propose(change)
        network.settle()
        assert leader.raft.configuration.voters == voters


def test_4_1_a_new_leader_starts_no_change_before_an_entry_of_its_term_is_applied():
    """Ongaro 2015, the bug in single-server changes: two half-done changes need not overlap."""
    network = Network(logs=dict.fromkeys((1, 2, 3), (1, 1)))
    leader = network[1]
    leader.campaign()
    leader.receive(RequestVoteReply(2, 1, 2, True))
    leader.propose(add(4))
    assert leader.raft.log.entry(4).payload == b""
    network.settle()
    leader.propose(add(4))
    assert leader.raft.log.entry(5).payload == add(4)


def test_4_2_2_a_removed_leader_commits_its_own_removal_without_counting_itself():
    """Thesis §4.2.2: a leader that is removed steps down once the change is committed."""
    network = Network((1, 2), config=replace(ETCD, step_down_on_removal=True))
    leader = network.elect(1)
    leader.propose(remove(1))
    assert leader.commit == 1
    network.settle()
    assert leader.is_follower
    network.elect(2)


# -- §6.2 a leader that is cut off steps down -----------------------------------------------------


def test_6_2_leader_steps_down_without_a_quorum_for_an_election_timeout():
    """Thesis §6.2."""
    network = Network(config=CHECK_QUORUM)
    leader = network.elect(1)
    leader.advance_ticks(CHECK_QUORUM.election_ticks)
    assert leader.is_leader  # those that voted and acknowledged count for the first period
    leader.advance_ticks(CHECK_QUORUM.election_ticks)
    assert leader.is_follower
    assert leader.term == 1


def test_6_2_any_reply_marks_a_follower_as_active():
    """etcd/raft RecentActive: acknowledgements, refusals, heartbeat replies."""
    network = Network(config=CHECK_QUORUM)
    leader = network.elect(1)
    for response in (HeartbeatReply(2, 1, 1), append_ack(2, 1, 1, 1), append_rejection()):
        leader.receive(response)
        leader.advance_ticks(CHECK_QUORUM.election_ticks)
        assert leader.is_leader


def append_rejection() -> AppendEntriesReply:
    return AppendEntriesReply(2, 1, 1, 9, True, 1, 1)


def test_6_2_learners_do_not_count_for_check_quorum():
    """Thesis §4.2.1 with §6.2: they are not counted."""
    network = Network(config=CHECK_QUORUM, learners=(4, 5))
    leader = network.elect(1)
    for _ in range(2):
        leader.receive(HeartbeatReply(4, 1, 1), HeartbeatReply(5, 1, 1))
        leader.advance_ticks(CHECK_QUORUM.election_ticks)
    assert leader.is_follower


def test_6_2_without_check_quorum_a_leader_stays():
    """The knob is off in the paper's profile: only a higher term deposes a leader."""
    leader = Network(config=ETCD).elect(1)
    leader.advance_ticks(5 * ETCD.election_ticks)
    assert leader.is_leader


# -- §6.4 reads without the log -------------------------------------------------------------------


def test_6_4_a_follower_asks_its_leader_for_the_read_index():
    """Thesis §6.4: followers can help offload, by asking the leader for a readIndex."""
    network = Network()
    network.elect(1)
    assert [m.receiver for m in all_of(ForwardRead, network[2].read(context=8))] == [1]
    network.deliver(ForwardRead)
    network.deliver(Heartbeat, to=3)
    network.deliver(HeartbeatReply)
    assert [m.read_index for m in network.find(ForwardReadReply, to=2)] == [1]
    network.settle()
    assert network[2].reads == [ReadReady(8, 1)]


def test_6_4_one_round_of_heartbeats_serves_all_reads_before_it():
    """Thesis §6.4: ... any number of read-only queries that it has accumulated."""
    network = Network()
    leader = network.elect(1)
    for context in (1, 2, 3):
        leader.read(context)
    leader.receive(HeartbeatReply(3, 1, 1, 3))
    assert [read.context for read in leader.reads] == [1, 2, 3]


def test_6_4_a_read_whose_heartbeats_were_lost_is_confirmed_by_the_next_ones():
    """etcd/raft bcastHeartbeat: each heartbeat asks for the latest round."""
    network = Network()
    leader = network.elect(1)
    leader.read()
    network.drop()
    leader.fire_timer()
    network.settle()
    assert leader.reads == [ReadReady(1, 1)]


def test_6_4_heartbeat_reply_from_a_learner_does_not_confirm_a_read():
    """Thesis §6.4 with §4.2.1: a quorum is of voters."""
    network = Network(learners=(4, 5))
    leader = network.elect(1)
    leader.read()
    leader.receive(HeartbeatReply(4, 1, 1, 1), HeartbeatReply(5, 1, 1, 1))
    assert leader.reads == []


def test_6_4_1_under_a_lease_a_read_gets_a_reply_at_once():
    """Thesis §6.4.1: no round of heartbeats, and trust in the clock instead."""
    network = Network(config=replace(CHECK_QUORUM, read_option=ReadOption.LEASE))
    leader = network.elect(1)
    assert leader.read(context=4) == []
    assert leader.reads == [ReadReady(4, 1)]


def test_6_4_1_a_lease_needs_check_quorum():
    """Thesis §6.4.1: without it a lease never ends."""
    with pytest.raises(ValueError, match="check_quorum"):
        Config(read_option=ReadOption.LEASE)


# -- §9.6 pre-vote --------------------------------------------------------------------------------


def test_9_6_member_requests_pre_votes_before_it_raises_its_term():
    """Thesis §9.6: only increments its term if it first learns that a majority would vote."""
    host = Host(1, stored_state(log=(1,), term=4), PRE_VOTE)
    requests = all_of(RequestPreVote, host.fire_timer())
    assert [(m.receiver, m.term, m.last_index, m.last_term) for m in requests] == [
        (2, 5, 1, 1),
        (3, 5, 1, 1),
    ]
    assert (host.term, host.vote, host.is_pre_candidate) == (4, 0, True)


def test_9_6_pre_vote_majority_starts_a_real_election():
    """Thesis §9.6."""
    host = Host(1, stored_state(), PRE_VOTE)
    host.fire_timer()
    requests = host.receive(RequestPreVoteReply(3, 1, 1, True))
    assert [m.term for m in all_of(RequestVote, requests)] == [1, 1]
    assert (host.term, host.vote, host.is_candidate) == (1, 1, True)


def test_9_6_term_is_unchanged_without_a_pre_vote_majority():
    """Thesis §9.6: a server that was cut off does not disrupt the cluster when it is back."""
    network = Network(config=CHECK_QUORUM_AND_PRE_VOTE)
    network.elect(1)
    network.isolated = {3}
    for _ in range(5):
        network[3].fire_timer()
    network.settle()
    network.isolated = set()
    assert network[3].term == 1
    network[3].fire_timer()
    network.settle()
    assert network[1].is_leader
    assert network[1].term == 1


def test_9_6_granting_a_pre_vote_changes_no_state():
    """Thesis §9.6: nothing is recorded, so several may be given, and no term is raised."""
    host = Host(1, stored_state(term=3), PRE_VOTE)
    elapsed = host.raft.election_elapsed
    for candidate in (2, 3):
        reply = host.receive(RequestPreVote(candidate, 1, 9, 0, 0))
        assert only(RequestPreVoteReply, reply) == RequestPreVoteReply(1, candidate, 9, True)
    assert (host.term, host.vote) == (3, 0)
    assert host.raft.election_elapsed == elapsed
    assert only(RequestVoteReply, host.receive(vote_request(4, sender=3))).granted


def test_9_6_a_pre_vote_is_rejected_to_a_log_that_is_behind():
    """Thesis §9.6: the same check as for a vote; the refusal carries the voter's own term."""
    host = Host(1, stored_state(log=(1, 2)), PRE_VOTE)
    reply = only(RequestPreVoteReply, host.receive(RequestPreVote(2, 1, 9, 9, 1)))
    assert reply == RequestPreVoteReply(1, 2, 2, False)


def test_9_6_member_with_an_active_leader_grants_no_pre_vote():
    """Thesis §9.6: ... and have not heard from a valid leader for an election timeout."""
    network = Network(config=CHECK_QUORUM_AND_PRE_VOTE)
    network.elect(1)
    assert network[2].receive(RequestPreVote(3, 2, 2, 9, 9)) == []


def test_9_6_pre_vote_of_an_older_term_gets_an_explicit_rejection():
    """etcd/raft Step: its sender has to learn of the higher term, or the cluster is stuck."""
    host = Host(1, stored_state(term=8), PRE_VOTE)
    reply = only(RequestPreVoteReply, host.receive(RequestPreVote(2, 1, 3, 5, 3)))
    assert reply == RequestPreVoteReply(1, 2, 8, False)


def test_9_6_pre_candidate_adopts_the_higher_term_of_a_rejection():
    """etcd/raft Step: a granted one echoes a term that does not exist yet; a refusal is real."""
    host = Host(1, stored_state(), PRE_VOTE)
    host.fire_timer()
    host.receive(RequestPreVoteReply(2, 1, 8, False))
    assert (host.term, host.is_follower) == (8, True)


def test_9_6_pre_vote_replies_do_not_count_as_votes():
    """etcd/raft stepCandidate: late answers of the first phase arrive in the second."""
    host = Host(1, stored_state((1, 2, 3, 4, 5)), PRE_VOTE)
    host.fire_timer()
    for voter in (2, 3):
        host.receive(RequestPreVoteReply(voter, 1, 1, True))
    assert host.is_candidate
    for voter in (4, 5):
        host.receive(RequestPreVoteReply(voter, 1, 1, True))
    assert not host.is_leader


def test_9_6_pre_candidate_rejected_by_a_majority_becomes_a_follower():
    """etcd/raft: back to follower, with the term unchanged."""
    host = Host(1, stored_state(term=2), PRE_VOTE)
    host.fire_timer()
    for voter in (2, 3):
        host.receive(RequestPreVoteReply(voter, 1, 2, False))
    assert (host.is_follower, host.term) == (True, 2)


# -- §10.2.1 writing to the leader's disk in parallel ---------------------------------------------


def test_10_2_1_the_leader_sends_entries_before_they_are_on_its_own_disk():
    """Thesis §10.2.1: the leader can write to its disk in parallel with replicating."""
    network = Network()
    leader = network.elect(1)
    leader.slow_disk = True
    assert len(all_of(AppendEntries, leader.propose(b"x"))) == 2
    assert "2@1" not in leader.disk_log


def test_10_2_1_an_entry_commits_by_a_majority_of_followers_before_the_leaders_own_write():
    """Thesis §10.2.1: it may even commit before it is on the leader's own disk."""
    network = Network()
    leader = network.elect(1)
    leader.slow_disk = True
    leader.propose(b"x")
    network.settle()
    assert leader.commit == 2
    assert leader.raft.log.durable_index == 1
    assert network[2].commit == 2


def test_10_2_1_the_leaders_own_copy_counts_only_when_it_is_durable():
    """Thesis §10.2.1: the leader counts its own match index once the write is done."""
    network = Network()
    leader = network.elect(1)
    leader.slow_disk = True
    leader.propose(b"x")
    leader.receive(append_ack(2, 1, 1, 2))
    assert leader.commit == 1
    leader.save_all()
    assert leader.commit == 2


def test_10_2_1_a_single_member_commits_after_its_own_write():
    """Thesis §10.2.1; etcd #14370: else an answer is given for what a crash undoes."""
    host = Host(1, stored_state((1,)))
    host.campaign()
    host.slow_disk = True
    host.propose(b"x")
    assert (host.commit, host.applied) == (1, [])
    host.save_all()
    assert (host.commit, host.applied) == (2, [b"x"])
    assert host.progress(1).mode is Mode.REPLICATE


def test_10_2_1_leader_does_not_apply_an_entry_before_its_own_sync():
    """Its store would be ahead of the log from which it is rebuilt after a crash."""
    network = Network()
    leader = network.elect(1)
    leader.slow_disk = True
    leader.propose(b"x")
    network.settle()
    assert network[2].applied == [b"x"]
    assert leader.applied == []
    leader.save_all()
    assert leader.applied == [b"x"]
