"""The task pool: reuses a task that has finished one call for the next.

    call 1 ---> a new task ------ answers, then waits --+
    call 3 ---> the same task <-------------------------+
    call 5 ---> a new task, if the first is still busy

Starting and ending a task and its cancel scope would take about a quarter of the time of a short
gRPC call. Waking an idle task is much cheaper.

A cancelled scope cannot be reset, so the task of a cancelled call exits with that call.
"""

from collections.abc import Awaitable, Callable
from math import inf
from typing import TypeAlias

import trio
from trio.lowlevel import Abort, Task

Job: TypeAlias = Callable[[], Awaitable[None]]

MAX_IDLE = 64
"""The maximum number of idle tasks. After a burst of calls, the rest exit."""


class TaskPool:
    """Runs jobs concurrently, like a nursery."""

    def __init__(self, nursery: trio.Nursery) -> None:
        """The tasks run in this nursery, until it is cancelled."""
        self._nursery = nursery
        self._idle: dict[Task, trio.CancelScope] = {}
        """The tasks that wait for a job, each with its scope."""
        self._jobs: dict[trio.CancelScope, Job] = {}
        """Jobs that have not begun, by the scope of their task."""

    def start_soon(self, job: Job, timeout_s: float = inf) -> trio.CancelScope:
        """Start a job and return its cancel scope, which is reused once the job finishes."""
        if self._idle:
            task, scope = self._idle.popitem()
            trio.lowlevel.reschedule(task)
        else:
            scope = trio.CancelScope()
            self._nursery.start_soon(self._run_worker, scope)
        self._jobs[scope] = job
        if timeout_s != inf:
            scope.deadline = trio.current_time() + timeout_s
        return scope

    async def _run_worker(self, scope: trio.CancelScope) -> None:
        """Run jobs one at a time."""
        task = trio.lowlevel.current_task()

        def on_cancel(_: object) -> Abort:
            """The nursery is cancelled while the task is idle."""
            del self._idle[task]
            return Abort.SUCCEEDED

        with scope:
            while True:
                await self._jobs.pop(scope)()  # no variable, which would keep the job alive
                if scope.cancel_called or len(self._idle) >= MAX_IDLE:
                    return
                if scope.deadline != inf:
                    scope.deadline = inf
                self._idle[task] = scope
                await trio.lowlevel.wait_task_rescheduled(on_cancel)
