"""What a request waits for, or that it is lost, in the words of both editions.

put x=1           put x=2
waiting…          waiting…            all that the client knows
for a majority    (request lost)      what an observer of the whole cluster sees
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from learnetcd.stepping.labels import Label

UNSEEN = "We can see that, but the client sees only that no response has come."


@dataclass(frozen=True, slots=True)
class Need:
    """What a request needs next. Its client cannot know that, so it is no part of `Client`."""

    wordings: tuple[str, ...]
    """The words below `waiting…`, longest first. A view shows the first that fits, if any."""
    cause: str
    is_lost: bool = False
    """It will never take effect, or get a result."""
    client: int = 0

    def of(self, client: int, member: str, peer: str = "") -> Need:
        """Fill in one of the templates below, for a request to `member`."""
        wordings = tuple(text.format(member=member, peer=peer) for text in self.wordings)
        cause = self.cause.format(member=member, peer=peer)
        return replace(self, wordings=wordings, cause=cause, client=client)

    def explain(self, request: str) -> str:
        """The text for Why, given the request's label."""
        state = "is lost" if self.is_lost else f"waits {self.wordings[0]}"
        return f"The request {Label(request).without_options} {state}. {self.cause} {UNSEEN}"


LEADER = Need(("for a leader", "election"), "Only a leader can take it further.")
UNKNOWN_LEADER = Need(
    ("to reach {peer}", "for {peer}"), "{peer} leads, but {member} holds it until it hears that."
)
MAJORITY = Need(
    ("for a majority", "for majority", "majority"),
    "{peer} commits its entry once it knows that a majority has it on disk.",
)
COMMIT = Need(
    ("for its commit", "commit"),
    "The member that appended it no longer leads, so another will commit or overwrite it.",
)
FORWARD = Need(
    ("to reach {peer}", "for {peer}"),
    "Only a leader appends entries, so {member} has forwarded it.",
)
FSYNC = Need(("for an fsync", "fsync"), "It cannot go on until a disk has finished a write.")
APPLY = Need(
    ("for {member} to apply", "on {member} to apply", "for {member}"),
    "Its entry is committed, but {member} responds only once it knows that, and has applied it.",
)
RESUME = Need(
    ("for {member} to resume", "for {member} to run", "for {member}"), "{member} is paused."
)
BACKEND = Need(
    ("for the backend", "for a lock", "backend"),
    "{member}'s backend commit holds the readers' lock.",
)

CONFIRMATION = replace(MAJORITY, cause="A majority must first confirm that the leader still leads.")
FIRST_COMMIT = Need(
    ("for a commit", "commit"), "A new leader serves no such read until it has committed an entry."
)
READ_INDEX = Need(
    ("for {peer}'s reply", "for {peer}"), "{member} has to hear from the leader what is committed."
)
CATCH_UP = replace(APPLY, cause="{member} must first apply what was committed before the read.")


def _lost(cause: str) -> Need:
    return Need(("(request lost)", "(lost)"), cause, is_lost=True)


SENT_TO_CRASHED = _lost("{member} forwarded it to {peer}, which was down, and nobody resends it.")
LOST_IN_TRANSIT = _lost("The network lost it on its way to {peer}, and nobody resends it.")
RULED_OUT = _lost("A later leader's log has won over its entry, which can now never commit.")
DROPPED = _lost("A crash or a change of leader has left no copy of it, and nobody resends it.")
READ_DROPPED = _lost(
    "No leader has {member}'s request for a read index, and it does not ask again."
)
