"""A network that can be partitioned: each member reaches each peer through a TCP relay.

A partition holds bytes back until it heals, as TCP's retransmissions would. Freezing a process is
no substitute, because an isolated member must keep running, and start elections.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import partial

import trio

HOST = "127.0.0.1"


class Network:
    """The relays. They call `on_snapshot(sender, receiver)` when they deliver a snapshot."""

    def __init__(self, nursery: trio.Nursery, on_snapshot: Callable[[str, str], None]) -> None:
        self.isolated: set[str] = set()
        self._nursery = nursery
        self._on_snapshot = on_snapshot
        self._healed = trio.Event()

    def heal(self) -> None:
        """Reconnect all members, and deliver what was held back."""
        self.isolated.clear()
        self._healed.set()
        self._healed = trio.Event()

    async def add_link(self, sender: str, receiver: str, port: int) -> int:
        """Start a relay to the receiver's port, and return the port that the sender must use."""
        (listener,) = await trio.open_tcp_listeners(0, host=HOST)
        relay = partial(self._relay, sender, receiver, port)
        await self._nursery.start(trio.serve_listeners, relay, [listener])
        _, relay_port = listener.socket.getsockname()
        return int(relay_port)

    async def _relay(self, sender: str, receiver: str, port: int, near: trio.SocketStream) -> None:
        async def copy(source: trio.SocketStream, target: trio.SocketStream) -> None:
            with suppress(trio.BrokenResourceError):
                async for data in source:
                    while self.isolated & {sender, receiver}:
                        await self._healed.wait()
                    await target.send_all(data)
                    if b"InstallSnapshot" in data:
                        self._on_snapshot(sender, receiver)
            nursery.cancel_scope.cancel()

        with suppress(OSError):  # the receiver is down
            far = await trio.open_tcp_stream(HOST, port)
            async with far, trio.open_nursery() as nursery:
                nursery.start_soon(copy, near, far)
                nursery.start_soon(copy, far, near)
