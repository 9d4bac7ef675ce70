"""A place in the wait queue that etcd's own v3 locks and elections are built on.

    db/7a    created at revision 5    holds the lock `db`
    db/7b    created at revision 6    watches db/7a, and waits until it is deleted
    db/7c    created at revision 8    watches db/7b

Each key is named after its owner's lease, and the oldest key wins. `etcdctl lock`, `etcdctl elect`
and etcd's client libraries follow the same rule, so all of them exclude each other. Waiters are
served in order, and a release wakes only the next one.

Source: etcd 3.4 clientv3/concurrency (mutex.go, election.go).
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing, suppress
from functools import partial

import trio

from learnetcd.client import ClusterUnreachableError, HistoryCompactedError, OutcomeUnknownError, v3
from learnetcd.client.failover import retry_through_outage
from learnetcd.client.renewal import RETRY_DELAY_S
from learnetcd.recipes.session import Session

RECHECK_INTERVAL_S = 3.0
"""How often a waiter rereads the queue, in case its member is frozen and sends no events."""


@asynccontextmanager
async def first_in_queue(
    etcd: v3.Client, name: str, value: str, ttl_s: int
) -> AsyncIterator[Session]:
    """Wait to reach the head of a queue, and stay there for the duration of the block."""
    while True:  # start over if the lease expires while waiting
        session = await Session.open(etcd, name, value, ttl_s)
        async with session.maintained_by(session.keep_alive):
            with suppress(v3.LeaseNotFoundError):
                await retry_through_outage(session.create)
            if await retry_through_outage(partial(wait_for_turn, etcd, name, session)):
                yield session
                return


async def wait_for_turn(etcd: v3.Client, name: str, session: Session) -> bool:
    """Wait until the session's key is the oldest. Return False if it is gone."""
    while True:
        queue = await etcd.get(f"{name}/", prefix=True, order_by="create_revision")
        keys = [pair.key for pair in queue]
        if session.key not in keys or session.has_ended:
            return False
        if position := keys.index(session.key):
            await wait_for_change(etcd, keys[position - 1], queue.revision)
        elif session.is_valid:
            # Not the key's revision: a waiter's key can be older than its predecessor's token.
            session.token = queue.revision
            return True
        else:  # after an outage: the next renewal shows whether the lease has survived it
            await trio.sleep(RETRY_DELAY_S)


async def wait_for_change(etcd: v3.Client, key: str, revision: int) -> None:
    """Wait until a key changes, but no longer than until the next check of the queue."""
    with (
        closing(etcd.watch(key, after=revision)) as changes,
        trio.move_on_after(RECHECK_INTERVAL_S),
        suppress(HistoryCompactedError, OutcomeUnknownError, ClusterUnreachableError),
    ):
        await anext(changes)
