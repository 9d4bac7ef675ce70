"""The last part of `learnetcd check tiny`: the Raft lab's tests, on a copy's `raft.py`.

They arrange what random runs of three members rarely reach, such as a vote that arrives a term
late. But a copy may divide the work between `Raft` and `Member` in its own way, and the lab runs
only the former. So an exception or a stall is no finding here, and neither is a record that a
restart has lost, which the copy's `Member` may be saving. Every other violation is one.
"""

from contextlib import redirect_stderr, redirect_stdout
from io import StringIO
from types import ModuleType
from unittest.mock import patch

from learnetcd.checks.raft_lab import film, report
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.progress import PROGRESS
from learnetcd.checks.raft_lab.rules import LostRecordError, PropertyError
from learnetcd.checks.raft_lab.runner import first_failure
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.util.debuggers import handling_breakpoints


def check(raft: ModuleType) -> int:
    """Print the verdict, and return the exit code."""
    with (
        patch.object(raft, "MAX_ENTRIES", create=True),  # each test sets it
        handling_breakpoints(lambda _frame: None),
        redirect_stdout(StringIO()),  # the copy's prints would repeat in a thousand runs
        redirect_stderr(StringIO()),
    ):
        code, verdict = _run_stages(Program(raft))
    print(verdict)
    return code


def _run_stages(program: Program) -> tuple[int, str]:
    for tests in STAGES.values():
        failure = first_failure(program, tests)
        if failure is None:
            continue
        error = failure.error
        test = f"The Raft lab's test “{failure.test.name}”"
        if not _is_unsafe(error) and not _is_unsafe(failure.original or error):
            return 0, (
                f"{test} did not finish.\n{error.detail}\n"
                "It runs raft.py without member.py, so your code may still be correct.\n"
                "The lab's later tests were not run."
            )
        steps = report.describe_failure(failure, film.record(program, failure))
        return 1, f"{test} fails on raft.py:\n\n{steps}"
    return 0, "The Raft lab's tests of raft.py: no violation."


def _is_unsafe(error: PropertyError) -> bool:
    return error.is_violation and error.title != PROGRESS and not isinstance(error, LostRecordError)
