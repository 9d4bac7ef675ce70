"""Test a method of `Raft` with the lab's tests, and film the first run that fails."""

from __future__ import annotations

import io
from contextlib import redirect_stdout
from dataclasses import replace
from itertools import count
from pathlib import Path

from learnetcd.raft_lab.film import MISTAKE, record, verdict
from learnetcd.raft_lab.guard import Program
from learnetcd.raft_lab.rules import PropertyError
from learnetcd.raft_lab.runner import Failure, first_failure
from learnetcd.raft_lab.stages import STAGES
from learnetcd.raft_lab.stages.lab_test import LabTest
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.checks.fault_seeds import personal_seeds
from learnetcd_lessons.grading.edited_raft import TESTS, with_walk_names
from learnetcd_lessons.grading.methods.mistake import Mistake

NO_OP = 'self.propose("")  # §8: committing this no-op also commits all earlier entries'
HEARTBEAT = "self.broadcast_append()  # this run leaves out the no-op, to be shorter"
SNAPSHOTS = (
    "In this run, a snapshot (chapter 12) replaces the start of `log.entries`. "
    "`log.last`, `log.term_at` and `log.after` allow for that."
)


def find_mistake(exercise: Method, path: Path) -> Mistake | None:
    """Test the `raft.py` at this path. Only the filmed run may print."""
    tests = [test for test in TESTS if exercise.is_final or test.name in exercise.only_tests]
    program = Program.load(path, limits_loops=True)
    with redirect_stdout(io.StringIO()):
        failure = first_failure(program, tests, personal_seeds())
        if failure is None:
            return _check_single_calls(exercise, program)
        # The student may not know snapshots yet, so prefer a simpler way to show the mistake.
        is_compaction = exercise.class_name == "Log"
        has_snapshots = failure.test in STAGES["snapshots"] and not is_compaction
        if has_snapshots and (mistake := _check_single_calls(exercise, program)):
            return mistake
        program, failure = _without_no_op(program, tests) or (program, failure)
        # A stall shows up far from its cause, often in one of our methods.
        is_stall = failure.error.headline.startswith("Progress")
        wrong_call = _check_single_calls(exercise, program) if is_stall or is_compaction else None
        failure = with_walk_names(program, _with_writes_in_order(failure))
    film = record(program, failure, method=exercise.function)
    beats = [beat if beat.label == MISTAKE else replace(beat, why="") for beat in film.beats[1:]]
    advice = film.advice.replace("Reread ", "See the Raft paper, ")
    if wrong_call:
        advice = f"Here is one call that goes wrong. {wrong_call.text}"
    text = f"{verdict(failure)}\n{advice}".strip()
    if has_snapshots:
        text += f"\n{SNAPSHOTS}"
    return Mistake(text, failure.error.headline, [film.beats[0], *beats])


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
        text = program.call(exercise.check, program.module)
    except PropertyError as error:
        text = error.detail
    return Mistake(text) if text else None
