"""The title: the pictures, the run and its rules, lasting faults, Play and the clock; then goals.

     [Cluster] Inside  Logs  Data             space play  1.12 s  /help

The first row starts with what must show, and takes each optional part that still fits.
"""

from collections.abc import Collection
from typing import Literal

from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.model.titles import LIVE_TITLE, PAPER_RULES, PLAIN_TITLE
from learnetcd.view_model.pictures import TITLES
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line, width_of, wrap
from learnetcd_tui.painters.board import draw_cluster_badge
from learnetcd_tui.painters.grid import clip_text
from learnetcd_tui.painters.keys import PLAY
from learnetcd_tui.painters.state import StageState

Part = Literal["picture", "pictures", "name", "rules", "marks", "play", "time", "step"]
"""`picture` is only the current one of the `pictures`, and `play` is the offer to play."""

MAX_MARK_ROWS = 3

MIN_NAME_WIDTH = 14
"""The marks get a row of their own if they would leave less for the name of the run."""


def draw_title(state: StageState, width: int, *, offers_help: bool = True) -> list[Line]:
    """One row, and more only for a subtitle, for marks that do not fit and for goals."""
    help_offer = Line()
    if offers_help:
        target = Target("press", name="f1")
        help_offer.add(" ").add(state.help_key, "key", target).add("help ", "dim", target)
    room = width - help_offer.width
    parts = _choose_parts(state, room)
    corner = _draw_corner(state, parts)
    name_width = _spare_width(state, parts, room, name_width=0)
    left = _draw_left(state, parts, name_width).fit(room - corner.width)
    rows = [left.pad_to(room - corner.width).append(corner).append(help_offer)]
    for text in state.subtitle.splitlines():
        parts_of_text = [text] if width_of(text) < width else wrap(text, width - 1)
        rows += (Line(f" {part}", "title") for part in parts_of_text)
    overflow = Line()
    if _has_other_rules(state) and "rules" not in parts:
        overflow.add(f" rules: {state.view.rules}", "dim")
    if "marks" not in parts:
        for mark in _draw_marks(state).spans:
            if (
                overflow.width
                and overflow.width + width_of(mark.text) > width
                and len(rows) < MAX_MARK_ROWS
            ):
                rows.append(overflow.fit(width))
                overflow = Line()
            overflow.add(mark.text, mark.style)
    if overflow.width:
        rows.append(overflow.fit(width))
    if state.goals:
        rows.append(_draw_goals(state, width))
    rows += (Line(clip_text(f" {goal.why}", width), "warn") for goal in state.goals if goal.why)
    return rows


def _choose_parts(state: StageState, width: int) -> set[Part]:
    """In its main picture, a scene's name has priority. Everywhere else, the pictures do."""
    if state.captioned_frame.violation:
        return {"name", "time", "step"}
    is_plain = state.view.title in (PLAIN_TITLE, LIVE_TITLE)
    parts: set[Part] = {"picture"}
    urgent: list[Part] = ["step", "marks"] if state.view.is_single_step else ["marks"]
    optional: list[Part] = ["pictures", "time", "play", "name", "rules"]
    if _has_other_rules(state):
        urgent.insert(0, "rules")
    if state.is_racing:
        urgent.append("time")
    if state.pictures is None or not (is_plain or state.is_away):
        parts = {"name"}
        urgent.append("time")
        optional = ["picture", "play", "pictures", "rules"]
    elif state.view.title == PLAIN_TITLE:
        optional = ["pictures", "time", "play"]
    if not state.can_play:
        optional.remove("play")
    for part in (*urgent, *optional):
        name_width = MIN_NAME_WIDTH if part in urgent else width
        if _spare_width(state, {*parts, part}, width, name_width) >= 0:
            parts.add(part)
    return parts


def _has_other_rules(state: StageState) -> bool:
    return state.view.rules not in ("", PAPER_RULES)


def _spare_width(state: StageState, parts: Collection[Part], width: int, name_width: int) -> int:
    return width - _draw_left(state, parts, name_width).width - _draw_corner(state, parts).width


def _draw_left(state: StageState, parts: Collection[Part], name_width: int) -> Line:
    pictures = _draw_pictures(state, parts)
    line = Line(" ").append(pictures)
    if "name" in parts:
        if pictures.width:
            line.add(" │ ", "rule")
        if name_width > 0:
            line.append(_draw_name(state, name_width))
    if "rules" in parts and state.view.rules:
        line.add(f"  rules: {state.view.rules}", "dim")
    if "marks" in parts:
        line.append(_draw_marks(state))
    return line


def _draw_pictures(state: StageState, parts: Collection[Part]) -> Line:
    """All names, or only the current one with the number of the others, or else nothing."""
    cycle = state.pictures
    current = state.view.picture
    line = Line()
    if cycle and "pictures" in parts:
        for name in cycle.names:
            target = Target("picture", name=name)
            if name == current:
                line.add(f"[{TITLES[name]}]", "strong", target)
            else:
                line.add(f" {TITLES[name]} ", "dim" if name in cycle.empty else "title", target)
    elif cycle and "picture" in parts:
        target = Target("press", name="tab")
        line.add(f"[{TITLES[current]}]", "strong", target)
        line.add(f" +{len(cycle.names) - len(cycle.empty) - 1}", "title", target)
    return line


def _draw_name(state: StageState, width: int) -> Line:
    """A violated invariant, or else the name of the run."""
    if violation := state.captioned_frame.violation:
        target = Target("press", name="exclamation_mark")
        return Line(clip_text(f" ✗ {violation} ", width), "bad", target)
    may_be_answer = state.hides_future and not state.keeps_title
    name = "learnetcd" if may_be_answer else state.view.title
    return Line(clip_text(name, width), "strong")


def _draw_marks(state: StageState) -> Line:
    frame = state.captioned_frame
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


def _draw_corner(state: StageState, parts: Collection[Part]) -> Line:
    beat = state.view.beat
    line = Line(" ")
    if beat.board or beat.after.log_grid:
        line.append(draw_cluster_badge(state.captioned_frame)).add("  ")
    toggle = Target("press", name=PLAY.name)
    if state.is_playing:
        line.add("waiting " if state.is_waiting else "playing ", "good", toggle)
        line.add("-", "key", Target("press", name="minus")).add(f" {state.speed:g}x ")
        line.add("+", "key", Target("press", name="plus")).add("  ")
    elif "play" in parts and PLAY in state.keys and not state.hides_future:
        line.add(PLAY.label, "key", toggle).add(f" {PLAY.text}  ", "dim", toggle)
    clock = []
    if "time" in parts:
        clock.append(f"{beat.after.now_ms / 1000:.2f} s")
    if "step" in parts:
        clock.append(f"step {beat.last}")
    return line.add(f"{state.clock or '  '.join(clock)} ", "dim")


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
