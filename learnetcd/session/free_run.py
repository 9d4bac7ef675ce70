"""Free runs: the cluster runs until something changes or a condition holds, or for a given time.

During `advance`, time also passes between decisions, so that timer bars shrink smoothly. This extra
time is part of the user's position, and is recorded as a `PassTime` only when an action needs it.
"""

from __future__ import annotations

from typing import NamedTuple

from learnetcd.session import changes
from learnetcd.session.lock import RLock
from learnetcd.session.stepper import Stepper
from learnetcd.simulator.decisions import Decision, PassTime
from learnetcd.simulator.language.conditions import Condition
from learnetcd.simulator.step_sizes import StepSize

SLICE_STEPS = 200
"""The number of decisions executed before other threads get a turn."""


class RunOutcome(NamedTuple):
    """The result of *run until* or *next change*."""

    came_true: bool
    """Whether the condition holds, or something changed."""
    sentence: str


STOPPED = RunOutcome(False, "Stopped: another view moved this session.")


def run_to_next_change(stepper: Stepper) -> RunOutcome:
    """Run to the next change (see `changes`), and describe it or explain its absence."""
    cursor = stepper.cursor
    before, start_ms = changes.member_summaries(cursor.world), cursor.world.now
    follows_a_run = cursor.steps_ahead > 0
    with stepper.move(StepSize.CHANGE):
        cursor.later_ms = 0
        planned, action_text = stepper.plan_change()
        stepper.execute_all(planned)
    world = cursor.world
    found = changes.describe_changes(before, changes.member_summaries(world)) or action_text
    if found:
        return RunOutcome(True, found)
    if follows_a_run and not cursor.steps_ahead:
        return RunOutcome(False, changes.END_OF_SCRIPT_NOTICE)
    return RunOutcome(False, changes.explain_no_change(world, world.now - start_ms))


def run_until(stepper: Stepper, lock: RLock, condition: Condition, limit_ms: int) -> RunOutcome:
    """Run in slices, releasing the lock between them. Stop if another thread moves the cursor."""
    cursor = stepper.cursor
    with lock:
        start, before, until = cursor.position, cursor.world.fork(), cursor.world.now + limit_ms
        cursor.later_ms = 0
        here = cursor.position
    while True:
        with lock:
            if cursor.position != here:
                return STOPPED
            ended = _run_slice(stepper, condition, until)
            here = cursor.position
            if ended is not None:
                cursor.history.record_stop(StepSize.CHANGE)
                if here != start:
                    cursor.push_undo(start)
                    cursor.before = before
                return ended


def _run_slice(stepper: Stepper, condition: Condition, until: int) -> RunOutcome | None:
    """Run one slice; None if the run is not over."""
    cursor, outcome = stepper.cursor, None
    first = cursor.timeline.step + 1
    for _ in range(SLICE_STEPS):
        world, text = cursor.world, condition.text
        if condition.holds(world):
            outcome = RunOutcome(True, f"{text}: true at {world.now:,} ms, step {world.step}.")
            break
        decision = stepper.next_decision()
        if decision is None or world.now >= until:
            reason = "nothing more can happen" if decision is None else "the time limit was reached"
            outcome = RunOutcome(False, f"{text}: not true at {world.now:,} ms; {reason}.")
            break
        stepper.execute(decision)
    cursor.history.mark_free_run(first, cursor.timeline.step)
    if outcome is None:
        cursor.history.narrator.landmarks()  # computed per slice to keep the next view fast
    return outcome


def advance(stepper: Stepper, ms: int) -> None:
    """Run for `ms` of the cluster's time, or for one slice if that is shorter."""
    cursor = stepper.cursor
    start, before = cursor.position, cursor.world.fork()
    until = cursor.world.now + cursor.later_ms + ms
    first = cursor.timeline.step + 1
    for _ in range(SLICE_STEPS):
        due = _next_due(stepper)
        if due is None or due[0] > until:
            cursor.later_ms = max(0, until - cursor.world.now)
            break
        cursor.later_ms = 0
        stepper.execute(due[1])
    cursor.history.mark_free_run(first, cursor.timeline.step)
    if cursor.timeline.step >= first:
        cursor.before = before
    if start != cursor.ran_to:
        cursor.push_undo(start)
    cursor.ran_to = cursor.position


def _next_due(stepper: Stepper) -> tuple[int, Decision] | None:
    """The next decision and its time. A recorded user action is due immediately."""
    decision = stepper.next_decision()
    if decision is None:
        return None
    for due in stepper.cursor.world.choices():
        if due.decision == decision:
            return due.at, decision
    return (decision.ms if isinstance(decision, PassTime) else stepper.cursor.world.now), decision
