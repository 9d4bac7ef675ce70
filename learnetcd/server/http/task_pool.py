"""The task pool: a task that has answered one call waits for the next.

    call 1 ---> a new task ------ answers, then waits --+
    call 3 ---> the same task <-------------------------+
    call 5 ---> a new task, if the first is still busy

To start and end a task with its cancel scope takes a tenth of the time of a short call of gRPC. To
wake a waiting task takes far less.

A scope that was cancelled stays so. So the task of a cancelled call ends with that call.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from math import inf
from typing import TypeAlias

import trio
from trio.lowlevel import Abort, Task

Job: TypeAlias = Callable[[], Awaitable[None]]

MOST_IDLE = 64
"""So many tasks wait for a job. After a rush of calls, the others end."""


class TaskPool:
    """Runs jobs side by side, as a nursery does."""

    def __init__(self, nursery: trio.Nursery) -> None:
        """The tasks run in this nursery, until it is cancelled."""
        self._nursery = nursery
        self._idle: dict[Task, trio.CancelScope] = {}
        """The tasks that wait for a job, each with its scope."""
        self._jobs: dict[trio.CancelScope, Job] = {}
        """Jobs that have not begun, by the scope of their task."""

    def start_soon(self, job: Job, timeout_s: float = inf) -> trio.CancelScope:
        """Give a job to a task. The scope cancels this job; after its end, it is the next job's."""
        if self._idle:
            task, scope = self._idle.popitem()
            trio.lowlevel.reschedule(task)
        else:
            scope = trio.CancelScope()
            self._nursery.start_soon(self._work, scope)
        self._jobs[scope] = job
        if timeout_s != inf:
            scope.deadline = trio.current_time() + timeout_s
        return scope

    async def _work(self, scope: trio.CancelScope) -> None:
        """Do one job after the other."""
        task = trio.lowlevel.current_task()

        def leave(_: object) -> Abort:
            """The nursery is cancelled while the task is idle."""
            del self._idle[task]
            return Abort.SUCCEEDED

        with scope:
            while True:
                await self._jobs.pop(scope)()
                if scope.cancel_called or len(self._idle) >= MOST_IDLE:
                    return
                if scope.deadline != inf:
                    scope.deadline = inf
                self._idle[task] = scope
                await trio.lowlevel.wait_task_rescheduled(leave)
