"""A machine: one member's process and its disk.

Its tasks stop at *gates*, which the world opens one at a time. Each is a delay that a real member
can have too: before its loop takes an input, during an fsync, and on a slow socket.
"""

from collections.abc import Awaitable, Callable
from contextlib import suppress
from contextvars import ContextVar, copy_context
from dataclasses import dataclass, field, replace
from functools import partial
from random import Random
from typing import TYPE_CHECKING, Any, Literal
from weakref import WeakKeyDictionary

import trio

from learnetcd.tiny_stepper.simulator.activity import Activity
from learnetcd.tiny_stepper.simulator.inbox import GatedInputs, find_stall
from learnetcd.tiny_stepper.simulator.loading.guard import Failure, InterfaceError
from learnetcd.tiny_stepper.simulator.loading.modules import Modules, client_url
from learnetcd.tiny_stepper.simulator.outside.log_handlers import LogHandlers
from learnetcd.tiny_stepper.simulator.read_rounds import Rounds
from learnetcd.tiny_stepper.simulator.recovery import Recovery
from learnetcd.tiny_stepper.simulator.senders import Senders
from learnetcd.tiny_stepper.simulator.state import State, state_in_memory, with_both_stores
from learnetcd.tiny_stepper.simulator.system.disk import DATA_ROOT, Disk, FileState, current_disk
from learnetcd.tiny_stepper.simulator.system.hiding import hidden
from learnetcd.tiny_stepper.simulator.system.threads import fsync_delay
from learnetcd.view_model.code import Call

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.client import Request
    from learnetcd.tiny_stepper.simulator.world import Packet, World

NAMES = ("S1", "S2", "S3")
"""The members of the scenarios and the films."""

GateKind = Literal["proposal", "message", "fsync", "response", "request", "exit"]
CLIENT_GATES = ("request", "exit")
"""Those at which etcdctl waits, and no member."""

current_machine: ContextVar[Machine] = ContextVar("current_machine")


@dataclass(eq=False)
class Gate:
    """A point at which one of a member's tasks waits for the next step."""

    kind: GateKind
    name: str
    is_directory: bool = False
    """Whether an fsync is that of a directory."""
    command: str = ""
    request: Request | None = None
    packet: Packet | None = None
    job: int = 0
    """The number of the etcdctl command that is about to exit."""
    is_canceled: bool = False
    """Whether its response has lost its client."""
    calls: list[Call] = field(default_factory=list)
    """Those that have prepared a response, in an earlier step."""
    task: trio.lowlevel.Task = field(default_factory=trio.lowlevel.current_task)
    opened: trio.Event = field(default_factory=trio.Event)


async def _without_delay(**_: object) -> None:
    """A restore's fsyncs take no step."""


class Machine:
    """Runs a member, and runs it again after a crash."""

    def __init__(self, name: str, world: World) -> None:
        self.name = name
        self.world = world
        self.peers = [peer for peer in world.sources.names if peer != name]
        self.modules = world.modules
        self.disk = Disk(f"{DATA_ROOT}/{name}")
        # It outlives a crash, or a restarted member would repeat the IDs of earlier requests.
        self.random = Random(f"{world.seed} {name}")
        self.member: Any = None
        """None while it is down."""
        self.failure: Failure | None = None
        self.state = State(name)
        self.files: tuple[FileState, ...] = ()
        self.activity = Activity()
        """What its tasks have done since this was last replaced."""
        self.worker_calls: WeakKeyDictionary[trio.lowlevel.Task, list[Call]] = WeakKeyDictionary()
        """The calls of each task's latest worker thread."""
        self.loop_task: trio.lowlevel.Task | None = None
        """The task that takes its inputs."""
        self.tasks: dict[trio.lowlevel.Task, None] = {}
        """Its tasks, oldest first."""
        self.inbox: list[Packet] = []
        """The messages that have arrived, and that its loop has not taken yet."""
        self.taken: list[object] = []
        """The inputs that its loop has taken since this list was last replaced."""
        self.last_input_ms = 0
        """When its loop last took an input, or else when it started."""
        self.rounds: Rounds | None = None
        """Those of its v3 reads and renewals. The core has none."""
        self.has_run = False
        self.log_handlers = LogHandlers()
        self.senders = Senders(self)
        self._has_left = False
        self._nursery = world.nursery
        self._context = copy_context()
        self._recovery = Recovery(name, self.peers, world.sources, world.modules, world.guard)

    def is_caller_alive(self) -> bool:
        """The tasks of a process that has ended still unwind, but they must have no effect."""
        return current_disk.get(None) is self.disk

    def start(self) -> None:
        """Start the member from its disk."""
        self.failure = None
        self.last_input_ms = self.world.now_ms
        self.log_handlers = LogHandlers()
        self.senders = Senders(self)
        self._context.run(current_machine.set, self)
        self._context.run(current_disk.set, self.disk)
        self._context.run(fsync_delay.set, partial(self.wait_at, "fsync"))
        self._context.run(self.world.nursery.start_soon, self._run)

    def restore(self, records: Callable[[Modules], list[object]]) -> None:
        """Replace the disk of a member that is down, and let its own code write a WAL to it."""
        self.disk = Disk(self.disk.home)
        self._context.run(current_machine.set, self)
        self._context.run(current_disk.set, self.disk)
        self._context.run(fsync_delay.set, _without_delay)
        self._context.run(self.world.nursery.start_soon, self._write_wal, records)

    def spawn(self, function: Callable[..., Awaitable[object]], *arguments: object) -> None:
        """Start a task in the member's process."""
        self._context.run(self._nursery.start_soon, function, *arguments)

    def stop(self, *, loses_power: bool = False) -> None:
        """End the member's process, in an instant."""
        self.disk = self.disk.after_power_failure() if loses_power else self.disk.after_exit()
        if self.member is not None:
            self._nursery.cancel_scope.cancel()
        self.member = None
        self.inbox.clear()
        self.tasks.clear()
        self.has_run = True
        self.world.disconnect(self.name)

    def observe(self) -> None:
        """Bring `state` and `files` up to date."""
        guard, sources = self.world.guard, self.world.sources
        self.has_run = False
        if self.taken:
            self.last_input_ms = self.world.now_ms
        if self.member is not None:
            saved = self._recovery.state(self.disk)
            try:
                with hidden(), guard.counting():
                    state = state_in_memory(self.name, self.member, saved)
                    if sources.is_whole:
                        state = with_both_stores(state, self.member)
                    state = state.sharing(self.state)
                state = self._with_rounds(state)
                state = self.world.rosters.complete(state, self.member)
                stall = find_stall(self)
                self.state = replace(state, stall=stall) if stall else state
            except BaseException as error:  # a student's code may raise anything
                self._fail(error)
        self.files = tuple(self.disk.files())
        if self.member is None:
            # If it cannot start, nothing shows that its entries are gone.
            old = self.state
            assumed = State(self.name, "down", old.term, old.voted_for, old.durable, old.durable)
            self.state = self.world.rosters.complete(self._recovery.state(self.disk) or assumed)
            if old.roster and old.cluster == self.state.cluster:
                self.state = replace(
                    self.state,
                    roster=old.roster,
                    roster_changes=old.roster_changes,
                    has_left=self._has_left,
                )

    async def wait_at(self, kind: GateKind, **subject: Any) -> None:  # noqa: ANN401 (a gate's fields)
        """Wait until the world opens a new gate."""
        if not self.is_caller_alive():
            return
        gate = Gate(kind, self.name, **subject)
        # A client's request goes first, so that a reader can follow it without interruptions.
        position = len(self.world.pending) if kind == "fsync" else 0
        self.world.pending.insert(position, gate)
        with trio.CancelScope(shield=True):  # or a timeout would lose the input that it holds
            await gate.opened.wait()
        if gate.is_canceled or not self.is_caller_alive():
            await trio.lowlevel.checkpoint_if_cancelled()

    async def send_tick(self) -> None:
        """Do what the member's timer does."""
        await self.member.inbox.send(self.modules.new_tick())

    async def _run(self) -> None:
        """Assemble a member, as `run_member` in the tiny edition's `__main__.py` does."""
        world = self.world
        modules = self.modules = world.modules.fork()
        try:
            async with trio.open_nursery() as self._nursery:
                modules.load_process()
                modules.load_server()
                member = self._new_member()
                self._gate_inputs(member)
                self.member = member
                if world.sources.is_whole:
                    self.rounds = None
                    with suppress(AttributeError):  # see `_with_rounds`
                        self.rounds = Rounds(self, member)
                self.disk.is_starting = False
                await member.run()
                if not world.sources.is_whole:
                    raise InterfaceError("`Member.run` has returned. It must loop until cancelled.")
                self._has_left = True
                self.stop()
        except BaseException as error:  # a student's code may raise anything
            if self.is_caller_alive():
                self._fail(error)
        finally:
            modules.unload()

    def _with_rounds(self, state: State) -> State:
        try:
            reads, leases = self.rounds.observe() if self.rounds else (None, None)
        except AttributeError:  # only captions need the rounds, so a copy may rename their parts
            return state
        return replace(state, read_round=reads, lease_round=leases) if reads or leases else state

    def _new_member(self) -> Any:  # noqa: ANN401 (a student's class)
        world = self.world
        parts = world.send, world.trace, self.random
        own = world.rosters.identities.get(self.name)
        if own is None:
            return self.modules.new_member(self.name, [self.name, list(self.peers)], *parts)
        us = self.modules.transport.Identity(
            own.cluster_id, own.id, own.url, self.label, [client_url(self.name)]
        )
        undrawn = self.random.getstate()
        member = self.modules.new_member(self.name, [us], *parts)
        # Learning the voters has drawn a second timeout. With only one, a seed elects the same
        # leader as in the core, so a run can go on with whole members.
        if voters := list(member.roster.urls):
            self.random.setstate(undrawn)
            member.raft.set_voters(voters)
        return member

    @property
    def label(self) -> str:
        """Its `--name`, which the user has given to `member add`."""
        own = self.world.rosters.identities[self.name]
        additions = (one for one in reversed(self.world.requests) if one.operation == "member add")
        labels = (
            one.key for one in additions if one.value == own.url and one.response.state != "failed"
        )
        return self.name if self.name in self.world.sources.names else next(labels, self.name)

    async def _write_wal(self, records: Callable[[Modules], list[object]]) -> None:
        modules = self.world.modules.fork()
        try:
            modules.load_process()
            first_records = records(modules)
            await modules.new_wal().save(first_records)
        except BaseException as error:  # a student's code may raise anything
            self._fail(error)
        finally:
            modules.unload()
        self.stop()

    def _gate_inputs(self, member: object) -> None:
        channels = {
            name: value
            for name, value in vars(member).items()
            if isinstance(value, trio.MemoryReceiveChannel)
        }
        for name, channel in channels.items():
            if name == "inputs" or "inputs" not in channels:
                setattr(member, name, GatedInputs(self, channel))

    def _fail(self, error: BaseException) -> None:
        self.failure = self.world.guard.describe(error)
        self.stop()
