"""The pool: it does the runs of a check, several at a time, and passes on what they report.

    tried("swarm", range(1, 100))                       in two processes of this machine
    tried("swarm", range(1, 100), on="tcp://...")       on the workers of a scheduler (`workers`)

    {"seed": 2, ...}  {}  {"seed": 1, ...}  {"seed": 4, "found": "G1 election safety", ...}  ...

An empty report comes a few times a second, so that the caller can look at the clock. The processes
of this machine are children, which end with their check (`child`). A web page can't start any: the
same runs take turns there, in the one process that it has.
"""

from __future__ import annotations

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

from learnetcd import compiled

SOUND = "sound"
"""Stands for no mutant."""

PROCESSES = 2

ROOT = Path(__file__).parents[3]
"""The folder that holds `learnetcd`; in a checkout, also the tests."""

Report = dict[str, Any]
"""JSON: it may come from another process. That of a finding has the field `found`."""


def cpu_seconds() -> float:
    """The CPU time of this process: other programs on the machine don't count."""
    return time.process_time()


def tried(check: str, seeds: range, *, own: str = "", on: str = "") -> Iterator[Report]:
    """Try these seeds, here or on the workers of a scheduler: a report for each of them."""
    if on:
        from learnetcd.verification.jobs import workers  # of the extra `dask`

        return workers.tried(on, check, seeds)
    # Not `len(seeds)`: where integers have 32 bits, it can't count an endless range.
    processes = min(PROCESSES, seeds.stop - seeds.start)
    shares = [seeds[number::processes] for number in range(processes)]
    words = [[str(one.start), str(one.stop), str(one.step), "inf"] for one in shares]
    return heard(check, words, own)


def heard(check: str, words: Sequence[Sequence[str]], own: str = "") -> Iterator[Report]:
    """The reports of several runs as they come, and a few times a second an empty report."""
    if has_processes():
        return heard_from_children(check, words, own)
    return taking_turns(check, words, own)


# -- in this process -----------------------------------------------------------------------------


def has_processes() -> bool:
    """Whether this machine can start them: a web page can't."""
    return sys.platform != "emscripten"


def taking_turns(check: str, words: Sequence[Sequence[str]], own: str) -> Iterator[Report]:
    """Do the runs here: each goes on up to its next report."""
    from learnetcd.session.student_code.file import load
    from learnetcd.verification.jobs.child import CHECKS

    yours = [load(Path(own))] if own else []
    for reports in zip_longest(*(CHECKS[check](one, *yours) for one in words)):
        yield from filter(None, reports)


# -- in children ---------------------------------------------------------------------------------

RUNNING: set[subprocess.Popen[str]] = set()
"""All children of this process: they end with it."""


@contextmanager
def child(
    mutant: str, check: str, words: Sequence[str], own: str = ""
) -> Iterator[subprocess.Popen[str]]:
    """A child at work; it ends with the block, done or not."""
    # -P: don't import a folder of that name from the working directory.
    yours = ["--own", os.path.abspath(own)] if own else []
    what = [*yours, mutant, check, *words]
    command = [sys.executable, "-P", "-m", "learnetcd.verification.jobs.child", *what]
    # A mutant is our source with an edit, and a learner's code replaces functions.
    is_compiled = compiled.in_use() and mutant == SOUND and not own
    path = os.pathsep.join([str(ROOT), *filter(None, [os.environ.get("PYTHONPATH")])])
    process = subprocess.Popen(
        command,
        stdout=subprocess.PIPE,
        text=True,
        cwd=ROOT,
        env={**os.environ, "PYTHONPATH": path, compiled.SWITCH: str(int(is_compiled))},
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


def reports(mutant: str, check: str, words: Sequence[str], own: str = "") -> Iterator[Report]:
    """What one child reports."""
    with child(mutant, check, words, own) as process:
        yield from lines_of(process)


def lines_of(process: subprocess.Popen[str]) -> Iterator[Report]:
    """The reports of a child, line by line."""
    assert process.stdout is not None, "its output was asked for"
    for line in process.stdout:
        yield json.loads(line)
    if process.wait() != 0:
        raise RuntimeError(f"a child of a check broke down, with exit code {process.returncode}")


def heard_from_children(check: str, words: Sequence[Sequence[str]], own: str) -> Iterator[Report]:
    """Do each run in a child of its own."""
    inbox: Queue[Report | BaseException | None] = Queue()

    def listen(process: subprocess.Popen[str]) -> None:
        try:
            for report in lines_of(process):
                inbox.put(report)
        except BaseException as error:  # passed on to the caller
            inbox.put(error)
        inbox.put(None)

    # The children end first, at once, and with them the threads that listen.
    with ThreadPoolExecutor(len(words)) as threads, ExitStack() as children:
        for one in words:
            threads.submit(listen, children.enter_context(child(SOUND, check, one, own)))
        running = len(words)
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
