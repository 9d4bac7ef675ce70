"""The fault test's network: a relay in front of each member blocks, delays or drops traffic.

    m1 --------->  relay of m2  --------->  m2          link m1 -> m2
       <---------               <---------              link m2 -> m1

Each member advertises its relay's address, so all messages to it pass through the relay. The relay
identifies the sender from a request header, which a real etcd omits from probes and version
requests. Each pair of members has a link in each direction, and each link can be cut, slow or lossy
independently.

**Cut**: nothing passes until the link is restored, and then all data is delivered, however old. TCP
behaves the same way when a cable is unplugged and reconnected. **Loss**: the connection breaks, and
its in-flight data is lost. TCP never loses data in the middle of a connection.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from random import Random

import trio

from learnetcd.core.member import identity
from learnetcd.core.member.cluster import name_of
from learnetcd.etcd.peer.handshake import FROM
from learnetcd.server.local.local_member import LOOPBACK

PIECE_BYTES = 1 << 16
MOST_HEAD_BYTES = 1 << 14
TOKEN = "etcd-cluster"


class Way:
    """A one-way link between two members."""

    def __init__(self, chance: Random) -> None:
        """Start with no faults."""
        self.delay_s = 0.0
        self.loss = 0.0
        """The probability that a chunk of data breaks its connection."""
        self._chance = chance
        self._is_open = trio.Event()
        self._is_open.set()

    def cut(self) -> None:
        """Block all traffic."""
        if self._is_open.is_set():
            self._is_open = trio.Event()

    def heal(self) -> None:
        """Remove all faults from the link."""
        self.delay_s = self.loss = 0.0
        self._is_open.set()

    async def passed(self) -> bool:
        """Wait until a chunk may pass. Return False if it should break the connection."""
        if self.delay_s:
            await trio.sleep(self._chance.uniform(0.5, 1.5) * self.delay_s)
        await self._is_open.wait()
        return self._chance.random() >= self.loss


class Network:
    """All links between members, and the relays."""

    def __init__(self, advertised: dict[str, str], chance: Random) -> None:
        """`advertised`: the peer URL of each member, by its name."""
        names = [*advertised, ""]  # the last one is for senders without a name
        self._names = {
            name_of(identity.member_id([url], TOKEN)): name for name, url in advertised.items()
        }
        self.ways = {(one, other): Way(chance) for one in names for other in names if one != other}

    def cut_between(self, one: str, other: str) -> None:
        """Cut the links in both directions."""
        self.ways[one, other].cut()
        self.ways[other, one].cut()

    def heal(self) -> None:
        """Clear all faults."""
        for way in self.ways.values():
            way.heal()

    async def relay(self, receiver: str, port: int, target_port: int) -> None:
        """Relay connections to a member, until cancelled."""

        async def accepted(stream: trio.SocketStream) -> None:
            try:
                await self._relay_one(receiver, target_port, stream)
            except* (OSError, trio.BrokenResourceError, trio.ClosedResourceError):
                pass  # one side is gone; the other one sees the end of its connection

        await trio.serve_tcp(accepted, port, host=LOOPBACK)

    async def _relay_one(self, receiver: str, target_port: int, stream: trio.SocketStream) -> None:
        async with stream:
            head = await head_of(stream)
            sender = ""

            def there(piece: bytes) -> Way:
                nonlocal sender
                sender = sender or self._names.get(sender_of(piece), "")
                return self.ways[sender, receiver]

            def back(_: bytes) -> Way:
                return self.ways[receiver, sender]

            async with (
                await trio.open_tcp_stream(LOOPBACK, target_port) as target,
                trio.open_nursery() as nursery,
            ):
                scope = nursery.cancel_scope
                nursery.start_soon(pass_on, [head], stream, target, there, scope)
                nursery.start_soon(pass_on, [], target, stream, back, scope)


async def head_of(stream: trio.SocketStream) -> bytes:
    """Read at least the head of the first request."""
    head = b""
    while b"\r\n\r\n" not in head and len(head) < MOST_HEAD_BYTES:
        piece = bytes(await stream.receive_some(PIECE_BYTES))
        if not piece:
            break
        head += piece
    return head


def sender_of(head: bytes) -> str:
    """The sender's name in the head of a request; "" if there is none."""
    for line in head.decode("latin-1").split("\r\n"):
        name, _, value = line.partition(": ")
        if name.lower() == FROM.lower():
            return value.strip()
    return ""


async def pass_on(
    pieces: Iterable[bytes],
    source: trio.SocketStream,
    target: trio.SocketStream,
    way_of: Callable[[bytes], Way],
    connection: trio.CancelScope,
) -> None:
    """Forward these chunks and all later ones, until the connection closes or breaks."""
    for piece in pieces:
        if not await way_of(piece).passed():
            break
        await target.send_all(piece)
    else:
        async for more in source:
            if not await way_of(bytes(more)).passed():
                break
            await target.send_all(more)
    connection.cancel()
