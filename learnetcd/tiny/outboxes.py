"""The messages that wait for the network.

The member's loop must never wait for a peer, or one stalled peer would stall the cluster. So it
only puts each message into a queue, and another task sends it. If that queue is full, the message
is dropped, which Raft tolerates.

Each peer has a queue and a connection for each kind of message. A heartbeat therefore never waits
behind a large snapshot, and a flood of acknowledgments can't crowd out a client's write.
"""

from collections.abc import Callable
from contextlib import suppress

import h11
import trio

from .codec import encode
from .options import parse_url
from .raft import Message
from .server import MAX_REQUEST_BYTES, Address, Connection, send_to_peer

DEFAULT_SIZE = 64
SIZES = {
    "AppendEntries": 4,  # each repeats entries, and a slow peer that read many would never catch up
    "InstallSnapshot": 0,  # one at a time; the leader offers it again with each heartbeat
    "ForwardProposal": 4096,  # nothing sends it again, so its client would time out
}


class Outboxes:
    """One member's queues. Each has a task in the given nursery."""

    def __init__(self, nursery: trio.Nursery, url_of: Callable[[str], str | None]) -> None:
        self.nursery, self.url_of = nursery, url_of
        self.queues: dict[tuple[Address, str], trio.MemorySendChannel[Message]] = {}

    def send(self, message: Message) -> None:
        """Queue a message, or drop it if its receiver is not keeping up."""
        if not (url := self.url_of(message.receiver)):  # it has been removed from the cluster
            return
        address, kind = parse_url(url), type(message.body).__name__
        if kind == "ShareRoster":  # `POST /raft` accepts only the receiver's peers
            self.nursery.start_soon(ask, address, "POST", "/gossip", encode(message))
            return
        if (address, kind) not in self.queues:
            size = SIZES.get(kind, DEFAULT_SIZE)
            self.queues[address, kind], outbox = trio.open_memory_channel[Message](size)
            self.nursery.start_soon(send_to_peer, address, outbox)
        with suppress(trio.WouldBlock):
            self.queues[address, kind].send_nowait(message)


async def ask(address: Address, method: str, target: str, data: bytes = b"") -> bytes:
    """Make one request at a peer port. Return the response's body, or nothing if that fails."""
    headers = [("Host", "peer"), ("Content-Length", str(len(data)))]
    request = h11.Request(method=method, target=target, headers=headers)
    with suppress(OSError, trio.BrokenResourceError, h11.ProtocolError), trio.move_on_after(1):
        async with await trio.open_tcp_stream(*address) as stream:
            connection = Connection(stream, h11.Connection(h11.CLIENT))
            await connection.send(request, h11.Data(data), h11.EndOfMessage())
            return await connection.receive_body(MAX_REQUEST_BYTES)
    return b""
