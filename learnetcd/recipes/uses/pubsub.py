"""Alice publishes messages through etcd, and Bob must receive each one."""

from contextlib import aclosing
from functools import partial

import trio

from learnetcd.client import Node
from learnetcd.client.failover import retry_through_outage
from learnetcd.client.v3 import Client, Files
from learnetcd.recipes import pubsub
from learnetcd.recipes.system import fault_of

NAIVE = False
"""In the naive version, Bob only ever asks for the next message from now on."""
SECONDS = 12
NEWS = ["news 1", "news 2", "news 3"]


class Inbox:
    """Where Bob files the messages."""

    def __init__(self) -> None:
        self.received: list[str] = []

    async def file(self, text: str) -> None:
        """Keep a message, unless a publisher's retry has repeated it."""
        if text not in self.received:
            self.received.append(text)

    def __str__(self) -> str:
        return f"Bob received {', '.join(self.received) or 'nothing'}"


async def publish(etcd: Client, inbox: Inbox, name: str) -> None:
    """Publish each message."""
    for text in NEWS:
        await trio.sleep(0.6)
        await retry_through_outage(partial(pubsub.publish, Files.of(etcd), "news", text))


async def subscribe(etcd: Client, inbox: Inbox, name: str) -> None:
    """Handle each message, which takes a second."""

    async def handle(message: Node) -> None:
        await inbox.file(message.value or "")
        await trio.sleep(1)

    client = Files.of(etcd)
    print("subscribes")
    while NAIVE:
        await handle(await pubsub.next_message_naively(client, "news"))
    retained, revision = await client.files(pubsub.topic("news"), quorum=True)
    for message in retained:  # in case Bob is late, or has been restarted
        await handle(message)
    async with aclosing(pubsub.messages(client, "news", after=revision)) as messages:
        async for message in messages:
            await handle(message)


PROGRAMS = {"Alice": publish, "Bob": subscribe}
OUTSIDE = Inbox


def guarantee(inbox: Inbox) -> None:
    """Bob receives the messages in order, without a gap."""
    assert inbox.received == NEWS[: len(inbox.received)], str(inbox)


async def final_guarantee(etcd: Client, inbox: Inbox) -> None:
    """Bob gets all messages unless a fault lasts."""
    if not any(map(fault_of, PROGRAMS)):
        assert inbox.received == NEWS, f"{inbox}, and still waits"
