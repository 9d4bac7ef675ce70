"""Coordination: wait for a condition that may already be true.

    barrier     three parties each write "1" to /barriers/start/NAME, and proceed once all have;
                in the next round they write "2"
    condition   wait until /config/mode is "on"

**Naive**: the program reads the key and, if the condition is false, waits for the next change. If
the change occurs between the read and the watch, the program waits forever for something that has
already happened.

**The recipe**: the program uses a mirror, which reads the key and then watches from the index of
that read. After each change, it evaluates the condition against the current state rather than the
event. It then makes no difference whether the condition became true after one change, after ten, or
before the first read.

**Not guaranteed**: the condition may be false again by the time the program continues.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable
from contextlib import suppress

from learnetcd.client import (
    AnyClient,
    CompareFailedError,
    KeyExistsError,
    KeyNotFoundError,
    Mirror,
    Node,
)
from learnetcd.client.failover import retry_through_outage
from learnetcd.recipes.presence import in_background


async def wait_until(
    client: AnyClient, directory: str, predicate: Callable[[Mirror], bool]
) -> Mirror:
    """Wait until `predicate` holds for a mirror of a directory or a single file."""
    mirror = await Mirror.of(client, directory)
    async with in_background(mirror.follow):
        while not predicate(mirror):
            await mirror.changed()
    return mirror


async def wait_until_naively(
    client: AnyClient, key: str, value: str, meanwhile: Callable[[], Awaitable[None]]
) -> None:
    """Wait until a key has this value. This misses changes between the read and the watch."""
    while True:
        try:
            if (await client.get(key)).node.value == value:
                return
        except KeyNotFoundError:
            pass
        await meanwhile()  # neither the read nor the watch sees a change at this moment
        await anext(client.watch(key, after=await client.now()))


async def wait_at_barrier(client: AnyClient, barrier: str, name: str, parties: int) -> None:
    """Wait at a barrier until all parties have arrived. The barrier is reusable.

    Each party records how many times it has arrived. These keys are never deleted, because a slow
    party must still be able to see that everyone arrived, even after the others have reached the
    next round.
    """
    directory = f"/barriers/{barrier}"
    files, _ = await client.files(directory, quorum=True)
    generation = completed_rounds(files, parties) + 1

    def is_complete(mirror: Mirror) -> bool:
        return completed_rounds(mirror.files.values(), parties) >= generation

    # From here on, an error would leave the caller unable to tell whether it has arrived. If it
    # called again, it might wait alone in the next round.
    await retry_through_outage(lambda: _arrive(client, f"{directory}/{name}", generation))
    await retry_through_outage(lambda: wait_until(client, directory, is_complete))


async def _arrive(client: AnyClient, key: str, generation: int) -> None:
    """Record an arrival. The writes are conditional, so a delayed one cannot undo a later round."""
    with suppress(KeyExistsError):
        await client.create(key, str(generation))
        return
    while True:
        file = (await client.get(key, quorum=True)).node
        if _count_arrivals(file) >= generation:
            return
        with suppress(CompareFailedError):
            await client.swap(key, str(generation), index=file.modified_index)
            return


def completed_rounds(files: Iterable[Node], parties: int) -> int:
    """Count how many times at least `parties` parties have arrived."""
    arrivals = sorted(map(_count_arrivals, files), reverse=True)
    return arrivals[parties - 1] if len(arrivals) >= parties else 0


def _count_arrivals(file: Node) -> int:
    if file.value and file.value.isdecimal():
        return int(file.value)
    return 1  # earlier versions write "here"
