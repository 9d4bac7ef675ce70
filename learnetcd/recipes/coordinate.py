"""Coordination: wait for a condition that may already be true.

    barrier     three parties each write "1 waiting" to /barriers/start/NAME, and once all
                have, they write "1" and proceed; the next round is "2"
    condition   wait until /config/mode is "on"

**Naive**: the program reads the key and, if the condition is false, waits for the next change. If
the change occurs between the read and the watch, the program waits forever for something that has
already happened.

**The recipe**: the program uses a mirror, which reads the key and then watches from the index of
that read. After each change, it evaluates the condition against the current state rather than the
event. It then makes no difference whether the condition became true after one change, after ten, or
before the first read. That read is linearizable, because a partitioned member may still show a
condition that has long been false.

**Not guaranteed**: the condition may be false again by the time the program continues. A party
that crashes at a barrier still counts as having arrived, whereas etcd's recipe ties it to a lease.
So does a cancelled party that cannot reach the cluster within 5 s. If either had just recorded that
it passed, its next call joins the next round.
"""

from collections.abc import Awaitable, Callable
from contextlib import suppress

import trio

from learnetcd.client import (
    AnyClient,
    ClientError,
    KeyNotFoundError,
    Mirror,
    OutcomeUnknownError,
)
from learnetcd.client.failover import retry_through_outage
from learnetcd.etcd.store_v2.path import clean
from learnetcd.recipes.arrivals import (
    LEFT,
    PASSED,
    WAITING,
    Arrival,
    completed_rounds,
    record_arrival,
    round_to_join,
)
from learnetcd.recipes.background import in_background

__all__ = ["completed_rounds", "wait_at_barrier", "wait_until", "wait_until_naively"]

LEAVE_TIMEOUT_S = 5


async def wait_until(
    client: AnyClient, directory: str, predicate: Callable[[Mirror], bool]
) -> Mirror:
    """Wait until `predicate` holds for a mirror of a directory or a single file."""
    mirror = Mirror(client, directory)
    while True:
        with suppress(OutcomeUnknownError):  # the cluster has no leader for now
            await mirror.read(quorum=True)
            break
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

    Each party records its latest round. These keys are never deleted, because a slow party must
    still be able to see that its round is complete, even after the others have reached the next.

    A party that is cancelled withdraws its arrival. When it calls again, or after a crash, it
    resumes its round, which the others may have passed in the meantime.
    """
    directory = f"/barriers/{barrier}"
    key = clean(f"{directory}/{name}")
    files, _ = await client.files(directory, quorum=True)
    generation = round_to_join(files, key, parties)

    def is_complete(mirror: Mirror) -> bool:
        return completed_rounds(mirror.files.values(), parties) >= generation

    async def record(state: str) -> None:
        await retry_through_outage(lambda: record_arrival(client, key, Arrival(generation, state)))

    try:
        await record(WAITING)
        await retry_through_outage(lambda: wait_until(client, directory, is_complete))
        await record(PASSED)
    except trio.Cancelled:
        with trio.move_on_after(LEAVE_TIMEOUT_S) as cleanup_scope, suppress(ClientError):
            cleanup_scope.shield = True
            await record(LEFT)
        raise
