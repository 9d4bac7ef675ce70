"""The panels of the election timers and of the quorum.

    ╭─ Election timers ─────╮╭─ S2 counts copies of x=1 ───╮
    │ S1 ███████░░░  740 ms ││   S2     S1   ┃  (S3)       │
    ╰───────────────────────╯╰──────── 2 of 3: committed ──╯

A *meter* is any count toward a majority, and the *tally* is the one that a caption is about. A
panel that the step is not about is *quiet*: it has a dim title and no bright color.
"""

from collections.abc import Sequence

from learnetcd.view_model.facts.quorum import standing_meters
from learnetcd.view_model.facts.timers import unled_members
from learnetcd.view_model.model import Frame, Meter
from learnetcd_tui.canvas import Line
from learnetcd_tui.painters.meters import (
    draw_boxes,
    draw_meter,
    draw_result,
    draw_rivals,
    draw_row,
    meters_of,
)
from learnetcd_tui.painters.panel import BORDER_ROWS, PADDED_BORDER_COLUMNS, draw_frame
from learnetcd_tui.painters.panel_layout import QUORUM_ROWS
from learnetcd_tui.painters.state import StageState
from learnetcd_tui.painters.timers import draw_timers

TIMER_SHARES = 6
QUORUM_SHARES = 5
"""Side by side, the panels divide the width like this, with one more share for each voter's box."""
QUORUM_HEIGHT = 1 / 2
"""Stacked, the quorum would like this much of the height."""
SPACIOUS_ROWS = 10
MAX_SLOTS_BESIDE_RESULT = 3
"""More boxes need their whole row for the reasons why they are empty."""


def draw_side_by_side(state: StageState, width: int, height: int) -> list[Line]:
    """The timers on the left, and the quorum on the right if there is a count."""
    if not _has_count(state):
        return draw_timer_panel(state, width, height)
    members = len(state.view.beat.after.members)
    left = width * TIMER_SHARES // (TIMER_SHARES + QUORUM_SHARES + members)
    pairs = zip(
        draw_timer_panel(state, left, height),
        draw_quorum_panel(state, width - left, height),
        strict=True,
    )
    return [timers.append(quorum) for timers, quorum in pairs]


def draw_stacked(state: StageState, width: int, height: int) -> list[Line]:
    """The timers above the quorum, if there is a count."""
    if not _has_count(state):
        return draw_timer_panel(state, width, height)
    timer_rows = len(state.view.beat.after.members) + BORDER_ROWS
    quorum_rows = min(max(QUORUM_ROWS, int(height * QUORUM_HEIGHT)), height - timer_rows)
    timers = draw_timer_panel(state, width, height - quorum_rows)
    return [*timers, *draw_quorum_panel(state, width, quorum_rows)]


def draw_timer_panel(state: StageState, width: int, height: int) -> list[Line]:
    """The timers matter while some run down, unless the caption is about a count."""
    racers = unled_members(state.frame)
    meters, _ = shown_tally(state)
    is_race = state.is_racing or state.view.beat.kind == "timeout"
    is_counting = any(meter.owner for meter in meters) and not is_race
    is_quiet = not racers or is_counting or bool(state.row_caption)
    note = "time left until each times out"
    if not racers:
        has_leader = any(member.status == "leader" for member in state.frame.members)
        note = "heartbeats reset them" if has_leader else ""
    lines = draw_timers(state, width - PADDED_BORDER_COLUMNS, height - BORDER_ROWS, is_quiet)
    is_subject = not is_quiet or state.view.beat.kind == "heartbeat"
    title = Line("Election timers", "strong" if is_subject else "dim")
    return draw_frame(title, lines, Line(note, "dim"), width)


def draw_quorum_panel(state: StageState, width: int, height: int) -> list[Line]:
    """The count that the caption is about, or else a quiet one that is still open."""
    meters, frame, is_quiet = _quorum(state)
    size = width - PADDED_BORDER_COLUMNS, height - BORDER_ROWS
    result = Line()
    if len(meters) == 1:
        lines = draw_boxes(meters[0], frame, *size, is_quiet)
        result = draw_result(meters[0], is_quiet)
        if height > SPACIOUS_ROWS:  # the border would be far from the boxes
            lines[-2] = Line().pad_to((size[0] - result.width) // 2).append(result)
            result = Line()
    else:
        lines = draw_rivals(meters, frame, *size)
    title = Line(_title_of(meters), "dim" if is_quiet else "strong")
    return draw_frame(title, lines, result, width)


def draw_quorum_strip(state: StageState, width: int, *, is_below_logs: bool) -> list[Line]:
    """The same in two rows, the first of which closes the logs."""
    meters, frame, is_quiet = _quorum(state)
    if state.row_caption:  # the tally belongs to the beat's own caption
        meters = ()
    left, side, right = "├│┤" if is_below_logs else "╭│╮"
    title = Line(f" {_title_of(meters)} ", "dim" if is_quiet else "strong")
    is_crowded = len(meters) == 1 and meters[0].slots > MAX_SLOTS_BESIDE_RESULT
    if is_crowded:
        title.add("── ", "frame").append(draw_result(meters[0], is_quiet)).add(" ")
    inner = width - len("││")
    title.add("─" * (inner - title.width), "frame")
    row = draw_row(meters, frame, inner, is_quiet=is_quiet, has_result=not is_crowded)
    return [
        Line(left, "frame").append(title.fit(inner)).add(right, "frame"),
        Line(side, "frame").append(row.fit(inner)).add(side, "frame"),
    ]


def draw_tally_row(state: StageState, width: int) -> Line:
    """Only the count that the caption is about, in one row."""
    meters, frame = shown_tally(state)
    if state.row_caption:  # the tally belongs to the beat's own caption
        return Line()
    if len(meters) == 1:
        return draw_meter(meters[0], frame, width)
    return draw_row(meters, frame, width)


def _has_count(state: StageState) -> bool:
    meters, _, _ = _quorum(state)
    return bool(meters)


def _quorum(state: StageState) -> tuple[Sequence[Meter], Frame, bool]:
    """The counts, their frame, and whether they are quiet."""
    meters, frame = shown_tally(state)
    # What a leader or a commit needs, and who is there to give it, is what lessons ask about.
    if meters or state.hides_answers:
        return meters, frame, bool(state.row_caption) or not meters
    return standing_meters(frame), frame, True


def _title_of(meters: Sequence[Meter]) -> str:
    if meters and meters[0].is_split and len(meters) > 1:
        return f"Votes in term {meters[0].term}"
    return meters[0].heading if meters and meters[0].owner else "Quorum"


def shown_tally(state: StageState) -> tuple[Sequence[Meter], Frame]:
    """The counts that belong to the caption on the screen, and the frame that explains them."""
    if state.is_in_flight and (kept := state.earlier_frame):
        return kept.tally, kept
    earlier = state.earlier_tally if state.is_in_flight else ()
    after = state.view.beat.after
    # While the replies leave, only the frame after the beat has them on the way.
    frame = after if state.frame.step == after.step and not state.is_in_flight else state.frame
    if earlier:
        frame = state.captioned_frame
    return earlier or meters_of(state.frame), frame
