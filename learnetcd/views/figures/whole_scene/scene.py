"""Chooses how a scene is drawn."""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.stepping.stage import Beat, Stage
from learnetcd.stepping.stage.diagram.backdrop import Backdrop
from learnetcd.views.figures.figure import Figure
from learnetcd.views.figures.whole_scene.board_panels import board_panels
from learnetcd.views.figures.whole_scene.log_panels import log_panels
from learnetcd.views.figures.whole_scene.sequence import sequence_diagram
from learnetcd.views.figures.whole_scene.sheet import MAX_HEIGHT, Step
from learnetcd.views.figures.whole_scene.thinning import changes_in

MAX_STEPS = 14
"""Of a longer scene, only the beginning is drawn."""


def whole_scene(stage: Stage, max_height: float = MAX_HEIGHT) -> list[Figure]:
    """Draw the run that lies ahead, as one figure for each page that it needs."""
    opening, steps = steps_ahead(stage)
    if is_about_messages(stage.view().picture, [step.beat for step in steps]):
        sheets = [sequence_diagram(opening, steps).sheet]
    elif opening.board:
        sheets = board_panels(opening, steps, max_height)
    else:
        sheets = [log_panels(opening, steps)]
    return [sheet.figure(opening.caption) for sheet in sheets]


def steps_ahead(stage: Stage) -> tuple[Beat, list[Step]]:
    """Return the current beat, and those that follow it."""
    view = stage.view()
    last = min(len(view.stops) - 1, view.number + MAX_STEPS)
    opening, *beats = stage.beats(view.number, last)
    *_, decisive = stage.marked_beats() or [last]
    numbered = enumerate(beats, 1)
    return opening, [
        Step(number, beat, view.number + number == decisive) for number, beat in numbered
    ]


def is_about_messages(picture: str, beats: Sequence[Beat]) -> bool:
    """Whether a scene's point is who tells whom what, and not what a member stores.

    Without a fault, a history is only about the order of its requests, which its bars show better.
    """
    if picture != "history":
        return picture == "raft"
    has_fault = any(one.kind in ("crashed", "paused", "no-response") for one in changes_in(*beats))
    return has_fault or any(Backdrop.of(beat.after).cuts for beat in beats)
