"""The cluster thread: runs a held cluster in its own thread, callable from any other.

    thread = ClusterThread(cluster)
    thread.call(cluster.start, 1)         waits for the result, and returns it
    thread.close()

All members run in that thread, in a single `trio.run`. The TUI, a notebook or a test calls `call`
from its own thread and blocks until it returns.

A member's failure does not affect the others, and `MemberSlot.failure` records the reason. If the
thread itself dies because of a bug, every later call raises an error instead of blocking forever.
"""

import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Protocol

import trio

from learnetcd.errors import UserError
from learnetcd.util.platforms import raise_file_limit


class Runnable(Protocol):
    """What runs in the thread."""

    async def run(self, task_status: trio.TaskStatus[None]) -> None:
        """Run until cancelled; report when it has started."""


JOIN_TIMEOUT_S = 10


class ClusterThread:
    """A thread that runs a cluster."""

    def __init__(self, runnable: Runnable) -> None:
        """Start the thread. No member of a held cluster runs yet."""
        self._runnable = runnable
        self._began = threading.Event()
        self._failure: BaseException | None = None
        self._token: trio.lowlevel.TrioToken
        self._stop_requested: trio.Event
        # A thread that can't end must not keep the process from ending.
        self._thread = threading.Thread(target=self._run, name="members", daemon=True)
        raise_file_limit()
        self._thread.start()
        self._began.wait()

    def _run(self) -> None:
        try:
            trio.run(self._main)
        except BaseException as error:  # the next call reports it
            self._failure = error
        finally:
            self._began.set()

    async def _main(self) -> None:
        self._stop_requested = trio.Event()
        async with trio.open_nursery() as nursery:
            await nursery.start(self._runnable.run)
            self._token = trio.lowlevel.current_trio_token()
            self._began.set()
            await self._stop_requested.wait()
            nursery.cancel_scope.cancel()

    def call[Result](self, work: Callable[..., Awaitable[Result]], *arguments: object) -> Result:
        """Run this in the thread, and wait for its result."""
        if trio.lowlevel.in_trio_task() and threading.current_thread() is not self._thread:
            # trio refuses to block any event loop, but the members do not need the caller's.
            with ThreadPoolExecutor(1) as pool:
                return pool.submit(self.call, work, *arguments).result()
        if self._thread.is_alive():
            # Either exception means that the thread is ending.
            with suppress(trio.RunFinishedError, trio.Cancelled):
                return trio.from_thread.run(work, *arguments, trio_token=self._token)
        raise UserError(f"The members have stopped: {self._failure or 'they were closed'}.")

    def close(self) -> None:
        """Stop all members abruptly, as in a power failure, leaving their files in place."""
        if self._thread.is_alive():
            try:
                self._token.run_sync_soon(self._stop_requested.set)
            except trio.RunFinishedError:
                return
            self._thread.join(JOIN_TIMEOUT_S)
