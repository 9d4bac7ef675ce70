"""Calls your functions, and reports any error in one sentence that includes its line number.

    grant_vote, line 7 of mine.py: ZeroDivisionError: division by zero.
    grant_vote, line 9 of mine.py: expected True or False, but it returned None.
    grant_vote, line 4 of mine.py: this loop never ends.

An error is raised as a failed assertion. In a cluster, it stops the member and appears as a
violation, just as when one of our members detects that its own state is impossible.

`LoopGuard` detects endless loops. It can't catch a single instruction that runs forever or exhausts
memory, so `trial` also runs your file in a separate process.
"""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from types import CodeType, FrameType
from typing import Any

from learnetcd.util.blame import error_text, last_line
from learnetcd.util.debuggers import find_console, find_editor
from learnetcd.util.loop_guard import LoopGuard
from learnetcd.util.trace_function import set_trace

MAX_ITERATIONS = 250_000
"""The limit for one call; logs in the lessons have only a few dozen entries."""


class StudentCodeError(AssertionError):
    """One of your functions failed to return a usable result."""


def call(
    function: Callable[..., object], validate: Callable[[object], str], *args: object
) -> object:
    """Call one of your functions, raising `StudentCodeError` to describe any failure.

    `validate` returns a description of what is wrong with a result, or "" if it is valid.
    """
    code = function.__code__
    with LoopGuard([code.co_filename], MAX_ITERATIONS), _noting_lines(code) as lines:
        try:
            result = function(*args)
        except RecursionError:
            problem = "infinite recursion"
            raise StudentCodeError(format_error(function, lines[-1], problem)) from None
        except KeyboardInterrupt:
            raise
        except BaseException as error:  # including SystemExit, which must not end the program
            line = last_line(error, code.co_filename)
            raise StudentCodeError(format_error(function, line, error_text(error))) from None
    if problem := validate(result):
        raise StudentCodeError(format_error(function, lines[-1], problem))
    return result


@contextmanager
def _noting_lines(code: CodeType) -> Iterator[list[int]]:
    """Yield a list whose only item is the latest line that has run in a function's file."""
    lines = [code.co_firstlineno]

    def trace(frame: FrameType, *_: object) -> Any:  # noqa: ANN401 (as settrace wants it)
        if frame.f_code.co_filename != code.co_filename:
            return None
        lines[0] = frame.f_lineno
        return trace

    outer = sys.gettrace()
    if find_editor() or (outer and find_console()):  # a debugger needs the trace function
        yield lines
        return
    set_trace(trace)
    try:
        yield lines
    finally:
        set_trace(outer)


def format_error(function: Callable[..., object], line: int, what: str) -> str:
    """Format an error and its location as a sentence without a final period."""
    code = function.__code__
    where = f"line {line or code.co_firstlineno} of {Path(code.co_filename).name}"
    return f"{function.__name__}, {where}: {' '.join(what.split()).rstrip('.')}"
