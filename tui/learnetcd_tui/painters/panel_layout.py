"""Where the panels of the timers, the quorum and the logs go around the diagram.

    stacked                     beside                       opening
    cards                       cards   | timers             cards
    diagram                     diagram | quorum             timers
    timers | quorum             logs                         quorum
    logs

Only the room and the number of members decide the places, so no panel moves between steps. The
exception is the opening: until the first timeout, the empty diagram lends its rows to the race.
"""

from __future__ import annotations

from typing import Literal, NamedTuple

from learnetcd_tui.painters.diagram.cards import CARD_ROWS
from learnetcd_tui.painters.panel import BORDER_ROWS
from learnetcd_tui.painters.state import StageState
from learnetcd_tui.painters.timers import has_timers

MIN_DIAGRAM_WIDTH = 72
SIDE_WIDTHS = range(38, 61)
QUORUM_ROWS = 7
MIN_QUORUM_ROWS = 6

STORY_ROWS = 16
"""In a shorter diagram, a step's cause is soon out of sight, so the panels rather go beside it."""
LANE_WIDTH = 18
"""They do so only if that leaves the client and each member this many columns."""

SIDE_SHARE = 3 / 8
"""Of the width, the panels beside the diagram would like this much."""


class Stack(NamedTuple):
    """The rows of the stacked arrangement."""

    panel_rows: int
    """Of the timers and the quorum."""
    rows_per_log: int
    min_diagram_rows: int


STACKS = (
    Stack(panel_rows=11, rows_per_log=2, min_diagram_rows=22),
    Stack(panel_rows=9, rows_per_log=2, min_diagram_rows=16),
    Stack(panel_rows=QUORUM_ROWS, rows_per_log=2, min_diagram_rows=10),
    Stack(panel_rows=QUORUM_ROWS, rows_per_log=1, min_diagram_rows=9),
)
"""Best first."""


class Plan(NamedTuple):
    """Where the panels are."""

    arrangement: Literal["stacked", "beside", "opening"]
    rows_per_log: int = 1
    panel_rows: int = 0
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
    return max(0, height - CARD_ROWS - plan.panel_rows - log_rows(members, plan.rows_per_log))


def rows_for_panels(members: int, width: int) -> int:
    """The least height at which a picture of this width has panels."""
    if width >= MIN_DIAGRAM_WIDTH + SIDE_WIDTHS.start:
        return members + BORDER_ROWS + MIN_QUORUM_ROWS + log_rows(members, 1)
    smallest = STACKS[-1]
    logs = log_rows(members, smallest.rows_per_log)
    return CARD_ROWS + smallest.min_diagram_rows + _panel_rows(smallest, members) + logs


def log_rows(members: int, rows_per_log: int) -> int:
    """The height of the panel of the logs."""
    return members * rows_per_log + BORDER_ROWS


def _plan_stack(members: int, height: int) -> Plan | None:
    for stack in STACKS:
        plan = Plan("stacked", stack.rows_per_log, _panel_rows(stack, members))
        if diagram_rows(plan, members, height) >= stack.min_diagram_rows:
            return plan
    return None


def _panel_rows(stack: Stack, members: int) -> int:
    """Each timer needs a row."""
    return max(stack.panel_rows, members + BORDER_ROWS)


def _plan_side(members: int, width: int, height: int) -> Plan | None:
    spare = height - rows_for_panels(members, width)
    if width < MIN_DIAGRAM_WIDTH + SIDE_WIDTHS.start or spare < 0:
        return None
    side_width = min(max(SIDE_WIDTHS.start, int(width * SIDE_SHARE)), width - MIN_DIAGRAM_WIDTH)
    rows_per_log = 2 if spare > members else 1
    return Plan("beside", rows_per_log, side_width=min(side_width, SIDE_WIDTHS[-1]))


def _is_opening(state: StageState) -> bool:
    beat = state.view.beat
    if beat.after.last_index:
        return False
    is_first_timeout = beat.kind == "timeout" and state.view.number == 1
    return (is_first_timeout and state.is_in_flight) or not state.history.diagram(1).rows
