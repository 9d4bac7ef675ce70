"""Checks of a learner's `Raft` in states that a random run rarely reaches.

They only tick members and deliver their messages, so they do not depend on how a class is written.
A *poll* is a round of pre-votes: a member asks whether its peers would vote for it.
"""

from random import Random

from learnetcd.tiny.raft import (
    ELECTION_TICKS,
    AppendEntriesReply,
    Entry,
    HardState,
    Message,
    Raft,
    Record,
    RequestVote,
    RequestVoteReply,
)

Terms = tuple[int, ...]
"""A log, given as the terms of its entries."""

TERM = 3
THREE = ("m1", "m2", "m3")
FIVE = (*THREE, "m4", "m5")
POLLS: tuple[tuple[Terms, Terms, bool], ...] = (
    ((1,), (1, 1), False),
    ((1, 1, 1), (1, 2), False),
    ((1, 2), (1, 2), True),
    ((1, 1), (1,), True),
    ((1, 2), (1, 1, 1), True),
)
"""The log of the member that polls, its peer's log, and whether the peer would vote for it."""


def restart_member(
    raft_class: type[Raft], name: str, log: Terms, names: tuple[str, ...] = THREE
) -> Raft:
    """Return a member that voted for m3 in the current term, and knows no leader."""
    saved: list[Record] = [HardState(TERM, "m3")]
    saved += [Entry(index, term, "") for index, term in enumerate(log, 1)]
    return raft_class(name, [peer for peer in names if peer != name], saved, Random(name))


def deliver(sender: Raft, receiver: Raft) -> None:
    """Deliver one member's messages to another, and drop the rest."""
    messages, sender.outbox = sender.outbox, []
    for message in messages:
        if message.receiver == receiver.name:
            receiver.step(message)


def starts_an_election(poller: Raft, peer: Raft) -> bool:
    """Whether a member that reaches only this peer enters a new term within a few timeouts."""
    for _ in range(10 * ELECTION_TICKS):
        peer.tick()
        peer.outbox.clear()  # its own polls are lost
        poller.tick()
        deliver(poller, peer)
        deliver(peer, poller)
    return poller.term > TERM


def find_pre_vote_mistake(raft_class: type[Raft]) -> str:
    """Describe the first poll that has the wrong outcome, or return ""."""
    for poller_log, peer_log, would_win in POLLS:
        poller = restart_member(raft_class, "m1", poller_log)
        peer = restart_member(raft_class, "m2", peer_log)
        if starts_an_election(poller, peer) != would_win:
            return _describe_wrong_outcome(poller_log, peer_log, would_win)

    poller = restart_member(raft_class, "m1", log=(1,), names=FIVE)
    peer = restart_member(raft_class, "m2", log=(1,), names=FIVE)
    if starts_an_election(poller, peer):
        return "m1 started an election, although only one of its four peers supported its poll."
    return ""


def _describe_wrong_outcome(poller_log: Terms, peer_log: Terms, would_win: bool) -> str:
    if would_win:
        outcome = "m1 never started an election, although m2 would vote for it in the next term"
    else:
        outcome = "m1 started an election, although m2 would not vote for it"
    return (
        "m3 is down, and there is no leader. m1's log ends with "
        f"{len(poller_log)}@{poller_log[-1]}, and m2's with "
        f"{len(peer_log)}@{peer_log[-1]}. {outcome}."
    )


def find_missing_optimization(raft_class: type[Raft]) -> str:
    """Name a method of the stub whose safe optimization the learner has removed, or return ""."""
    if _saves_repeated_vote(raft_class):
        return "save"
    if not _commits_fully_replicated_entry(raft_class):
        return "advance_commit"
    return ""


def _saves_repeated_vote(raft_class: type[Raft]) -> bool:
    """Whether a member saves the same vote twice, although the second changes nothing."""
    voter = restart_member(raft_class, "m1", log=(1,))
    request = Message("m2", "m1", TERM + 1, RequestVote(last_index=1, last_term=1))
    voter.step(request)
    voter.unsaved.clear()  # the first vote has reached the disk
    voter.step(request)
    return bool(voter.unsaved)


def _commits_fully_replicated_entry(raft_class: type[Raft]) -> bool:
    """Whether a leader commits an entry of an earlier term once every member has it."""
    leader = restart_member(raft_class, "m1", log=(1,))
    leader.start_election()
    leader.step(Message("m2", "m1", leader.term, RequestVoteReply(granted=True)))
    for peer in leader.peers:
        leader.step(Message(peer, "m1", leader.term, AppendEntriesReply(success=True, index=1)))
    return leader.commit_index > 0
