"""Draws the rows below the cards: what has happened, a line, and what is still under way.

The rows of a beat have their final places from the start, and its animation only fills them in.
"""

from __future__ import annotations

from functools import lru_cache
from typing import NamedTuple

from learnetcd.stage.sentence import Look
from learnetcd_tui.canvas import Line, width_of
from learnetcd_tui.stage.diagram import arrows
from learnetcd_tui.stage.diagram.history import Age
from learnetcd_tui.stage.diagram.lanes import (
    Lanes,
    draw_lifelines,
    draw_walls,
    tint_cut_off_members,
)
from learnetcd_tui.stage.diagram.model import Arrow, Backdrop, Row
from learnetcd_tui.stage.grid import Grid, clip_text
from learnetcd_tui.stage.state import StageState

PENDING = "↓ sent, not yet delivered"
TIMER_LEGEND = "↑ the first timer to run out starts an election"

MAX_EARLIER_ROWS = 12
"""More would crowd the current beat, even where they fit."""

RESERVED_ROWS = 2
"""The history leaves this much room for pending messages, so that it seldom has to move."""


class Emphasis(NamedTuple):
    """How a row is drawn."""

    age: Age
    subjects: tuple[str, ...] = ()
    evidence: tuple[tuple[str, Look | None], ...] = ()
    selected: str = ""
    """The ID of the selected message."""
    progress: float = 1.0
    """How far its arrows have grown."""

    def fill(self, element: str, style: str) -> str:
        """An element's style, filled if the caption is about it."""
        looks = dict(self.evidence)
        if element not in looks:
            return style
        if (look := looks[element]) in ("vote", "entry", "committed"):
            return arrows.FILLS[look]
        return arrows.FILLS[style]


def draw_rows(state: StageState, lanes: Lanes, height: int) -> list[Line]:
    """Draw the history and the pending messages in exactly `height` rows."""
    history = state.history
    pending = _draw_pending(state, lanes, max(RESERVED_ROWS, height - max(2, height // 3)))
    room = max(0, height - max(len(pending), RESERVED_ROWS))
    current = history.current[max(0, len(history.current) - room) :]
    earlier = history.earlier(min(MAX_EARLIER_ROWS, room - len(current)))
    lines = [_draw_row(row, lanes, Emphasis(age)) for row, age in earlier]
    lines += (_draw_current_row(row, state, lanes) for row in current)
    lines += pending
    if not lines and not state.frame.last_index and "timers" in state.view.layers:
        lines.append(_draw_legend(state, lanes))
    lines += [_draw_blank_row(state, lanes)] * (height - len(lines))
    return lines[:height]


def _draw_pending(state: StageState, lanes: Lanes, max_rows: int) -> list[Line]:
    """The line, and as many of the messages below it as fit around the selected one."""
    rows = state.history.pending
    if not rows:
        return []
    selected = state.selected_message
    position = next((y for y, row in enumerate(rows) if selected in _ids(row)), 0)
    room = max_rows - 1
    first = max(0, position - room + 1)
    visible = rows[first : first + room]
    hidden = sum(len(row.arrows) for row in rows) - sum(len(row.arrows) for row in visible)
    title = f"{PENDING} (↑↓ for {hidden} more)" if hidden else PENDING
    line = _draw_row(Row(Backdrop.of(state.frame), network=title), lanes, Emphasis("past"))
    return [line, *(_draw_current_row(row, state, lanes) for row in visible)]


def _ids(row: Row) -> list[str]:
    return [arrow.id for arrow in row.arrows]


def _draw_current_row(row: Row, state: StageState, lanes: Lanes) -> Line:
    """Arrows grow during their hop, and everything else appears at its end."""
    played = state.hops_played
    progress = 1.0 if played is None else min(1.0, played - row.hop)
    is_due = progress >= 0 if row.arrows or row.waited_ms else progress >= 1
    if not is_due:
        return _draw_blank_row(state, lanes)
    selected = state.selected_message if state.selected_message in _ids(row) else ""
    subjects = state.view.beat.subjects
    emphasis = Emphasis("now", subjects, state.history.evidence, selected, progress)
    return _draw_row(row, lanes, emphasis)


def _draw_blank_row(state: StageState, lanes: Lanes) -> Line:
    return _draw_row(Row(Backdrop.of(state.frame)), lanes, Emphasis("now"))


def _draw_legend(state: StageState, lanes: Lanes) -> Line:
    grid = Grid(lanes.width, 1)
    draw_lifelines(grid, lanes, Backdrop.of(state.frame))
    x = min(lanes.left(lanes.members[0]) + 2, lanes.width - len(TIMER_LEGEND))
    grid.put(x, 0, f"{TIMER_LEGEND} ", "dim")
    return grid.lines()[0]


@lru_cache(maxsize=256)
def _draw_row(row: Row, lanes: Lanes, emphasis: Emphasis) -> Line:
    grid = Grid(lanes.width, 1)
    draw_lifelines(grid, lanes, row.backdrop, is_faint=emphasis.age == "faint")
    if row.arrows:
        _draw_arrows(grid, row, lanes, emphasis)
    elif row.notes:
        _draw_notes(grid, row, lanes, emphasis)
    elif row.network:
        _draw_divider(grid, row, lanes, emphasis.age)
    elif row.waited_ms:
        style = "past" if emphasis.age == "now" else emphasis.age
        grid.put(lanes.x(lanes.clients[0]) + 2, 0, f"+{row.waited_ms / 1000:.1f} s ", style)
    tint_cut_off_members(grid, 0, lanes, row.backdrop)
    return grid.lines()[0]


def _draw_divider(grid: Grid, row: Row, lanes: Lanes, age: Age) -> None:
    line_style = "rule"
    text_style: str = "strong" if age == "now" else age
    if row.is_fault:
        line_style = "cut" if age == "now" else "faint-wall"
        text_style = "bad" if age == "now" else "cut"
    grid.put(0, 0, "╌" * lanes.width, line_style)
    draw_walls(grid, 0, lanes, row.backdrop)
    grid.put(2, 0, f" {row.network} ", text_style)


def _draw_arrows(grid: Grid, row: Row, lanes: Lanes, emphasis: Emphasis) -> None:
    styled = {arrow: _arrow_styles(arrow, emphasis) for arrow in row.arrows}
    for arrow, styles in styled.items():
        arrows.draw_line(grid, arrow, lanes, row.backdrop, styles.line, emphasis.progress)
    for arrow, styles in styled.items():
        label = arrow.label
        if row.repeats > 1:
            label = f"{label} ×{row.repeats}"
        if arrow.id == emphasis.selected:
            label = f"▸{label}◂"
        labeled = arrow._replace(label=label)
        arrows.draw_head_and_label(grid, labeled, lanes, row.backdrop, styles, emphasis.progress)


def _arrow_styles(arrow: Arrow, emphasis: Emphasis) -> arrows.Styles:
    """Only a client's message, and one that the caption is about, has a color."""
    if emphasis.age != "now":
        return arrows.Styles(emphasis.age, emphasis.age, emphasis.age)
    if arrow.id == emphasis.selected:
        return arrows.Styles("title", "focus", "title")
    element = f"message-{arrow.id}"
    is_lost = arrow.ending in ("lost", "doomed")
    style = "past"
    if element in emphasis.subjects or arrow.kind in ("request", "response"):
        style = "wall" if is_lost else arrows.COLORS.get(arrow.kind, "strong")
    return arrows.Styles(style, emphasis.fill(element, style), "wall" if is_lost else style)


def _draw_notes(grid: Grid, row: Row, lanes: Lanes, emphasis: Emphasis) -> None:
    room = lanes.pitch - 1 if len(row.notes) > 1 else 2 * lanes.pitch - 3
    for note in row.notes:
        style = note.style if emphasis.age == "now" else emphasis.age
        if note.is_first:
            style = emphasis.fill(note.element, style)
        text = f" {note.text} "
        if width_of(text) > room:
            text = note.text
        if width_of(text) > room:
            text = clip_text(note.short_text, room)
        x = lanes.x(note.member) - width_of(text) // 2
        grid.put(max(0, min(x, lanes.width - width_of(text))), 0, text, style)
