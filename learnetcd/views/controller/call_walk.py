"""The user's way through the calls of a run's steps, which Back retraces one call at a time."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from learnetcd.view_model.code.task_outline import TaskOutline
from learnetcd.view_model.facts.partial_beat import beat_until
from learnetcd.view_model.model import Beat, StageView
from learnetcd.view_model.run import Run
from learnetcd.views.controller import idle_time


class Visit(NamedTuple):
    """A place in the run."""

    beat: Beat
    position: int | None
    """That of an item in the beat's outline, or None for the whole step."""


class CallWalk:
    """The places that the user has visited call by call. Any other move ends the walk."""

    def __init__(self, run: Run, move: Callable[[Callable[[], object]], None]) -> None:
        """`move` takes a step in such a way that it can be undone."""
        self._run = run
        self._move = move
        self._visits: list[Visit] = []

    @property
    def is_active(self) -> bool:
        """Whether there is a call to return from. A notebook's cell may have moved the run."""
        return len(self._visits) > 1 and self._visits[-1].beat is self._run.view().beat

    @property
    def _trail(self) -> list[Visit]:
        """The way so far, which ends at the current place."""
        return self._visits if self.is_active else [Visit(self._run.view().beat, None)]

    @property
    def _position(self) -> int | None:
        return self._visits[-1].position if self.is_active else None

    @property
    def outline(self) -> TaskOutline | None:
        """The current beat's outline, with the selected item."""
        outline = self._run.task_outline()
        position = self._position
        if outline is None or position is None:
            return outline
        return replace(outline, position=position)

    def view(self) -> StageView:
        """The run's view, without what happens after the selected item."""
        view = self._run.view()
        outline = self.outline
        if outline is None or self._position is None:
            return view
        return replace(view, beat=beat_until(view.beat, outline.selected))

    def select(self, position: int) -> None:
        """Go to an item of the current outline, if it has that one."""
        outline = self._run.task_outline()
        trail = self._trail
        if outline and 0 <= position < len(outline.items) and position != trail[-1].position:
            self._visits = [*trail, Visit(trail[-1].beat, position)]

    def next(self) -> None:
        """Go to the next item, or after the step's last stop, to the first one of the next step."""
        outline = self.outline
        if outline and outline.position + 1 < outline.stops.stop:
            self.select(outline.position + 1)
        else:
            self.next_step()

    def next_step(self) -> None:
        """Go to the first stop of the next step."""
        trail = self._trail
        self._move(self._run.next)
        outline = self._run.task_outline()
        position = outline.stops.start if outline else None
        self._visits = [*trail, Visit(self._run.view().beat, position)]

    def back(self) -> None:
        """Return to the previous place, or without one, to the previous step."""
        *trail, here = self._trail
        if not trail or trail[-1].beat is not here.beat:
            self._move(self._run.back if trail else partial(idle_time.step_back, self._run))
        self._visits = trail

    def end(self) -> None:
        """Show the whole step again, with its caption's call."""
        self._visits = []
