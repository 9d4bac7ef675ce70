"""Single calls of the candidate's two methods, which are checked as those of `raft_calls` are."""

from types import ModuleType

from learnetcd.util.text import join_with_and
from learnetcd_lessons.checks.raft_calls import Instance, new_raft

CAMPAIGNS = 8
"""Enough for a random timeout to take two values."""


def check_count_vote(module: ModuleType) -> str:
    """A candidate leads as soon as it has a quorum of different voters, and not before."""
    for size in range(1, 6):
        if mistake := _count_all_votes(new_raft(module, size), f"The cluster's size is {size}."):
            return mistake
    removed = new_raft(module, size=5)
    removed.set_voters(removed.peers)
    return _count_all_votes(
        removed,
        "S1 has been removed from the cluster (chapter 14), so `self.quorum` is one higher, to "
        "make up for its own vote.",
    )


def _count_all_votes(raft: Instance, situation: str) -> str:
    raft.role = "candidate"
    last_index = raft.log.last.index
    voters = [raft.name, *raft.peers]
    for count, voter in enumerate(voters[: raft.quorum], 1):
        raft.count_vote(voter)
        votes = f"{situation} S1 has votes from {join_with_and(voters[:count])}"
        if (raft.role == "leader") != (count == raft.quorum):
            return f"{votes}, and the quorum is {raft.quorum}. Yet its role is {raft.role!r}."
        if raft.votes != set(voters[:count]):
            return f"{votes}, but `self.votes` is {raft.votes!r}."
    if raft.leader != raft.name or [entry.command for entry in raft.log.after(last_index)] != [""]:
        return "S1 wins, but does not take office. Keep all four of the stub's lines for that."
    return ""


def check_campaign(module: ModuleType) -> str:
    """Each campaign begins afresh, and tells every peer where the candidate's log ends."""
    raft = new_raft(module)
    timeouts = set()
    for _ in range(CAMPAIGNS):
        raft.leader, raft.votes, raft.election_elapsed = "S3", {"S2"}, raft.election_timeout
        raft.unsaved, raft.outbox = [], []
        if mistake := _campaign(module, raft):
            return mistake
        timeouts.add(raft.election_timeout)
    if len(timeouts) == 1:
        return (
            "S1 has the same timeout in every election, so a split vote can repeat forever. "
            "`self.reset_election_timer()` draws a new one."
        )
    return ""


def _campaign(module: ModuleType, raft: Instance) -> str:
    vote = module.HardState(raft.term + 1, raft.name)
    last = raft.log.last
    request = module.RequestVote(last.index, last.term)
    raft.start_election()
    if raft.unsaved[-1:] != [vote]:
        return (
            f"S1 times out in term {vote.term - 1}. Expected it to save {vote}, not {raft.unsaved}."
        )
    if raft.votes != {raft.name}:
        return (
            "S1 had S2's vote in an earlier term, and now starts another election. Only its own "
            f"vote counts so far, but `self.votes` is {raft.votes!r}."
        )
    if (raft.role, raft.leader) != ("candidate", ""):
        return (
            f"S1 has just started an election, but its `role` is {raft.role!r}, and its `leader` "
            f"is {raft.leader!r}. Expected a candidate that knows no leader."
        )
    if raft.election_elapsed:
        return "S1 does not reset its election timer, so it gives up after a single tick."
    for peer in raft.peers:
        sent = [(message.term, message.body) for message in raft.outbox if message.receiver == peer]
        if [body for _, body in sent] != [request]:
            found = join_with_and([str(body) for _, body in sent]) or "nothing"
            return (
                f"S1's log ends with entry {last.index} of term {last.term}. Expected it to send "
                f"{peer} {request}, but it sends {found}."
            )
        if sent != [(vote.term, request)]:
            return "S1's requests carry its old term. Enter the new one before you send them."
    return ""
