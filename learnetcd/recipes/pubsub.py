"""Publish and subscribe: each subscriber gets every message, in order.

    publish     POST /topics/news "a"     -> /topics/news/00000000000000000041 (60 s TTL)
    subscribe   after 40: "a" (41), "b" (44), "c" (45) ...

**Naive**: the subscriber waits for the next change, handles it, and then waits again. It misses any
message that is published while it is handling another.

**The recipe**: the subscriber resumes its watch from the index of its last message, plus one. Each
message is stored in its own in-order key for a limited time. If the subscriber falls so far behind
that the cluster has discarded the events, it reads those keys instead and resumes from there.

**Not guaranteed**: a message disappears when its TTL expires, even if a subscriber has not seen it.
A publisher that receives no response has to retry, which may duplicate the message. The cluster
does not track which messages each subscriber has read. The recipe is suitable for ten messages per
second, but not for a hundred thousand.
"""

from collections.abc import AsyncGenerator

from learnetcd.client import AnyClient, HistoryCompactedError, Node
from learnetcd.client.failover import retry_through_outage

RETENTION_S = 60
"""How long a message is retained."""


def topic(name: str) -> str:
    """Return the directory that holds the messages of a topic."""
    return f"/topics/{name}"


async def publish(client: AnyClient, name: str, message: str) -> int:
    """Publish a message to all subscribers, and return its index."""
    change = await client.append(topic(name), message, ttl_s=RETENTION_S)
    return change.node.created_index


async def next_message_naively(client: AnyClient, name: str) -> Node:
    """Wait for the next message, ignoring any that were published before this call."""
    return (await anext(client.watch(topic(name), after=await client.now()))).node


async def messages(client: AnyClient, name: str, *, after: int) -> AsyncGenerator[Node]:
    """Yield each message after the index `after` once and in order, indefinitely."""
    while True:
        try:
            async for change in client.watch(topic(name), after=after):
                after = change.node.modified_index
                if not change.is_removal:
                    yield change.node
        except HistoryCompactedError:
            retained, current_index = await retry_through_outage(
                lambda: client.files(topic(name), quorum=True)
            )
            for node in retained:
                if node.created_index > after:
                    yield node
            after = current_index
