"""The meters, which count toward a majority.

S2 counts votes  ● S2 ◐ S1 ◂ majority  ◐ S3  needs 1 more; 2 on the way

A full dot has been counted. A half dot is a member whose response is still under way.
"""

from __future__ import annotations

from collections.abc import Collection

from learnetcd.stage import Frame, Meter
from learnetcd_tui.canvas import Line, width_of
from learnetcd_tui.stage.diagram.arrows import FILLS

RESPONSES = {"votes": "ballot", "commit": "ack"}
"""The kind of message that each kind of meter counts."""

MAX_METERS = 3
MIN_RESULT_WIDTH = len("2 of 3: needs 1 more")


def meters_of(frame: Frame) -> list[Meter]:
    """The meters to show: those of elections first, and before any election an empty one."""
    meters = sorted(frame.meters, key=lambda meter: meter.kind != "votes")
    if not meters and frame.empty_meter:
        return [frame.empty_meter]
    return meters[:MAX_METERS]


def draw_meter(meter: Meter, frame: Frame, subjects: Collection[str], width: int) -> Line:
    """Who counts, a dot for each voter, and the result."""
    on_the_way = _members_on_the_way(meter, frame)
    for has_names, has_label in ((True, True), (False, True), (False, False)):
        line = Line(f" {meter.heading}  " if meter.heading else " ", "dim")
        line.append(_draw_dots(meter, frame, on_the_way, has_names, has_label))
        if line.width + MIN_RESULT_WIDTH + 3 <= width:
            break
    room = width - line.width - 3
    result = meter.wording(room)
    ending = f"; {len(on_the_way)} on the way"
    if on_the_way and width_of(meter.wording(room - len(ending)) + ending) <= room:
        result = meter.wording(room - len(ending)) + ending
    style = _style(meter)
    if meter.id in subjects:
        return line.add(" ").add(f" {result} ", FILLS[style])
    return line.add(f"  {result}", style if meter.owner and not meter.reached else "dim")


def _style(meter: Meter) -> str:
    if meter.kind == "votes":
        return "vote"
    return "committed" if meter.reached else "entry"


def _members_on_the_way(meter: Meter, frame: Frame) -> list[int]:
    """The members whose response is under way, while the owner still needs one."""
    if meter.reached or meter.group:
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


def _draw_dots(
    meter: Meter, frame: Frame, on_the_way: list[int], has_names: bool, has_label: bool
) -> Line:
    def dot(symbol: str, member: int) -> str:
        return f"{symbol} {frame.name(member)} " if has_names else f"{symbol} "

    dots = [(dot("●", member), _style(meter)) for member in meter.yes]
    dots += [(dot("◐", member), "past") for member in on_the_way]
    dots += [("○ ", "dim")] * (meter.slots - len(dots) - len(meter.no))
    dots += [(dot("✗", member), "") for member in meter.no]
    line = Line()
    for position, (text, style) in enumerate(dots, 1):
        line.add(text, style)
        if position == meter.needed:
            line.add("◂ majority  " if has_label else "│ ", "dim")
    return line
