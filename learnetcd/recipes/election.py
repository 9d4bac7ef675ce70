"""Leader election: one program in a group leads, and the others know which one it is.

    /elections/web   a     created at 41: a leads in term 41, as long as it refreshes the key
                           b and c wait until the key is gone
    /elections/web   c     created at 57: c leads in term 57

This recipe elects a leader among your own programs. It is unrelated to the leader that Raft elects
among the members of the etcd cluster.

**Naive**: the program that created the key leads until it is notified that the key is gone. A
leader that is partitioned from the cluster never receives that notification, and keeps leading at
the same time as its successor.

**The recipe**: a leader works only while it is sure that its key exists (`presence`), using its own
clock to stop before the key can expire. Since a clock alone can't guarantee this, the leader also
includes its term in every command, and receivers reject commands from older terms. The term serves
as a fencing token (see `lock`).

On v3, the election uses the same queue of keys as `etcdctl elect` (`wait_queue`).

To track which programs in the group are running, register them and keep a mirror (`discovery`).
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from learnetcd.client import AnyClient, v3
from learnetcd.recipes.lock import holding
from learnetcd.recipes.presence import Presence

TTL_S = 6


@asynccontextmanager
async def leading(
    client: v3.Client | AnyClient, group: str, name: str, ttl_s: int = TTL_S
) -> AsyncIterator[Presence]:
    """Become leader for the duration of the block. The yielded object's `token` is the term.

    The block must check `is_valid` before each action that only a leader may take.
    """
    async with holding(client, "/elections", group, name, ttl_s) as leadership:
        yield leadership
