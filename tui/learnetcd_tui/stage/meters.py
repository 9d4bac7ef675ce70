"""The tally, which counts toward a majority.

S2 counts copies of x=1   S2   S1   S3 (ack on the way)   2 of 3: committed
"""

from __future__ import annotations

from learnetcd.stepping.stage import Frame, Meter
from learnetcd_tui.canvas import Line
from learnetcd_tui.stage.grid import clip_text

RESPONSES = {"votes": "ballot", "commit": "ack"}
"""The kind of message that each kind of meter counts."""

GAP = "   "


def meters_of(frame: Frame) -> list[Meter]:
    """The one count that the caption is about, or else what an election will need."""
    return frame.tally or ([frame.empty_meter] if frame.empty_meter else [])


def draw_meter(meter: Meter, frame: Frame, width: int) -> Line:
    """What is counted, who has responded as far as there is room, and the result."""
    if not meter.owner:
        return Line(f" {meter.wording(width - 1)}", "dim")
    style = "good" if meter.reached else ""
    yes = [frame.name(member) for member in meter.yes]
    no = [frame.name(member) for member in meter.no]
    coming = [frame.name(member) for member in _members_on_the_way(meter, frame)]
    counted = [(name, style) for name in yes] + [(f"{name} ✗", "cut") for name in no]
    if meter.owner in meter.saving:
        counted.append((f"{frame.name(meter.owner)} (after its fsync)", "dim"))
    elif meter.saving:
        counted.append((f"{' '.join(map(frame.name, meter.saving))} (saving)", "dim"))
    reply = "vote" if meter.kind == "votes" else "ack"
    forms = [counted + [(f"{name} ({reply} on the way)", "dim") for name in coming]]
    if coming:
        forms.append([*counted, (f"{' '.join(coming)} (on the way)", "dim")])
        forms.append([*counted, (f"{len(coming)} on the way", "dim")])
    heading = clip_text(meter.heading, width - len(meter.text) - 2 * len(GAP), frame.labels)
    for responses in (*forms, counted, []):
        line = Line(f" {heading}", "" if meter.is_decided else "dim")
        for text, look in responses:
            line.add(GAP + text, look)
        line.add(GAP + meter.text, f"{style} subject" if meter.is_decided else "")
        if line.width <= width:
            break
    return line


def _members_on_the_way(meter: Meter, frame: Frame) -> list[int]:
    """The members whose response is under way."""
    if meter.group:
        return []
    members = {member.id: member for member in frame.members}
    senders: list[int] = []
    for message in frame.messages:
        if (message.kind, message.receiver) != (RESPONSES.get(meter.kind), meter.owner):
            continue
        sender = members[message.sender]
        is_open = sender.id not in (*meter.yes, *meter.no, *senders)
        is_current = (
            message.term >= members[meter.owner].term and message.match_index >= meter.index
        )
        can_count = sender.role != "learner" and not frame.is_blocked(message)
        if is_open and is_current and can_count:
            senders.append(sender.id)
    return senders
