"""What Play does to a session: it adds beats that undo skips, and an action can interrupt a race.

    main               crash ── timers run down ───────────── S3 times out
    interrupt at 45             └─ up to the time shown ── restart

The race was computed to its end before it was shown, so that end remains as a branch.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace

from learnetcd.etcd.tracing import discard
from learnetcd.stepping.session.cursor import Cursor
from learnetcd.stepping.session.run_tree import Position
from learnetcd.stepping.session.session import Session, stepper_of
from learnetcd.stepping.simulator.decisions import PassTime
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.facts.race import race_of
from learnetcd.views.controller.controller import Controller


@dataclass(frozen=True)
class Interruption:
    """A branch that ends in the middle of a race, and the way back to the race's `end`."""

    stage: Stage
    cursor: Cursor
    position: Position
    end: Position
    branch_count: int

    def revert(self) -> None:
        """Discard the branch, unless something has happened on it."""
        if self.cursor.position == self.position:
            self.cursor.go_to(self.end)
            self.stage.view()  # the stage must leave the branch while that still exists
            self.cursor.history.discard(self.end.branch_length, self.branch_count)


def cursor_of(controller: Controller) -> Cursor | None:
    """The position in a simulated cluster. Real members cannot go back, so they have none."""
    session = controller.session
    if not isinstance(session, Session) or session.is_live:
        return None
    return stepper_of(session).cursor


@contextmanager
def playing(controller: Controller) -> Iterator[None]:
    """Let `z` skip the beat that the block adds to the run."""
    cursor = cursor_of(controller)
    if cursor is None or cursor.steps_ahead:
        yield
        return
    start = cursor.position
    yield
    if cursor.undo_stack[-1:] == [start]:
        cursor.mark_as_played()


@contextmanager
def acting_at(controller: Controller, shown_ms: int) -> Iterator[None]:
    """Run the block at a time within the current beat's race.

    If the block leaves the cluster alone, the run is as it was before.
    """
    interruption = interrupt_race(controller, shown_ms)
    try:
        yield
    finally:
        if interruption:
            interruption.revert()


def interrupt_race(controller: Controller, shown_ms: int) -> Interruption | None:
    """Go to a time within the current beat's race, if it has one.

    The wait becomes a beat of its own, so an action's beat starts at that time, and one undo
    returns there.
    """
    stage = controller.stage
    beat = stage.view().beat
    race = race_of(beat)
    cursor = cursor_of(controller)
    if race is None or cursor is None or shown_ms >= race.end_ms:
        return None
    end = cursor.position
    branch_count = cursor.timeline.branch_count
    shown_ms = max(shown_ms, race.start_ms + 1)
    go_to_time(controller, beat.first - 1, shown_ms)
    cursor.later_ms = 0
    cursor.record(PassTime(shown_ms), "interrupt")
    stage.view()  # this ends the wait's beat
    return Interruption(stage, cursor, cursor.position, end, branch_count)


def go_to_time(controller: Controller, step: int, now_ms: int) -> None:
    """Go to a time on the recorded run after a step. For undo, that is not a move."""
    cursor = stepper_of(controller.session.full()).cursor
    timeline = cursor.timeline
    world = timeline.world_at(step).fork(tracer=discard)
    later_ms = now_ms - world.now
    for number in range(step + 1, timeline.length + 1):
        world.decide(timeline.decision(number))
        if world.now >= now_ms:
            break
        step = number
        later_ms = now_ms - world.now
    cursor.go_to(replace(cursor.position, step=step, later_ms=later_ms, follows=True))
