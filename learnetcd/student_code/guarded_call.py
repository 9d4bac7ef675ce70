"""Calls your functions, and reports any error in one sentence that includes its line number.

    grant_vote, line 7 of mine.py: ZeroDivisionError: division by zero.
    grant_vote, line 9 of mine.py: expected True or False, but it returned None.
    grant_vote, line 4 of mine.py: it did not finish within 500,000 steps.

An error is raised as a failed assertion. In a cluster, it stops the member and appears as a
violation, just as when one of our members detects that its own state is impossible.

Infinite loops are detected by counting the bytecode instructions that your file executes in one
call. Unlike a timeout, a count gives the same result on every machine and in every thread. It can't
catch a single instruction that runs forever or exhausts memory, so `trial` also runs your file in a
separate process.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from types import FrameType
from typing import Any

from learnetcd.util.blame import EndlessLoop, error_text, last_line
from learnetcd.util.debuggers import find_console, find_editor
from learnetcd.util.trace_function import set_trace

MAX_STEPS = 500_000
"""The instruction limit for one call; logs in the lessons have only a few dozen entries."""


class StudentCodeError(AssertionError):
    """One of your functions failed to return a usable result."""


def call(
    function: Callable[..., object], validate: Callable[[object], str], *args: object
) -> object:
    """Call one of your functions, raising `StudentCodeError` to describe any failure.

    `validate` returns a description of what is wrong with a result, or "" if it is valid.
    """
    code = function.__code__
    with count_steps(code.co_filename, code.co_firstlineno) as steps:
        try:
            result = function(*args)
        except EndlessLoop as error:
            raise StudentCodeError(format_error(function, steps.last, str(error))) from None
        except RecursionError:
            problem = "infinite recursion"
            raise StudentCodeError(format_error(function, steps.last, problem)) from None
        except KeyboardInterrupt:
            raise
        except BaseException as error:  # including SystemExit, which must not end the program
            line = last_line(error, code.co_filename)
            raise StudentCodeError(format_error(function, line, error_text(error))) from None
    if problem := validate(result):
        raise StudentCodeError(format_error(function, steps.last, problem))
    return result


@contextmanager
def count_steps(file: str, line: int) -> Iterator[StepCounter]:
    """Count the instructions that `file` executes in this block.

    Raise `EndlessLoop` at the limit.
    """
    steps = StepCounter(file, line)
    outer = sys.gettrace()
    if find_editor() or (outer and find_console()):  # a debugger needs the trace function
        yield steps
        return
    set_trace(steps.trace)
    try:
        yield steps
    finally:
        set_trace(outer)


class StepCounter:
    """Counts the instructions executed by the code in one file."""

    def __init__(self, file: str, line: int) -> None:
        self.file = file
        self.last = line
        """The most recently executed line."""
        self.count = 0

    def trace(self, frame: FrameType, event: str, _: Any) -> Any:  # noqa: ANN401 (as settrace wants it)
        """The trace function, which Python calls for each event."""
        if frame.f_code.co_filename != self.file:
            return None
        if event == "call":
            frame.f_trace = self.trace  # without it, Python ignores the next line
            frame.f_trace_opcodes = True  # a one-line loop generates no line events
        elif event == "line":
            self.last = frame.f_lineno
        elif event == "opcode":
            self.count += 1
            if self.count > MAX_STEPS:
                raise EndlessLoop(f"it did not finish within {MAX_STEPS:,} steps")
        return self.trace


def format_error(function: Callable[..., object], line: int, what: str) -> str:
    """Format an error and its location as a sentence without a final period."""
    code = function.__code__
    where = f"line {line or code.co_firstlineno} of {Path(code.co_filename).name}"
    return f"{function.__name__}, {where}: {' '.join(what.split()).rstrip('.')}"
