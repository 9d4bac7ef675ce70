"""`breakpoint()` in a copy, during a check of many runs.

The runs skip it. After the verdict, one of them is repeated, and only that one stops.
"""

from collections.abc import Callable
from contextlib import suppress
from types import FrameType

from learnetcd.util.debuggers import handling_breakpoints

Rerun = tuple[str, Callable[[], object]]
"""The option that selects a run, and a function that repeats it."""


class Breakpoints:
    """Remembers the first and the latest run of a check, if they reach a breakpoint."""

    def __init__(self) -> None:
        self._first: Rerun | None = None
        self._latest: Rerun | None = None

    def skip[Result](self, option: str, run: Callable[[], Result]) -> Result:
        """Perform a run without stopping."""

        def remember(_frame: FrameType) -> None:
            self._latest = option, run
            self._first = self._first or self._latest

        self._latest = None
        with handling_breakpoints(remember):
            return run()

    def stop(self, *, has_failed: bool) -> None:
        """Repeat the run that failed, or else the first one that reached a breakpoint."""
        failing = self._latest if has_failed else None
        if rerun := failing or self._first:
            option, run = rerun
            which = "the failing run" if failing else "the first run that reaches your breakpoint"
            print(f"\nDebugging {which} ({option}).")
            print("Type `c` to continue, or `q` to quit.", flush=True)
            with suppress(Exception, SystemExit):  # quitting, or an error that is in the verdict
                run()
