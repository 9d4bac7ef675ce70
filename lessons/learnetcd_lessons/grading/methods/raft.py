"""Test a method of `Raft` with the lab's tests, and film the first run that fails."""

from dataclasses import replace
from itertools import count
from pathlib import Path

from learnetcd.checks.raft_lab.film import MISTAKE, record, verdict
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.progress import PROGRESS
from learnetcd.checks.raft_lab.rules import EMPTY_LOG, PropertyError
from learnetcd.checks.raft_lab.runner import Failure, first_failure
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.checks.raft_lab.stages.lab_test import LabTest
from learnetcd_lessons.checks.breakpoints import muted
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.checks.fault_seeds import personal_seeds
from learnetcd_lessons.checks.leader_calls import LEADER_CALL_CHECKS
from learnetcd_lessons.grading.edited_raft import TESTS, with_walk_names
from learnetcd_lessons.grading.methods.arguments import find_wrong_argument
from learnetcd_lessons.grading.methods.examples import follower_example
from learnetcd_lessons.grading.methods.mistake import Mistake
from learnetcd_lessons.grading.methods.wrong_calls import film_wrong_call

NO_OP = 'self.propose("")  # §8: committing this no-op also commits all earlier entries'
HEARTBEAT = "self.broadcast_append()  # this run leaves out the no-op, to be shorter"
SNAPSHOTS = (
    "In this run, a snapshot (chapter 12) replaces the start of `log.entries`. "
    "`log.last`, `log.term_at` and `log.after` allow for that."
)


def find_mistake(exercise: Method, path: Path) -> Mistake | None:
    """Test the `raft.py` at this path. Only the filmed run may print."""
    tests = [test for test in TESTS if exercise.is_final or test.name in exercise.only_tests]
    is_compaction = exercise.class_name == "Log"
    if is_compaction:  # begin with the only stage that calls it
        tests.sort(key=lambda test: test not in STAGES["snapshots"])
    program = Program.load(path, limits_loops=True)
    with muted():
        failure = first_failure(program, tests, personal_seeds())
        if failure and (text := find_wrong_argument(program, with_walk_names(program, failure))):
            return Mistake(text)
        wrong_call = _check_single_calls(exercise, program)
        is_wrong = failure.error.is_violation if failure else wrong_call is not None
        has_snapshots = False
        if is_wrong and (example := _example(exercise, program)):
            program, failure = example
        elif failure is None:
            return wrong_call
        else:
            # The student may not know snapshots yet, so prefer a simpler way to show the mistake.
            has_snapshots = failure.test in STAGES["snapshots"] and not is_compaction
            if has_snapshots and wrong_call:
                return wrong_call
            # A follower that falls behind is as clear with the no-op, and slow to find again.
            if failure.error.title != PROGRESS or exercise.function not in LEADER_CALL_CHECKS:
                program, failure = _without_no_op(program, tests) or (program, failure)
        failure = with_walk_names(program, _with_writes_in_order(failure))
    # A stall shows up far from its cause, often in one of our methods.
    if wrong_call and (failure.error.title == PROGRESS or is_compaction):
        film = film_wrong_call(exercise, program, failure, wrong_call.text)
    else:
        film = record(program, failure, method=exercise.function)
    beats = [beat if beat.label == MISTAKE else replace(beat, why="") for beat in film.beats[1:]]
    advice = film.advice.replace("Reread ", "See the Raft paper, ")
    if failure.test not in STAGES["snapshots"]:
        advice = advice.removesuffix(EMPTY_LOG)
    text = f"{verdict(failure)}\n{advice}".strip()
    if has_snapshots:
        text += f"\n{SNAPSHOTS}"
    return Mistake(text, failure.error.headline, [film.beats[0], *beats])


def _example(exercise: Method, program: Program) -> tuple[Program, Failure] | None:
    if exercise.function != "handle_append":
        return None
    return follower_example(program.source.replace(NO_OP, HEARTBEAT), program.path)


def _without_no_op(program: Program, tests: list[LabTest]) -> tuple[Program, Failure] | None:
    """Find a failure that harms a client's write. The shortest would only harm a leader's no-op."""
    program.path.write_text(program.source.replace(NO_OP, HEARTBEAT), encoding="utf-8")
    shorter = Program.load(program.path, limits_loops=True)
    failure = first_failure(shorter, tests)
    return (shorter, failure) if failure else None


def _with_writes_in_order(failure: Failure) -> Failure:
    """Number the writes that are left after shrinking: x=1, x=2 and so on."""
    commands = (f"x={number}" for number in count(1))
    events = [
        event._replace(command=next(commands)) if event.kind == "propose" else event
        for event in failure.events
    ]
    return replace(failure, events=events)


def _check_single_calls(exercise: Method, program: Program) -> Mistake | None:
    assert exercise.check, f"{exercise.name} has no check"
    try:
        with program.watchdog():
            text = program.call(exercise.check, program.module)
    except PropertyError as error:
        text = error.detail
    return Mistake(text) if text else None
