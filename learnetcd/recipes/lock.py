"""Locks: one holder at a time, and a number that tells an old holder from a new one.

    a   creates /locks/db      holds the lock with fence 41 and a time to live of 6 s
    b   gets KeyTaken          waits until the key is gone
    a   is paused for 10 s     (garbage collection, a closed laptop, a busy machine)
        the key expires        b creates it, and holds the lock with fence 57
    b   writes with fence 57   the storage accepts it and remembers 57
    a   wakes up and writes    with fence 41 < 57: the storage refuses

**Naive**: the holder of the key writes. When `a` wakes up in the middle of its work, it does not
know that it was paused, and overwrites what `b` wrote. A longer time to live does not help. A look
at the clock before the write does not help either: the pause may come between the look and the
write.

**The recipe**: the index at which the key was created is a fencing token: it is higher for each new
holder. The holder sends it with every write, and the storage refuses a write with a lower token
than it has seen. The lock keeps the holders apart; the token protects the data when that fails.

**Not guaranteed**: two programs may believe at the same time that they hold the lock. If the
storage can't compare tokens, no lock of this kind protects it. (Jepsen showed this for etcd's own
locks in 2020.)

With a `v3.Client`, the lock is the queue of keys that `etcdctl lock` uses (`place`), and the token
is the revision at which the holder's key was created.

Source: M. Kleppmann, "How to do distributed locking" (2016), for the fence.
"""

from __future__ import annotations

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from learnetcd.client import AnyClient, KeyTaken, v3
from learnetcd.recipes.coordinate import until
from learnetcd.recipes.place import first_in_queue
from learnetcd.recipes.presence import Presence, only_one

TTL_S = 6


class TooOld(Exception):
    """A later holder of the lock has written already."""


@asynccontextmanager
async def locked(
    client: v3.Client | AnyClient, name: str, owner: str, ttl_s: int = TTL_S
) -> AsyncIterator[Presence]:
    """Wait for a lock, and hold it while the block runs; its `index` is the fencing token."""
    if isinstance(client, v3.Client):
        async with first_in_queue(client, name, owner, ttl_s) as place:
            yield place
        return
    lock = Presence(client, f"/locks/{name}", only_one(owner), ttl_s)
    await acquire(client, lock)
    async with lock.beside(lock.keep):
        yield lock


async def acquire(client: AnyClient, lock: Presence) -> None:
    """Create the key as soon as it is free.

    A member that is cut off does not report that; after 10 s the watch asks the next member.
    """
    while True:
        try:
            return await lock.begin()
        except KeyTaken:
            await until(client, lock.key, lambda mirror: not mirror.files)


class Storage:
    """What the lock protects: a value, and the fencing token of its last writer."""

    def __init__(self) -> None:
        """Start empty."""
        self.value = ""
        self.fence = 0
        self.writes: list[tuple[int, str]] = []
        """All writes: the fencing token and the value."""

    def write(self, value: str, fence: int) -> None:
        """Write a value; `TooOld` if a later holder has written already."""
        if fence < self.fence:
            raise TooOld(f"fence {fence} is lower than {self.fence}, which has written already")
        self.write_naively(value, fence)

    def write_naively(self, value: str, fence: int) -> None:
        """Write a value without a look at the token."""
        self.value, self.fence = value, fence
        self.writes.append((fence, value))
