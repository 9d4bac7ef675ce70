"""Folds idle time, so that one key or one stretch of the timeline covers many heartbeats.

beats    elected  commit  ♥ ♥ ♥ ♥ ♥ ♥ ♥ ♥  crash
folded   elected  commit                ♥  crash
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import groupby

from learnetcd.stepping.stage.model import StageView, Stop
from learnetcd.stepping.stage.run import Beats

MAX_UNFOLDED = 5
"""So few idle beats in a row were probably stepped through on purpose."""


def unfolded_beats(stops: Sequence[Stop]) -> list[int]:
    """The numbers of the beats, with only the last one of each long idle stretch."""
    numbers = []
    for is_idle, group in groupby(range(len(stops)), lambda at: stops[at].kind == "heartbeat"):
        stretch = list(group)
        numbers += stretch[-1:] if is_idle and len(stretch) > MAX_UNFOLDED else stretch
    return numbers


def step_back(run: Beats) -> StageView:
    """Go back one beat, or to the last one before a long idle stretch."""
    number = beat_beyond_fold(run.view(), -1)
    return run.back() if number is None else run.seek(number)


def beat_beyond_fold(view: StageView, by: int) -> int | None:
    """The beat on the other side of a fold, if a step forward or back would enter one."""
    beyond = [number for number in unfolded_beats(view.stops) if (number - view.number) * by > 0]
    nearest = min(beyond, key=lambda number: abs(number - view.number), default=None)
    return None if nearest == view.number + by else nearest
