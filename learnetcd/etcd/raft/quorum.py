"""Quorums: how many members must agree before the cluster can act.

A quorum is any majority of the voters. Two quorums of the same voters always overlap, so at least
one member carries the first quorum's decision into the second. All of Raft's safety depends on this
overlap.

    voters 1 2 3 4 5, majority 3:     {1 2 3}  and  {3 4 5}     share 3

Raft uses quorums to answer two questions.

*How much of the log is committed?* Sort the indexes that the voters have acknowledged, and count a
majority down from the highest. The index you reach is stored on a majority:

    voter           1   2   3   4   5
    acknowledged    7   9   4   9   6
    sorted          4   6  [7]  9   9      three of the five hold index 7, only two hold 8

*Has the election been decided?* It is won once a majority has granted its vote, and lost once so
many have rejected the candidate that a majority is impossible. Until then it is pending.

While the cluster moves from one set of voters to another, both sets must agree. This is joint
consensus, written `(4 5 6)&&(1 2 3)` with the new half first and the outgoing half second.

    acknowledged    4:9  5:9  6:0  |  1:0  2:0  3:0
    new half        9    outgoing half  0           committed: 0, the minimum of both

Source: Raft §5.2, §5.4.2, §6; etcd/raft quorum/majority.go and quorum/joint.go.

Three mistakes break the overlap. If a majority is one too small (2 of 4), both sides of a network
partition can commit. If only the new half is consulted above, 4 and 5 commit an entry that 1, 2 and
3 have never seen, while those three can still elect a leader, so the histories diverge. And if
every response is counted, a learner or a removed member (including the leader itself) can take the
place of a voter. That is why each function takes the voters as its first argument and looks only at
their responses.

Left out: *which* index may be committed. A leader may count replicas only for an entry of its own
term (Raft §5.4.2).

Read next: `etcd.member.apply`.
"""

from collections.abc import Callable, Mapping
from enum import Enum

INFINITE = 2**64 - 1
"""The committed index of an empty set of voters, which imposes no limit. No unsigned 64-bit index
exceeds it, so the minimum of two halves always comes from the half that has voters."""


class VoteResult(Enum):
    """The state of an election."""

    WON = "won"
    """A majority granted its vote."""
    LOST = "lost"
    """Too many voters rejected the candidate for a majority to be possible."""
    PENDING = "pending"
    """The outcome depends on voters that have not responded yet."""


def majority(size: int) -> int:
    """Return the size of a quorum: 2 of 3, 3 of 4, 3 of 5."""
    return size // 2 + 1


def tolerance(size: int) -> int:
    """Return how many members can fail without losing a quorum: 1 of 3, 1 of 4, 2 of 5.

    A fourth member enlarges the quorum without adding fault tolerance, so prefer odd sizes.
    """
    return max(0, size - majority(size))


def committed_index(voters: tuple[int, ...], acknowledged: Mapping[int, int]) -> int:
    """Return the highest index that a majority of the voters has acknowledged."""
    if not voters:
        return INFINITE
    # A voter that has never responded counts as index 0.
    ascending = sorted([acknowledged.get(voter, 0) for voter in voters])
    # Exactly majority(size) voters are at or after this position, and each has acknowledged at
    # least this index (etcd/raft MajorityConfig.CommittedIndex).
    return ascending[len(ascending) - majority(len(ascending))]


def joint_committed_index(
    voters: tuple[int, ...],
    outgoing: tuple[int, ...],
    acknowledged: Mapping[int, int],
    committed_index: Callable[[tuple[int, ...], Mapping[int, int]], int] = committed_index,
) -> int:
    """Return the highest index that a majority of each half has acknowledged."""
    # Raft §6: agreement requires separate majorities of the old and the new configuration. A voter
    # that is in both halves counts in both.
    if not outgoing:  # the common case: skip taking the minimum with INFINITE
        return committed_index(voters, acknowledged)
    return min(committed_index(voters, acknowledged), committed_index(outgoing, acknowledged))


def vote_result(
    voters: tuple[int, ...],
    votes: Mapping[int, bool],
    majority: Callable[[int], int] = majority,
) -> VoteResult:
    """Tally the votes so far. A voter that is missing from `votes` has not responded yet."""
    if not voters:
        # As in etcd/raft, an empty half wins by convention, so it never blocks the other half.
        return VoteResult.WON
    responses = [votes.get(voter) for voter in voters]
    needed = majority(len(voters))
    # A duplicated vote is still one key in the mapping, so it counts once.
    if responses.count(True) >= needed:
        return VoteResult.WON
    if responses.count(True) + responses.count(None) >= needed:
        return VoteResult.PENDING
    return VoteResult.LOST


def joint_vote_result(
    voters: tuple[int, ...],
    outgoing: tuple[int, ...],
    votes: Mapping[int, bool],
    majority: Callable[[int], int] = majority,
) -> VoteResult:
    """Tally the votes when the candidate must win both halves (Raft §6)."""
    halves = (vote_result(voters, votes, majority), vote_result(outgoing, votes, majority))
    # If only the new half counted, 2 and 3 could elect a leader in (1 2 3)&&(1 4 5), while 4 and 5,
    # which may not know about the change yet, elect another in the same term.
    if VoteResult.LOST in halves:
        return VoteResult.LOST
    if VoteResult.PENDING in halves:
        return VoteResult.PENDING
    return VoteResult.WON
