"""The arrow of one message. A dot marks its departure, and its head says what became of it.

●──── x=1 ───▶   delivered         ●╌╌╌ x=1 ╌╌▷     in flight       ●╌╌ x=1 ╌╌‖   held
●── x=1 ──✕      lost              ●╌╌ x=1 ╌╌✕      doomed          ○─── x=1 ──▶   late
"""

from collections.abc import Iterable
from typing import NamedTuple

from learnetcd.view_model.labels import Label
from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.model import UNDER_WAY, Arrow
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import width_of
from learnetcd_tui.painters.diagram.lanes import Lanes
from learnetcd_tui.painters.grid import Grid, clip_text

COLORS = {
    "vote-request": "vote",
    "ballot": "vote",
    "entry": "entry",
    "ack": "entry",
    "snapshot": "entry",
}
"""The style of each kind of message that stands out. The others are `strong`."""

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

HEADS = {
    "arrives": "◀▶",
    "travels": "◁▷",
    "held": "‖‖",
    "lost": "✕✕",
    "doomed": "✕✕",
}
"""The first character is for a left arrow, and the second for a right arrow."""

LABEL_MARGINS = 4
"""What an arrow needs besides its label: a space on each side, a dash and the head."""

PADDED_ROOM = 18
"""On an arrow of this length, even a shortened label leaves the dot and the head clear."""


class Styles(NamedTuple):
    """The styles of an arrow's parts."""

    line: str
    label: str
    head: str


class PlacedArrow:
    """An arrow with its columns, as far as its message has traveled."""

    def __init__(self, arrow: Arrow, lanes: Lanes, backdrop: Backdrop, progress: float) -> None:
        self._arrow = arrow
        self._lanes = lanes
        self._backdrop = backdrop
        self._is_complete = progress >= 1
        self._target = Target.of_mark(arrow)
        self._direction = 1 if lanes.x(arrow.receiver) > lanes.x(arrow.sender) else -1
        self._start = lanes.x(arrow.sender)
        whole = abs(self._find_end() - self._start)
        # It starts with room for its label, because a bare stub would not say what is sent.
        least = min(whole, width_of(arrow.label) + LABEL_MARGINS)
        length = max(1, round(least + (whole - least) * progress))
        self.tip = self._start + self._direction * length
        self.ends = (self._start, self.tip)
        self.room = length - 1
        self.course = (self._start, self._direction)

    def draw_line(self, grid: Grid, style: str) -> None:
        """Draw the line and its tail."""
        arrow = self._arrow
        glyph = "╌" if arrow.ending in UNDER_WAY else "─"
        low, high = sorted((self._start, self.tip))
        grid.put(low, 0, glyph * (high - low + 1), style, self._target)
        dot = "●" if arrow.origin == "dot" else "○"
        grid.put(self._start, 0, dot, style, self._target)

    def draw_head(self, grid: Grid, style: str) -> None:
        """Draw the head."""
        ending = self._arrow.ending
        if not self._is_complete:
            ending = "travels" if ending in UNDER_WAY else "arrives"
        grid.put(self.tip, 0, HEADS[ending][self._direction > 0], style, self._target)

    def draw_beyond_wall(self, grid: Grid, style: str, *, is_alone: bool) -> None:
        """If a wall stops it, name a distant receiver, and say what its label has no room for."""
        arrow = self._arrow
        is_stopped = arrow.ending != "arrives" and self.tip in self._lanes.walls(self._backdrop)
        if not (self._is_complete and is_stopped and isinstance(arrow.receiver, int)):
            return
        words = []
        if arrow.repeats > 1 and not self._shows_remark(arrow.label, self.room):
            words.append(arrow.remark)
        if is_alone and abs(self._start - self._lanes.x(arrow.receiver)) > self._lanes.pitch:
            words.append(f"to {self._backdrop.name(arrow.receiver)}")
        if (
            arrow.repeats == 1
            and arrow.is_lost_at_once
            and not self._shows_remark(arrow.label, self.room)
        ):
            words.append(arrow.remark)
        text = clip_text(" ".join(words), self._lanes.pitch)
        x = self.tip + 2 if self._direction > 0 else self.tip - 1 - width_of(text)
        grid.put(x, 0, text, style, self._target)

    @property
    def route(self) -> str:
        """`S1→S3`; empty for a client's message."""
        sender, receiver = self._arrow.sender, self._arrow.receiver
        if isinstance(sender, str) or isinstance(receiver, str):
            return ""
        return f"{self._backdrop.name(sender)}→{self._backdrop.name(receiver)}"

    def draw_route(self, grid: Grid, style: str, previous_tip: int) -> None:
        """Label the part of a shared line that leads on from another message's head."""
        room = abs(self.tip - previous_tip) - 1
        label = " ".join(filter(None, (self._arrow.label, self._arrow.remark)))
        for text in (f" {self.route}: {label} ", f" {self.route} ", self.route):
            if width_of(text) <= room:
                x = min(self.tip, previous_tip) + 1 + (room - width_of(text)) // 2
                grid.put(x, 0, text, style, self._target)
                return

    def has_room_for(self, remark: str) -> bool:
        """Whether a remark fits after the whole label."""
        return width_of(f" {self._arrow.label} {remark} ") < self.room

    def draw_label(
        self, grid: Grid, style: str, neighbors: Iterable[str], delay: str, room: int
    ) -> None:
        """Draw the label near the sender, with the reason for a delay if one is given."""
        text = self._text(room, style, neighbors, delay)
        # The label stays short of the next lifeline or wall, if it fits there.
        walls = (abs(x - self._start) for x in self._walls_up_to(self.tip))
        stretch = min(room, max(min([self._lanes.pitch, *walls]) - 2, width_of(text) + 1))
        gap = (stretch - width_of(text)) // 2
        x = self._start + 1 + gap if self._direction > 0 else self._start - gap - width_of(text)
        grid.put(x, 0, text, style, self._target)

    def _text(self, room: int, style: str, neighbors: Iterable[str], delay: str) -> str:
        arrow = self._arrow
        label = arrow.label
        for party in (arrow.sender, arrow.receiver):
            if isinstance(party, str) and party not in self._lanes.clients:
                label = Label(party, ": ", label)
        if arrow.remark and self._shows_remark(label, room):
            label = Label(label, " ", arrow.remark)
        if delay and _fits(delay, label, room):
            label = Label(label, " ", delay)
        if style == "focus":
            return f"▸{clip_text(label, room - 2, neighbors)}◂"
        if width_of(label) + 3 <= room:
            return f" {label} "
        if room >= PADDED_ROOM and width_of(arrow.label) + 3 > room:
            return f" {clip_text(label, room - 3, neighbors)} "
        return clip_text(label, room, neighbors)

    def _shows_remark(self, label: str, room: int) -> bool:
        """A count of repeats is not worth shortening the label for."""
        if self._arrow.repeats > 1:
            return width_of(f"{label} {self._arrow.remark}") <= room
        return _fits(self._arrow.remark, label, room)

    def _find_end(self) -> int:
        arrow = self._arrow
        goal = self._lanes.x(arrow.receiver)
        if arrow.ending == "arrives":
            return goal - self._direction
        sides = {self._backdrop.side_of(arrow.sender), self._backdrop.side_of(arrow.receiver)}
        walls = self._walls_up_to(goal)
        if walls and len(sides) == 2 and all(sides):
            return min(walls, key=lambda x: abs(x - self._start))
        return goal - self._direction * max(2, self._lanes.pitch // 6)

    def _walls_up_to(self, end: int) -> list[int]:
        low, high = sorted((self._start, end))
        return [x for x in self._lanes.walls(self._backdrop) if low < x < high]


def _fits(remark: str, label: str, room: int) -> bool:
    """Whether a remark fits after the shortest form of a label."""
    return width_of(remark) < room - width_of(Label(label).abbreviated)
