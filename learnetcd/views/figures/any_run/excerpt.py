"""An excerpt: as much of a run as one figure has room for."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Beat, Stage
from learnetcd.stepping.stage.captions.deferred_endings import defer_endings
from learnetcd.stepping.stage.diagram.history import condensed_occurrences
from learnetcd.stepping.stage.model import StageView, Stop
from learnetcd.stepping.stage.run import Beats
from learnetcd.stepping.stage.sentence import without_suggestion
from learnetcd.views.figures.any_run.editing import CAUSES, edit
from learnetcd.views.figures.whole_scene.sheet import Step

MAX_BEATS_PER_CAUSE = 20


class Excerpt(NamedTuple):
    """At least one step, with the numbers that the run's player shows."""

    steps: list[Step]
    omits_start: bool
    votes_are_saved: bool
    """The tiny edition reports a vote before its fsync, so a crash can still undo it."""


def opening_number(run: Beats) -> int:
    """The number that a run's player gives its opening."""
    return 1 if isinstance(run, Stage) else 0


def earliest_beat(stops: Sequence[Stop], last: int, max_causes: int) -> int:
    """Where an excerpt begins if it has room for this many requests, timeouts and faults."""
    first = max(1, last - max_causes * MAX_BEATS_PER_CAUSE)
    causes = [number for number in range(first, last + 1) if stops[number].kind in CAUSES]
    return causes[-max_causes] if len(causes) > max_causes else first


def excerpt_of(run: Beats, view: StageView, first: int, last: int, *, is_played: bool) -> Excerpt:
    """Edit the beats `first` to `last`, which include the view's. A player marks that one."""
    current = view.beat
    opening = view.stops[0].step
    written_until = 0
    if isinstance(run, Stage) and isinstance(run.session, Session):
        opening = run.opening_step()
        written_until = run.written_until()

    def as_step(number: int, beat: Beat) -> Step:
        caption = without_suggestion(beat.caption)
        return Step(
            number + opening_number(run),
            replace(beat, caption=caption, occurrences=condensed_occurrences(beat)),
            is_written=beat.last <= written_until,
            is_current=is_played and beat is current,
        )

    with defer_endings():  # "Nothing more will happen" would be wrong in the middle of a run
        beats = list(enumerate(run.beats(first, last), first))
    steps = [
        as_step(number, _before(beat, current))
        for number, beat in beats
        if beat.first < current.first
    ]
    steps.append(as_step(view.number, current))
    steps += (as_step(number, beat) for number, beat in beats if number > view.number)
    omits_start = steps[0].beat.first > opening + 1
    return Excerpt(edit(steps), omits_start, votes_are_saved=isinstance(run, Stage))


def _before(beat: Beat, current: Beat) -> Beat:
    """A single step can begin in the middle of a beat, whose caption is then not true yet."""
    if beat.last < current.first:
        return beat
    past = tuple(item for item in beat.occurrences if item.step < current.first)
    return replace(beat, last=current.first - 1, after=current.before, occurrences=past, caption="")
