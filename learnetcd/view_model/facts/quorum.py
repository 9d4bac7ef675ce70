"""A count as a row of slots, one for each voter, with the reason why an empty one is empty.

    S2 counts copies of x=1    [S2] [S1] [S3: ack on the way] | [S4: cut off] [S5: down]

The voters that count come first, so that they fill the way to the majority line. Those that may
still count follow, and those that cannot come last.
"""

from collections.abc import Collection
from dataclasses import replace
from typing import Literal, NamedTuple

from learnetcd.view_model.facts.meters import empty_meter, with_commit_meters
from learnetcd.view_model.model import Frame, Member, Meter, badges

SlotState = Literal["counted", "pending", "open", "unavailable", "refused"]
ORDER: tuple[SlotState, ...] = ("counted", "pending", "open", "unavailable", "refused")

NON_MEMBERS = ("removed", "not added", "outside")

UNCOUNTED = ("not counted", "uncounted")
"""The voter's reply may be lost, or may have arrived and be waiting in an inbox."""

REFUSING = ('"no" on the way', '"no" coming', '"no" sent')


class Slot(NamedTuple):
    """A voter's place in a count."""

    name: str
    state: SlotState
    remarks: tuple[str, ...] = ()
    """Why it is not counted, with the longest wording first."""


def slots_of(meter: Meter, frame: Frame) -> list[Slot]:
    """The slots of a count, from left to right."""
    members = {member.id: member for member in frame.members}
    slots = [Slot(frame.name(voter), "counted") for voter in meter.yes]
    for voter in meter.voters or _voters(frame).get(meter.group, ()):
        if voter in members and voter not in meter.yes:
            slots.append(_empty_slot(members[voter], meter, frame))
    # An attached server may count members that nobody observes.
    slots += [Slot("?", "open")] * (meter.slots - len(slots))
    return sorted(slots, key=lambda slot: ORDER.index(slot.state))


def _empty_slot(voter: Member, meter: Meter, frame: Frame) -> Slot:
    if voter.id in meter.no:
        return Slot(voter.name, "refused", ("voted no", "no"))
    if remarks := _progress(voter, meter, frame):
        return Slot(voter.name, "pending", remarks)
    if remarks := _obstacle(voter, meter, frame):
        return Slot(voter.name, "unavailable", remarks)
    if not meter.owner:
        return Slot(voter.name, "open")
    has_voted = (voter.term, voter.voted_for) == (meter.term, meter.owner)
    if meter.kind == "votes" and meter.reached:  # a leader counts no more votes
        remarks = ("late vote", "late") if has_voted else ("not needed", "spare")
    elif meter.kind == "commit":
        remarks = UNCOUNTED if _holds_entry(voter, meter, frame) else ("no copy yet", "no copy")
    elif meter.kind == "votes" and _is_refusing(voter, meter, frame):
        remarks = REFUSING
    elif meter.kind == "votes" and voter.term == meter.term > 0:  # a rejection may have been lost
        remarks = UNCOUNTED if has_voted else ("has not voted", "no vote")
    else:
        remarks = ("no reply yet", "no reply")
    return Slot(voter.name, "open", remarks)


def _progress(voter: Member, meter: Meter, frame: Frame) -> tuple[str, ...]:
    """The words for a voter that is about to be counted."""
    if not meter.owner or (meter.kind == "votes" and meter.reached):
        return ()
    reasons = {pending.member: pending.reason for pending in badges.pending_in(frame, meter)}
    if reasons.get(voter.id) == "coming":
        reply = {"votes": "vote", "commit": "ack", "read": "reply"}[meter.kind]
        return f"{reply} on the way", f"{reply} coming", f"{reply} sent"
    copy = voter.tile_at(meter.index) if _holds_entry(voter, meter, frame) else None
    is_saving = copy is not None and copy.state == "memory" and voter.up and not voter.paused
    if is_saving or reasons.get(voter.id) == "saving":
        return ("saving",)
    return ()


def _is_refusing(voter: Member, meter: Meter, frame: Frame) -> bool:
    """Whether the voter's rejection of this candidacy is in flight."""
    return any(
        (message.kind, message.sender, message.receiver, message.term)
        == ("crossed-ballot", voter.id, meter.owner, meter.term)
        and message.purpose != "pre-vote"
        for message in frame.messages
    )


def _obstacle(voter: Member, meter: Meter, frame: Frame) -> tuple[str, ...]:
    """The words for a voter that cannot be counted as things are."""
    if not voter.up:
        return ("down",) if voter.status == "crashed" else (voter.status, "down")
    if voter.paused:
        return ("paused",)
    if meter.owner and not frame.is_linked(meter.owner, voter.id):
        return ("cut off",) if _is_cut_off(voter, frame) else ("out of reach", "no link")
    if meter.owner and not frame.is_linked(voter.id, meter.owner):
        return "replies cut off", "no link"
    if not meter.owner and (voter.id,) in frame.groups:
        return ("cut off",)
    if 0 < meter.term < voter.term:  # it rejects whatever this count's owner sends
        return f"in term {voter.term}", f"term {voter.term}"
    has_voted = meter.kind == "votes" and voter.term == meter.term and voter.voted_for
    if meter.term and has_voted and voter.voted_for != meter.owner:
        rival = frame.name(voter.voted_for)
        return f"voted for {rival}", f"voted {rival}"
    return ()


def _is_cut_off(voter: Member, frame: Frame) -> bool:
    """As on its card, the larger side of a partition is not the one that is cut off."""
    total = sum(map(len, frame.groups))
    return any(voter.id in side and 2 * len(side) <= total for side in frame.groups)


def _holds_entry(voter: Member, meter: Meter, frame: Frame) -> bool:
    """Whether a voter has the entry that is counted, and not just one with its index."""
    counted = (member.tile_at(meter.index) for member in frame.members if member.id == meter.owner)
    copy = voter.tile_at(meter.index)
    return any(tile and copy and tile.term == copy.term for tile in counted)


def standing_meters(frame: Frame) -> list[Meter]:
    """For a caption that counts nothing: a leader's open count, or what the next one needs."""
    leaders = [member for member in frame.members if member.status == "leader"]
    meters = with_commit_meters(replace(frame, meters=())).meters
    # A deposed leader comes last. Its count shows why its entry cannot commit.
    for leader in sorted(leaders, key=lambda leader: -leader.term):
        own = [meter for meter in meters if meter.owner == leader.id]
        if any(not meter.reached for meter in own):
            return own
    if any(not leader.outdated for leader in leaders):
        return _needs(frame, "The next commit needs {needed} of {voters} copies")
    return _needs(frame, "A leader needs {needed} of {voters} votes")


def _needs(frame: Frame, template: str) -> list[Meter]:
    meters = []
    for group, voters in _voters(frame).items():
        meter = empty_meter(len(voters), frame.quorum)
        text = template.format(needed=meter.needed, voters=f"{len(voters)} {group}".rstrip())
        meters.append(replace(meter, text=text, wordings=(), group=group))
    return meters


def _voters(frame: Frame) -> dict[str, Collection[int]]:
    """The voters by group. A frame that does not name them has no joint configuration."""
    members = (member for member in frame.members if member.membership not in NON_MEMBERS)
    return dict(frame.voters) or {"": [member.id for member in members if member.role != "learner"]}
