"""The timeline: a clickable track of all beats, in which idle time is folded."""

from __future__ import annotations

from bisect import bisect_left

from learnetcd.stepping.stage import StageView
from learnetcd.views.controller.idle_time import unfolded_beats
from learnetcd_tui.canvas import Line, Target, width_of
from learnetcd_tui.stage.grid import Grid
from learnetcd_tui.stage.state import StageState

MAX_COLUMNS_PER_BEAT = 8
NETWORK = ("partition", "heal")


def draw_timeline(state: StageState, width: int, height: int) -> list[Line]:
    """Draw the track, and the labels below it."""
    view = state.view
    numbers = unfolded_beats(view.stops)
    last = len(numbers) - 1
    if last == 0:
        return []
    length = min(width, MAX_COLUMNS_PER_BEAT * last + 1)
    grid = Grid(width, height)
    positions = (bisect_left(numbers, number) for number in range(len(view.stops)))
    columns = [round(position * (length - 1) / last) for position in positions]
    for x in range(length):
        target = Target("beat", index=numbers[round(x * last / (length - 1))])
        if x <= columns[view.number]:
            grid.put(x, 0, "─", "link", target)
        else:
            grid.put(x, 0, "─", "rule", target)
    _draw_stops(grid, state, columns)
    grid.put(columns[view.number], 0, "◉", "key")
    return grid.lines()


def _draw_stops(grid: Grid, state: StageState, columns: list[int]) -> None:
    """Mark each labeled beat. Where labels collide, the one nearest to the current beat wins."""
    view = state.view
    width = grid.width
    taken: list[range] = []
    numbers = sorted(range(len(view.stops)), key=lambda number: abs(number - view.number))
    # Otherwise "healed" could be the last word on a network that is partitioned again.
    changes = [one for one in numbers if one <= view.number and view.stops[one].kind in NETWORK]
    if len(changes) > 1:
        numbers.sort(key=lambda number: number != changes[0])
    for number in numbers:
        label = view.stops[number].label
        target = Target("beat", index=number)
        is_ahead = _is_ahead(number, view)
        is_unshown = number == view.number and state.is_in_flight
        if not label or is_unshown or (state.hides_future and is_ahead):
            continue
        mark = "○" if is_ahead else "●"
        grid.put(columns[number], 0, mark, "link", target)
        x = max(0, min(columns[number] - width_of(label) // 2, width - width_of(label)))
        cells = range(x - 1, x + width_of(label) + 1)
        if any(cells.start < other.stop and other.start < cells.stop for other in taken):
            continue
        taken.append(cells)
        if is_ahead:  # a bare "S1 crashes" would read as if S1 were down
            label = f"({label})"
            x = max(0, min(cells.start, width - len(cells)))
        grid.put(x, 1, label, "dim", target)


def _is_ahead(number: int, view: StageView) -> bool:
    """Whether a stop's label is still to come. A single step can end before its beat does."""
    if number != view.number:
        return number > view.number
    stop = view.stops[number]
    return view.beat.last < stop.step and view.beat.label != stop.label
