"""The tally, which counts toward a majority.

votes for S2   S2 ✓   S1 on the way   S3 on the way   1 of 3; needs 1 more
"""

from __future__ import annotations

from learnetcd.labels import Label
from learnetcd.stage import Beat, Frame, Meter
from learnetcd.stage.meters import OUTCOMES, shortfall
from learnetcd_tui.canvas import Line
from learnetcd_tui.stage.grid import clip_text

RESPONSES = {"votes": "ballot", "commit": "ack"}
"""The kind of message that each kind of meter counts."""

GAP = "   "


def meters_of(beat: Beat, frame: Frame) -> list[Meter]:
    """The one count that the caption is about. A joint configuration has two meters for it."""
    candidates = [member.voted_for for member in frame.members if member.id in beat.focus]
    terms = {member.id: member.term for member in frame.members}

    def rank(meter: Meter) -> tuple[bool, bool, bool, int]:
        owner = meter.owner
        return meter.id in beat.subjects, owner in beat.focus, owner in candidates, terms[owner]

    settled = [(meter.id, meter.index) for meter in beat.before.meters if meter.reached]
    meters = [
        meter
        for meter in frame.meters
        if meter.id in beat.subjects or (meter.id, meter.index) not in settled or not meter.reached
    ]
    if not meters:
        return [frame.empty_meter] if frame.empty_meter else []
    return [meter for meter in meters if meter.id == max(meters, key=rank).id]


def draw_meter(meter: Meter, frame: Frame, width: int) -> Line:
    """What is counted, who has responded as far as there is room, and the result."""
    if not meter.owner:
        return Line(f" {meter.wording(width - 1)}", "dim")
    style = "good" if meter.reached else ""
    yes = [frame.name(member) for member in meter.yes]
    no = [frame.name(member) for member in meter.no]
    coming = [frame.name(member) for member in _members_on_the_way(meter, frame)]
    groups = [(yes, "✓", style), (no, "✗", "cut"), (coming, "on the way", "dim")]
    forms: tuple[list[tuple[str, str]], ...] = (
        [(f"{name} {word}", look) for names, word, look in groups for name in names],
        [(f"{' '.join(names)} {word}", look) for names, word, look in groups if names],
        [(f"{len(coming)} on the way", "dim")] if coming else [],
        [],
    )
    for responses in forms:
        line = Line(f" {clip_text(_heading(meter, frame), width // 3, frame.labels)}", "dim")
        for text, look in responses:
            line.add(GAP + text, look)
        line.add(GAP + _result(meter), f"{style} subject")
        if line.width <= width:
            break
    return line


def _heading(meter: Meter, frame: Frame) -> str:
    owner = next(member for member in frame.members if member.id == meter.owner)
    if meter.kind == "votes":
        return f"votes for {owner.name}"
    if meter.kind == "read":
        return f"read at {owner.name}"
    entries = (tile.text for tile in owner.log if tile.index == meter.index)
    return Label("copies of ", next(entries, f"entry {meter.index}"))


def _result(meter: Meter) -> str:
    count = f"{len(meter.yes)} of {meter.slots} {meter.group}".rstrip()
    if meter.reached:
        return f"{count}: {OUTCOMES[meter.kind]}"
    if meter.slots - len(meter.no) < meter.needed:
        return f"{count}: lost"
    if len(meter.yes) < meter.needed:
        return f"{count}; {shortfall(len(meter.yes), meter.needed)}"
    return count if meter.group else f"{count}, but not {OUTCOMES[meter.kind]}"


def _members_on_the_way(meter: Meter, frame: Frame) -> list[int]:
    """The members whose response is under way."""
    if meter.group:
        return []
    members = {member.id: member for member in frame.members}
    cut_links = {(link.a, link.b) for link in frame.links if not link.a_to_b}
    cut_links |= {(link.b, link.a) for link in frame.links if not link.b_to_a}
    senders: list[int] = []
    for message in frame.messages:
        if (message.kind, message.receiver) != (RESPONSES.get(meter.kind), meter.owner):
            continue
        sender = members[message.sender]
        is_open = sender.id not in (*meter.yes, *meter.no, *senders)
        is_current = message.term >= members[meter.owner].term and sender.last_index >= meter.index
        can_count = sender.role != "learner" and (sender.id, meter.owner) not in cut_links
        if is_open and is_current and can_count:
            senders.append(sender.id)
    return senders
