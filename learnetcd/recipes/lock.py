"""Distributed locks, with fencing tokens that distinguish the current holder from earlier ones.

    a   creates /locks/db      holds the lock with fence 41 and a time to live of 6 s
    b   gets KeyExistsError          waits until the key is gone
    a   is paused for 10 s     (garbage collection, a closed laptop, a busy machine)
        the key expires        b creates it, and holds the lock with fence 57
    b   writes with fence 57   the storage accepts it and remembers 57
    a   wakes up and writes    with fence 41 < 57: the storage rejects

**Naive**: whoever holds the key writes. When `a` resumes in the middle of its work, it has no idea
that it was paused, and overwrites `b`'s data. A longer TTL doesn't solve this. Neither does
checking the clock before writing, because the pause can occur between the check and the write.

**The recipe**: the key's creation index increases with each new holder, so it can serve as a
fencing token. The holder includes it in every write, and the storage rejects any token lower than
the highest it has seen. The lock provides mutual exclusion, and the token protects the data when
mutual exclusion fails.

**Not guaranteed**: two programs may both believe that they hold the lock. No lock of this kind can
protect storage that is unable to compare tokens, as Jepsen showed for etcd's own locks in 2020.

On v3, the lock uses the same queue of keys as `etcdctl lock` (`wait_queue`). Like etcdctl's
`ETCD_LOCK_REV`, the token is then a revision at which the lock was held, so both rise together.

Source: M. Kleppmann, "How to do distributed locking" (2016), for fencing tokens.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from learnetcd.client import AnyClient, KeyExistsError, v3
from learnetcd.etcd.store_v2.path import clean
from learnetcd.recipes.coordinate import wait_until
from learnetcd.recipes.presence import Presence, unique_name
from learnetcd.recipes.wait_queue import first_in_queue

TTL_S = 6


class StaleTokenError(Exception):
    """The write was rejected because a later lock holder has already written."""


@asynccontextmanager
async def locked(
    client: v3.Client | AnyClient, name: str, owner: str, ttl_s: int = TTL_S
) -> AsyncIterator[Presence]:
    """Hold a lock for the duration of the block. The yielded `token` is the fencing token."""
    async with holding(client, "/locks", name, owner, ttl_s) as lock:
        yield lock


@asynccontextmanager
async def holding(
    client: v3.Client | AnyClient, v2_directory: str, name: str, owner: str, ttl_s: int
) -> AsyncIterator[Presence]:
    """Hold a name exclusively, as a lock or as the leader of an election."""
    if isinstance(client, v3.Files):  # it must exclude the programs that use v3 directly
        client = client.client
    if isinstance(client, v3.Client):
        async with first_in_queue(client, name, owner, ttl_s) as entry:
            yield entry
        return
    lock = Presence(client, f"{v2_directory}/{name}", unique_name(owner), ttl_s)
    await acquire(client, lock)
    async with lock.maintained_by(lock.keep_alive):
        yield lock


async def acquire(client: AnyClient, lock: Presence) -> None:
    """Create the lock's key, waiting for any current holder to release it.

    A partitioned member won't report the release, but the watch switches members after 10 s.
    """
    while True:
        try:
            return await lock.create()
        except KeyExistsError:
            await wait_until(client, lock.key, lambda mirror: clean(lock.key) not in mirror.files)


class Storage:
    """The resource that the lock protects: a value, and its last writer's fencing token."""

    def __init__(self) -> None:
        """Create empty storage."""
        self.value = ""
        self.fence = 0
        self.writes: list[tuple[int, str]] = []
        """Every accepted write, as a pair of fencing token and value."""

    def write(self, value: str, fence: int) -> None:
        """Write a value. Raise `StaleTokenError` if a later holder has already written."""
        if fence < self.fence:
            raise StaleTokenError(
                f"fencing token {fence} is stale: token {self.fence} has already written"
            )
        self.write_naively(value, fence)

    def write_naively(self, value: str, fence: int) -> None:
        """Write a value without checking the token."""
        self.value = value
        self.fence = fence
        self.writes.append((fence, value))
