"""A progress line for commands that take long, shown only on a terminal.

    for chapter in with_progress("Linting", chapters): ...  Linting: 3 of 20
    with show_elapsed("Building the pages"): ...            Building the pages: 12 s

It is omitted when output goes to a file or a pipe.

A long loop that an interactive view may run calls `checkpoint` instead, which lets that view show
its progress and cancel it.
"""

import sys
import threading
from collections.abc import Callable, Iterable, Iterator, Sized
from contextlib import contextmanager
from contextvars import ContextVar
from itertools import count

from learnetcd.errors import UserError

ERASE = "\x1b[K"
"""Clears the rest of the line."""


class CancelledError(UserError):
    """The user has cancelled the work at a checkpoint."""


listener: ContextVar[Callable[[str, int, int], None] | None] = ContextVar("listener", default=None)


def checkpoint(label: str, done: int = 0, total: int = 0) -> None:
    """Report progress where the work can safely stop. Cancelling raises `CancelledError`."""
    if report := listener.get():
        report(label, done, total)


class ProgressLine:
    """A terminal line that is redrawn twice per second."""

    def __init__(self) -> None:
        self._last_drawn = 0.0

    def show(self, elapsed: float, line: str) -> None:
        """Redraw the line, at most once every half second."""
        if elapsed - self._last_drawn > 0.5:
            self._last_drawn = elapsed
            draw(line)

    def end(self) -> None:
        """Remove the line."""
        if self._last_drawn:
            draw("")


def with_progress[Item](
    label: str, items: Iterable[Item], total: int | None = None
) -> Iterator[Item]:
    """Yield the items, showing how many are done. An iterator needs its `total`."""
    if total is None:
        assert isinstance(items, Sized), "an iterator has no length"
        total = len(items)
    try:
        draw(f"{label}: 0 of {total}")
        for done, item in enumerate(items, 1):
            yield item
            draw(f"{label}: {done} of {total}")
    finally:
        draw("")


@contextmanager
def show_elapsed(label: str | Callable[[], str]) -> Iterator[None]:
    """Show the elapsed time of work that can't be counted, once it has taken a second."""
    if not sys.stderr.isatty():
        yield
        return
    done = threading.Event()

    def tick() -> None:
        for seconds in count(1):
            if done.wait(1):
                return
            text = label() if callable(label) else label
            draw(f"{text}: {seconds} s")

    ticker = threading.Thread(target=tick, daemon=True)
    ticker.start()
    try:
        yield
    finally:
        done.set()
        ticker.join()
        draw("")


def draw(line: str) -> None:
    """Replace the terminal's current line."""
    if sys.stderr.isatty():
        print(f"\r{line}{ERASE}", end="", file=sys.stderr, flush=True)
