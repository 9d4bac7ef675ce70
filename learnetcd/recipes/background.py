"""A background task whose failures reach the caller as plain exceptions."""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager

import trio


@asynccontextmanager
async def in_background(work: Callable[[], Awaitable[None]]) -> AsyncIterator[None]:
    """Run `work` in a background task for the duration of the block.

    Exceptions from the block propagate unchanged. A bare nursery would wrap them in an exception
    group, which the caller's `except KeyError` would not catch. If `work` fails, the block is
    cancelled and that exception is raised.
    """
    block_error: BaseException | None = None
    failure: BaseException | None = None
    try:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(work)
            try:
                yield
            except BaseException as error:
                block_error = error
                raise
            nursery.cancel_scope.cancel()
    except BaseExceptionGroup as group:
        failure = block_error
        # A cancelled block is not the cause: a failure of `work` may have cancelled it.
        if block_error is None or isinstance(block_error, trio.Cancelled):
            _, failures = group.split(trio.Cancelled)
            failure = (failures or group).exceptions[0]
    if failure is not None:
        raise failure  # outside the handler, so that Python does not chain the group to it
