"""Draws the rows below the cards: what has happened, a line, and what is still under way.

In a scene, the rows of a beat have their final places from the start, and its animation only fills
them in. The user's own run scrolls as they appear.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby

from learnetcd.stepping.stage.diagram.backdrop import Backdrop
from learnetcd.stepping.stage.diagram.model import UNDER_WAY, Arrow, DiagramRow, Divider, Mark, Note
from learnetcd.stepping.stage.diagram.order import lane_of
from learnetcd.stepping.stage.diagram.repeats import repeated_messages
from learnetcd.stepping.stage.diagram.rows import REPLIES, SequenceDiagram
from learnetcd.stepping.stage.model import Beat, Frame
from learnetcd_tui.canvas import Line
from learnetcd_tui.stage.diagram.lanes import Lanes, draw_lifelines
from learnetcd_tui.stage.diagram.row import Emphasis, draw_row
from learnetcd_tui.stage.grid import Grid
from learnetcd_tui.stage.state import StageState

PENDING = "↓ sent, not yet delivered"
TIMER_LEGEND = "↑ the first timer to run out starts an election"

RESERVED_ROWS = 2
"""The history leaves this much room for pending messages, so that it seldom has to move."""

READABLE_BEATS = 2
"""This many beats before the current one are easy to read. Older ones are faint, unless the
user has scrolled back to read them."""

FAULTS = ("crash", "partition")
"""The kinds of beat whose lost messages are their effect."""

SHORT_LABEL = 6
"""A label of this length is not shortened, so its row does not depend on the other labels."""


class Viewport:
    """The rows of the diagram that are in sight."""

    def __init__(self, state: StageState, height: int) -> None:
        self._state = state
        self._height = height
        mark = state.selected_mark
        step = None
        if state.selected and mark:
            step = state.selected.index or state.view.beat.last
        diagram = state.history.diagram(height + (state.scrolled or 0), step)
        self._lit = diagram.chain(mark) if mark else frozenset()
        self._repeats = _hidden_repeats(state, diagram)
        if self._repeats and len(diagram.rows) <= height + len(self._repeats):
            # Earlier rows take their places.
            diagram = state.history.diagram(height + len(self._repeats))
            self._repeats = _hidden_repeats(state, diagram)
        self._past = [row for row in diagram.rows if not self._is_repeat(row)]
        self._pending = self._fit_pending(diagram.pending)
        self._room = max(0, height - max(len(self._pending), RESERVED_ROWS))
        if height <= RESERVED_ROWS and not mark:  # only the newest rows fit
            sent = _join_broadcasts(_sent_in(state, diagram.pending), state.history.order)
            self._past = [*self._past, *sent[:height]]
            self._pending = []
            self._room = height
        if not mark and not state.scrolled:
            self._past = _without_side_losses(state, self._past, self._room)
            if state.view.beat.after.stores:
                self._drop_future_rows()
        wanted = self._follow_selection() if state.scrolled is None else state.scrolled
        self.scrolled = max(0, min(wanted, len(self._past) - self._room))
        """By how many rows it is scrolled back."""

    def draw(self, lanes: Lanes) -> list[Line]:
        """Draw exactly as many lines as it is high."""
        state = self._state
        top = max(0, len(self._past) - self._room) - self.scrolled
        rows = [*self._past[top:], *self._pending]
        if len(rows) > self._height:
            later = f"↓ {len(rows) - self._height + 1} later rows"
            rows[self._height - 1 :] = [_line_with(later, rows[self._height - 1])]
        if any(self._lit & _ids(row) for row in self._past[:top]) and self._room > 2:
            rows[0] = _line_with("↑ earlier causes", rows[0])
        labels = frozenset(_long_labels(rows))
        lines = [self._draw(row, lanes, labels) for row in rows]
        is_new = not any(member.term or member.log for member in state.frame.members)
        if not lines and is_new and "timers" in state.view.layers:
            lines.append(_draw_legend(state, lanes))
        lines += [self._draw_blank(lanes)] * (self._height - len(lines))
        return lines[: self._height]

    def _drop_future_rows(self) -> None:
        """A busy beat's empty rows would push out those that the caption is still about."""
        while len(self._past) > self._room and self._emphasis(self._past[-1]) is None:
            self._past.pop()

    def _is_repeat(self, row: DiagramRow) -> bool:
        return bool(row.marks) and _ids(row) <= self._repeats

    def _fit_pending(self, rows: Sequence[DiagramRow]) -> list[DiagramRow]:
        """The line, and as many of the messages below it as fit. Older ones are hidden first."""
        news = [row for row in rows if not self._is_repeat(row)]
        if not news:
            return []
        own = _sent_in(self._state, news)
        own_past = sum(row.step >= self._state.view.beat.first for row in self._past)
        share = max(RESERVED_ROWS, self._height // 2) - 1
        spare = self._height - 1 - own_past
        room = max(1, min(share, len(own)), min(max(share, len(own)), spare))
        selected = self._state.selected_mark
        ranked = sorted(news, key=lambda row: (selected not in _ids(row), row not in own))
        visible = [row for row in rows if row in ranked[:room]]
        hidden = sum(len(row.marks) for row in rows) - sum(len(row.marks) for row in visible)
        title = f"{PENDING} (↑↓ for {hidden} more)" if hidden else PENDING
        return [_line_with(title, rows[0]), *visible]

    def _follow_selection(self) -> int:
        """How far to scroll back to show a selected row, with as many of its causes as fit."""
        lit = [y for y, row in enumerate(self._past) if self._lit & _ids(row)]
        if not lit or self._state.selected_message:
            return 0
        top = max(lit[0], lit[-1] - self._height + 2)
        return len(self._past) - self._room - top

    def _draw(self, row: DiagramRow, lanes: Lanes, labels: frozenset[str]) -> Line:
        emphasis = self._emphasis(row)
        if emphasis is None:
            return self._draw_blank(lanes)
        if emphasis.progress < 1:
            row = row._replace(backdrop=_without_future_leaders(row.backdrop, self._state.frame))
        if any(_long_labels([row])):
            return draw_row(row, lanes, emphasis, labels)
        return draw_row(row, lanes, emphasis)

    def _emphasis(self, row: DiagramRow) -> Emphasis | None:
        """How to draw a row; None if the animation has not reached it."""
        state = self._state
        view = state.view
        if self._lit:
            lit = self._lit & _ids(row)
            selected = state.selected_mark if state.selected_mark in lit else ""
            return Emphasis("past" if state.scrolled else "faint", selected=selected, lit=lit)
        if self._pending and row is self._pending[0]:  # the line waits for a message below it
            is_needed = any(self._emphasis(below) for below in self._pending[1:])
            if not is_needed:
                return None
        if row.step < view.beat.first and not _is_pending(row):
            last_faint = view.stops[max(0, view.number - READABLE_BEATS - 1)].step
            is_faint = 0 < row.step <= last_faint and not state.scrolled
            return Emphasis("faint" if is_faint else "past")
        progress = 1.0
        if state.hops_played is not None:
            progress = min(1.0, state.hops_played - self._hop_of(row))
        # Arrows grow during their hop, and everything else appears at its end.
        grows = not row.marks or isinstance(row.marks[0], Arrow)
        if progress < 0 or (progress < 1 and (not grows or _is_instant_reply(row, view.beat))):
            return None
        evidence = state.history.evidence
        if view.beat.topic == "overwrite" and _is_about_new_entry(row):
            evidence = ()  # it has the index of the discarded entry, which the caption is about
        subjects = view.beat.subjects or _messages_of_focus(row, view.beat)
        return Emphasis("now", subjects, evidence, progress=progress)

    def _hop_of(self, row: DiagramRow) -> int:
        """The part of the animation in which a row appears. What a step sends follows it."""
        beat = self._state.view.beat
        if row.step < beat.first:
            return -1
        hops = beat.hops
        # The copies of a broadcast share a row. None may arrive later than its effect on a log.
        arrivals = [arrow.step for arrow in _arrows(row) if arrow.step >= beat.first]
        hop = bisect_left(hops, min([row.step, *arrivals]), key=lambda hop: hop.after.step)
        match row.marks:
            case (Arrow() as arrow, *_) if arrow.kind == "response" or not _has_ended(arrow):
                hop += 1
        return min(hop, len(hops) - 1)

    def _draw_blank(self, lanes: Lanes) -> Line:
        return draw_row(DiagramRow(Backdrop.of(self._state.frame)), lanes, Emphasis("now"))


def _hidden_repeats(state: StageState, diagram: SequenceDiagram) -> set[str]:
    """In the user's own run, repeats appear only for one who goes through the messages."""
    view = state.view
    if not view.beat.after.stores or state.selected_mark or state.scrolled or view.is_single_step:
        return set()
    shown = {subject.removeprefix("message-") for subject in view.beat.subjects}
    shown.update(item.id for item in diagram.occurrences if item.step in view.single_steps)
    return repeated_messages(diagram.occurrences) - shown


def _sent_in(state: StageState, pending: Sequence[DiagramRow]) -> list[DiagramRow]:
    """The rows of the messages that the current beat has sent, or that its caption is about."""
    beat = state.view.beat
    subjects = {subject.removeprefix("message-") for subject in beat.subjects}
    return [row for row in pending if row.step >= beat.first or _ids(row) & subjects]


def _join_broadcasts(rows: Sequence[DiagramRow], order: Sequence[int]) -> list[DiagramRow]:
    """Put a member's equal messages on one line, which has a head for each receiver."""

    def looks(row: DiagramRow) -> set[object]:
        return {(one.sender, one.label, one.ending, one.origin) for one in _arrows(row)}

    def length(arrow: Arrow) -> int:
        return abs(lane_of(arrow.sender, order) - lane_of(arrow.receiver, order))

    joined = []
    for _, group in groupby(rows, looks):
        equal = list(group)
        # A line has the label of its last arrow, which must fit before the first head.
        arrows = sorted((one for row in equal for one in _arrows(row)), key=length, reverse=True)
        joined.append(equal[-1]._replace(marks=tuple(arrows)))
    return joined


def _messages_of_focus(row: DiagramRow, beat: Beat) -> tuple[str, ...]:
    """The messages in a row that a beat's own members send or receive in that beat."""
    return tuple(
        f"message-{arrow.id}"
        for arrow in _arrows(row)
        if arrow.step >= beat.first and {arrow.sender, arrow.receiver}.intersection(beat.focus)
    )


def _without_side_losses(state: StageState, rows: list[DiagramRow], room: int) -> list[DiagramRow]:
    """If a beat's rows do not fit, leave out lost messages that its caption is not about."""
    beat = state.view.beat
    if beat.kind in FAULTS or not beat.focus or sum(row.step >= beat.first for row in rows) <= room:
        return rows

    def is_side_loss(mark: Mark) -> bool:
        if not isinstance(mark, Arrow) or mark.ending != "lost" or mark.step < beat.first:
            return False
        return mark.sender not in beat.focus and f"message-{mark.id}" not in beat.subjects

    return [row for row in rows if not (row.marks and all(map(is_side_loss, row.marks)))]


def _without_future_leaders(backdrop: Backdrop, frame: Frame) -> Backdrop:
    """A late vote grows in a row below the election, before the picture has a winner."""
    leaders = {member.id for member in frame.members if member.role == "leader"}
    lines = (one._replace(leads=one.leads and one.member in leaders) for one in backdrop.lifelines)
    return backdrop._replace(lifelines=tuple(lines))


def _ids(row: DiagramRow) -> set[str]:
    return {mark.id for mark in row.marks}


def _arrows(row: DiagramRow) -> list[Arrow]:
    return [mark for mark in row.marks if isinstance(mark, Arrow)]


def _is_pending(row: DiagramRow) -> bool:
    return any(arrow.ending in UNDER_WAY for arrow in _arrows(row))


def _is_about_new_entry(row: DiagramRow) -> bool:
    return any(isinstance(mark, Note) and mark.kind != "discarded" for mark in row.marks)


def _is_instant_reply(row: DiagramRow, beat: Beat) -> bool:
    """A reply without a flight shares the hop of its request, which has to arrive first."""
    flying = {flight.message.id for flight in beat.flights}
    replies = (arrow for arrow in _arrows(row) if arrow.kind in REPLIES and _has_ended(arrow))
    return any(arrow.id not in flying for arrow in replies)


def _has_ended(arrow: Arrow) -> bool:
    return arrow.ending in ("arrives", "lost")


def _long_labels(rows: Iterable[DiagramRow]) -> Iterator[str]:
    for mark in (mark for row in rows for mark in row.marks):
        match mark:
            case Arrow(label=label) | Note(object=label) if len(label) > SHORT_LABEL:
                yield label


def _line_with(text: str, below: DiagramRow) -> DiagramRow:
    """A line across the diagram that is not a part of the run."""
    return DiagramRow(below.backdrop, marks=(Divider("", 0, text, is_fault=False),))


def _draw_legend(state: StageState, lanes: Lanes) -> Line:
    grid = Grid(lanes.width, 1)
    draw_lifelines(grid, lanes, Backdrop.of(state.frame))
    x = min(lanes.left(lanes.members[0]) + 2, lanes.width - len(TIMER_LEGEND))
    grid.put(x, 0, f"{TIMER_LEGEND} ", "dim")
    return grid.lines()[0]
