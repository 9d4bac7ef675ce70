"""A network with faults: a relay in front of each member blocks, delays or drops traffic.

    m1 --------->  relay of m2  --------->  m2          link m1 -> m2
       <---------               <---------              link m2 -> m1

Each member advertises its relay's address, so all messages to it pass through the relay. The relay
identifies the sender from a request header, which a real etcd omits from probes and version
requests. The tiny edition names it in the message itself. Each pair of members has a link in each
direction, which can be cut, slow or lossy independently.

**Cut**: nothing passes until the link is restored, and then all data is delivered, however old. TCP
behaves the same way when a cable is unplugged and reconnected. **Loss**: the connection breaks, and
its in-flight data is lost. TCP never loses data in the middle of a connection.
"""

import re
from collections.abc import Callable
from random import Random

import trio

from learnetcd.etcd.member import identity
from learnetcd.etcd.member.cluster import format_id
from learnetcd.etcd.peer.handshake import FROM
from learnetcd.etcd.server.local.local_member import LOOPBACK, port_of

TOKEN = "etcd-cluster"
"""etcd's default cluster token. A member's ID is derived from it and the member's peer URL."""
TINY_SENDER = re.compile(rb'\r\n\r\n\{"type": "Envelope", "sender": "(\w+)"')


class RelayLink:
    """A one-way link between two members."""

    def __init__(self, rng: Random) -> None:
        self.delay_s = 0.0
        self.loss = 0.0
        """The probability that a chunk of data breaks its connection."""
        self.on_delivery: Callable[[bytes], None] = lambda _chunk: None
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
        while not self._is_open.is_set():  # it may have been healed, and cut again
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

    def isolate(self, member: str) -> None:
        """Cut the links between a member and the other members, in both directions."""
        for ends, link in self.links.items():
            if member in ends and "" not in ends:
                link.cut()

    def heal(self) -> None:
        """Clear all faults."""
        for link in self.links.values():
            link.heal()

    async def relay(self, receiver: str, url: str, target_url: str) -> None:
        """Relay connections to a member, until cancelled."""

        async def handle_connection(stream: trio.SocketStream) -> None:
            try:
                async with await trio.open_tcp_stream(LOOPBACK, port_of(target_url)) as target:
                    await self._relay_connection(receiver, stream, target)
            except* OSError, trio.BrokenResourceError, trio.ClosedResourceError:
                pass  # one side is gone; the other one sees the end of its connection

        await trio.serve_tcp(handle_connection, port_of(url), host=LOOPBACK)

    async def _relay_connection(
        self, receiver: str, near: trio.SocketStream, far: trio.SocketStream
    ) -> None:
        sender = ""

        async def forward(source: trio.SocketStream, target: trio.SocketStream) -> None:
            nonlocal sender
            while chunk := bytes(await source.receive_some()):
                if source is near:
                    # A connection may start with an anonymous probe, and name its sender later.
                    sender = sender or self._names.get(sender_of(chunk), "")
                    link = self.links[sender, receiver]
                else:
                    link = self.links[receiver, sender]
                if not await link.wait_until_passable():
                    break
                await target.send_all(chunk)
                link.on_delivery(chunk)
            nursery.cancel_scope.cancel()

        async with trio.open_nursery() as nursery:
            nursery.start_soon(forward, near, far)
            nursery.start_soon(forward, far, near)


def sender_of(head: bytes) -> str:
    """The sender's member ID in the head of a request; "" if there is none."""
    if found := TINY_SENDER.search(head):
        return found[1].decode()
    for line in head.decode("latin-1").split("\r\n"):
        name, _, value = line.partition(": ")
        if name.lower() == FROM.lower():
            return value.strip()
    return ""
