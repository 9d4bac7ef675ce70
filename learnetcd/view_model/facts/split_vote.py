"""A split vote: everyone has voted, and no candidate has a majority (Raft §5.2).

No member knows this. A candidate still hopes for the vote of a member that is down.
"""

from collections import Counter
from dataclasses import replace

from learnetcd.view_model.facts.meters import majority, with_vote_verdict
from learnetcd.view_model.model import Frame, Meter
from learnetcd.view_model.model.reason import Reason

VERDICT = "split vote"

SPLIT_VOTE = Reason(
    "split-vote",
    "Each member has one vote per term, so a rival that splits the vote can leave everyone short "
    "of a majority. Random timeouts make it likely that one member starts the next term alone.",
    "Raft §5.2",
)


def split_votes(frame: Frame) -> dict[int, int]:
    """The number of votes for each candidate, if the latest term's vote is split; otherwise {}."""
    term = max((member.term for member in frame.members), default=0)
    voters = [
        member for member in frame.members if member.role != "learner" and not member.membership
    ]
    votes = Counter(voter.voted_for for voter in voters if voter.term == term and voter.voted_for)
    needed = frame.quorum or majority(len(voters))
    if len(votes) < 2 or max(votes.values()) >= needed or _is_undecided(frame, term):
        return {}
    if any(voter.role == "leader" and voter.term == term for voter in voters):
        return {}
    for side in frame.groups or [[voter.id for voter in voters]]:
        running = [voter for voter in voters if voter.id in side and voter.up and not voter.paused]
        have_voted = all(voter.term == term and voter.voted_for for voter in running)
        if len(running) >= needed and have_voted:
            return dict(votes.most_common())
    return {}


def _is_undecided(frame: Frame, term: int) -> bool:
    """Whether a request or a vote has yet to arrive, or counting votes does not settle it."""
    if frame.is_at_risk or any(meter.group for meter in frame.meters):
        return True
    running = {member.id for member in frame.members if member.up}
    return any(
        message.receiver in running and not frame.is_blocked(message)
        for message in frame.messages
        if message.kind in ("vote-request", "ballot") and message.term == term
    )


def describe_split(frame: Frame) -> str:
    """`2 to 2`, or `3 ways`; "" unless the vote is split."""
    counts = split_votes(frame).values()
    return f"{len(counts)} ways" if len(counts) > 2 else " to ".join(map(str, counts))


def with_split_vote(frame: Frame) -> Frame:
    """Have the tallies of a split vote say so, rather than ask for more votes."""
    candidates = split_votes(frame)
    if not candidates:
        return frame

    def reword(meter: Meter) -> Meter:
        if meter.kind != "votes" or not meter.term or meter.owner not in candidates:
            return meter
        meter = replace(meter, is_split=True)
        if meter.is_decided:  # the candidate knows that it has lost
            return meter
        return with_vote_verdict(meter, frame.name(meter.owner), VERDICT)

    return replace(frame, meters=tuple(map(reword, frame.meters)))
