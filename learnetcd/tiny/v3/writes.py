"""Writes: the requests that go through the log.

Raft sends a follower all its unacknowledged entries again with each new one. That is too slow for
Kubernetes, which sends a hundred requests at once. So a member keeps one entry in flight, and the
requests that arrive meanwhile share the next. Such a *batch* has a line for each, with its ID:

    v3
    ["5be0c1f3a2d94e77", {"type": "Put", "key": "color", "value": "red", "lease": 0}]
    ["09d7a64c81f2b3e5", {"type": "Compact", "revision": 7}]
"""

from collections.abc import Iterable
from contextlib import suppress

import trio

from ..member import Member
from .api import Request, RequestError, Response, decode, encode

HEADER = "v3\n"
MAX_BATCH_BYTES = 128 * 1024  # a batch that has reached this size takes no further request
BATCH_SECONDS = 1  # after this long, a batch may be lost, so the next one stops waiting for it


class Writes:
    """One member's writes, from their arrival until it has applied them."""

    def __init__(self, member: Member) -> None:
        self.member = member
        self.clients: dict[str, trio.MemorySendChannel[Response | RequestError]] = {}  # by ID
        # The queue has no buffer, so a request that times out while it waits is never proposed.
        self.queue, self.queued = trio.open_memory_channel[tuple[str, str]](0)
        self.in_flight: dict[str, str] = {}  # the latest batch's lines by ID, until applied

    async def replicate(self, request: Request) -> Response:
        """Put a request through the log, and return its result."""
        request_id = f"{self.member.random.getrandbits(64):016x}"
        self.clients[request_id], results = trio.open_memory_channel[Response | RequestError](1)
        try:
            await self.wait_for_leader()
            await self.queue.send((request_id, line_of(request_id, request)))
            result = await results.receive()
        finally:
            self.clients.pop(request_id, None)
        if isinstance(result, RequestError):
            raise result
        return result

    async def run(self) -> None:
        """Propose one batch after another.

        Differs: etcd gives each request its own entry, and has many entries in flight.
        """
        raft = self.member.raft
        async for request_id, line in self.queued:
            self.in_flight = {request_id: line}
            self.fill_batch(MAX_BATCH_BYTES - len(line))
            await self.member.inbox.send(pack(self.in_flight.values()))
            leader = raft.leader
            with trio.move_on_after(BATCH_SECONDS):
                while self.in_flight and raft.leader == leader:
                    await self.member.stepped.wait()
            await self.wait_for_leader()  # for the requests that are already in the queue

    async def wait_for_leader(self) -> None:
        """Outlast an election, during which Raft would drop a proposal."""
        while not self.member.raft.leader:
            await self.member.stepped.wait()

    def fill_batch(self, room: int) -> None:
        """Add the other requests that are waiting, until the batch is full."""
        with suppress(trio.WouldBlock):
            while room > 0:
                request_id, line = self.queued.receive_nowait()
                self.in_flight[request_id] = line
                room -= len(line)

    def respond(self, request_id: str, result: Response | RequestError) -> None:
        """Wake an applied request's client, if it is waiting at this member."""
        self.in_flight.pop(request_id, None)
        if client := self.clients.pop(request_id, None):
            client.send_nowait(result)


def line_of(request_id: str, request: Request) -> str:
    """Serialize a request for a batch."""
    return encode([request_id, request])


def pack(lines: Iterable[str]) -> str:
    """Make one command for the log."""
    return HEADER + "\n".join(lines)


def is_batch(command: str) -> bool:
    """Whether a command is ours, and not the v2 store's."""
    return command.startswith(HEADER)


def unpack(command: str) -> list[tuple[str, Request]]:
    """Return a batch's requests, with their IDs."""
    return [decode(line) for line in command.removeprefix(HEADER).splitlines()]
