"""The arrow of one message. A dot marks its departure, and its head says what became of it.

●──── x=1 ───▶   delivered         ●╌╌╌ x=1 ╌╌▷     in flight       ●╌╌ x=1 ╌╌‖   held
●── x=1 ──✕      lost              ●╌╌ x=1 ╌╌✕      doomed

●── x=1 ─╮       bent
     x=1 ╰───▶
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from learnetcd.stepping.labels import Label
from learnetcd.stepping.stage.diagram.backdrop import Backdrop
from learnetcd.stepping.stage.diagram.model import UNDER_WAY, Arrow
from learnetcd.stepping.stage.occurrences import Party
from learnetcd_tui.canvas import Target, width_of
from learnetcd_tui.stage.diagram.lanes import Lanes
from learnetcd_tui.stage.grid import Grid, clip_text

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
    "bends": "╭╮",
    "travels": "◁▷",
    "held": "‖‖",
    "lost": "✕✕",
    "doomed": "✕✕",
}
TAILS = {"dot": "●●", "track": "╯╰"}
"""The first character is for a left arrow, and the second for a right arrow."""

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
        self._start = self._find_start()
        length = max(1, round(abs(self._find_end() - self._start) * progress))
        self.tip = self._start + self._direction * length
        self.course = (self._start, self._direction)

    def draw_line(self, grid: Grid, style: str) -> None:
        """Draw the line and its tail."""
        arrow = self._arrow
        glyph = "╌" if arrow.ending in UNDER_WAY else "─"
        low, high = sorted((self._start, self.tip))
        grid.put(low, 0, glyph * (high - low + 1), style, self._target)
        if arrow.origin in TAILS:
            grid.put(self._start, 0, TAILS[arrow.origin][self._direction > 0], style, self._target)

    def draw_head(self, grid: Grid, style: str) -> None:
        """Draw the head."""
        ending = self._arrow.ending if self._is_complete else "arrives"
        grid.put(self.tip, 0, HEADS[ending][self._direction > 0], style, self._target)

    def draw_receiver(self, grid: Grid, style: str) -> None:
        """If a wall stops it far from its receiver, name that beyond the wall."""
        if self._is_complete and (name := self._far_member(self._arrow.receiver, self.tip)):
            text = clip_text(f"to {name}", self._lanes.pitch)
            x = self.tip + 2 if self._direction > 0 else self.tip - 1 - width_of(text)
            grid.put(x, 0, text, style, self._target)

    def draw_label(self, grid: Grid, style: str, neighbors: Iterable[str]) -> None:
        """Draw the label near the sender. At a bent arrow's end, draw it before the corner."""
        if self._arrow.origin == "track":
            room = abs(self._start - self._lanes.x(self._arrow.sender)) - 1
            text = self._text(room, style, neighbors)
            x = self._start - width_of(text) if self._direction > 0 else self._start + 1
        else:
            room = abs(self.tip - self._start) - 1
            if not self._is_complete and width_of(self._arrow.label) > room:
                return
            text = self._text(room, style, neighbors)
            # The label stays short of the next lifeline or wall, if it fits there.
            walls = (abs(x - self._start) for x in self._walls_up_to(self.tip))
            stretch = min(room, max(min([self._lanes.pitch, *walls]) - 2, width_of(text) + 1))
            gap = (stretch - width_of(text)) // 2
            x = self._start + 1 + gap if self._direction > 0 else self._start - gap - width_of(text)
        grid.put(x, 0, text, style, self._target)

    def _text(self, room: int, style: str, neighbors: Iterable[str]) -> str:
        arrow = self._arrow
        label = arrow.label
        for party in (arrow.sender, arrow.receiver):
            if isinstance(party, str) and party not in self._lanes.clients:
                label = Label(party, ": ", label)
        sender = self._far_member(arrow.sender, self._start)
        origin = f"from {sender}" if sender else ""
        for forms in ([origin], [arrow.remark, arrow.short_remark]):
            spare = room - width_of(Label(label).abbreviated)
            fitting = (form for form in forms if width_of(form) < spare)
            if addition := next(fitting, ""):
                label = Label(label, " ", addition)
        if style == "focus":
            return f"▸{clip_text(label, room - 2, neighbors)}◂"
        if width_of(label) + 3 <= room:
            return f" {label} "
        if room >= PADDED_ROOM and width_of(arrow.label) + 3 > room:
            return f" {clip_text(label, room - 3, neighbors)} "
        return clip_text(label, room, neighbors)

    def _far_member(self, party: Party, x: int) -> str:
        """A member's name, if the arrow's end at `x` is more than a lane away from it."""
        if isinstance(party, int) and abs(x - self._lanes.x(party)) > self._lanes.pitch:
            return self._backdrop.name(party)
        return ""

    def _find_start(self) -> int:
        arrow = self._arrow
        if arrow.origin == "dot":
            return self._lanes.x(arrow.sender)
        if arrow.track:
            return self._lanes.track_x(arrow.track)
        return self._lanes.x(arrow.sender) + 2 * self._direction  # it does not touch the lifeline

    def _find_end(self) -> int:
        arrow = self._arrow
        goal = self._lanes.x(arrow.receiver)
        if arrow.ending == "arrives":
            return goal - self._direction
        if arrow.track:
            corner = self._lanes.track_x(arrow.track)
            return corner if arrow.ending == "bends" else goal - 2 * self._direction
        sides = {self._backdrop.side_of(arrow.sender), self._backdrop.side_of(arrow.receiver)}
        walls = self._walls_up_to(goal)
        if walls and len(sides) == 2 and all(sides):
            return min(walls, key=lambda x: abs(x - self._start))
        return goal - self._direction * max(2, self._lanes.pitch // 6)

    def _walls_up_to(self, end: int) -> list[int]:
        low, high = sorted((self._start, end))
        return [x for x in self._lanes.walls(self._backdrop) if low < x < high]
