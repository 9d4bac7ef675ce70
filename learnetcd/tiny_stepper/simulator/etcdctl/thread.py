"""Blocking code as a trio task.

This is like `trio.to_thread.run_sync` with `trio.from_thread.run`, except that trio's own thread
waits while the other one runs. They take turns, so a run stays deterministic.
"""

from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from queue import SimpleQueue
from threading import Thread
from typing import Any

import trio

type Action = Callable[[], Awaitable[object]]


class Killed(BaseException):
    """The task has been canceled, so the thread must unwind."""


class BlockingTask:
    """A thread, and the task that awaits things on its behalf."""

    def __init__(self) -> None:
        self._actions: SimpleQueue[tuple[Action, Future[Any]] | None] = SimpleQueue()
        self._interruptible = trio.CancelScope()
        self._is_killed = False

    async def run[Result](self, function: Callable[[], Result]) -> Result:
        """Call a function in the thread, and return its result."""
        result: Future[Result] = Future()

        def main() -> None:
            try:
                result.set_result(function())
            except BaseException as error:  # the task raises it again
                result.set_exception(error)
            self._actions.put(None)

        thread = Thread(target=main, name="etcdctl", daemon=True)
        thread.start()
        try:
            while item := self._actions.get():
                await self._perform(*item)
        finally:
            thread.join()
        return result.result()

    def wait_for[Result](self, action: Callable[[], Awaitable[Result]]) -> Result:
        """From the thread: let the task await something."""
        if self._is_killed:
            raise Killed
        result: Future[Result] = Future()
        self._actions.put((action, result))
        return result.result()

    def interrupt(self) -> None:
        """Raise `KeyboardInterrupt` where the thread waits."""
        self._interruptible.cancel()

    async def _perform(self, action: Action, result: Future[Any]) -> None:
        try:
            with trio.CancelScope() as self._interruptible:
                result.set_result(await action())
                return
            result.set_exception(KeyboardInterrupt())
        except Exception as error:  # the thread raises it again
            result.set_exception(error)
        except BaseException:
            self._is_killed = True
            result.set_exception(Killed())
            raise
