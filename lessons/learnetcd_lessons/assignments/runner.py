"""Run a submission's checks in the sandbox, and collect their results.

    with staged_copy(Path("hw1-ann")) as copy:
        check_exercises(sandbox, copy, ["3.2", "3.3"])["3.3"].result.passed

If `submission_process` dies, the exercise that it was grading fails, and a new one grades the rest.
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from learnetcd_lessons.assignments import submission_process
from learnetcd_lessons.assignments.sandbox import Sandbox
from learnetcd_lessons.checks.verdict import ExerciseResult

STARTUP_S = 120
"""The time allowed for loading the course, on a machine that is busy with other submissions."""


@dataclass(frozen=True, slots=True)
class CheckedExercise:
    """The result of one exercise, and the reasons for a teacher to look at its file."""

    result: ExerciseResult
    flags: tuple[str, ...] = ()


def check_exercises(
    sandbox: Sandbox,
    copy: Path,
    ids: Sequence[str],
    fault_seed: str = "",
    reviews_programs: bool = True,
) -> dict[str, CheckedExercise]:
    """Grade exercises in the sandbox. Each gets a result, whatever the submission does."""
    checked = dict[str, CheckedExercise]()
    while remaining := [id_ for id_ in ids if id_ not in checked]:
        job = submission_process.Job(
            str(copy),
            remaining,
            secrets.token_hex(16),
            fault_seed,
            reviews_programs,
            bool(sandbox.command),
            sandbox.fallback_user,
        )
        timeout_s = STARTUP_S + sum(submission_process.time_limits_s(id_)[1] for id_ in remaining)
        process = sandbox.run_python(
            ["-m", submission_process.__name__], copy, timeout_s, json.dumps(asdict(job)).encode()
        )
        checked |= dict(parse_reports(process.printed, job.token))
        if fatal := next((id_ for id_ in remaining if id_ not in checked), None):
            stopped = ExerciseResult(False, "The grading process ended during this exercise.")
            last_line = process.printed.strip().rpartition("\n")[2]
            reason = "" if job.token in last_line else last_line[:200]
            checked[fatal] = CheckedExercise(stopped, (f"grader stopped {reason}".strip(),))
    return checked


def parse_reports(output: str, token: str) -> Iterator[tuple[str, CheckedExercise]]:
    """Read the lines that start with the token, which the student's code is not given."""
    for line in output.split("\n"):
        if line.startswith(token):
            try:
                report = json.loads(line.removeprefix(token))
                result = ExerciseResult(**report["result"])
                yield report["id"], CheckedExercise(result, tuple(report["flags"]))
            except (ValueError, TypeError, KeyError):
                return  # the process was killed in the middle of the line
