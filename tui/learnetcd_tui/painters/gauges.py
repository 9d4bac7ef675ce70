"""The panels of the timers, the quorum and the logs, and their places around the diagram.

    stacked                     beside                       opening
    cards                       cards   | timers             cards
    diagram                     diagram | quorum             timers
    timers | quorum             logs                         quorum
    logs

Only the room and the number of members decide the places, so no panel moves between steps. The
exception is the opening: until the first timeout, the empty diagram lends its rows to the race.
A panel that the step is not about is *quiet*: it has a dim title and no bright color.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Literal, NamedTuple

from learnetcd.view_model.facts.quorum import standing_meters
from learnetcd.view_model.model import Frame, Meter
from learnetcd_tui.canvas import Line
from learnetcd_tui.painters.diagram.cards import CARD_ROWS
from learnetcd_tui.painters.meters import draw_boxes, draw_rivals, meters_of, result_style
from learnetcd_tui.painters.panel import BORDER_ROWS, PADDED_BORDER_COLUMNS, draw_frame
from learnetcd_tui.painters.state import StageState
from learnetcd_tui.painters.timers import draw_timers, has_timers, unled_members

MIN_DIAGRAM_WIDTH = 72
SIDE_WIDTHS = range(38, 61)
QUORUM_ROWS = 7
MIN_QUORUM_ROWS = 6
SPACIOUS_ROWS = 12

STORY_ROWS = 16
"""In a shorter diagram, a step's cause is soon out of sight, so the panels rather go beside it."""
LANE_WIDTH = 18
"""They do so only if that leaves the client and each member this many columns."""

STACKS = ((11, 2, 22), (9, 2, 16), (QUORUM_ROWS, 2, 10), (QUORUM_ROWS, 1, 9))
"""The rows of the timers and the quorum, of each log, and the least of the diagram. Best first."""


class Plan(NamedTuple):
    """Where the panels are."""

    arrangement: Literal["stacked", "beside", "opening"]
    rows_per_log: int = 1
    dial_rows: int = 0
    """If they are stacked, the height of the timers and the quorum."""
    side_width: int = 0
    """If they are beside the diagram, their width."""

    @property
    def is_roomy(self) -> bool:
        """Whether the diagram may have blank rows. The panels are beside it for lack of rows."""
        return self.arrangement == "stacked"


def plan_panels(state: StageState, width: int, height: int) -> Plan | None:
    """The best arrangement for a picture of this size; None if it needs the compact drawing."""
    frame = state.view.beat.after
    if width < MIN_DIAGRAM_WIDTH or not has_timers(frame):
        return None
    members = len(frame.members)
    stack, side = _plan_stack(members, height), _plan_side(members, width, height)
    has_room = height >= CARD_ROWS + members + BORDER_ROWS + QUORUM_ROWS
    if has_room and (stack or not side) and _is_opening(state):
        return Plan("opening")
    if stack and side and width - side.side_width >= LANE_WIDTH * (members + 1):
        return side if diagram_rows(stack, members, height) < STORY_ROWS else stack
    return stack or side


def diagram_rows(plan: Plan, members: int, height: int) -> int:
    """The rows that the cards and the panels leave to the diagram."""
    return max(0, height - CARD_ROWS - plan.dial_rows - log_rows(members, plan.rows_per_log))


def rows_for_panels(members: int, width: int) -> int:
    """The least height at which a picture of this width has panels."""
    if width >= MIN_DIAGRAM_WIDTH + SIDE_WIDTHS.start:
        return members + BORDER_ROWS + MIN_QUORUM_ROWS + log_rows(members, 1)
    dials, rows_per_log, diagram = STACKS[-1]
    return CARD_ROWS + diagram + max(dials, members + BORDER_ROWS) + log_rows(members, rows_per_log)


def log_rows(members: int, rows_per_log: int) -> int:
    """The height of the panel of the logs."""
    return members * rows_per_log + BORDER_ROWS


def _plan_stack(members: int, height: int) -> Plan | None:
    for dials, rows_per_log, diagram in STACKS:
        dial_rows = max(dials, members + BORDER_ROWS)
        if height - CARD_ROWS - dial_rows - log_rows(members, rows_per_log) >= diagram:
            return Plan("stacked", rows_per_log, dial_rows)
    return None


def _plan_side(members: int, width: int, height: int) -> Plan | None:
    spare = height - rows_for_panels(members, width)
    if width < MIN_DIAGRAM_WIDTH + SIDE_WIDTHS.start or spare < 0:
        return None
    side_width = min(max(SIDE_WIDTHS.start, width * 3 // 8), width - MIN_DIAGRAM_WIDTH)
    rows_per_log = 2 if spare > members else 1
    return Plan("beside", rows_per_log, side_width=min(side_width, SIDE_WIDTHS[-1]))


def _is_opening(state: StageState) -> bool:
    beat = state.view.beat
    if beat.after.last_index:
        return False
    is_first_timeout = beat.kind == "timeout" and state.view.number == 1
    return (is_first_timeout and state.is_in_flight) or not state.history.diagram(1).rows


def draw_dials_in_a_row(state: StageState, width: int, height: int) -> list[Line]:
    """The timers on the left, and the quorum on the right."""
    members = len(state.view.beat.after.members)
    left = width * 6 // (members + 11)
    pairs = zip(
        draw_timer_panel(state, left, height),
        draw_quorum_panel(state, width - left, height),
        strict=True,
    )
    return [timers.append(quorum) for timers, quorum in pairs]


def draw_dials_in_a_column(state: StageState, width: int, height: int) -> list[Line]:
    """The timers above the quorum."""
    timer_rows = len(state.view.beat.after.members) + BORDER_ROWS
    quorum_rows = min(max(QUORUM_ROWS, height * 2 // 5), height - timer_rows)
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
    """The count that the caption is about, or else a quiet one that is still true."""
    meters, frame = shown_tally(state)
    is_quiet = bool(state.row_caption) or not meters
    # What a leader or a commit needs, and who is there to give it, is what lessons ask about.
    if not (meters or state.hides_answers):
        meters = standing_meters(frame)
    size = width - PADDED_BORDER_COLUMNS, height - BORDER_ROWS
    result = Line()
    if len(meters) == 1:
        lines = draw_boxes(meters[0], frame, *size, is_quiet)
        result = Line(meters[0].text, "dim" if is_quiet else result_style(meters[0]))
        if height > SPACIOUS_ROWS:  # the border would be far from the boxes
            lines[-2] = Line().pad_to((size[0] - result.width) // 2).append(result)
            result = Line()
    elif meters:
        lines = draw_rivals(meters, frame, *size)
    else:
        lines = [Line()] * size[1]
        result = Line("no count in this step", "dim")
    title = Line(_title_of(meters), "dim" if is_quiet else "strong")
    return draw_frame(title, lines, result, width)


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
