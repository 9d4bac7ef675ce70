"""Raft §5.2, leader election."""

import pytest

from learnetcd.etcd.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    Heartbeat,
    RequestVote,
    RequestVoteReply,
)
from learnetcd.etcd.tracing.elections import ElectionTimerDrawn
from tests.etcd.raft.network import (
    PAPER,
    Host,
    Network,
    all_of,
    append,
    only,
    stored_state,
    vote_request,
)


def test_members_start_up_as_followers():
    """§5.2: when servers start up, they begin as followers."""
    assert Host(1, stored_state(log=(1, 2), vote=1), PAPER).is_follower


def test_follower_stays_a_follower_while_it_receives_heartbeats():
    """§5.2: ... as long as it receives valid RPCs from a leader or candidate."""
    host = Host(1, stored_state(), PAPER)
    for _ in range(5):
        host.advance_ticks(host.config.election_ticks - 1)
        host.receive(Heartbeat(2, 1, 1, 0))
    assert host.is_follower
    assert host.term == 1


def test_a_leader_sends_heartbeats_to_all_followers_periodically():
    """§5.2: ... in order to maintain their authority."""
    leader = Network(config=PAPER).elect(1)
    heartbeats = all_of(Heartbeat, leader.advance_ticks(3 * leader.config.heartbeat_ticks))
    assert [m.receiver for m in heartbeats] == [2, 3] * 3


def test_follower_starts_an_election_after_a_timeout():
    """§5.2: it assumes there is no viable leader and begins an election."""
    host = Host(1, stored_state(), PAPER)
    host.advance_ticks(host.raft.election_timeout)
    assert host.is_candidate


def test_follower_increments_its_term_and_becomes_a_candidate():
    """§5.2: increments its current term and transitions to candidate state."""
    host = Host(1, stored_state(term=6), PAPER)
    host.fire_timer()
    assert (host.term, host.is_candidate) == (7, True)


def test_candidate_votes_for_itself_and_requests_votes_in_parallel():
    """§5.2: it then votes for itself and issues RequestVote RPCs in parallel."""
    host = Host(2, stored_state((1, 2, 3, 4, 5)), PAPER)
    assert [m.receiver for m in all_of(RequestVote, host.fire_timer())] == [1, 3, 4, 5]
    assert host.vote == 2


@pytest.mark.parametrize(
    ("size", "yes", "wins"),
    [(1, 0, True), (2, 0, False), (2, 1, True), (3, 1, True), (4, 1, False), (4, 2, True),
     (5, 1, False), (5, 2, True)],
)  # fmt: skip
def test_a_candidate_wins_with_votes_of_a_majority_of_the_full_cluster(size, yes, wins):
    """§5.2: from a majority of the servers in the full cluster for the same term."""
    host = Host(1, stored_state(tuple(range(1, size + 1))), PAPER)
    host.fire_timer()
    for voter in range(2, yes + 2):
        host.receive(RequestVoteReply(voter, 1, 1, True))
    assert host.is_leader is wins


def test_votes_of_another_term_do_not_count():
    """§5.2: ... for the same term."""
    host = Host(1, stored_state(), PAPER)
    host.fire_timer()
    host.fire_timer()
    assert host.term == 2
    host.receive(RequestVoteReply(2, 1, 1, True))
    assert not host.is_leader


def test_each_member_votes_for_at_most_one_candidate_first_come_first_served():
    """§5.2: each server will vote for at most one candidate in a given term."""
    host = Host(1, stored_state(), PAPER)
    responses = [only(RequestVoteReply, host.receive(vote_request(1, sender=s))) for s in (3, 2, 3)]
    assert [response.granted for response in responses] == [True, False, True]


def test_a_winner_sends_heartbeats_to_prevent_new_elections():
    """§5.2: it then sends heartbeat messages to all of the other servers."""
    host = Host(1, stored_state(), PAPER)
    host.fire_timer()
    sent = host.receive(RequestVoteReply(3, 1, 1, True))
    assert [m.receiver for m in all_of(AppendEntries, sent)] == [2, 3]


@pytest.mark.parametrize("leaders_term", [1, 4])
def test_a_candidate_recognises_a_leader_whose_term_is_not_smaller(leaders_term):
    """§5.2: ... the candidate recognizes the leader as legitimate and returns to follower."""
    host = Host(1, stored_state(), PAPER)
    host.fire_timer()
    reply = only(AppendEntriesReply, host.receive(append((0, 0), 1, term=leaders_term)))
    assert host.is_follower
    assert (host.term, host.raft.leader) == (leaders_term, 2)
    assert not reply.rejected


def test_a_candidate_rejects_a_leader_whose_term_is_smaller_and_goes_on():
    """§5.2: ... the candidate rejects the RPC and continues in candidate state."""
    host = Host(1, stored_state(term=3), PAPER)
    host.fire_timer()
    reply = only(AppendEntriesReply, host.receive(append((0, 0), 3, term=3)))
    assert host.is_candidate
    assert reply.term == 4
    assert host.log == ""


def test_split_vote_is_resolved_by_a_new_election():
    """§5.2: ... by incrementing its term and initiating another round of RequestVote RPCs."""
    network = Network(config=PAPER)
    for member in (1, 2, 3):
        network[member].campaign()
    network.settle()
    assert [host.is_leader for host in network.hosts.values()] == [False] * 3
    network[2].fire_timer()
    network.settle()
    assert network[2].is_leader
    assert network[2].term == 2


def test_a_candidate_that_a_majority_rejected_waits_as_a_follower():
    """etcd/raft VoteLost: it can't win any more, so it needs no longer stand."""
    host = Host(1, stored_state(), PAPER)
    host.fire_timer()
    host.receive(RequestVoteReply(2, 1, 1, False))
    assert host.is_candidate
    host.receive(RequestVoteReply(3, 1, 1, False))
    assert host.is_follower
    assert (host.term, host.vote) == (1, 1)


def test_election_timeouts_are_drawn_from_a_fixed_interval():
    """§5.2: chosen randomly from a fixed interval; here one to just under two timeouts."""
    host = Host(1, stored_state(), PAPER)
    for _ in range(200):
        host.fire_timer()
    drawn = {event.ticks for event in host.events_of(ElectionTimerDrawn)}
    assert drawn == set(range(10, 20))


def test_members_draw_different_timeouts():
    """§5.2: ... so in most cases only a single server will time out."""
    timeouts = [
        Host(m, stored_state(tuple(range(1, 6))), PAPER).raft.election_timeout for m in range(1, 6)
    ]
    assert len(set(timeouts)) > 1


def test_a_candidate_draws_a_new_timeout_at_the_start_of_each_election():
    """§5.2: each candidate restarts its randomized election timeout at the start."""
    host = Host(1, stored_state(), PAPER)
    drawn = []
    for _ in range(20):
        host.fire_timer()
        assert host.raft.election_elapsed == 0
        drawn.append(host.raft.election_timeout)
    assert len(set(drawn)) > 3
