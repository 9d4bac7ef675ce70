"""A machine: one member's process and its disk.

Its tasks stop at *gates*, which the world opens one at a time. Each is a delay that a real member
can have too: before its loop takes a client's command, during an fsync, and on a slow socket.
"""

from __future__ import annotations

import os
from collections.abc import Awaitable, Callable
from contextvars import ContextVar, copy_context
from dataclasses import dataclass, field
from random import Random
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any, Literal

import trio

from learnetcd.code_view import Call
from learnetcd.tiny_cluster.disk import FCNTL, OS_FUNCTIONS, Disk, SimulatedPath, current_disk
from learnetcd.tiny_cluster.guard import Failure
from learnetcd.tiny_cluster.state import state_in_memory, state_on_disk

if TYPE_CHECKING:
    from learnetcd.tiny_cluster.client import Request
    from learnetcd.tiny_cluster.world import Packet, World

NAMES = ("S1", "S2", "S3")

current_machine: ContextVar[Machine] = ContextVar("current_machine")


@dataclass(eq=False)
class Gate:
    """A point at which one of a member's tasks waits for the next step."""

    kind: Literal["proposal", "message", "fsync", "response"]
    name: str
    calls: list[Call]
    """The calls of the step that led here."""
    command: str = ""
    request: Request | None = None
    packet: Packet | None = None
    opened: trio.Event = field(default_factory=trio.Event)


class Machine:
    """Runs a member, and runs it again after a crash."""

    def __init__(self, name: str, world: World) -> None:
        self.name = name
        self.world = world
        self.disk = Disk()
        # It outlives a crash, or a restarted member would repeat the IDs of earlier requests.
        self.random = Random(f"{world.seed} {name}")
        self.member: Any = None
        """None while it is down."""
        self.failure: Failure | None = None
        self.state = state_on_disk(name, self.disk)
        self.calls: list[Call] = []
        """The calls that have begun since this list was last replaced."""
        self.loop_calls: list[Call] = []
        """The calls with which it started, which include its loop."""
        self.tasks: dict[trio.lowlevel.Task, None] = {}
        """Its tasks, oldest first."""
        self.inbox: list[Packet] = []
        """The messages that have arrived, and that its loop has not taken yet."""
        self.taken: list[object] = []
        """The inputs that its loop has taken since this list was last replaced."""
        self.has_run = False
        self._nursery = world.nursery
        self._context = copy_context()
        self._context.run(current_machine.set, self)
        self._context.run(current_disk.set, self.disk)

    def start(self) -> None:
        """Start the member from its disk."""
        self.failure = None
        self.loop_calls = self.calls
        self._context.run(self.world.nursery.start_soon, self._run)

    def spawn(self, function: Callable[..., Awaitable[object]], *arguments: object) -> None:
        """Start a task in the member's process."""
        self._context.run(self._nursery.start_soon, function, *arguments)

    def stop(self) -> None:
        """End the member's process."""
        if self.member is not None:
            self._nursery.cancel_scope.cancel()
        self.member = None
        self.inbox.clear()
        self.has_run = True
        self.world.disconnect(self.name)

    def observe(self) -> None:
        """Bring `state` up to date."""
        guard = self.world.guard
        self.has_run = False
        if self.member is not None:
            try:
                with guard.watching(guard.trace):
                    self.state = state_in_memory(self.name, self.member, self.disk)
            except BaseException as error:  # a student's code may raise anything
                self._fail(error)
        if self.member is None:
            self.state = state_on_disk(self.name, self.disk)

    async def wait_at(self, gate: Gate) -> None:
        """Wait until the world opens a gate."""
        # A client's request goes first, so that a reader can follow it without interruptions.
        position = len(self.world.pending) if gate.kind == "fsync" else 0
        self.world.pending.insert(position, gate)
        await gate.opened.wait()

    async def _run(self) -> None:
        """Assemble a member, as `run_member` in the tiny edition's `__main__.py` does."""
        world = self.world
        peers = [name for name in NAMES if name != self.name]
        try:
            async with trio.open_nursery() as self._nursery:
                wal = world.modules.wal.Wal(SimulatedPath("tiny.etcd", self.name))
                member = world.modules.new_member(
                    self.name, peers, wal, world.send, world.trace, self.random
                )
                member.inputs = _GatedInputs(self, member.inputs)
                self.member = member
                await member.run()
                self.failure = Failure("`Member.run` has returned. It must loop until cancelled.")
                self.stop()
        except BaseException as error:  # a student's code may raise anything
            if not world.nursery.cancel_scope.cancel_called:  # or else the whole run is ending
                self._fail(error)

    def _fail(self, error: BaseException) -> None:
        self.failure = self.world.guard.describe(error)
        self.stop()


class _GatedInputs(trio.abc.ReceiveChannel[object]):
    """A member's inbox, from which a command or a message that has waited takes its own step."""

    def __init__(self, machine: Machine, inputs: trio.MemoryReceiveChannel[object]) -> None:
        self._machine = machine
        self._inputs = inputs

    async def receive(self) -> object:
        machine = self._machine
        item = await self._inputs.receive()
        packet = self._packet_of(item)
        if isinstance(item, str):
            await machine.wait_at(Gate("proposal", machine.name, machine.calls, command=item))
        elif packet and packet is not machine.world.arriving:
            await machine.wait_at(Gate("message", machine.name, machine.calls, packet=packet))
        machine.taken.append(packet or self._request_of(item))
        return item

    def receive_nowait(self) -> object:
        item = self._inputs.receive_nowait()
        self._machine.taken.append(self._packet_of(item) or self._request_of(item))
        return item

    def _packet_of(self, item: object) -> Packet | None:
        for packet in self._machine.inbox:
            if packet.message == item:
                self._machine.inbox.remove(packet)
                return packet
        return None

    def _request_of(self, item: object) -> Request | None:
        if not isinstance(item, str):
            return None
        for request in self._machine.world.requests:
            is_new = request.response.state == "waiting" and not request.command
            if is_new and request.name == self._machine.name and not request.is_local:
                request.command = item
                return request
        return None

    def __getattr__(self, name: str) -> object:
        return getattr(self._inputs, name)

    def __enter__(self) -> object:
        return self

    def __exit__(self, *_: object) -> None:
        self._inputs.close()

    async def aclose(self) -> None:
        await self._inputs.aclose()


async def _run_in_thread(function: Callable[..., object], *arguments: object) -> object:
    """Stands in for `trio.to_thread.run_sync`. The writes happen now, and the fsyncs at a gate."""
    machine = current_machine.get()
    syncs = machine.disk.slow_syncs = []
    try:
        result = function(*arguments)
    finally:
        machine.disk.slow_syncs = None
    if syncs:
        await machine.wait_at(Gate("fsync", machine.name, machine.calls))
    for finish in syncs:
        finish()
    return result


STAND_INS = {
    "os": SimpleNamespace(**vars(os) | OS_FUNCTIONS),
    "fcntl": SimpleNamespace(**FCNTL),
    "trio": SimpleNamespace(**vars(trio) | {"to_thread": SimpleNamespace(run_sync=_run_in_thread)}),
}
"""What the tiny edition's modules get when they import these."""
