"""The title: the run, whose rules apply, lasting faults, the time and the step; then any goals."""

from __future__ import annotations

from learnetcd.stepping.stage.diagram.backdrop import Backdrop
from learnetcd_tui.canvas import Line, Target, width_of
from learnetcd_tui.stage.board import draw_cluster_badge
from learnetcd_tui.stage.grid import clip_text
from learnetcd_tui.stage.state import StageState

MIN_NAME_WIDTH = 14
"""The marks get a row of their own if they would leave less for the name of the run."""


def draw_title(state: StageState, width: int, *, offers_help: bool = True) -> list[Line]:
    """One row, and more only for marks that do not fit and for goals."""
    corner = _draw_corner(state)
    if offers_help:
        target = Target("press", name="f1")
        corner.add(" ").add(state.help_key, "key", target).add("help ", "dim", target)
    marks = _draw_marks(state)
    room = width - corner.width - 1
    has_marks_row = marks.width + MIN_NAME_WIDTH > room or bool(state.frame.violation)
    if has_marks_row:
        title = _draw_name(state, room)
    else:
        title = _draw_name(state, room - marks.width).append(marks)
    rows = [title.pad_to(width - corner.width).append(corner)]
    if has_marks_row and marks.width:
        rows.append(marks.fit(width))
    if state.goals:
        rows.append(_draw_goals(state, width))
    rows += (Line(clip_text(f" {goal.why}", width), "warn") for goal in state.goals if goal.why)
    return rows


def _draw_name(state: StageState, width: int) -> Line:
    """A violated invariant, or else the name of the run and its rules."""
    view = state.view
    if violation := view.beat.after.violation:
        target = Target("press", name="exclamation_mark")
        return Line(" ").add(clip_text(f" ✗ {violation} ", width - 1), "bad", target)
    name = view.title
    if state.hides_future:  # a scene's title may be the answer
        name = "learnetcd"
    rules = f"  rules: {view.rules}" if view.rules else ""
    if width_of(rules) + MIN_NAME_WIDTH >= width:
        rules = ""
    return Line(" ").add(clip_text(name, width - len(rules) - 1), "strong").add(rules, "dim")


def _draw_marks(state: StageState) -> Line:
    frame = state.view.beat.after
    line = Line()
    if state.selected_member and state.view.beat.board:  # it has no card to mark
        line.add(" ").add(f"▸{frame.name(state.selected_member)}◂", "focus")
    for mark in (
        *state.marks,
        Backdrop.of(frame).describe_network(state.history.order),
        *frame.marks,
    ):
        if mark:
            line.add(f" [{mark}]", "warn")
    return line


def _draw_corner(state: StageState) -> Line:
    beat = state.view.beat
    line = Line()
    if beat.board or beat.after.log_grid:
        line.append(draw_cluster_badge(beat.after)).add("  ")
    clock = state.clock or f"{beat.after.now_ms / 1000:.2f} s  step {beat.last}"
    return line.add(f"{clock} ", "dim")


def _draw_goals(state: StageState, width: int) -> Line:
    """One row: all goals if they fit, and otherwise the first one that is still open."""
    goals = state.goals
    open_goals = [goal for goal in goals if not goal.is_reached]
    if not open_goals:
        label = "Done"
    elif len(goals) == 1:
        label = "Goal"
    else:
        label = "Try it"
    full_width = len(f" {label}") + sum(len("   ✓ ") + width_of(goal.text) for goal in goals)
    if full_width > width and len(goals) > 1:
        reached = len(goals) - len(open_goals)
        label += f" ({reached} of {len(goals)})"
        current = open_goals[0] if open_goals else goals[-1]
        goals = (current,)
    label_style = "dim" if open_goals else "good"
    line = Line(f" {label}", label_style)
    for goal in goals:
        room = width - line.width
        if goal.is_reached:
            line.add(clip_text(f"   ✓ {goal.text}", room), "good")
        else:
            line.add(clip_text(f"   ○ {goal.text}", room))
    return line
