"""A use as a run for the views. It is determined by the user's faults, and the steps they follow.

    run = UseRun("lock")
    run.next().beat.caption
    run.inject(UseFault("kill", "Alice"))

The programs run in a thread of their own, and only while their caller waits. Every step is kept, so
only a new fault after going back needs a new performance, which repeats the earlier faults.
"""

import weakref
from dataclasses import replace
from pathlib import Path
from queue import SimpleQueue
from threading import Thread
from typing import NamedTuple

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.recipes.demo.demos import DEMOS
from learnetcd.tiny.raft import Log
from learnetcd.tiny_stepper.drawing.frames.drawing import Animation
from learnetcd.tiny_stepper.frontends.uses.captions import NO_MAJORITY
from learnetcd.tiny_stepper.frontends.uses.performance import Performance, UseFault, UseStep
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.code.view import NO_CODE
from learnetcd.view_model.focus.boards import with_boards
from learnetcd.view_model.model import Beat, StageView
from learnetcd.view_model.run import Bookmark, Film

NOTHING_TO_SHOW = replace(NO_CODE, summary="This step has no code to show.")
MAX_STEPS = 40
"""A use takes under twenty, but may never end on an etcd with a bug."""


class UseMoment(NamedTuple):
    """A step, with the user's fault that has caused it, if any."""

    fault: UseFault | None
    step: UseStep
    beat: Beat
    is_naive: bool


class UseRun(Film):
    """The steps of a use so far, and the current one."""

    def __init__(
        self, use: str, folder: Path | None = None, seed: int = 1, *, naive: bool = False
    ) -> None:
        if use not in DEMOS:
            raise unknown_name_error("use", use, DEMOS)
        super().__init__("", ())
        self.use = use
        self.seed = seed
        self.sources = read_sources(folder, v3=True)
        self.moments: tuple[UseMoment, ...] = ()
        self.call = 0
        """Which of the current step's calls `code` shows."""
        self._thread: _PerformanceThread | None = None
        """One that is at the last moment, if there is one."""
        self._places: dict[bool, Bookmark] = {}
        """Where `switch` has left the naive version (True) and the recipe."""
        self.start_again(naive=naive)

    @property
    def step(self) -> UseStep:
        """The current step."""
        return self.moments[self._number].step

    def start_again(self, *, naive: bool) -> None:
        """Begin the recipe or its naive version, without the user's faults."""
        self.is_naive = naive
        self._thread = None
        self._extend((), None)

    def switch(self) -> None:
        """Go to the other version, at the place where it was left."""
        self._places[self.is_naive] = self.bookmark()
        if place := self._places.get(not self.is_naive):
            self.return_to(place)
        else:
            self.start_again(naive=not self.is_naive)

    def finish(self) -> None:
        """Go to the verdict, or as far as etcd's members allow."""
        self.seek(len(self.moments) - 1)
        for _ in range(MAX_STEPS):
            if not self.step.verdict and self.step.reason != NO_MAJORITY:
                self.next()

    def beats_with_code(self) -> list[Beat]:
        """For a page without `e`: each step with its first call, and again with the store's."""
        past: tuple[UseMoment, ...] = ()
        for moment in self.moments:
            steps = [moment.step]
            for call in [call for call in moment.step.calls[1:] if call.member == "etcd"][:1]:
                reason = f"etcd's store serves the request in {call.function}()."
                steps.append(replace(moment.step, reason=reason, calls=(call,)))
            for step in steps:
                beat = replace(_beat(step, past), code=step.calls[0] if step.calls else None)
                past += (moment._replace(beat=beat),)
        return [moment.beat for moment in past]

    def inject(self, fault: UseFault) -> None:
        """Cause a fault after the current step, in place of the steps ahead."""
        if fault not in self.step.faults:
            raise UserError(f"It is not possible to {fault.verb} {fault.target} at this step.")
        if self._number < len(self.moments) - 1:
            self._thread = None
        self._extend(self.moments[: self._number + 1], fault)

    def next(self) -> StageView:
        """Go to the next step, unless this is the verdict."""
        if self._number < len(self.moments) - 1 or self.step.verdict:
            return self.seek(self._number + 1)
        self._extend(self.moments, None)
        return self.view()

    def _extend(self, past: tuple[UseMoment, ...], fault: UseFault | None) -> None:
        thread, self._thread = self._thread, None  # after an error, nobody knows where it is
        if thread is None:
            thread = _PerformanceThread(self)
            for moment in past:
                thread.advance(moment.fault)
        step = thread.advance(fault)
        self._thread = thread
        self.moments = (*past, UseMoment(fault, step, _beat(step, past), self.is_naive))
        self._beats = tuple(moment.beat for moment in self.moments)
        self.seek(len(past))

    def seek(self, number: int) -> StageView:
        """Go to a step, and to its first call."""
        self.call = 0
        return super().seek(number)

    def view(self) -> StageView:
        """Only the verdict ends the run."""
        title = f"{self.use}, the naive version" if self.is_naive else self.use
        return replace(super().view(), title=title, at_end=bool(self.step.verdict))

    def code(self, beat: Beat) -> CodeView:
        """The selected call of the current step."""
        return self.step.calls[self.call] if self.step.calls else NOTHING_TO_SHOW

    def bookmark(self) -> Bookmark:
        """The current place."""
        return Bookmark(self._number, self.moments)

    def return_to(self, bookmark: Bookmark) -> None:
        """Go to a place, with the steps that were ahead of it."""
        if bookmark.moments[-1] is not self.moments[-1]:
            self._thread = None
        self.moments = bookmark.moments
        self.is_naive = self.moments[0].is_naive
        self._beats = tuple(moment.beat for moment in self.moments)
        self.seek(bookmark.number)


def _beat(step: UseStep, past: tuple[UseMoment, ...]) -> Beat:
    # A beat needs a frame even below a board, but a use shows no members.
    animation = Animation(["etcd"])
    animation.beats += (moment.beat for moment in past)
    frame = animation.frame([animation.member("etcd", "leader", 1, "", Log(), 0)])
    animation.add("response", step.caption, frame, why=step.reason, label="", focus="")
    beat = replace(animation.beats[-1], aside=step.reason)
    return with_boards(beat, past[-1].step.board if past else step.board, step.board)


class _AbandonedError(Exception):
    """Nobody will ask for another step."""


class _PerformanceThread:
    """The caller's side of the thread, which ends when this object is freed."""

    def __init__(self, run: UseRun) -> None:
        orders: SimpleQueue[UseFault | _AbandonedError | None] = SimpleQueue()
        steps: SimpleQueue[UseStep | BaseException] = SimpleQueue()
        self._orders, self._steps = orders, steps
        use, sources, seed, naive = run.use, run.sources, run.seed, run.is_naive

        def play() -> None:
            def show(step: UseStep) -> UseFault | None:
                steps.put(step)
                order = orders.get()
                if isinstance(order, _AbandonedError):
                    performance.program.end(order)
                    return None
                return order

            orders.get()
            try:
                performance = Performance(use, sources, seed, show, naive=naive)
                performance.play()
            except BaseException as error:  # the caller's thread raises it again
                steps.put(error)

        weakref.finalize(self, orders.put, _AbandonedError()).atexit = False
        Thread(target=play, name="use", daemon=True).start()

    def advance(self, fault: UseFault | None) -> UseStep:
        """Cause a fault, or let the programs run up to their next step."""
        self._orders.put(fault)
        step = self._steps.get()
        if isinstance(step, BaseException):
            raise step
        return step
