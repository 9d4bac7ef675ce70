"""The pool, which executes a check's runs in parallel and forwards their reports.

    run_seeds("swarm", range(1, 100))                   in two processes of this machine
    run_seeds("swarm", range(1, 100), on="tcp://...")   on the workers of a scheduler (`workers`)

    {"seed": 2, ...}  {}  {"seed": 1, ...}  {"seed": 4, "found": "G1 election safety", ...}  ...

An empty report is yielded a few times per second, so that the caller can check its time limit.
Local runs use child processes, which exit when the check ends (`child_process`). A browser can't
start processes, so there the runs take turns in a single process.

Throughout, `own` is the path of a file with student code, and `on` is a scheduler's address.
"""

import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from itertools import zip_longest
from pathlib import Path
from queue import Empty, Queue
from typing import Any

from learnetcd.util import compiled

UNMODIFIED = "sound"
"""Selects the unmodified code instead of a mutant."""

PROCESSES = 2

ROOT = Path(__file__).parents[3]
"""The directory that contains `learnetcd` and, in a checkout, the tests."""

Report = dict[str, Any]
"""A JSON report, possibly from another process. Findings have a `found` field."""


def cpu_seconds() -> float:
    """This process's CPU time, which excludes other programs on the machine."""
    return time.process_time()


def run_seeds(check: str, seeds: range, *, own: str = "", on: str = "") -> Iterator[Report]:
    """Run these seeds locally or on a scheduler's workers, yielding a report for each."""
    if on:
        from learnetcd.checks.jobs import workers  # needs the `dask` extra

        return workers.run_seeds(on, check, seeds)
    # Not `len(seeds)`: where integers have 32 bits, it can't count an endless range.
    processes = min(PROCESSES, seeds.stop - seeds.start)
    shares = [seeds[number::processes] for number in range(processes)]  # dealt out in turn
    # The last argument is the child's time limit. Here the caller decides when to stop.
    args = [[str(share.start), str(share.stop), str(share.step), "inf"] for share in shares]
    return stream_reports(check, args, own)


def stream_reports(check: str, args: Sequence[Sequence[str]], own: str = "") -> Iterator[Report]:
    """Yield reports as they arrive, plus an empty report a few times per second."""
    if can_start_processes():
        return run_in_children(check, args, own)
    return run_interleaved(check, args, own)


# -- in this process -----------------------------------------------------------------------------


def can_start_processes() -> bool:
    """Whether processes can be started, which is not the case in a browser."""
    return sys.platform != "emscripten"


def run_interleaved(check: str, args: Sequence[Sequence[str]], own: str) -> Iterator[Report]:
    """Interleave the runs in this process, switching after each report."""
    from learnetcd.checks.jobs.child import CHECKS
    from learnetcd.student_code.file import load

    student_code = [load(Path(own))] if own else []
    runs = [CHECKS[check](run_args, *student_code) for run_args in args]
    for reports in zip_longest(*runs):
        yield from filter(None, reports)  # a run that has ended contributes None


# -- in children ---------------------------------------------------------------------------------

RUNNING: set[subprocess.Popen[str]] = set()
"""All running child processes, which are stopped when this process exits."""


@contextmanager
def child_process(
    mutant: str, check: str, args: Sequence[str], own: str = ""
) -> Iterator[subprocess.Popen[str]]:
    """Run a child for the duration of the block, then stop it even if it is unfinished."""
    own_args = ["--own", os.path.abspath(own)] if own else []
    child_args = [*own_args, mutant, check, *args]
    # -P: don't import a folder named `learnetcd` from the working directory.
    command = [sys.executable, "-P", "-m", "learnetcd.checks.jobs.child", *child_args]
    # Mutants and student code need the interpreted modules, whose code they replace.
    is_compiled = compiled.is_enabled() and mutant == UNMODIFIED and not own
    path = str(ROOT)
    if inherited_path := os.environ.get("PYTHONPATH"):
        path += os.pathsep + inherited_path
    process = subprocess.Popen(
        command,
        stdout=subprocess.PIPE,
        text=True,
        cwd=ROOT,
        env={**os.environ, "PYTHONPATH": path, compiled.ENV_VARIABLE: str(int(is_compiled))},
        process_group=0,  # Ctrl+C goes to this process, which ends them
    )
    RUNNING.add(process)
    try:
        yield process
    finally:
        RUNNING.discard(process)
        process.kill()
        process.wait()
        if process.stdout is not None:
            process.stdout.close()


def child_reports(mutant: str, check: str, args: Sequence[str], own: str = "") -> Iterator[Report]:
    """What one child reports."""
    with child_process(mutant, check, args, own) as process:
        yield from read_reports(process)


def read_reports(process: subprocess.Popen[str]) -> Iterator[Report]:
    """The reports of a child, line by line."""
    assert process.stdout is not None, "its output was asked for"
    for line in process.stdout:
        yield json.loads(line)
    if process.wait() != 0:
        raise RuntimeError(f"a check's child process failed with exit code {process.returncode}")


def run_in_children(check: str, args: Sequence[Sequence[str]], own: str) -> Iterator[Report]:
    """Execute each run in its own child process."""
    inbox: Queue[Report | BaseException | None] = Queue()  # None means that a child has ended

    def listen(process: subprocess.Popen[str]) -> None:
        try:
            for report in read_reports(process):
                inbox.put(report)
        except BaseException as error:  # passed on to the caller
            inbox.put(error)
        inbox.put(None)

    # Stop the children first, which also ends the threads that read from them.
    with ThreadPoolExecutor(len(args)) as threads, ExitStack() as children:
        for run_args in args:
            process = children.enter_context(child_process(UNMODIFIED, check, run_args, own))
            threads.submit(listen, process)
        running = len(args)
        while running:
            try:
                report = inbox.get(timeout=0.25)
            except Empty:
                report = {}
            if isinstance(report, BaseException):
                raise report
            if report is None:
                running -= 1
            else:
                yield report
