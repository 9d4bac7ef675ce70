"""The part of a run that an export holds, and the notice that names what it lacks.

A web page holds the whole run if that fits once its long idle stretches are folded.
"""

from learnetcd.stepping.stage import Stage
from learnetcd.view_model.layout.idle_beats import unfolded_beats

MAX_BEATS = 300


def page_beats(stage: Stage) -> list[int]:
    """The numbers of a page's beats: all of them, or else those that lead up to the current one."""
    view = stage.view()
    last = view.number if view.at_end else len(view.stops) - 1  # undone steps may lie ahead
    numbers = unfolded_beats(view.stops[: last + 1])
    earlier = [number for number in numbers if number < view.number]
    return numbers[max(0, len(earlier) - MAX_BEATS) :][: MAX_BEATS + 1]


def page_notice(stage: Stage) -> str:
    """What the page of `page_beats` lacks; empty if it has the whole run."""
    view = stage.view()
    numbers = page_beats(stage)
    first = view.stops[numbers[0]].step
    last = view.stops[numbers[-1]].step
    run = stage.session.view()
    if first <= stage.opening_step():  # the earlier steps only set the scene
        first = 0
    return omission("page", first, last, run.step if view.at_end else run.length)


def omission(what: str, first: int, last: int, length: int) -> str:
    """Say that an export has only some of a run's steps; return "" if it has all."""
    if first <= 1 and last >= length:
        return ""
    return f"This {what} has only steps {max(1, first):,} to {last:,} of {length:,}."
