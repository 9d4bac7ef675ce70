"""Stops a client program whose retry loop catches its own errors, or the order to stop.

Such a loop may never send another request, so the connection's limits cannot end it. The watchdog
is a trace function (`sys.settrace`) for the lines of the program's own file.

Left out: a bare `except:` around another handler, because Python removes a trace function once it
has raised. The check's time limit stops such a loop.
"""

import sys
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from types import FrameType
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from _typeshed import TraceFunction

MAX_REPEATS = 200
"""A program that gets the same error this often, while the cluster stands still, is looping."""
NOTABLE_REPEATS = 10
"""An error that occurs this often is mentioned if the program has to be stopped."""


class StopProgram(BaseException):
    """Ends the program, even inside `except Exception`. Its text is the mistake, if any."""


@contextmanager
def tracing(function: TraceFunction | None) -> Iterator[None]:
    """Replace the trace function. The simulator runs with None, which is much faster."""
    previous = sys.gettrace()
    sys.settrace(function)
    try:
        yield
    finally:
        sys.settrace(previous)


def describe_error(error: BaseException, line: int) -> str:
    """Return an exception's type, line and message, with a sentence's final punctuation."""
    where = f" on line {line}" if line else ""
    text = f"{type(error).__name__}{where}: {error}".rstrip(".: ")
    return text if text.endswith("?") else f"{text}."


class Watchdog:
    """Follows the exceptions in one run of a program."""

    def __init__(
        self, path: str, step: Callable[[], int], expected: tuple[type[Exception], ...]
    ) -> None:
        """`step` returns the cluster's progress. A program may ignore the `expected` errors."""
        self._path = path
        self._step = step
        self._expected = (*expected, StopIteration, GeneratorExit)
        self._errors = Counter[str]()
        self._errors_by_step = Counter[tuple[str, int]]()
        self._stop: StopProgram | None = None

    def trace(self, frame: FrameType, event: str, argument: object) -> TraceFunction | None:
        """Count errors. After a stop, raise it again in the handler, which cannot catch it."""
        if frame.f_code.co_filename != self._path:
            return None
        if event == "exception" and isinstance(argument, tuple):
            self._record(argument[1], frame.f_lineno)
        elif event == "line" and self._stop:
            raise self._stop
        return self.trace

    def repeated_error(self) -> str:
        """Return a sentence about the error that the program kept catching, or ""."""
        for description, count in self._errors.most_common(1):
            if count >= NOTABLE_REPEATS:
                return f"It kept catching {description}"
        return ""

    def _record(self, error: BaseException, line: int) -> None:
        if isinstance(error, StopProgram):
            self._stop = error
        elif not isinstance(error, self._expected):
            description = describe_error(error, line)
            occurrence = description, self._step()
            self._errors[description] += 1
            self._errors_by_step[occurrence] += 1
            if self._errors_by_step[occurrence] >= MAX_REPEATS:
                self._stop = StopProgram("your program loops without sending a request.")
