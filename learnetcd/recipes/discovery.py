"""Service discovery: services publish their addresses, and clients look them up.

    /services/web/a   10.0.0.1:80      6 s TTL, refreshed every 2 s by the service itself
    /services/web/b   10.0.0.2:80

**Naive**: the service writes its address once. If it dies, the address stays in the list forever.

**The recipe**: the service stores its address in a key with a time to live (TTL), and keeps
refreshing it (`presence`). The key expires after a crash, and is deleted on a clean shutdown.
Clients keep a mirror of the list, which tracks every change.

**Not guaranteed**: a listed service was alive a few seconds ago but may have died since, so callers
must handle failed calls. Because only the leader expires keys, a member that is partitioned from
the cluster keeps listing dead services. A mirror switches to another member after 10 s without an
event. If you need the current list, use a linearizable read (`client.files(..., quorum=True)`),
which a partitioned member cannot serve.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from learnetcd.client import AnyClient, Mirror
from learnetcd.client.failover import retry_through_outage
from learnetcd.recipes.presence import Presence

TTL_S = 6


def service(name: str) -> str:
    """Return the directory that lists the instances of a service."""
    return f"/services/{name}"


@asynccontextmanager
async def registered(
    client: AnyClient, name: str, instance: str, address: str, ttl_s: int = TTL_S
) -> AsyncIterator[None]:
    """Register this instance for the duration of the block."""
    presence = Presence(client, f"{service(name)}/{instance}", address, ttl_s)
    await presence.create()

    async def stay_registered() -> None:
        while True:
            await presence.keep_alive()
            await retry_through_outage(presence.create)  # the key expired, so register again

    async with presence.maintained_by(stay_registered):
        yield


async def register_naively(client: AnyClient, name: str, instance: str, address: str) -> None:
    """Register this instance permanently, so that it stays listed even after it dies."""
    await client.set(f"{service(name)}/{instance}", address)


async def instances(client: AnyClient, name: str) -> Mirror:
    """Return a mirror of a service's instances. Run its `follow` method to keep it current."""
    return await Mirror.of(client, service(name))
