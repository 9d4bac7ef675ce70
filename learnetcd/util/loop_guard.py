"""The guard against endless loops in a student's code.

    with LoopGuard([path], limit=100_000):
        student.tick()                        raises `EndlessLoop` within the loop

It counts iterations and calls, so it stops at the same place on every machine, in any thread and in
a browser, however long a debugger pauses. It needs no trace function, which a debugger or the
recording of a call may be using. `blame` then finds the loop to quote.

Left out: a call that takes forever outside those files, such as `sum(itertools.count())`.
"""

import atexit
import sys
from collections.abc import Callable, Iterable
from pathlib import Path
from threading import get_ident
from time import process_time
from types import CodeType

from learnetcd.util.blame import EndlessLoop

TOOL = 4
"""An ID of `sys.monitoring` that is not reserved for debuggers, coverage or profilers."""
CALLS_PER_ITERATION = 4
"""A loop in C, such as that of `filter`, shows only in its calls. Right code makes many too."""

_guards: dict[int, tuple[LoopGuard, ...]] = {}
"""Those that each thread has entered, innermost first."""
_ignored_files: dict[str, None] = {}
"""Their loops have run without a guard, so Python no longer reports them. That costs no time."""


class LoopGuard:
    """Limits the iterations that one thread runs in some files or folders."""

    def __init__(self, paths: Iterable[str | Path], limit: int, grace_s: float = 0) -> None:
        """Where no limit is safe for correct code, a loop may go on for `grace_s` of CPU time."""
        self.paths = tuple(map(str, paths))
        self.limit, self.grace_s = limit, grace_s
        self.progress: Callable[[], object] = lambda: None
        """The time of grace starts again whenever this returns something new."""
        self.on_line: Callable[[str, int], None] | None = None
        """It gets the file and the number of each line that begins. Other files cost no time."""
        self.is_paused = False
        self._checked_files: list[str] = []
        self.renew()
        if sys.monitoring.get_tool(TOOL) is None:
            sys.monitoring.use_tool_id(TOOL, "learnetcd")
            events = sys.monitoring.events
            sys.monitoring.register_callback(TOOL, events.JUMP, _on_event)
            sys.monitoring.register_callback(TOOL, events.PY_START, _on_event)
            sys.monitoring.register_callback(TOOL, events.LINE, _on_line)
            sys.monitoring.set_events(TOOL, events.JUMP | events.PY_START)
            atexit.register(sys.monitoring.set_events, TOOL, 0)  # this module is then torn down

    def __enter__(self) -> None:
        self.renew()
        _guards[get_ident()] = self, *_guards.get(get_ident(), ())
        if (files := list(_ignored_files)) != self._checked_files:
            self._checked_files = files
            if any(file.startswith(self.paths) for file in files):
                self._checked_files = []
                _ignored_files.clear()
                sys.monitoring.restart_events()

    def __exit__(self, *_: object) -> None:
        if outer := _guards.pop(get_ident())[1:]:
            _guards[get_ident()] = outer

    def renew(self) -> None:
        """Allow another `limit` iterations."""
        self._iterations = self._calls = 0
        self._stalled: tuple[object, float] | None = None

    def count(self) -> None:
        """Count one iteration."""
        if self.is_paused:
            return
        self._iterations += 1
        if self._iterations > self.limit:
            self._iterations = 0
            if not (self.grace_s and self._has_grace()):
                raise EndlessLoop

    def count_call(self) -> None:
        """Count one call of a function."""
        self._calls += 1
        if self._calls % CALLS_PER_ITERATION == 0:
            self.count()

    def _has_grace(self) -> bool:
        position = self.progress()
        if self._stalled is None or position != self._stalled[0]:
            self._stalled = position, process_time()
        return process_time() < self._stalled[1] + self.grace_s


def _on_event(code: CodeType, source: int, target: int | None = None) -> object:
    """Each iteration of a loop or a comprehension ends with a jump back. A call has no target."""
    if target is not None and target > source:
        return sys.monitoring.DISABLE
    file = code.co_filename
    for guard in _guards.get(get_ident(), ()):
        if file.startswith(guard.paths):
            if target is None:
                if guard.on_line:
                    sys.monitoring.set_local_events(TOOL, code, sys.monitoring.events.LINE)
                guard.count_call()
            else:
                guard.count()
            return None
    if any(file.startswith(guard.paths) for guards in list(_guards.values()) for guard in guards):
        return None  # another thread needs it
    _ignored_files[file] = None
    return sys.monitoring.DISABLE


def _on_line(code: CodeType, line: int) -> None:
    for guard in _guards.get(get_ident(), ()):
        if guard.on_line and not guard.is_paused:
            guard.on_line(code.co_filename, line)
