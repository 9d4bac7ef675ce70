"""Badges: the words that a frame puts on its members, its meters and its messages.

    voted for S1        S3 coming        ✓ vote, term 1        sent before S2 crashed

The terminal, the player and the stills read them as properties of a `Frame`, and only lay them out.
They are derived, so they stay true when a lecture or a partial beat changes the frame.

A *meter* counts votes or copies toward a majority, and a *tally* is a meter of votes. A name in a
comment, such as `fig8`, is a scene that shows the rule; commands reproduce it in a new run.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Literal

from learnetcd.view_model.labels import Label, abbreviation, join_labels

if TYPE_CHECKING:
    from learnetcd.view_model.model.frame import Frame, Message
    from learnetcd.view_model.model.member import Member
    from learnetcd.view_model.model.meter import Meter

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
    reason: Literal["saving", "coming", "no ack"]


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
        # Votes stay for as long as their tally does, even after the election is won (`fig8`).
        terms.add(tally.term)
        # A vote for the same member in another term would seem to be missing from the tally,
        # as S4's would when S3 starts term 7 in `no-majority`.
        voters = [
            voter for voter in voters if voter.voted_for != tally.owner or voter.term == tally.term
        ]
    # Without a tally, the latest term's votes stay if the scene asks for that (`vote-memory`), or
    # if nobody has won it, even though no candidate is left (`vote-per-term`).
    elif frame.keeps_votes or not _has_had_leader(frame, latest):
        terms.add(latest)
    return tuple(member.id for member in voters if member.term in terms)


def _has_had_leader(frame: Frame, term: int) -> bool:
    """Whether the frame has any sign that a member has won a term."""
    for member in frame.members:
        # The leader may have crashed (`first-leader`), or left only its entries (`all-crash`).
        has_won = member.role == "leader" or member.has_led or member.was_leader
        if (has_won and member.term == term) or any(tile.term == term for tile in member.log):
            return True
    return False


def tag_of(frame: Frame, member: Member) -> Tag | None:
    """The most important thing to say about a member, besides its role and its term."""
    # A leader keeps its crown until it hears of its successor, so the tag must say so (`fig8`).
    if member.outdated:
        return Tag(member.id, "outdated", ("outdated",))
    # After the beat in which a member stops leading, this tag is redundant (`first-leader`).
    if member.was_leader or member.has_led:
        return Tag(member.id, "former", ("was leader",), is_redundant=not member.was_leader)
    if not member.voted_for or member.id not in frame.shown_votes:
        return None
    name = frame.name(member.voted_for)
    if member.voted_for != member.id:
        return Tag(member.id, "vote", (f"voted for {name}", f"voted {name}"))
    # Its own tally shows this vote (`split`), or the tally of a later term has replaced it
    # (`empty-log-refused`).
    is_covered = any(
        meter.owner == member.id or meter.term != member.term for meter in frame.meters
    )
    # A crown implies the vote, even while a rival still runs for that term (`lost-vote`).
    is_redundant = is_covered or member.role == "leader"
    return Tag(member.id, "own-vote", ("voted for itself", f"voted {name}"), is_redundant)


def pending_in(frame: Frame, meter: Meter) -> list[Pending]:
    """The members that are still saving, those whose reply is in flight, and the silent ones."""
    pending = {id_: Pending(meter.heading, id_, "saving") for id_ in meter.saving}
    for id_ in (*_repliers_in_flight(frame, meter), *meter.coming):
        pending[id_] = Pending(meter.heading, id_, "coming")
    for id_ in _uncounted_holders(frame, meter):
        pending.setdefault(id_, Pending(meter.heading, id_, "no ack"))
    return list(pending.values())


def _repliers_in_flight(frame: Frame, meter: Meter) -> Iterator[int]:
    """The members whose vote or acknowledgment is on its way, and will count when it arrives."""
    # Each tally of a joint configuration would name the other's voters too (`joint-elect`).
    if meter.group:
        return
    members = {member.id: member for member in frame.members}
    for message in frame.messages:
        if (message.kind, message.receiver) != (REPLIES.get(meter.kind), meter.owner):
            continue
        # A copy of a counted vote is not awaited: `time out S1`, a single step, `duplicate S2>S1`.
        is_open = message.sender not in (*meter.yes, *meter.no)
        # A vote of the previous term does not count: `time out S1`, a single step, `time out S1`.
        # Nor does an acknowledgment of earlier entries (`paused-leader`).
        is_current = (
            message.term >= members[meter.owner].term and message.match_index >= meter.index
        )
        # Nor does a learner's vote (`learner-votes`), or one that will not arrive: `time out S1`, a
        # single step, `cut 2>1`.
        can_count = members[message.sender].role != "learner" and not frame.is_blocked(message)
        if is_open and is_current and can_count and _is_of_same_round(message, meter):
            yield message.sender


def _is_of_same_round(message: Message, meter: Meter) -> bool:
    """A late pre-vote has the term of the election that follows, but does not count in it."""
    return (message.purpose == "pre-vote") == (meter.kind == "votes" and not meter.term)


def _uncounted_holders(frame: Frame, meter: Meter) -> list[int]:
    """The voters that have an uncommitted entry on disk, although its leader has not counted them.

    They are named only if the picture follows requests. Otherwise an author's caption does that.
    """
    if meter.kind != "commit" or meter.reached or meter.group or not frame.follows_requests:
        return []
    owner = next(member for member in frame.members if member.id == meter.owner)
    voters = dict(owner.copies.voters).get(meter.group, ()) if owner.copies else ()
    unheard = set(voters) - {owner.id, *meter.yes}
    copies = (
        (member.id, member.tile_at(meter.index)) for member in frame.members if member.id in unheard
    )
    return [id_ for id_, tile in copies if tile and (tile.term, tile.state) == (meter.term, "disk")]


def pending_slots(frame: Frame, meter: Meter) -> list[Pending]:
    """The pending members to draw. A scene's long meter omits the replies in the ring."""
    # A meter with a majority awaits nobody, even if a vote is still in flight (`split`).
    if meter.reached:
        return []
    # A long meter would be crowded with members that are coming (`no-majority`).
    is_followed = frame.follows_requests and meter.kind == "commit"
    names_all = meter.slots <= SHORT_METER_SLOTS or is_followed
    return [slot for slot in pending_in(frame, meter) if names_all or slot.reason == "saving"]


def extra_votes(frame: Frame, meter: Meter) -> tuple[int, ...]:
    """The members that have voted for the winner of an election, which did not need their votes.

    In any first election, "2 of 3 votes" would seem to be wrong beside three members that voted.
    """
    # In `joint-elect`, each configuration's tally would name the other's voters too.
    if meter.kind != "votes" or not meter.reached or meter.group:
        return ()
    voters = (
        member
        for member in frame.members
        if member.role != "learner" and member.id not in meter.yes
    )
    return tuple(
        voter.id for voter in voters if (voter.voted_for, voter.term) == (meter.owner, meter.term)
    )


def is_old_reply(frame: Frame, message: Message) -> bool:
    """Whether the sender or the receiver of a vote or an acknowledgment has left its term."""
    ends = (member for member in frame.members if member.id in (message.sender, message.receiver))
    # A reply that acknowledges no entry already has its term as its label (`match-index-reset`).
    is_reply = message.kind == "ballot" or (message.kind == "ack" and message.match_index > 0)
    # A scene with `terms: hidden` has no term to compare, even if S1 times out twice in a row.
    return frame.shows_terms and is_reply and any(message.term < member.term for member in ends)


def text_of(frame: Frame, message: Message) -> MessageText:
    """A message's label, with what has happened since it was sent."""
    label = message.label
    # An old reply names its term, or it would seem to count in the new one (`vote-resets-timer`).
    if message.id in frame.old_replies or is_old_reply(frame, message):
        label = Label(label, abbreviation(", term ", ", t"), str(message.term))
    # A held message is marked, or it would look like one that is on its way (`late-append`).
    if message.held:
        label = join_labels(filter(None, ("‖", label)), " ")
    has_crashed = any(
        member.id == message.sender and member.status == "crashed" for member in frame.members
    )
    # Without a remark, a last heartbeat would contradict "its heartbeats stop" (`lease-read`).
    # A reply needs none: `elect S1; settle`, two single steps, `crash S2`.
    is_notable = bool(label) or message.kind == "heartbeat"
    if has_crashed and is_notable and _is_first_of_broadcast(frame, message):
        remark = "sent before", f"{frame.name(message.sender)} crashed"
        return MessageText(message.id, label, remark)
    return MessageText(message.id, label)


def _is_first_of_broadcast(frame: Frame, message: Message) -> bool:
    """Whether this is the first copy of a broadcast, which carries the remark for all."""
    for other in (*frame.arrived, *frame.messages):
        if (other.sender, other.label) == (message.sender, message.label):
            return other.id == message.id
    return False
