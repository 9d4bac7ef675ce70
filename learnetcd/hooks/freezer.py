"""Pausing a process: as after SIGSTOP, its tasks still become runnable, but none is run.

The clock goes on, so every deadline that passes meanwhile takes effect when the process resumes.
"""

from collections import deque
from collections.abc import Callable

import trio
from trio._core._run import GLOBAL_RUN_CONTEXT
from trio.lowlevel import Task


class Freezer(trio.abc.Instrument):
    """Keeps some tasks out of trio's run queue."""

    def __init__(self, is_frozen: Callable[[Task], bool]) -> None:
        """Freeze some tasks. One that is running, or is about to, stops at its next `await`."""
        self._is_frozen = is_frozen
        self._runnable: list[Task] = []
        # trio has no public way to suspend a task, but an instrument sees each one that it queues.
        self._run_queue: deque[Task] = GLOBAL_RUN_CONTEXT.runner.runq
        for task in list(self._run_queue):
            self.task_scheduled(task)
        trio.lowlevel.add_instrument(self)

    def task_scheduled(self, task: Task) -> None:
        """Set the task aside, if it is frozen and no other freezer has done so."""
        if self._is_frozen(task) and task in self._run_queue:
            self._run_queue.remove(task)
            self._runnable.append(task)

    def thaw(self) -> None:
        """Let the tasks run again."""
        trio.lowlevel.remove_instrument(self)
        self._run_queue.extend(self._runnable)
