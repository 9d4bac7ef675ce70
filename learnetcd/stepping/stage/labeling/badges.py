"""Badges: the words that a frame puts on its members, its meters and its messages.

    voted for S1        S3 coming        ✓ vote, term 1        sent before S2 crashed

The terminal, the player and the stills read them as properties of a `Frame`, and only lay them out.
They are derived, so they stay true when a lecture or a partial beat changes the frame.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal

from learnetcd.stepping.labels import Label, abbreviation, join_labels

if TYPE_CHECKING:
    from learnetcd.stepping.stage.model import Frame, Member, Message, Meter

SHORT_METER_SLOTS = 3
REPLIES = {"votes": "ballot", "commit": "ack"}
"""The kind of message that each kind of meter counts."""


@dataclass(frozen=True, slots=True)
class Tag:
    """A few words on a member's edge."""

    member: int
    kind: Literal["outdated", "former", "vote", "own-vote"]
    wordings: tuple[str, ...]
    """The longest first."""
    is_redundant: bool = False
    """A crown, a tally or an earlier step has shown it, so a ring leaves it out."""


@dataclass(frozen=True, slots=True)
class Pending:
    """A member whose vote or copy a meter cannot count yet."""

    meter: str
    """The meter's heading, which says who counts what."""
    member: int
    reason: Literal["saving", "coming"]


@dataclass(frozen=True, slots=True)
class MessageText:
    """The words on a message, and an optional remark."""

    id: str
    label: str
    remark: tuple[str, ...] = ()
    """In short lines."""


def shown_votes(frame: Frame) -> tuple[int, ...]:
    """The members whose votes are drawn: those of the tally's term, or of an open election."""
    voters = [member for member in frame.members if member.voted_for]
    terms = {member.term for member in frame.members if member.role == "candidate"}
    latest = max((member.term for member in frame.members), default=0)
    if tally := next((meter for meter in frame.meters if meter.kind == "votes"), None):
        terms.add(tally.term)
        # A vote for the same member in another term would seem to be missing from the tally.
        voters = [one for one in voters if one.voted_for != tally.owner or one.term == tally.term]
    elif frame.keeps_votes or not _has_had_leader(frame, latest):
        terms.add(latest)
    return tuple(member.id for member in voters if member.term in terms)


def _has_had_leader(frame: Frame, term: int) -> bool:
    for member in frame.members:
        has_won = member.role == "leader" or member.has_led or member.was_leader
        if (has_won and member.term == term) or any(tile.term == term for tile in member.log):
            return True
    return False


def tag_of(frame: Frame, member: Member) -> Tag | None:
    """The most important thing to say about a member, besides its role and its term."""
    if member.outdated:
        return Tag(member.id, "outdated", ("outdated",))
    if member.was_leader or member.has_led:
        return Tag(member.id, "former", ("was leader",), is_redundant=not member.was_leader)
    if not member.voted_for or member.id not in frame.shown_votes:
        return None
    name = frame.name(member.voted_for)
    if member.voted_for != member.id:
        return Tag(member.id, "vote", (f"voted for {name}", f"voted {name}"))
    is_covered = any(one.owner == member.id or one.term != member.term for one in frame.meters)
    is_redundant = is_covered or member.role == "leader"
    return Tag(member.id, "own-vote", ("voted for itself", f"voted {name}"), is_redundant)


def pending_in(frame: Frame, meter: Meter) -> list[Pending]:
    """The members that are still saving, and then those whose reply is in flight."""
    pending = {id_: Pending(meter.heading, id_, "saving") for id_ in meter.saving}
    members = {member.id: member for member in frame.members}
    reply = REPLIES.get(meter.kind), meter.owner
    for message in frame.messages:
        if meter.group or (message.kind, message.receiver) != reply:
            continue
        is_open = message.sender not in (*meter.yes, *meter.no)
        is_current = (
            message.term >= members[meter.owner].term and message.match_index >= meter.index
        )
        can_count = members[message.sender].role != "learner" and not frame.is_blocked(message)
        if is_open and is_current and can_count:
            pending[message.sender] = Pending(meter.heading, message.sender, "coming")
    return list(pending.values())


def pending_slots(frame: Frame, meter: Meter) -> list[Pending]:
    """The pending members to draw. A long meter omits the replies, which the ring shows."""
    if meter.reached:
        return []
    is_short = meter.slots <= SHORT_METER_SLOTS
    return [one for one in pending_in(frame, meter) if is_short or one.reason == "saving"]


def is_old_reply(frame: Frame, message: Message) -> bool:
    """Whether the sender or the receiver of a vote or an acknowledgment has left its term."""
    ends = (one for one in frame.members if one.id in (message.sender, message.receiver))
    is_reply = message.kind == "ballot" or (message.kind == "ack" and message.match_index > 0)
    return frame.shows_terms and is_reply and any(message.term < one.term for one in ends)


def text_of(frame: Frame, message: Message) -> MessageText:
    """A message's label, with what has happened since it was sent."""
    label = message.label
    if message.id in frame.old_replies or is_old_reply(frame, message):
        label = Label(label, abbreviation(", term ", ", t"), str(message.term))
    if message.held:
        label = join_labels(filter(None, ("‖", label)), " ")
    has_crashed = any(one.id == message.sender and one.status == "crashed" for one in frame.members)
    # Without a remark, a last heartbeat would contradict "its heartbeats stop".
    is_notable = bool(label) or message.kind == "heartbeat"
    if has_crashed and is_notable and _is_first_of_broadcast(frame, message):
        remark = "sent before", f"{frame.name(message.sender)} crashed"
        return MessageText(message.id, label, remark)
    return MessageText(message.id, label)


def _is_first_of_broadcast(frame: Frame, message: Message) -> bool:
    """One remark serves all copies of a message, as in the sequence diagram."""
    for other in (*frame.arrived, *frame.messages):
        if (other.sender, other.label) == (message.sender, message.label):
            return other.id == message.id
    return False
