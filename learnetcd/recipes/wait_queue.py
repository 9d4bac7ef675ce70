"""A place in the wait queue that etcd's own v3 locks and elections are built on.

    db/7a    created at revision 5    holds the lock `db`
    db/7b    created at revision 6    watches db/7a, and waits until it is deleted
    db/7c    created at revision 8    watches db/7b

Each key is named after its owner's lease, and the oldest key wins. `etcdctl lock`, `etcdctl elect`
and etcd's client libraries follow the same rule, so all of them exclude each other. Waiters are
served in order, and a release wakes only the next one.

Source: etcd 3.4 clientv3/concurrency (mutex.go, election.go).
"""

from __future__ import annotations

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing, suppress
from typing import Self

import trio

from learnetcd.client import ClusterUnreachableError, HistoryCompactedError, OutcomeUnknownError, v3
from learnetcd.client.renewal import RETRY_DELAY_S, now
from learnetcd.recipes.presence import Presence, check_ttl

RECHECK_INTERVAL_S = 3.0
"""How often a waiter rereads the queue, in case its member is frozen and sends no events."""


@asynccontextmanager
async def first_in_queue(
    etcd: v3.Client, name: str, value: str, ttl_s: int
) -> AsyncIterator[WaitQueueEntry]:
    """Wait to reach the head of a queue, and stay there for the duration of the block."""
    check_ttl(name, ttl_s)
    while True:  # start over if the lease expires while waiting
        entry = await WaitQueueEntry.with_new_lease(etcd, name, value, ttl_s)
        async with entry.maintained_by(entry.keep_alive):
            if await entry.wait_to_be_first():
                yield entry
                return


class WaitQueueEntry(Presence):
    """A key in a wait queue. Its lease is kept alive even before the key is created."""

    def __init__(self, etcd: v3.Client, name: str, value: str, lease: v3.Lease) -> None:
        """Prepare a key for this lease, without creating it yet."""
        super().__init__(v3.Files(etcd), f"{name}/{lease.id:x}", value, lease.ttl_s)
        self.lease = lease
        self._etcd = etcd
        self._prefix = f"{name}/"

    @classmethod
    async def with_new_lease(cls, etcd: v3.Client, name: str, value: str, ttl_s: int) -> Self:
        """Get a lease for a new place."""
        requested_at = now()
        entry = cls(etcd, name, value, await etcd.grant(ttl_s))
        entry._renewal.begin(requested_at)
        return entry

    async def create(self) -> None:
        """Create the key if it does not exist yet.

        Raise `LeaseNotFoundError` if the lease is gone.
        """
        create = v3.put(self.key, self.value, lease=self.lease)
        result = await self._etcd.txn(
            when=[v3.Key(self.key).version == 0], then=[create], otherwise=[v3.get(self.key)]
        )
        if result:
            self.index = result.revision
        else:  # an earlier attempt has created it
            existing = result.results[0].pairs[0]
            self.index = existing.create_revision

    async def wait_to_be_first(self) -> bool:
        """Join the queue and wait until this key is the oldest. Return False if it expires."""
        while True:
            try:
                if not self.index:
                    await self.create()
                queue = await self._etcd.get(self._prefix, prefix=True, order_by="create_revision")
            except v3.LeaseNotFoundError:
                return False
            except OutcomeUnknownError, ClusterUnreachableError:
                await trio.sleep(RETRY_DELAY_S)
                continue
            keys = [pair.key for pair in queue]
            if self.key not in keys or self._renewal.has_ended:
                return False
            if position := keys.index(self.key):
                await self._wait_for_change(keys[position - 1], queue.revision)
            elif self.is_valid:
                # Not `index`: a waiter's key can be older than its predecessor's token.
                self.token = queue.revision
                return True
            else:  # after an outage: the next renewal shows whether the lease has survived it
                await trio.sleep(RETRY_DELAY_S)

    async def _wait_for_change(self, key: str, revision: int) -> None:
        with (
            closing(self._etcd.watch(key, after=revision)) as changes,
            trio.move_on_after(RECHECK_INTERVAL_S),
            suppress(HistoryCompactedError, OutcomeUnknownError, ClusterUnreachableError),
        ):
            await anext(changes)

    async def _extend_ttl(self) -> int:
        try:
            ttl_s = await self.lease.renew()
        except v3.LeaseNotFoundError:
            return 0
        if self.index:  # the lease lives on if an operator deletes the key to break the lock
            pair = (await self._etcd.get(self.key)).pair
            if pair is None or pair.create_revision != self.index:
                return 0
        return ttl_s

    async def _remove(self) -> None:
        await self.lease.revoke()
