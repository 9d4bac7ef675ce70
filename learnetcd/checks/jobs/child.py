"""The child process, which loads a mutant, runs checks and reports the results.

    python -m learnetcd.checks.jobs.child B03 swarm 1 100 1 5.0
    {"seed": 1, "steps": 5177, "entries": 190}                                one line for each seed
    {"seed": 2, "steps": 812, "entries": 9, "found": "G5 leader completeness", ...}

    python -m learnetcd.checks.jobs.child B03 scenes cut-leader
    python -m learnetcd.checks.jobs.child B03 tests tests/etcd/paper
    python -m learnetcd.checks.jobs.child sound swarm 1 100 1 5.0          nothing is broken
    python -m learnetcd.checks.jobs.child sound crashes 2 100 2 inf
    python -m learnetcd.checks.jobs.child sound search random_walk own-term 3 60 60.0 1
    python -m learnetcd.checks.jobs.child --own mine.py sound swarm 1 100 1 5.0

A mutant must be loaded before any of the core is imported (`patching`), so this module imports the
core inside its functions. No other process ever loads a mutant, so no command or environment
variable can break a member that serves clients.
"""

import contextlib
import io
import json
import os
import sys
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, TextIO

from learnetcd.checks.jobs.pool import UNMODIFIED, Report, cpu_seconds
from learnetcd.checks.mutation.mutants import MUTANTS
from learnetcd.checks.mutation.patching import patch

if TYPE_CHECKING:
    from learnetcd.student_code.file import StudentCode

# As in a shell: 128 plus the number of the signal.
EXIT_INTERRUPTED = 130
EXIT_BROKEN_PIPE = 141


def main(args: Sequence[str]) -> int:
    """Load the mutant, run the check, and report."""
    student_code: tuple[StudentCode, ...] = ()  # an extra argument, which not all checks accept
    report_stream = sys.stdout
    if args[0] == "--own":
        _, file, *args = args
        report_stream = reserve_report_stream()
        student_code = (load_student_code(file),)
    name, check, *rest = args
    if name != UNMODIFIED:
        patch(next(mutant for mutant in MUTANTS if mutant.id == name))
    try:
        for report in CHECKS[check](rest, *student_code):
            print(json.dumps(report), file=report_stream, flush=True)
        if student_code:  # it may have left a thread running
            from learnetcd.student_code.subprocess_run import exit_immediately

            exit_immediately()
    except KeyboardInterrupt:
        return EXIT_INTERRUPTED
    except BrokenPipeError:
        os._exit(EXIT_BROKEN_PIPE)  # the parent has exited, so leave without a traceback
    return 0


def reserve_report_stream() -> TextIO:
    """Reserve the pipe to the parent for reports, redirecting anything student code prints."""
    stdout_descriptor = 1
    stream = os.fdopen(os.dup(stdout_descriptor), "w", encoding="utf-8")
    devnull = os.open(os.devnull, os.O_WRONLY)
    os.dup2(devnull, stdout_descriptor)
    os.close(devnull)
    return stream


def load_student_code(file: str) -> StudentCode:
    """Load student code, with a limit on the process's memory."""
    from learnetcd.student_code.file import load
    from learnetcd.student_code.subprocess_run import set_resource_limits
    from learnetcd.student_code.trial import MEMORY_LIMIT

    set_resource_limits(MEMORY_LIMIT)
    return load(Path(file))


def run_seeds(
    check: str, args: Sequence[str], student_code: StudentCode | None = None
) -> Iterator[Report]:
    """Try every `stride`-th seed, until one finds something or time is up."""
    from learnetcd.checks.jobs import seeds

    first, end, stride, seconds, *hint = args
    for seed in range(int(first), int(end), int(stride)):
        if cpu_seconds() > float(seconds):
            return
        report = seeds.CHECKS[check](seed, student_code, *hint)
        yield report | {"cpu": cpu_seconds()}
        if "found" in report:
            return


def run_search(args: Sequence[str], student_code: StudentCode | None = None) -> Iterator[Report]:
    """Run the model checker."""
    from learnetcd.checks.jobs import searches

    return searches.search(args, student_code)


def run_scenes(names: Sequence[str]) -> Iterator[Report]:
    """Run scenes. A mismatch with an expected line counts as a finding."""
    from learnetcd.stepping.simulator.language.library import load_scene
    from learnetcd.stepping.simulator.language.scene_runner import play

    for name in names:
        try:
            result = play(load_scene(name))
            sentence = "\n".join(str(mismatch) for mismatch in result.mismatches)
        except Exception as error:  # usually a failed assertion in a broken member
            sentence = f"{type(error).__name__}: {error}"
        report: Report = {"scene": name, "cpu": cpu_seconds()}
        if sentence:
            report |= {"found": f"scene {name}", "sentence": sentence}
        yield report


def run_tests(args: Sequence[str]) -> Iterator[Report]:
    """Run tests until one fails."""
    try:
        import pytest
    except ImportError:
        yield {"tests": 0, "cpu": cpu_seconds()}
        return

    class Listener:
        """Records the outcome of each test."""

        failed = ""
        passed = 0

        def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
            """Count the tests that pass, and record the first failure."""
            if report.when == "call" and report.passed:
                self.passed += 1
            if report.failed and not self.failed:
                self.failed = report.nodeid

        def pytest_collectreport(self, report: pytest.CollectReport) -> None:
            """Record collection errors, since a mutant may prevent tests from even loading."""
            if report.failed and not self.failed:
                self.failed = report.nodeid

    listener = Listener()
    options = ["-x", "-q", "-p", "no:cacheprovider", "--no-header", "--durations=0"]
    with contextlib.redirect_stdout(io.StringIO()):
        pytest.main([*options, *args], plugins=[listener])
    result: Report = {"tests": listener.passed, "cpu": cpu_seconds()}
    if listener.failed:
        name = listener.failed.rpartition("::")[2] or listener.failed
        result |= {"found": f"test {name}", "sentence": listener.failed}
    yield result


CHECKS: dict[str, Callable[..., Iterator[Report]]] = {
    "swarm": partial(run_seeds, "swarm"),
    "crashes": partial(run_seeds, "crashes"),
    "search": run_search,
    "scenes": run_scenes,
    "tests": run_tests,
}
"""The checks that a child can run."""


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
