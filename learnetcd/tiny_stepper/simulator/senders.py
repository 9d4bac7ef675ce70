"""A member's `send_to_peer`, which gets the messages that cannot arrive.

The world carries the others itself. For these, the member's code meets what a real socket does: a
peer that is down refuses the connection, and one that is cut off never responds.

Left out: a connection that breaks while it is open.
"""

from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING

import trio
from trio.testing import memory_stream_pair

from learnetcd.tiny_stepper.simulator.system.sockets import connector
from learnetcd.tiny_stepper.simulator.system.unsupported import Unsupported

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.machine import Machine

PEER_PORT = 2380


class Senders:
    """The tasks of one process, each with the queue for one peer."""

    def __init__(self, machine: Machine) -> None:
        self._machine = machine
        self._queues: dict[str, trio.MemorySendChannel[object]] = {}

    def send(self, peer: str, message: object) -> None:
        """Queue a message, or drop it if the peer's task is still busy with earlier ones."""
        if peer not in self._queues:
            self._queues[peer], outbox = trio.open_memory_channel[object](1)
            self._machine.spawn(self._send_to_peer, peer, outbox)
        with suppress(trio.WouldBlock, trio.BrokenResourceError):
            self._queues[peer].send_nowait(message)

    async def _send_to_peer(self, peer: str, outbox: trio.MemoryReceiveChannel[object]) -> None:
        machine = self._machine
        connector.set(partial(self._connect, peer))
        try:
            await machine.modules.server.send_to_peer((peer.lower(), PEER_PORT), outbox)
        except (Exception, Unsupported) as error:
            # Another signature, or an option of a real socket, is no reason to skip a whole run.
            if not machine.world.guard.describe(error).is_limitation:
                raise

    def _connect(self, peer: str) -> trio.abc.Stream:
        if self._machine.world.machines[peer].member is None:
            raise OSError(f"all attempts to connect to {peer.lower()}:{PEER_PORT} failed")
        stream, _ = memory_stream_pair()
        return stream
