"""The classic bugs of Raft implementations, B01 to B42, and the tests that would notice each.

Every line names a bug that real implementations had, and tests that fail if our core had it.
Those marked * are below: no generic checker finds them, so they are aimed at.

B01  commits an older term by counting
     test_leader_does_not_commit_older_term_entries_by_counting_replicas,
     test_figure_8_an_old_entry_on_a_majority_is_not_committed
B02  votes twice in a term
     test_step_2_a_member_does_not_vote_for_a_second_candidate_in_a_term
B03  votes for a log that is behind
     test_step_2_the_candidates_log_must_be_at_least_as_up_to_date
B04  compares logs by length alone
     test_of_logs_with_different_last_terms_the_later_term_is_more_up_to_date
B05  wants a log strictly ahead
     test_equal_logs_are_up_to_date_enough
B06  a vote leaves before it is durable
     test_o1_vote_is_sent_only_after_it_is_durable
B07  an acknowledgement leaves before the entries are durable
     test_o2_acknowledgement_is_sent_only_after_the_entries_are_durable
B08  every append truncates
     test_step_3_an_entry_that_does_not_conflict_removes_nothing
B09  a conflict is not truncated
     test_step_3_a_conflicting_entry_is_removed_with_all_that_follow_it
B10  the previous entry's term is not checked
     test_step_2_an_append_is_rejected_unless_the_previous_entry_matches
B11  commits up to its own last entry
   * test_b11_a_follower_commits_only_what_the_message_verified
B12  a heartbeat carries the raw commit index
     test_differs_a_heartbeats_commit_index_stays_within_what_the_receiver_acknowledged
B13  the commit index falls
     test_the_commit_index_never_falls, test_b13_a_heartbeat_never_lowers_the_commit_index
B14  the match index falls
     test_match_index_begins_at_0_and_only_grows,
     test_b14_late_acknowledgement_does_not_lower_the_match_index
B15  hearing the leader does not restart the timer
     test_hearing_from_the_current_leader_restarts_the_timer
B16  granting a vote does not restart the timer
   * test_b16_granting_a_vote_restarts_the_election_timer
B17  a leader ignores a higher term
     test_all_servers_adopt_a_higher_term_and_become_followers
B18  a candidate ignores the leader of its own term
     test_a_candidate_that_hears_a_leader_of_its_term_follows_it
B19  a vote that arrives twice counts twice
   * test_b19_a_vote_that_arrives_twice_counts_once
B20  an older snapshot replaces newer state
     test_figure_13_step_5_an_older_snapshot_is_not_taken
B21  a snapshot drops the entries that follow it
     test_figure_13_step_6_entries_after_the_snapshots_last_entry_are_kept
B22  two changes of members under way
     test_4_1_one_member_is_added_or_removed_at_a_time,
     test_differs_rejected_config_change_becomes_an_empty_entry
B23  while joint, commits by the new half alone
     test_while_joint_agreement_on_an_entry_needs_both_majorities
B24  while joint, elects by one half alone
   * test_b24_one_half_of_a_joint_configuration_cannot_elect_a_leader
B25  a majority too small; a removed leader counts itself
     test_a_candidate_wins_with_votes_of_a_majority_of_the_full_cluster,
     test_a_leader_manages_a_cluster_that_does_not_include_itself
B26  a learner counts
   * test_b26_a_learners_copy_does_not_commit, test_b26_a_learners_vote_does_not_elect
B27  a stale write is taken for the present entry (ABA)
   * test_b27_a_stale_write_does_not_make_another_entry_durable,
     test_o8_old_write_does_not_confirm_an_entry_restored_by_a_third_leader
B28  applies what is not durable here
     test_o7_an_entry_is_applied_after_it_is_durable_here
B29  stands with an unapplied change
   * test_b29_member_does_not_campaign_with_an_unapplied_config_change
B30  a pre-vote raises the receiver's term
     test_9_6_granting_a_pre_vote_changes_no_state
B31  a pre-vote is recorded as a vote
     test_9_6_granting_a_pre_vote_changes_no_state
B32  match is kept from an earlier leadership
   * test_b32_new_leader_resets_the_progress_of_followers
B33  a probe that was lost is never repeated
     test_b33_a_lost_probe_is_repeated_after_a_heartbeat
B34  a refusal does not move next back
     test_a_leader_goes_back_and_retries_after_a_rejection
B35  the vote is kept when the term rises
     test_a_leader_or_candidate_that_sees_a_higher_term_forgets_its_vote,
     test_b35_vote_in_an_earlier_term_does_not_prevent_a_new_vote
B36  a leader counts its own copy before it is durable
     test_10_2_1_a_single_member_commits_after_its_own_write
B37  a pre-vote of a lower term is dropped in silence
   * test_b37_pre_vote_of_a_lower_term_gets_a_reply_so_elections_resume
B38  a candidate stuck in a higher term is not freed
     test_b38_a_member_stuck_in_a_higher_term_comes_back
B39  a learner refuses to vote
     test_b39_learner_grants_votes
B40  a read before an entry of the term is committed
     test_a_read_waits_until_an_entry_of_the_own_term_is_committed
B41  a read without a round of heartbeats
     test_a_leader_checks_that_it_was_not_deposed_before_it_serves_a_read
B42  the old tail stays behind an entry that overwrote it
     test_step_3_a_conflicting_entry_is_removed_with_all_that_follow_it,
     test_b42_truncated_entries_are_removed_from_memory_and_disk
"""

import re
from dataclasses import replace

import pytest

from learnetcd.etcd.raft import PROFILES, Configuration, Mode
from learnetcd.etcd.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    Heartbeat,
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
    add,
    all_of,
    append,
    append_ack,
    only,
    stored_state,
    vote_request,
)
from tests.support.paths import ROOT


def test_b11_a_follower_commits_only_what_the_message_verified():
    """Figure 2, step 5. S1 has a stale 3@1; the leader's one-entry append ends at 2, commit 3."""
    host = Host(1, stored_state(log=(1, 1, 1)))
    host.receive(append((1, 1), 1, term=2, commit=3))
    assert host.commit == 2
    assert host.applied == [b"1@1", b"2@1"]


def test_b16_granting_a_vote_restarts_the_election_timer():
    """Figure 2, followers: granting a vote restarts the timer.

    A new term restarts it by itself, so the voter has to be in the candidate's term already.
    """
    host = Host(1, stored_state(term=4))
    host.advance_ticks(host.raft.election_timeout - 1)
    host.receive(vote_request(4, sender=2))
    host.advance_ticks(host.config.election_ticks - 1)
    assert host.is_follower
    assert (host.term, host.vote) == (4, 2)


def test_b24_one_half_of_a_joint_configuration_cannot_elect_a_leader():
    """§6. (1 4 5)&&(1 2 3): neither the votes of 4 and 5 nor those of 2 and 3 are enough."""
    for half in ((4, 5), (2, 3)):
        stored = stored_state()
        configuration = Configuration((1, 4, 5), outgoing=(1, 2, 3))
        host = Host(
            1, replace(stored, snapshot=replace(stored.snapshot, configuration=configuration))
        )
        host.campaign()
        for voter in half:
            host.receive(RequestVoteReply(voter, 1, 1, True))
        assert not host.is_leader


def test_b24_votes_are_requested_from_both_joint_halves():
    """§6: the outgoing members are still needed."""
    stored = stored_state()
    configuration = Configuration((1, 4, 5), outgoing=(1, 2, 3))
    host = Host(1, replace(stored, snapshot=replace(stored.snapshot, configuration=configuration)))
    assert [m.receiver for m in all_of(RequestVote, host.campaign())] == [2, 3, 4, 5]


def test_b26_a_learners_copy_does_not_commit():
    """Thesis §4.2.1. Two voters and a learner: one voter and the learner are no majority."""
    network = Network((1, 2), learners=(3,))
    leader = network.elect(1)
    leader.propose(b"x")
    leader.receive(append_ack(3, 1, 1, 2))
    assert leader.commit == 1
    leader.receive(append_ack(2, 1, 1, 2))
    assert leader.commit == 2


def test_b26_a_learners_vote_does_not_elect():
    """Thesis §4.2.1."""
    host = Host(1, stored_state((1, 2), learners=(3,)))
    assert [m.receiver for m in all_of(RequestVote, host.campaign())] == [2]
    host.receive(RequestVoteReply(3, 1, 1, True))
    assert not host.is_leader


def test_b27_a_stale_write_does_not_make_another_entry_durable():
    """etcd/raft, the ABA case: x@1 and y@2 for one index are both on their way to the disk."""
    host = Host(1, stored_state(), slow_disk=True)
    host.receive(append((0, 0), 1))
    host.receive(append((0, 0), 2))
    host.receive(Heartbeat(2, 1, 2, 1))
    assert host.commit == 1
    host.save()  # x@1 is durable, and y@2 is not
    assert host.raft.log.durable_index == 0
    assert host.applied == []
    host.save_all()
    assert host.applied == [b"1@2"]


def test_b29_member_does_not_campaign_with_an_unapplied_config_change():
    """etcd #7280. S3 knows that "add S4" is committed, but would count by 2 of 3."""
    network = Network()
    network.join(4, (1, 2, 3))
    network.elect(1)
    network[3].slow_store = True
    network[1].propose(add(4))
    network.settle()
    assert network[3].commit == 2
    network[3].fire_timer()
    assert network[3].is_follower
    network[3].receive(RequestVoteReply(2, 3, 2, True))
    assert not network[3].is_leader
    network[3].apply()
    network[3].fire_timer()
    assert [m.receiver for m in network.find(RequestVote, sender=3)] == [1, 2, 4]


def test_b32_new_leader_resets_the_progress_of_followers():
    """Figure 2: matchIndex is reinitialised. S2's log was truncated while S1 did not lead."""
    network = Network()
    leader = network.elect(1)
    network.isolated = {3}
    leader.propose(b"x", b"y")
    network.deliver(AppendEntries, to=2)
    leader.receive(append_ack(2, 1, 1, 3))
    network.drop()
    assert leader.progress(2).match_index == 3
    # S3 was the leader of term 2, and S2 lost what S1 counted.
    leader.receive(Heartbeat(3, 1, 2, 1))
    leader.campaign()
    leader.receive(RequestVoteReply(3, 1, 3, True))
    assert leader.is_leader
    assert leader.progress(2).match_index == 0
    assert leader.progress(2).mode is Mode.PROBE


def test_b37_pre_vote_of_a_lower_term_gets_a_reply_so_elections_resume():
    """etcd/raft Step. S1 has a high term and a short log, S2 and S3 low terms and long logs.

    S1 can't win for its log; it refuses S2 and S3 because their terms are low. If it did so in
    silence, they would never learn of its term, and with S3 down there would never be a leader.
    """
    config = replace(ETCD, pre_vote=True)
    network = Network(config=config, logs={1: (), 2: (1,), 3: (1,)}, terms={1: 8, 2: 2, 3: 2})
    network.isolated = {3}
    network[2].fire_timer()
    assert network.find(RequestPreVote, to=1)
    network.deliver(RequestPreVote, to=1)
    assert not only(RequestPreVoteReply, network.find(RequestPreVoteReply, to=2)).granted
    network.settle()
    assert network[2].term == 8
    network[2].fire_timer()
    network.settle()
    assert network[2].is_leader


def test_b13_a_heartbeat_never_lowers_the_commit_index():
    host = Host(1, stored_state(log=(1, 1, 1), commit=3))
    host.receive(Heartbeat(2, 1, 2, 1))
    assert host.commit == 3


def test_b14_late_acknowledgement_does_not_lower_the_match_index():
    """Acknowledgements of 5 and 3 arrive in the order 5, 3."""
    leader = Network((1, 2, 3, 4, 5)).elect(1)
    leader.propose(b"a", b"b", b"c", b"d")
    leader.receive(append_ack(2, 1, 1, 5), append_ack(2, 1, 1, 3), append_ack(3, 1, 1, 5))
    assert leader.progress(2).match_index == 5
    assert leader.commit == 5


def test_b19_a_vote_that_arrives_twice_counts_once():
    host = Host(1, stored_state((1, 2, 3, 4, 5)))
    host.campaign()
    for _ in range(3):
        host.receive(RequestVoteReply(2, 1, 1, True))
    assert not host.is_leader
    host.receive(RequestVoteReply(3, 1, 1, True))
    assert host.is_leader


def test_b33_a_lost_probe_is_repeated_after_a_heartbeat():
    network = Network()
    leader = network[1]
    leader.campaign()
    leader.receive(RequestVoteReply(2, 1, 1, True))
    network.drop()
    assert leader.progress(3).paused
    leader.fire_timer()
    network.settle()
    assert network[3].log == leader.log


def test_b35_vote_in_an_earlier_term_does_not_prevent_a_new_vote():
    host = Host(1, stored_state())
    host.receive(vote_request(1, sender=2))
    assert only(RequestVoteReply, host.receive(vote_request(2, sender=3))).granted


@pytest.mark.parametrize("config", [PROFILES["etcd-3.3"], PROFILES["etcd-3.5"], PAPER])
def test_b38_a_member_stuck_in_a_higher_term_comes_back(config):
    """S3 is at term 9, and the others ignore its vote requests while S1 leads term 1."""
    network = Network(config=config)
    network.elect(1)
    stored = network[3].disk.stored
    network.hosts[3] = Host(
        3, replace(stored, hard_state=replace(stored.hard_state, term=9, vote=0)), config
    )
    network._posted.pop(3)
    for _ in range(4 * config.election_ticks):
        for host in network.hosts.values():
            host.advance_ticks(1)
        network.settle()
    leaders = [host for host in network.hosts.values() if host.is_leader]
    assert len(leaders) == 1
    assert {host.term for host in network.hosts.values()} == {leaders[0].term}


def test_b39_learner_grants_votes():
    host = Host(4, stored_state((1, 2, 3), learners=(4,)))
    assert only(RequestVoteReply, host.receive(vote_request(1, sender=2, to=4))).granted


def test_b42_truncated_entries_are_removed_from_memory_and_disk():
    host = Host(1, stored_state(log=(1, 1, 1, 1, 1)))
    host.receive(append((2, 1), 2))
    assert host.log == host.disk_log == "1@1 2@1 3@2"
    host.crash()
    assert host.log == "1@1 2@1 3@2"
    assert only(AppendEntriesReply, host.receive(append((4, 1), 2, term=2))).rejected


def test_every_test_in_the_table_exists():
    """The table above is kept by this test."""
    folder = ROOT / "tests" / "etcd"
    files = [*(folder / "paper").glob("test_*.py"), *(folder / "raft").glob("test_*.py")]
    defined = {
        name
        for path in files
        for name in re.findall(r"^def (test_\w+)", path.read_text("utf-8"), re.MULTILINE)
    }
    table = __doc__ or ""
    assert set(re.findall(r"\btest_\w+", table)) <= defined
    assert re.findall(r"^(B\d\d)  ", table, re.MULTILINE) == [f"B{n:02}" for n in range(1, 43)]
