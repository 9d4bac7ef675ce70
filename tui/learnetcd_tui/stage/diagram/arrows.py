"""The arrow of one message. A dot marks its sender, and its head says what became of it.

●──── x=1 ───▶   delivered         ●╌╌╌ x=1 ╌╌▷     under way       ●╌╌ x=1 ╌╌‖   held
●── x=1 ──✕      lost              ●╌╌ x=1 ╌╌✕      doomed          ●─═ around S2 ═─▶

A bridge takes a message past members on another side of a partition.
"""

from __future__ import annotations

from itertools import pairwise
from typing import NamedTuple

from learnetcd.core.tracing import member_name
from learnetcd_tui.canvas import Target, width_of
from learnetcd_tui.stage.diagram.lanes import Lanes
from learnetcd_tui.stage.diagram.model import Arrow, Backdrop
from learnetcd_tui.stage.grid import Grid, center_text, clip_text

COLORS = {
    "vote-request": "vote",
    "ballot": "vote",
    "entry": "entry",
    "ack": "entry",
    "snapshot": "entry",
    "heartbeat": "past",
    "heartbeat-reply": "past",
}
"""The style of each kind of message in the current beat. The others are `strong`."""

FILLS = {
    "vote": "vote-fill",
    "entry": "entry-fill",
    "committed": "commit-fill",
    "leader": "leader-fill",
    "wall": "bad",
    "strong": "here",
    "past": "here",
}
"""The filled form of each style, for what the caption is about."""

HEADS = {"arrives": "◀▶", "travels": "◁▷", "held": "‖‖", "lost": "✕✕", "doomed": "✕✕"}
"""The heads that point left and right."""

UNDER_WAY = ("travels", "held", "doomed")


class Styles(NamedTuple):
    """The styles of an arrow's parts."""

    line: str
    label: str
    head: str


def draw_line(
    grid: Grid, arrow: Arrow, lanes: Lanes, backdrop: Backdrop, style: str, progress: float
) -> None:
    """Draw the part of an arrow that its message has traveled, without the head."""
    start, tip = _span(arrow, lanes, backdrop, progress)
    target = _target(arrow)
    glyph = "╌" if arrow.ending in UNDER_WAY else "─"
    low, high = sorted((start, tip))
    grid.put(low, 0, glyph * (high - low + 1), style, target)
    if side := backdrop.side_of(arrow.sender):
        walls = sorted(lanes.walls(backdrop).items())
        for (left, (_, inside)), (right, _) in pairwise(walls):
            if inside not in side and arrow.receiver in side and low < right and left < high:
                first, last = max(left, low), min(right, high)
                grid.put(first, 0, _bridge(last - first + 1, inside), style, target)
    grid.put(start, 0, "●", style, target)


def _bridge(length: int, member: int) -> str:
    text = f" around {member_name(member)} "
    return center_text(text if len(text) + 2 <= length else "", length, "═")


def draw_head_and_label(
    grid: Grid, arrow: Arrow, lanes: Lanes, backdrop: Backdrop, styles: Styles, progress: float
) -> None:
    """Draw an arrow's head, and its label near the sender."""
    start, tip = _span(arrow, lanes, backdrop, progress)
    target = _target(arrow)
    ending = arrow.ending if progress >= 1 else "arrives"
    grid.put(tip, 0, HEADS[ending][tip > start], styles.head, target)
    room = abs(tip - start) - 1
    label = f" {arrow.label} "
    if width_of(label) + 1 > room:
        label = clip_text(arrow.label, room)
    if not arrow.label or (progress < 1 and arrow.label not in label):
        return
    # The label stays short of the next lifeline or wall, if it fits there.
    walls = (abs(x - start) for x in lanes.walls(backdrop) if min(start, tip) < x < max(start, tip))
    stretch = min(room, max(min([lanes.pitch, *walls]) - 2, width_of(label) + 1))
    gap = (stretch - width_of(label)) // 2
    x = start + 1 + gap if tip > start else start - gap - width_of(label)
    grid.put(x, 0, label, styles.label, target)


def _target(arrow: Arrow) -> Target | None:
    return Target("flight", name=arrow.id) if arrow.ending in UNDER_WAY else None


def _span(arrow: Arrow, lanes: Lanes, backdrop: Backdrop, progress: float) -> tuple[int, int]:
    """The columns of an arrow's dot and of its head."""
    start = lanes.x(arrow.sender)
    end = _end(arrow, lanes, backdrop)
    length = max(1, round(abs(end - start) * progress))
    return start, start + length if end > start else start - length


def _end(arrow: Arrow, lanes: Lanes, backdrop: Backdrop) -> int:
    start, goal = lanes.x(arrow.sender), lanes.x(arrow.receiver)
    direction = 1 if goal > start else -1
    if arrow.ending == "arrives":
        return goal - direction
    walls = [x for x in lanes.walls(backdrop) if min(start, goal) < x < max(start, goal)]
    sides = {backdrop.side_of(arrow.sender), backdrop.side_of(arrow.receiver)}
    if walls and len(sides) == 2 and all(sides):
        return min(walls, key=lambda x: abs(x - start))
    return goal - direction * max(2, lanes.pitch // 6)
