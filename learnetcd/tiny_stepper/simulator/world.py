"""The world: the machines, the network between them, the clients and the clock.

Nothing happens by itself. Each coroutine causes one thing, and returns once every task waits again.
"""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial, wraps
from itertools import count
from math import ceil
from random import Random
from typing import TYPE_CHECKING, Any, get_args

import trio
from trio.testing import MockClock, wait_all_tasks_blocked

from learnetcd.errors import UserError
from learnetcd.hooks.freezer import Freezer
from learnetcd.tiny.member import REQUEST_TIMEOUT_SECONDS, TICK_SECONDS
from learnetcd.tiny.wal import with_checksum
from learnetcd.tiny_stepper.drawing.frames.v3_labels import is_answer
from learnetcd.tiny_stepper.simulator.activity import Activity
from learnetcd.tiny_stepper.simulator.backups import check_backup
from learnetcd.tiny_stepper.simulator.client import (
    CANCELED,
    CONNECTION_LOST,
    Request,
    Response,
    serve_message,
    serve_request,
)
from learnetcd.tiny_stepper.simulator.faults import Faults, Link
from learnetcd.tiny_stepper.simulator.jobs import CommandLine, EtcdctlJob
from learnetcd.tiny_stepper.simulator.loading.guard import Guard, InterfaceError, LoadError
from learnetcd.tiny_stepper.simulator.loading.modules import Modules
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.machine import (
    CLIENT_GATES,
    Gate,
    GateKind,
    Machine,
    current_machine,
)
from learnetcd.tiny_stepper.simulator.outside.log_handlers import hidden_process
from learnetcd.tiny_stepper.simulator.rosters import Rosters
from learnetcd.tiny_stepper.simulator.safety import Safety
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.tiny_stepper.simulator.system.disk import DATA_ROOT, Disk, Node
from learnetcd.tiny_stepper.simulator.system.hiding import hidden
from learnetcd.tiny_stepper.simulator.v3_client import serve_call, serve_watch

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.etcdctl.terminal import Terminal

TICK_MS = round(1000 * TICK_SECONDS)
ROUNDING_S = 1e-9
"""Keeps a sum of floats from falling just short of a deadline."""

Hook = Callable[[Any, str, Any], object]


@dataclass(eq=False)
class Packet:
    """A message on the network."""

    number: int
    message: Any
    """A copy, which its sender cannot change."""
    data: bytes
    due_ms: int = 0
    """When it would arrive."""
    is_heartbeat: bool = False
    answers_heartbeat: bool = False
    is_periodic: bool = False
    """An idle cluster would send it too."""
    is_probe: bool = False
    """A leader has sent it on behalf of a read, so the reply matters."""
    is_routine: bool = False
    """It is periodic, and has not been shown."""
    is_dropped: bool = False
    """A script has lost it, although its link is up."""
    is_planned: bool = False
    """A script will deliver it, so it is shown, and outlasts a crash of its receiver."""
    is_held: bool = False
    """It stays in flight until it is released, even through a cut or a crash of its receiver."""
    original: Any = None
    """The message with its members' IDs, if those are not their names."""

    @property
    def key(self) -> str:
        """The end of its ID on the stage."""
        return f"{self.number}-0"

    @property
    def link(self) -> Link:
        """Its sender and its receiver."""
        return self.message.sender, self.message.receiver

    def answers(self, question: int) -> bool:
        """Whether it answers the v3 question with this ID."""
        return is_answer(self.message.body, question)


def time_to_wakeup_ms(limit_ms: int) -> int:
    """How long all tasks will sleep, up to a limit."""
    seconds = trio.lowlevel.current_statistics().seconds_to_next_deadline
    return max(1, round(min(limit_ms, 1000 * seconds)))


class World:
    """A cluster inside a trio run that has a mock clock."""

    def __init__(
        self, sources: Sources, seed: int, guard: Guard, nursery: trio.Nursery, clock: MockClock
    ) -> None:
        self.sources = sources
        self.seed = seed
        self.guard = guard
        self.nursery = nursery
        self.modules = Modules(sources, seed)
        self.machines = {name: Machine(name, self) for name in sources.names}
        self.rosters = Rosters()
        self.pending: list[Packet | Gate] = []
        """What can happen next, in the order in which it would."""
        self.sent: list[Packet] = []
        """The packets that were sent since this list was last replaced, including lost ones."""
        self.arriving: Packet | None = None
        self.has_accepted_message = False
        self.lost: list[Packet] = []
        self.faults = Faults()
        self.copies: list[tuple[str, int]] | None = None
        """What is left of the current command's `copies`. A message that it omits is lost."""
        self.requests: list[Request] = []
        self.terminals: list[Terminal] = []
        """One for each etcdctl command so far."""
        self.forgotten = 0
        """How many requests went to a cluster that a restore has replaced."""
        self.replayed = 0
        """How many requests of the recording have been sent."""
        self.safety = Safety()
        self.furthest = State("")
        """The member that has applied the most, as it was before any crash."""
        self.now_ms = 0
        self.tick_ms = TICK_MS
        """The interval of the members' timers."""
        self.records_calls = True
        """Whether the machines keep the lines that run, with their values."""
        self.hooks: Sequence[Hook] = ()
        self.hook_error: BaseException | None = None
        self._clock = clock
        self._connections: dict[Request, trio.CancelScope] = {}
        self._freezers: dict[str, Freezer] = {}
        self._true_disks: dict[str, Disk] = {}
        """What each lying disk had saved before it began to lie."""
        self._latencies = Random(seed)
        self._packet_numbers = count(1)

    @property
    def states(self) -> dict[str, State]:
        """Each member's state, by its name."""
        return {name: machine.state for name, machine in self.machines.items()}

    @property
    def uses_v3(self) -> bool:
        """Whether v3's store is the one last used in this cluster, or else the one with keys."""
        uses = (one for one in reversed(self.requests) if not (one.operation or one.is_follow_up))
        latest = next(uses, None)
        if latest and latest.id > self.forgotten:
            return bool(latest.v3)
        keyspace = self.furthest.keyspace
        has_v3_keys = bool(keyspace and keyspace.history)
        if has_v3_keys != bool(self.furthest.store):  # from a backup
            return has_v3_keys
        return bool(latest.v3) if latest else self.sources.prefers_v3

    @property
    def packets(self) -> list[Packet]:
        """The messages in flight."""
        return [item for item in self.pending if isinstance(item, Packet)]

    @property
    def jobs(self) -> tuple[EtcdctlJob, ...]:
        """How far each etcdctl command has come."""
        return tuple(terminal.job for terminal in self.terminals)

    @property
    def possible(self) -> list[Packet | Gate]:
        """What is pending, and need not wait for a resume or a release."""
        return [item for item in self.pending if not self.is_blocked(item)]

    def is_blocked(self, item: Packet | Gate) -> bool:
        """Whether something waits for a resume or a release."""
        if isinstance(item, Packet):
            return item.is_held or self.faults.delays_messages_to(item.message.receiver)
        if item.kind == "fsync":
            return self.faults.delays_fsyncs_of(item.name)
        return item.kind not in CLIENT_GATES and item.name in self.faults.paused

    def overdue_request(self) -> Request | None:
        """One whose client gives up, because the member that would time it out is paused."""
        for request in self.requests if self.faults.paused else ():
            is_late = self.now_ms - request.sent_ms >= 1000 * REQUEST_TIMEOUT_SECONDS
            if is_late and request.expects_response and request.name in self.faults.paused:
                return request
        return None

    def next_pending(self, delayed_links: frozenset[Link]) -> Packet | Gate | None:
        """What happens next, if the messages on some links stay in flight."""
        for item in self.possible:
            if isinstance(item, Packet):
                link = item.link
            elif item.kind == "response" and item.request:
                link = item.name, item.request.client
            else:
                return item
            if link not in delayed_links:
                return item
        return None

    def gates(self, name: str, *kinds: str) -> list[Gate]:
        """The gates of these kinds at which a member waits."""
        gates = [item for item in self.pending if isinstance(item, Gate)]
        return [gate for gate in gates if gate.name == name and gate.kind in kinds]

    async def load(self) -> None:
        """Execute the modules, or raise `LoadError`."""
        try:
            with self.guard.counting():
                self.modules.load()
            if self.sources.is_whole:
                names = self.sources.names
                cluster_id, snapshot = self._compute(self._found_first)
                self.rosters.found(names, names, cluster_id)
                for name in names:
                    self._fill_disk(name, snapshot)
        except BaseException as error:  # a student's code may raise anything
            raise LoadError(self.guard.describe(error)) from None
        if self.sources.logs:
            for row, machine in enumerate(self.machines.values()):
                machine.restore(partial(self._given_records, row))
            records_calls, self.records_calls = self.records_calls, False
            await self._settle()
            self.records_calls = records_calls

    def _given_records(self, row: int, modules: Modules) -> list[object]:
        assert self.sources.logs
        if not self.sources.is_whole:
            return self.sources.logs.records(row, modules.raft, first_index=1)
        _, snapshot = self._found_first(modules)
        return [snapshot, *self.sources.logs.records(row, modules.raft, first_index=2)]

    def _found_first(self, modules: Modules) -> tuple[int, object]:
        state = modules.new_state()
        if self.sources.recording:
            state.v3.restore(self.sources.recording.snapshot)
        return modules.found(self.sources.names, "etcd-cluster", state)

    def _compute[T](self, function: Callable[[Modules], T]) -> T:
        """Run some of the sources' code, which no step shows."""
        modules = self.modules.fork()
        try:
            with hidden_process(), self.guard.counting():
                return function(modules)
        finally:
            modules.unload()

    def _fill_disk(self, name: str, snapshot: object) -> None:
        """Give a member its first record. Like a real member's preparations, that takes no step."""
        disk = self.machines[name].disk
        wal = Node(with_checksum(self.modules.codec.encode(snapshot)) + b"\n")
        disk.directories |= {DATA_ROOT: Node({}), disk.home: Node({"tiny.wal": wal})}

    # What can happen

    async def start(self, name: str) -> None:
        """Start a member from its disk."""
        if self.machines[name].state.is_new:
            own = self.rosters.identities[name]
            snapshot = self._compute(lambda modules: modules.join(own.cluster_id, own.id, own.url))
            self._fill_disk(name, snapshot)
        self.machines[name].start()
        await self._settle()

    async def crash(self, name: str) -> None:
        """Cut a member's power."""
        machine = self.machines[name]
        machine.stop(loses_power=True)
        machine.disk = self._true_disks.get(name, machine.disk)
        await self.fail_disk(name, "sound")
        with hidden():  # a real `finally` would not run
            await self._settle()

    async def pause(self, name: str) -> None:
        """Freeze a member's process."""
        self.faults = replace(self.faults, paused=self.faults.paused | {name})
        machine = self.machines[name]
        self._freezers[name] = Freezer(lambda task: task.context.get(current_machine) is machine)

    async def resume(self, name: str) -> None:
        """Let a paused member continue."""
        ended = [one for one in self.requests if one.response.state != "waiting"]
        outcomes = [(request, request.response, request.notices) for request in ended]
        self._thaw(name)
        await self._settle()
        for request, response, notices in outcomes:  # nothing reaches a client that has left
            request.response, request.notices = response, notices

    async def fail_disk(self, name: str, fault: str) -> None:
        """Give a member's disk one of `DISK_FAULTS`, in place of any other."""
        disks = {(other, kind) for other, kind in self.faults.disks if other != name}
        if fault != "sound":
            disks.add((name, fault))
        self.faults = replace(self.faults, disks=frozenset(disks))
        if fault == "lying":
            self._true_disks.setdefault(name, self.machines[name].disk.synced())
        else:
            self._true_disks.pop(name, None)

    def has_lied(self, name: str) -> bool:
        """Whether a member's disk has reported an fsync of data that it has not saved."""
        true_disk = self._true_disks.get(name)
        if true_disk is None:
            return False
        return true_disk.durable_files() != self.machines[name].disk.durable_files()

    async def set_timers(self, timeouts_ms: Sequence[tuple[str, int]]) -> None:
        """Restart some election timers, as if their members had drawn these timeouts."""
        for name, timeout_ms in timeouts_ms:
            machine = self.machines[name]
            machine.member.raft.election_elapsed = 0
            machine.member.raft.election_timeout = ceil(timeout_ms / self.tick_ms)
            machine.has_run = True
        await self._settle()

    async def restore(self, names: Sequence[str], text: str) -> None:
        """Begin a new cluster from a backup, while all are down. The others keep their disks."""
        data = check_backup(text)
        listed = sorted({*self.rosters.members, *names})
        token = f"restore {self.rosters.cluster}"

        def found(modules: Modules) -> tuple[int, object]:
            state = modules.new_state()
            state.restore(data)
            snapshot: Any
            cluster_id, snapshot = modules.found(listed, token, state)
            for name in listed:  # each keeps its --name and its URL
                state.roster.names[name] = self.machines[name].label
                state.roster.urls[name] = self.rosters.identities[name].url
            return cluster_id, replace(snapshot, data=state.snapshot())

        try:
            cluster_id, _ = self._compute(found)
        except Exception as error:  # a student's code may raise anything
            raise UserError(f"The backup cannot be restored: {error!r}.") from None
        self.rosters.found(listed, names, cluster_id)
        self.safety = Safety()
        self.furthest = State("")
        self.forgotten = len(self.requests)
        for packet in self.packets:  # those that are held
            self._lose(packet)
        for name in names:
            await self.fail_disk(name, "sound")
            self.machines[name].restore(lambda modules: [found(modules)[1]])
        await self._settle()

    def close(self) -> None:
        """End every task."""
        for machine in self.machines.values():
            machine.stop()
            machine.activity = Activity()  # or unwinding would change the last step's calls
            machine.log_handlers.added.clear()  # another world may be running by now
        self.nursery.cancel_scope.cancel()
        self._clock.autojump_threshold = 0  # for the workers that still sleep
        self.modules.unload()

    async def tick(self, limit_ms: int = TICK_MS) -> None:
        """Let time pass until a task wakes up, but no longer than a limit."""
        if self.faults.paused:  # no task may be left to wake up when a client gives up
            limit_ms = min(limit_ms, self.tick_ms)
        passed_ms = time_to_wakeup_ms(limit_ms)
        self.now_ms += passed_ms
        self._clock.jump(passed_ms / 1000 + ROUNDING_S)
        await self._settle()

    def await_arrival(self, packet: Packet) -> None:
        """Let a message take its time, but wake no task, so that no tick interrupts a round."""
        if packet.due_ms > self.now_ms and not packet.is_routine:
            passed_ms = time_to_wakeup_ms(packet.due_ms - self.now_ms + 1) - 1
            self.now_ms += passed_ms
            self._clock.jump(passed_ms / 1000)

    async def hurry(self, name: str) -> None:
        """Give one member an extra tick, as if its clock were fast."""
        machine = self.machines[name]
        machine.spawn(machine.send_tick)
        await self._settle()

    async def snapshot(self, name: str) -> None:
        """Let a member's own code find that a snapshot is due, after an extra tick."""
        with self.machines[name].modules.snapshot_due():
            await self.hurry(name)

    async def advance(self, item: Packet | Gate) -> None:
        """Deliver a packet, or open a gate."""
        self.pending.remove(item)
        if isinstance(item, Gate):
            item.opened.set()
        else:
            self.await_arrival(item)
            machine = self.machines[item.message.receiver]
            machine.inbox.append(item)
            self.arriving = item
            machine.spawn(serve_message, machine, item)
        await self._settle()
        self.arriving = None

    async def drop(self, packet: Packet) -> None:
        """Lose a packet."""
        self._lose(packet)

    async def duplicate(self, packet: Packet) -> None:
        """Put a copy of a packet behind everything that is pending."""
        number = next(self._packet_numbers)
        is_held = packet.link in self.faults.holds or not self._can_arrive(packet)
        self.pending.append(replace(packet, number=number, is_routine=False, is_held=is_held))

    async def hold_packet(self, packet: Packet, *, is_held: bool) -> None:
        """Hold a packet, or release it."""
        packet.is_held = is_held
        packet.is_routine = False
        self._lose_undeliverable()

    async def hold(self, name: str, subject: str, *, is_held: bool) -> None:
        """Hold or release one of a member's `GATES`, or its link to another member."""
        hold = {(name, subject)}
        holds = self.faults.holds | hold if is_held else self.faults.holds - hold
        self.faults = replace(self.faults, holds=holds)
        for packet in self.packets:
            if packet.link in hold:
                packet.is_held = is_held
        self._lose_undeliverable()

    async def request(self, request: Request) -> None:
        """Send a member a client's request."""
        self.register(request)
        serve_v3 = serve_watch if request.verb == "watch" else serve_call
        serve = serve_v3 if request.v3 else serve_request
        machine = self.machines[request.name]

        @wraps(serve)  # a task is known by its function's name
        async def serve_if_alive() -> None:
            if machine.is_caller_alive():  # a paused member may have crashed meanwhile
                await serve(machine, request)

        self.connect(request, serve_if_alive)
        await self._settle()

    async def cancel(self, request: Request, outcome: Response = CANCELED) -> None:
        """Disconnect a client."""
        self.hang_up(request, outcome)
        await self._settle()

    async def start_etcdctl(self, line: CommandLine, name: str, client: str) -> Gate:
        """Start a command, and return the gate of its first step. No member runs yet."""
        from learnetcd.tiny_stepper.simulator.etcdctl.terminal import Terminal  # lazy: see there

        self.terminals.append(Terminal(self, line, name, client))
        self.nursery.start_soon(self.terminals[-1].run)
        await self._settle()
        gate = self.pending[0]
        assert isinstance(gate, Gate)
        return gate

    async def interrupt(self, job: int) -> None:
        """Press Ctrl+C in a command's terminal."""
        self.terminals[job - 1].interrupt()
        await self._settle()

    async def cut(self, links: frozenset[Link]) -> None:
        """Cut exactly these links, and lose the messages on them."""
        self.faults = replace(self.faults, cuts=links)
        for packet in self.packets:
            if not (packet.is_held or self._can_arrive(packet)):
                self._lose(packet)

    async def _settle(self) -> None:
        self.guard.renew()
        await wait_all_tasks_blocked()
        while stale := [machine for machine in self.machines.values() if machine.has_run]:
            for machine in stale:
                machine.observe()
            if any(machine.has_run for machine in stale):  # looking at a member has stopped it
                await wait_all_tasks_blocked()
        self._add_machines()
        states = [state for state in self.states.values() if state.cluster == self.rosters.cluster]
        self.safety.check(states)
        running = (state for state in states if state.is_up)
        self.furthest = max([*running, self.furthest], key=lambda state: state.applied_index)

    def _add_machines(self) -> None:
        """A member that has been added counts at once, but is down until someone starts it."""
        for name, identity in self.rosters.identities.items():
            if name not in self.machines:
                self.machines[name] = Machine(name, self)
                self.machines[name].state = State(name, cluster=identity.cluster, is_new=True)
            machine = self.machines[name]
            if machine.state.is_new and self.rosters.has_removed(name):  # it could never join
                machine.state = replace(machine.state, has_left=True)

    # What the clients call

    def register(self, request: Request) -> None:
        """Count a request as sent."""
        self.requests.append(request)
        request.id, request.sent_ms = len(self.requests), self.now_ms

    def connect(self, request: Request, serve: Callable[[], Awaitable[None]]) -> None:
        """Serve a request in a task of its member's process."""
        connection = self._connections[request] = trio.CancelScope()

        @wraps(serve)  # a task is known by its function's name
        async def serve_until_canceled() -> None:
            with connection:
                await serve()

        self.machines[request.name].spawn(serve_until_canceled)

    def hang_up(self, request: Request, outcome: Response = CANCELED) -> None:
        """Close a request's connection. What was about to be sent on it is lost."""
        request.response = outcome
        if request in self._connections:
            self._connections[request].cancel()
        for gate in self.gates(request.name, "response"):
            if gate.request is request:
                self.pending.remove(gate)
                gate.is_canceled = True
                gate.opened.set()

    # What the machines call

    def send(self, message: Any) -> None:  # noqa: ANN401 (a student's code may pass anything)
        """Put a message on the network. If its receiver could not read it, stop its sender."""
        if not current_machine.get().is_caller_alive():
            return
        name = current_machine.get().name
        codec = self.modules.codec
        if not isinstance(message, self.modules.raft.Message):
            raise InterfaceError(f"`outbox` holds {message!r}. Wrap it in a Message.")
        sender, receiver = self._ends_of(message, name)
        if sender != name or receiver not in [peer for peer in self.machines if peer != name]:
            raise InterfaceError(f"`outbox` holds {message!r}, which is not from {name} to a peer.")
        try:
            with self.guard.counting():
                data = codec.encode(message)
                copy = codec.decode(data)
        except (TypeError, ValueError) as error:
            raise InterfaceError(f"the network cannot carry {message.body!r}: {error}.") from None
        if type(copy.body) is not type(message.body):
            kind = type(message.body).__name__
            raise InterfaceError(f"two classes are named {kind}. Define it once, and start again.")
        original = None
        if (sender, receiver) != (message.sender, message.receiver):
            original = copy
            copy = replace(copy, sender=sender, receiver=receiver)
        copies = self._count_copies(receiver)
        for _ in range(max(1, copies)):
            packet = Packet(next(self._packet_numbers), copy, data, original=original)
            packet.due_ms = self.now_ms + self._latencies.randint(*self.sources.latency_ms)
            packet.is_planned = self.copies is not None and copies > 0
            packet.is_dropped = not copies
            self.sent.append(packet)
            if self.records_calls:
                self.machines[name].activity.add_send(packet.number)
            if copies and self._can_arrive(packet):
                packet.is_held = packet.link in self.faults.holds
                self.pending.append(packet)
            else:
                self.lost.append(packet)
                if copies and self.sources.has_own_sender:
                    self.machines[name].senders.send(receiver, message)

    def _ends_of(self, message: Any, name: str) -> tuple[str, str]:  # noqa: ANN401 (a student's class)
        """The machines between which a member's message travels."""
        rosters = self.rosters
        if self.sources.is_whole:  # it may write to a new member before anyone has looked at it
            rosters.notice(name, self.machines[name].member.roster)
            self._add_machines()
        return rosters.translate(name, message.sender), rosters.translate(name, message.receiver)

    def _count_copies(self, receiver: str) -> int:
        if self.copies is None:
            return 1
        for position, (name, _) in enumerate(self.copies):
            if name == receiver:
                return self.copies.pop(position)[1]
        return 0

    def trace(self, member: object, verb: str, subject: object) -> None:
        """Call the hooks. Their errors are not the member's, so they do not stop it."""
        if not self.hooks or self.hook_error or not current_machine.get().is_caller_alive():
            return
        with self.guard.calling_hook():
            try:
                for hook in self.hooks:
                    hook(member, verb, subject)
            except BaseException as error:  # the caller's thread raises it again
                self.hook_error = error

    def disconnect(self, name: str) -> None:
        """Forget what was waiting for a member that has gone down."""
        self._thaw(name)
        for gate in self.gates(name, *get_args(GateKind)):
            self.pending.remove(gate)
            gate.opened.set()
        self._lose_undeliverable()
        for request in self.requests:
            if request.name == name and request.response.state == "waiting":
                request.response = CONNECTION_LOST

    def _thaw(self, name: str) -> None:
        if freezer := self._freezers.pop(name, None):
            freezer.thaw()
            self.faults = replace(self.faults, paused=self.faults.paused - {name})

    def _lose_undeliverable(self) -> None:
        for packet in self.packets:
            if not (packet.is_held or packet.is_planned or self._can_arrive(packet)):
                self._lose(packet)

    def _lose(self, packet: Packet) -> None:
        self.pending.remove(packet)
        self.lost.append(packet)

    def _can_arrive(self, packet: Packet) -> bool:
        is_up = self.machines[packet.message.receiver].member is not None
        return is_up and packet.link not in self.faults.cuts
