"""Trials: run your file in a separate process, with time and memory limits.

    parent process                trial process
    run_trial(Path("mine.py"))  ->   load the file and look for the first divergence
                                <-   a JSON file, or a traceback dumped just before exit

A bug in your file can harm only the trial process, and is always reported as a sentence. This
includes an operation that never finishes: when the time limit expires, a watchdog records the line
that was running.
"""

import faulthandler
import json
import re
import sys
import tempfile
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.decisions import parse
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.student_code.cases import CASES
from learnetcd.student_code.divergence import DEFAULT_RANDOM_RUNS, Divergence, first_divergence
from learnetcd.student_code.file import StudentCode, load
from learnetcd.student_code.guarded_call import StudentCodeError
from learnetcd.student_code.subprocess_run import (
    exit_immediately,
    leftover_thread_or_process,
    run_isolated,
    set_resource_limits,
)
from learnetcd.util.debuggers import refusing_breakpoints

TIME_LIMIT_S = 10
"""The time limit for a trial, generous enough for a busy machine."""

MEMORY_LIMIT = 2 << 30
"""The memory limit of a trial, in bytes."""

MAX_QUOTED_CHARACTERS = 200

ROOT = Path(__file__).parents[2]
"""The folder from which `learnetcd` is imported."""

CHILD = f"import sys; sys.path.insert(0, {str(ROOT)!r}); from {__name__} import child; child()"
"""The program of the trial process. Its arguments are the options and the path of the report."""


def run_trial(
    path: Path,
    scenes: Sequence[str] | None = None,
    storms: int = DEFAULT_RANDOM_RUNS,
    *,
    cases: bool = True,
    without: Sequence[str] = (),
    seconds: float = TIME_LIMIT_S,
    alone: bool = False,
) -> Divergence | None:
    """Run `first_divergence` in a subprocess; raise `UserError` if the file can't be loaded.

    With `alone`, also raise `UserError` if the file leaves a thread or process running.
    """
    search: Any = {"scenes": scenes, "storms": storms, "cases": cases, "without": list(without)}
    if sys.platform == "emscripten":  # a browser has no subprocesses; the user can reload the page
        return first_divergence(load(path), **search)
    options = json.dumps([str(path), seconds, alone, search])
    with tempfile.TemporaryDirectory(prefix="learnetcd-own-") as folder:
        report = Path(folder) / "report.json"
        # -P prevents a module next to your file from shadowing one of ours.
        args = [sys.executable, "-P", "-Xutf8", "-c", CHILD, options, str(report)]
        result = run_isolated(args, seconds + TIME_LIMIT_S)  # its own watchdog should fire first
        if result.code != 0 or not report.is_file():
            return timeout_divergence(path, result.printed, seconds)
        return parse_report(json.loads(report.read_text(encoding="utf-8")))


def load_after_trial(path: Path, seconds: float = TIME_LIMIT_S) -> StudentCode:
    """Load a file once a trial has shown that doing so won't crash or hang this process.

    The file must not leave a thread running either, since that would prevent this process from
    exiting.
    """
    timeout = run_trial(path, scenes=[], storms=0, cases=False, seconds=seconds, alone=True)
    if timeout is not None:
        raise UserError(timeout.sentence)
    return load(path)


def parse_report(report: dict[str, Any]) -> Divergence | None:
    """Parse the divergence from the subprocess's report."""
    if "refused" in report:
        raise UserError(report["refused"])
    if not report:
        return None
    setup = Setup.parse(report["setup"]) if report["setup"] else None
    decisions = tuple(parse(line) for line in report["decisions"])
    return Divergence(report["function"], report["sentence"], report["is_fault"], setup, decisions)


def timeout_divergence(path: Path, printed: str, seconds: float) -> Divergence:
    """Build the divergence for a process that timed out, from its watchdog's traceback.

    Raise `UserError` if the output does not show a timeout in your file.
    """
    printed_path = str(path).encode("ascii", "backslashreplace").decode()  # as in `faulthandler`
    location = re.search(rf'File "{re.escape(printed_path)}", line (\d+) in (\S+)', printed)
    if "Timeout" in printed and location is not None:
        line, name = location.groups()
        problem = f"it did not finish within {seconds:.0f} s"
        return Divergence(name, f"{name}, line {line} of {path.name}: {problem}.", is_fault=True)
    lines = printed.strip().splitlines()
    last = lines[-1][:MAX_QUOTED_CHARACTERS] if lines else "no output"
    raise UserError(f"Cannot test {path}: the process exited early ({last}).")


def child() -> None:
    """The entry point of the trial process."""
    _, options, report_path = sys.argv
    path, seconds, alone, search = json.loads(options)
    set_resource_limits(MEMORY_LIMIT)
    faulthandler.dump_traceback_later(seconds, exit=True)
    try:
        with refusing_breakpoints("lesson check"):
            student_code = load(Path(path))
            if alone:
                call_each_once(student_code)
            divergence = first_divergence(student_code, **search)
        report = divergence_json(divergence) if divergence else {}
    except UserError as error:
        report = {"refused": str(error)}
    faulthandler.cancel_dump_traceback_later()
    Path(report_path).write_text(json.dumps(report), encoding="utf-8")
    exit_immediately()


def call_each_once(student_code: StudentCode) -> None:
    """Call each function once, ignoring its result, and check that nothing is left running."""
    for name in student_code.functions:
        with suppress(StudentCodeError):
            student_code.invoke(name, *next(CASES[name]()))
    if left := leftover_thread_or_process():
        raise UserError(
            f"{student_code.path} leaves {left} running. Your functions must return their result "
            "without starting anything that outlives them."
        )


def divergence_json(found: Divergence) -> dict[str, object]:
    """Convert a divergence to JSON-compatible data."""
    setup_lines = found.setup.lines() if found.setup else []
    return {
        "function": found.function,
        "sentence": found.sentence,
        "is_fault": found.is_fault,
        "setup": setup_lines,
        "decisions": [decision.text() for decision in found.decisions],
    }
