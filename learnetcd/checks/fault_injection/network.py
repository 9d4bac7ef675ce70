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

from collections.abc import Callable
from random import Random

import trio

from learnetcd.etcd.member import identity
from learnetcd.etcd.member.cluster import format_id
from learnetcd.etcd.peer.handshake import FROM
from learnetcd.etcd.server.local.local_member import LOOPBACK

CHUNK_BYTES = 1 << 16
MAX_HEAD_BYTES = 1 << 14
TOKEN = "etcd-cluster"
"""etcd's default cluster token. A member's ID is derived from it and the member's peer URL."""


class RelayLink:
    """A one-way link between two members."""

    def __init__(self, rng: Random) -> None:
        self.delay_s = 0.0
        self.loss = 0.0
        """The probability that a chunk of data breaks its connection."""
        self._rng = rng
        self._is_open = trio.Event()
        self._is_open.set()

    def cut(self) -> None:
        """Block all traffic."""
        if self._is_open.is_set():
            self._is_open = trio.Event()  # an event cannot be cleared

    def heal(self) -> None:
        """Remove all faults from the link."""
        self.delay_s = self.loss = 0.0
        self._is_open.set()

    async def wait_until_passable(self) -> bool:
        """Wait until a chunk may pass. Return False if it should break the connection."""
        if self.delay_s:
            await trio.sleep(self._rng.uniform(0.5, 1.5) * self.delay_s)
        await self._is_open.wait()
        return self._rng.random() >= self.loss


class RelayNetwork:
    """All links between members, and the relays."""

    def __init__(self, advertised: dict[str, str], rng: Random) -> None:
        """`advertised`: the peer URL of each member, by its name."""
        names = [*advertised, ""]  # the last one is for senders without a name
        self._names = {
            format_id(identity.member_id([url], TOKEN)): name for name, url in advertised.items()
        }
        self.links = {
            (first, other): RelayLink(rng) for first in names for other in names if first != other
        }

    def cut_between(self, first: str, other: str) -> None:
        """Cut the links in both directions."""
        self.links[first, other].cut()
        self.links[other, first].cut()

    def heal(self) -> None:
        """Clear all faults."""
        for link in self.links.values():
            link.heal()

    async def relay(self, receiver: str, port: int, target_port: int) -> None:
        """Relay connections to a member, until cancelled."""

        async def handle_connection(stream: trio.SocketStream) -> None:
            try:
                await self._relay_connection(receiver, target_port, stream)
            except* (OSError, trio.BrokenResourceError, trio.ClosedResourceError):
                pass  # one side is gone; the other one sees the end of its connection

        await trio.serve_tcp(handle_connection, port, host=LOOPBACK)

    async def _relay_connection(
        self, receiver: str, target_port: int, stream: trio.SocketStream
    ) -> None:
        async with stream:
            head = await read_request_head(stream)
            sender = ""

            def forward_link(chunk: bytes) -> RelayLink:
                # A connection may start with an anonymous probe, and name its sender later.
                nonlocal sender
                sender = sender or self._names.get(sender_of(chunk), "")
                return self.links[sender, receiver]

            def return_link(_: bytes) -> RelayLink:
                return self.links[receiver, sender]

            async with (
                await trio.open_tcp_stream(LOOPBACK, target_port) as target,
                trio.open_nursery() as nursery,
            ):
                scope = nursery.cancel_scope
                nursery.start_soon(forward, head, stream, target, forward_link, scope)
                nursery.start_soon(forward, b"", target, stream, return_link, scope)


async def read_request_head(stream: trio.SocketStream) -> bytes:
    """Read at least the head of the first request."""
    head = b""
    while b"\r\n\r\n" not in head and len(head) < MAX_HEAD_BYTES:
        chunk = bytes(await stream.receive_some(CHUNK_BYTES))
        if not chunk:
            break
        head += chunk
    return head


def sender_of(head: bytes) -> str:
    """The sender's member ID in the head of a request; "" if there is none."""
    for line in head.decode("latin-1").split("\r\n"):
        name, _, value = line.partition(": ")
        if name.lower() == FROM.lower():
            return value.strip()
    return ""


async def forward(
    head: bytes,
    source: trio.SocketStream,
    target: trio.SocketStream,
    link_for: Callable[[bytes], RelayLink],
    connection: trio.CancelScope,
) -> None:
    """Forward the head, if any, and all that follows, until the connection closes or breaks."""
    chunk = head or bytes(await source.receive_some())
    while chunk and await link_for(chunk).wait_until_passable():
        await target.send_all(chunk)
        chunk = bytes(await source.receive_some())
    connection.cancel()
