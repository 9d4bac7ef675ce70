"""Free runs: the cluster runs until something changes or a condition holds, or for a given time.

During `advance`, time also passes between decisions, so that timer bars shrink smoothly. This extra
time is part of the user's position, and is recorded as a `PassTime` only when an action needs it.
"""

from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.stepping.session import changes
from learnetcd.stepping.session.lock import RLock
from learnetcd.stepping.session.stepper import Stepper
from learnetcd.stepping.simulator.decisions import Decision, PassTime
from learnetcd.stepping.simulator.language.conditions import Condition
from learnetcd.stepping.simulator.step_sizes import StepSize

SLICE_STEPS = 200
"""The number of decisions executed before other threads get a turn."""


class RunOutcome(NamedTuple):
    """The result of *run until* or *next change*."""

    came_true: bool
    """Whether the condition holds, or something changed."""
    sentence: str


class _DueDecision(NamedTuple):
    at_ms: int
    decision: Decision


STOPPED = RunOutcome(False, "Stopped: another view moved this session.")


def run_to_next_change(stepper: Stepper) -> RunOutcome:
    """Run to the next change (see `changes`), and describe it or explain its absence."""
    cursor = stepper.cursor
    before = changes.member_summaries(cursor.world)
    start_ms = cursor.world.now
    was_replaying = cursor.steps_ahead > 0
    with stepper.move(StepSize.CHANGE):
        cursor.later_ms = 0
        planned, action_text = stepper.plan_change()
        stepper.execute_all(planned)
    world = cursor.world
    if description := changes.describe_changes(before, changes.member_summaries(world)):
        return RunOutcome(True, description)
    if action_text:
        return RunOutcome(True, action_text)
    if was_replaying and not cursor.steps_ahead:
        return RunOutcome(False, changes.END_OF_SCRIPT_NOTICE)
    return RunOutcome(False, changes.explain_no_change(world, world.now - start_ms))


def run_until(stepper: Stepper, lock: RLock, condition: Condition, limit_ms: int) -> RunOutcome:
    """Run in slices, releasing the lock between them. Stop if another thread moves the cursor."""
    cursor = stepper.cursor
    with lock:
        start = cursor.position
        before = cursor.world.fork()
        deadline = cursor.world.now + limit_ms
        cursor.later_ms = 0
        here = cursor.position
    while True:
        with lock:
            if cursor.position != here:
                return STOPPED
            outcome = _run_slice(stepper, condition, deadline)
            here = cursor.position
            if outcome is not None:
                cursor.history.record_stop(StepSize.CHANGE)
                if here != start:
                    cursor.push_undo(start)
                    cursor.before = before
                return outcome


def _run_slice(stepper: Stepper, condition: Condition, deadline: int) -> RunOutcome | None:
    """Execute up to `SLICE_STEPS` decisions. Return the outcome, or None if the run goes on."""
    cursor = stepper.cursor
    outcome = None
    first = cursor.timeline.step + 1
    for _ in range(SLICE_STEPS):
        world = cursor.world
        text = condition.text
        if condition.holds(world):
            outcome = RunOutcome(True, f"{text}: true at {world.now:,} ms, step {world.step}.")
            break
        decision = stepper.next_decision()
        if decision is None or world.now >= deadline:
            reason = "nothing more can happen" if decision is None else "the time limit was reached"
            outcome = RunOutcome(False, f"{text}: not true at {world.now:,} ms; {reason}.")
            break
        stepper.execute(decision)
    cursor.history.mark_free_run(first, cursor.timeline.step)
    if outcome is None:
        # Fill the narrator's cache slice by slice, or the next view would replay the whole run.
        try:
            cursor.history.narrator.landmarks()
        except UserError as error:  # the user has cancelled
            return RunOutcome(False, str(error))
    return outcome


def advance(stepper: Stepper, ms: int) -> None:
    """Run for `ms` of the cluster's time, or for one slice if that is shorter."""
    cursor = stepper.cursor
    start = cursor.position
    before = cursor.world.fork()
    deadline = cursor.world.now + cursor.later_ms + ms
    first = cursor.timeline.step + 1
    for _ in range(SLICE_STEPS):
        due = _next_due(stepper)
        if due is None or due.at_ms > deadline:
            cursor.later_ms = max(0, deadline - cursor.world.now)
            break
        cursor.later_ms = 0
        stepper.execute(due.decision)
    cursor.history.mark_free_run(first, cursor.timeline.step)
    if cursor.timeline.step >= first:
        cursor.before = before
    if start != cursor.ran_to:  # consecutive calls are undone together
        cursor.push_undo(start)
    cursor.ran_to = cursor.position


def _next_due(stepper: Stepper) -> _DueDecision | None:
    """The next decision and its time. A recorded user action is due immediately."""
    decision = stepper.next_decision()
    if decision is None:
        return None
    for due in stepper.cursor.world.choices():
        if due.decision == decision:
            return _DueDecision(due.at, decision)
    if isinstance(decision, PassTime):
        return _DueDecision(decision.ms, decision)
    return _DueDecision(stepper.cursor.world.now, decision)
