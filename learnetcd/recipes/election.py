"""Elections: one program of a group leads, and all others know which one.

    /elections/web   a     created at 41: a leads in term 41, as long as it refreshes the key
                           b and c wait until the key is gone
    /elections/web   c     created at 57: c leads in term 57

This is the leader of your programs. It has nothing to do with the leader of the etcd cluster, which
Raft elects among the members.

**Naive**: the program that created the key leads until it hears that the key is gone. A leader that
is cut off from the cluster hears nothing: it goes on leading, together with its successor.

**The recipe**: a leader acts only while it is sure that its key exists (`presence`): by its own
clock it stops before the key can expire. A clock is no proof, so the leader also sends its term
with each order, and the receiver refuses an order of an older term, as a storage does (`lock`).

With a `v3.Client`, the election is the queue of keys that `etcdctl elect` uses (`place`).

To know which programs of the group are running, register them and keep a mirror (`discovery`).
"""

from __future__ import annotations

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from learnetcd.client import AnyClient, v3
from learnetcd.recipes.lock import acquire
from learnetcd.recipes.place import first_in_queue
from learnetcd.recipes.presence import Presence, only_one

TTL_S = 6


@asynccontextmanager
async def leading(
    client: v3.Client | AnyClient, group: str, name: str, ttl_s: int = TTL_S
) -> AsyncIterator[Presence]:
    """Wait until this program leads, and lead while the block runs; its `index` is the term.

    The block must check `is_sure` before each action that only a leader may take.
    """
    if isinstance(client, v3.Client):
        async with first_in_queue(client, group, name, ttl_s) as place:
            yield place
        return
    leadership = Presence(client, f"/elections/{group}", only_one(name), ttl_s)
    await acquire(client, leadership)
    async with leadership.beside(leadership.keep):
        yield leadership
