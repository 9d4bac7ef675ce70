"""What a request waits for, or that it is lost, in the words of both editions.

put x=1           put x=2
waiting…          waiting…            all that the client knows
for a majority    (request lost)      what an observer of the whole cluster sees
"""

import re
from dataclasses import dataclass, replace

from learnetcd.view_model.labels import Label


@dataclass(frozen=True, slots=True)
class Need:
    """What a request needs next. Its client cannot know that, so it is no part of `Client`."""

    wordings: tuple[str, ...]
    """The words below `waiting…`, longest first. A view shows the first that fits, if any."""
    cause: str
    is_lost: bool = False
    """It will never take effect, or get a result."""
    client: int = 0
    remark: str = ""
    """The cause in a few words that follow the request, where the picture does not show it."""
    read_index: int = 0
    """The entry that a read's member has yet to apply, which a view marks in its log."""

    def of(self, client: int, member: str, peer: str = "") -> Need:
        """Fill in one of the templates below, for a request to `member`."""
        wordings = tuple(text.format(member=member, peer=peer) for text in self.wordings)
        cause = self.cause.format(member=member, peer=peer)
        remark = self.remark.format(member=member, peer=peer)
        return replace(self, wordings=wordings, cause=cause, client=client, remark=remark)

    def explain(self, request: str, said: str = "") -> str:
        """The text for Why, given the request's label, without the sentences that were `said`."""
        state = "cannot succeed" if self.is_lost else f"waits {self.wordings[0]}"
        causes = (one for one in re.split(r"(?<=\.) ", self.cause) if one not in said)
        return " ".join((f"The request {Label(request).without_options} {state}.", *causes))


LEADER = Need(("for a leader", "election"), "Only a leader can take it further.")
NEW_LEADER = Need(
    ("for a new leader", "for new leader", "election"),
    "A majority has moved on from the leader's term, so only a new leader can take it further.",
)
UNKNOWN_LEADER = Need(
    ("while {member} has no leader", "at leaderless {member}", "{member}: no leader"),
    "There is a leader, but {member} does not follow it, and so cannot pass the request on.",
    remark="cannot go on while {member} knows of no leader",
)
MAJORITY = Need(
    ("for a majority", "for majority", "for acks"),
    "{peer} commits its entry once it knows that a majority has it on disk.",
)
ACKS = Need(
    ("for acks", "acks"),
    "A majority has its entry on disk, but {peer} commits it only once it has been told so.",
)
OUTDATED_LEADER = Need(
    ("on outdated {peer}", "on {peer}"),
    "{peer} has appended it, but another member has won a later term, and may not have it.",
    remark="went to {peer}, which has been replaced as leader",
)
COMMIT = Need(
    ("for its commit", "commit"),
    "The term in which it was appended is over. The new leader will overwrite it, or commit it "
    "along with an entry of its own term (Raft §5.4.2).",
    remark="is from an earlier term, and depends on the new leader",
)
FORWARD = Need(
    ("to reach {peer}", "for {peer}"),
    "Only a leader appends entries, so {member} has forwarded it.",
)
FORWARD_TO_CRASHED = replace(FORWARD, wordings=("for crashed {peer}", "for {peer}"))
FORWARD_TO_FORMER = replace(FORWARD, remark="is on its way to {peer}, which no longer leads")
FSYNC = Need(("for an fsync", "fsync"), "It cannot go on until a disk has finished a write.")
APPLY = Need(
    ("for {member} to apply", "on {member} to apply", "for {member}"),
    "Its entry is committed, but {member} responds only after it has applied that entry.",
)
UNKNOWN_COMMIT = replace(APPLY, remark="is committed, but {member} has yet to learn that")
RESUME = Need(
    ("for {member} to resume", "for {member} to run", "for {member}"), "{member} is paused."
)
BACKEND = Need(
    ("for the backend", "for a lock", "backend"),
    "{member}'s backend commit holds the readers' lock.",
)

CONFIRMATION = replace(MAJORITY, cause="A majority must first confirm that the leader still leads.")
OUTDATED_READ = replace(
    OUTDATED_LEADER,
    cause="{peer} needs a majority to confirm that it leads, but another has won a later term.",
    remark="needs a majority to confirm that {peer} leads",
)
FIRST_COMMIT = Need(
    ("for a commit", "commit"),
    "A new leader serves no such read until it has committed an entry.",
    remark="needs the new leader's first commit",
)
READ_INDEX = Need(
    ("while {member} asks {peer}", "as {member} asks {peer}", "for {peer}"),
    "{member} has to hear from the leader what is committed.",
)
READ_REPLY = Need(
    ("for {peer}'s reply", "for {peer}"),
    "{peer} has sent the read index, which is on its way to {member}.",
)
RETRY = Need(
    ("for {member} to retry", "for a retry", "retry"),
    "No leader has {member}'s request for a read index, so {member} will ask again.",
    remark="has no read index, so {member} will ask again",
)
NEXT_ROUND = Need(
    ("for the next round", "next round"),
    "{member}'s current round began before it arrived, so it cannot share that one.",
)
RENEWAL = replace(READ_INDEX, cause="{member} has to hear from the leader, which keeps the clocks.")
FIRST_RENEWAL = replace(FIRST_COMMIT, cause="A new leader must first commit an entry of its term.")
INBOX = Need(
    ("for busy {member}", "for {member}"),
    "It is in the inbox of {member}, which handles one input at a time.",
)
CATCH_UP = replace(APPLY, cause="{member} must first apply what was committed before the read.")


def forward_to(role: str) -> Need:
    """The template for a write that is on its way to a member with this role."""
    return {"leader": FORWARD, "down": FORWARD_TO_CRASHED}.get(role, FORWARD_TO_FORMER)


def _lost(remark: str, cause: str) -> Need:
    return Need(("(request lost)", "(lost)"), cause, is_lost=True, remark=remark)


SENT_TO_CRASHED = _lost(
    "did not reach {peer}, which was down",
    "{member} forwarded it to {peer}, which was down, and nobody resends it.",
)
LOST_IN_TRANSIT = _lost(
    "was lost on its way to {peer}",
    "The network lost it on its way to {peer}, and nobody resends it.",
)
RULED_OUT = Need(
    ("(can't commit)", "(doomed)"),  # not "lost": its entry is still in a log
    "A later leader's log has won over its entry, which can now never commit.",
    is_lost=True,
    remark="can never commit, because a later term has won",
)
DROPPED = _lost(
    "was lost in a crash or a change of leader",
    "A crash or a change of leader has left no copy of it, and nobody resends it.",
)
READ_DROPPED = _lost(
    "reached no leader, and is not retried",
    "No leader has {member}'s request for a read index, and it does not ask again.",
)
