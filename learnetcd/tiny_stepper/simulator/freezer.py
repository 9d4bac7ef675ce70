"""Pausing a process: as after SIGSTOP, its tasks still become runnable, but none is run.

The clock goes on, so every deadline that passes meanwhile takes effect when the process resumes.
"""

from collections import deque

import trio
from trio._core._run import GLOBAL_RUN_CONTEXT
from trio.lowlevel import Task

from learnetcd.tiny_stepper.simulator.machine import Machine, current_machine


class Freezer(trio.abc.Instrument):
    """Keeps one machine's tasks out of trio's run queue."""

    def __init__(self, machine: Machine) -> None:
        """Freeze a machine, all of whose tasks are waiting."""
        self._machine = machine
        self._runnable: list[Task] = []
        # trio has no public way to suspend a task, but an instrument sees each one that it queues.
        self._run_queue: deque[Task] = GLOBAL_RUN_CONTEXT.runner.runq
        trio.lowlevel.add_instrument(self)

    def task_scheduled(self, task: Task) -> None:
        """Set the task aside, if it is the machine's."""
        if task.context.get(current_machine) is self._machine:
            self._run_queue.remove(task)
            self._runnable.append(task)

    def thaw(self) -> None:
        """Let the tasks run again."""
        trio.lowlevel.remove_instrument(self)
        self._run_queue.extend(self._runnable)
