"""Run a submission's checks in the sandbox, and collect their results.

    check_exercises(sandbox, Path("ann"), ["3.2", "3.3"])["3.3"].result.passed

If `submission_process` dies, the exercise that it was checking is not graded, and a new process
checks the rest.
"""

import json
import secrets
import time
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from learnetcd_lessons.assignments import submission_process
from learnetcd_lessons.assignments.sandbox import Sandbox
from learnetcd_lessons.assignments.submission_process import OUT_OF_TIME
from learnetcd_lessons.checks.verdict import ExerciseResult, headline, unchecked_result

STARTUP_S = 120
"""The time allowed for loading the course, on a machine that is busy with other submissions."""
SHUTDOWN_S = 10


@dataclass(frozen=True, slots=True)
class CheckedExercise:
    """The result of one exercise, and the reasons for a teacher to look at its file."""

    result: ExerciseResult
    flags: tuple[str, ...] = ()
    is_graded: bool = True

    @staticmethod
    def from_result(result: ExerciseResult, flags: tuple[str, ...] = ()) -> CheckedExercise:
        """Wrap a result. An inconclusive one counts only if some tests had passed by then."""
        if not result.is_inconclusive:
            return CheckedExercise(result, flags)
        reason = headline(result.sentence).removesuffix(".")
        if result.score:
            return CheckedExercise(result, (*flags, reason))
        return CheckedExercise.not_graded(reason, flags)

    @staticmethod
    def not_graded(reason: str, flags: Sequence[str] = ()) -> CheckedExercise:
        """Return the result of an exercise that may or may not be solved."""
        result = unchecked_result(f"Not graded: {reason}.")
        return CheckedExercise(result, (*flags, f"not graded: {reason}"), is_graded=False)


def check_exercises(
    sandbox: Sandbox,
    copy: Path,
    ids: Sequence[str],
    fault_seed: str = "",
    reviews_programs: bool = True,
    partial_credit: bool = False,
) -> dict[str, CheckedExercise]:
    """Grade exercises in `copy`, a copy of a submission. Each gets a result, whatever happens."""
    checked = dict[str, CheckedExercise]()
    quick_first = sorted(ids, key=submission_process.time_limits_s)
    while remaining := [id_ for id_ in quick_first if id_ not in checked]:
        if sandbox.deadline is not None and time.time() > sandbox.deadline:
            return checked | dict.fromkeys(remaining, CheckedExercise.not_graded(OUT_OF_TIME))
        job = submission_process.Job(
            folder=str(copy),
            ids=remaining,
            token=secrets.token_hex(16),
            fault_seed=fault_seed,
            reviews_programs=reviews_programs,
            is_sandboxed=bool(sandbox.command),
            user=sandbox.fallback_user,
            partial_credit=partial_credit,
            deadline=sandbox.deadline,
            memory_bytes=sandbox.memory_bytes,
        )
        timeout_s = job_timeout_s(job)
        process = sandbox.run_python(
            ["-m", submission_process.__name__], copy, timeout_s, json.dumps(asdict(job)).encode()
        )
        checked |= dict(parse_reports(process.printed, job.token))
        if unreported := [id_ for id_ in remaining if id_ not in checked]:
            # The process works in order, so it died during the first of these.
            reason = _describe_crash(process.printed, job.token)
            checked[unreported[0]] = CheckedExercise.not_graded(reason)
    return checked


def _describe_crash(output: str, token: str) -> str:
    """Say that the process stopped, and quote its last line unless that is a report."""
    _, _, last_line = output.strip().rpartition("\n")
    if token in last_line:
        return "the grader stopped"
    return f"the grader stopped {last_line[:200]}".strip()


def job_timeout_s(job: submission_process.Job) -> float:
    """Return how long to wait for the process that grades a job."""
    limits = map(submission_process.time_limits_s, job.ids)
    checks_s = sum(wall_clock_s for _, wall_clock_s in limits)
    if job.partial_credit:
        checks_s *= 2  # a stage that fails runs again, to count its passing tests
    if job.deadline is None:
        return STARTUP_S + checks_s
    return min(STARTUP_S + checks_s, job.deadline - time.time() + SHUTDOWN_S)


def parse_reports(output: str, token: str) -> Iterator[tuple[str, CheckedExercise]]:
    """Read the lines that start with the token, which the student's code is not given."""
    for line in output.split("\n"):
        if not line.startswith(token):
            continue
        try:
            report = json.loads(line.removeprefix(token))
            result = ExerciseResult(**report["result"])
            yield report["id"], CheckedExercise.from_result(result, tuple(report["flags"]))
        except ValueError, TypeError, KeyError:
            return  # the process was killed in the middle of the line
