"""The guard against endless loops in a student's code.

    with LoopGuard([path], limit=100_000):
        student.tick()                        raises `EndlessLoop` within the loop

It counts iterations, so it stops at the same place on every machine, in any thread and in a
browser, however long a debugger pauses. It needs no trace function, which a debugger or the
recording of a call may be using. `blame` then finds the loop to quote.

Left out: a call that never returns by itself, such as `sum(itertools.count())`.
"""

import sys
import threading
from collections.abc import Callable, Iterable
from pathlib import Path
from types import CodeType

from learnetcd.util.blame import EndlessLoop

TOOL = 4
"""An ID of `sys.monitoring` that is not reserved for debuggers, coverage or profilers."""

_guarded_paths: set[str] = set()
"""Those of every guard so far. All other code runs at full speed."""


class _Thread(threading.local):
    guards: tuple[LoopGuard, ...] = ()


_thread = _Thread()


class LoopGuard:
    """Limits the iterations that one thread runs in some files or folders."""

    def __init__(
        self, paths: Iterable[str | Path], limit: int, progress: Callable[[], object] = lambda: None
    ) -> None:
        """Each time that `progress` returns something new, the code gets another `limit`."""
        self.paths = tuple(map(str, paths))
        self.limit = limit
        self._progress = progress
        self.renew()
        _monitor(self.paths)

    def __enter__(self) -> None:
        self.renew()
        _thread.guards += (self,)

    def __exit__(self, *_: object) -> None:
        _thread.guards = _thread.guards[:-1]

    def renew(self) -> None:
        """Allow another `limit` iterations."""
        self._iterations = 0
        self._position: object = None

    def count(self) -> None:
        """Count one iteration."""
        self._iterations += 1
        if self._iterations > self.limit:
            previous, self._position = self._position, self._progress()
            self._iterations = 0
            if self._position == previous:
                raise EndlessLoop


def _monitor(paths: tuple[str, ...]) -> None:
    monitoring = sys.monitoring
    if monitoring.get_tool(TOOL) is None:
        monitoring.use_tool_id(TOOL, "learnetcd")
        monitoring.register_callback(TOOL, monitoring.events.JUMP, _on_jump)
        monitoring.set_events(TOOL, monitoring.events.JUMP)
    if not _guarded_paths.issuperset(paths):
        _guarded_paths.update(paths)
        monitoring.restart_events()  # their loops may have run already, as any other code


def _on_jump(code: CodeType, source: int, target: int) -> object:
    """Each iteration of a loop or a comprehension ends with a jump backward."""
    if target > source:
        return sys.monitoring.DISABLE
    for guard in reversed(_thread.guards):
        if code.co_filename.startswith(guard.paths):
            guard.count()
            return None
    return None if code.co_filename.startswith(tuple(_guarded_paths)) else sys.monitoring.DISABLE
