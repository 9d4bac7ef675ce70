"""trio's worker threads, without threads.

A worker's function runs at once, to its end. Its task then waits out each fsync and each sleep
that the function called, and a power failure meanwhile finds the disk as it was in that call.
"""

from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from functools import partial
from typing import IO, Any, Self

import trio

from learnetcd.tiny_stepper.simulator.system.disk import current_disk
from learnetcd.tiny_stepper.simulator.system.files import open_anywhere

MAX_BLOCKING_SLEEP_S = 0.1
"""Outside a worker, a sleep of up to a heartbeat interval is harmless, and is skipped."""

fsync_delay: ContextVar[Callable[..., Awaitable[None]]] = ContextVar("fsync_delay")
"""Returns when the running member's next fsync may finish."""


class Blocked(BaseException):
    """Is raised in place of a call that would block."""


async def run_sync(function: Callable[..., Any], *arguments: object, **_options: object) -> Any:  # noqa: ANN401 (the function's result)
    """`trio.to_thread.run_sync`. Like a thread, it cannot be cancelled once it has begun."""
    await trio.lowlevel.checkpoint_if_cancelled()
    disk = current_disk.get()
    earlier = len(disk.waits)
    disk.is_in_worker = True
    try:
        return function(*arguments)
    finally:
        disk.is_in_worker = False
        with trio.CancelScope(shield=True):
            for wait in disk.waits[earlier:]:
                if wait.node:
                    await fsync_delay.get()(is_directory=isinstance(wait.node.contents, dict))
                    wait.node.sync(wait.instant)
                else:
                    await trio.sleep(wait.seconds)
                disk.waits.remove(wait)


def sleep(seconds: float) -> None:
    """`time.sleep`. While a member starts, there is no other task to block."""
    disk = current_disk.get(None)
    if disk is None or disk.is_starting:
        return
    if disk.is_in_worker:
        disk.wait(seconds=seconds)
    elif seconds > MAX_BLOCKING_SLEEP_S:
        raise Blocked


async def open_async_file(*arguments: Any, **options: Any) -> AsyncFile:  # noqa: ANN401 (as `open`)
    """`trio.open_file`."""
    return AsyncFile(await run_sync(partial(open_anywhere, *arguments, **options)))


class AsyncFile:
    """A file whose methods run in a worker, as from `trio.wrap_file`."""

    def __init__(self, file: IO[Any]) -> None:
        self.wrapped = file

    def __getattr__(self, name: str) -> object:
        value = getattr(self.wrapped, "close" if name == "aclose" else name)
        return partial(run_sync, value) if callable(value) and name != "fileno" else value

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.wrapped.close()
