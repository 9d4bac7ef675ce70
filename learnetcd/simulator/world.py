"""The world of a simulated cluster: machines, a network, clients, and one clock.

    machines     S1 to S3, each with its disk, its clock and what is under way
    network      messages on their way, and cut links
    clients      what they asked, and what they were answered
    now          640 ms

Nothing happens without a decision. `choices` says what can happen, `next_decision` what is due
first, and `decide` carries one decision out (`transitions`). A caller may choose a later one: the
clock goes there, and the earlier ones are overdue until they are chosen. Time never goes back.

A fork of a world costs next to nothing: both share all machines, and copy one before a change.

Left out: which decision is a good one. `schedule`, a scene or a person chooses.
"""

from __future__ import annotations

from collections.abc import Callable

from learnetcd.core.member.effects import (
    Apply,
    Effect,
    ForgetTokens,
    LearnToken,
    NotifyV3Watcher,
    NotifyWatcher,
    Reply,
    SaveSnapshot,
    SendMessage,
    SyncWal,
    WriteWal,
)
from learnetcd.core.member.inputs import ElectionTimerSet, Input, WallClockRead
from learnetcd.core.member.member import Member
from learnetcd.core.raft.config import Config
from learnetcd.core.raft.entry import Stored
from learnetcd.core.tracing import Tracer, discard, member_name
from learnetcd.core.tracing.storage import MemberPanicked
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.simulator.clients import ClientRecord, Clients
from learnetcd.simulator.decisions import (
    Decision,
    Deliver,
    Drop,
    Duplicate,
    Impossible,
    Link,
    Report,
)
from learnetcd.simulator.digest import RECENT, digest, mark
from learnetcd.simulator.disks.disk import Disk, DiskFailed, ValueDisk
from learnetcd.simulator.disks.disk_faults import SOUND, MemberStopped, WriteFailed
from learnetcd.simulator.disks.file_disk import FileDisk
from learnetcd.simulator.invariants import Judge
from learnetcd.simulator.machine import ARRIVAL, GATE_OF, REPORT, DueKey, Machine, is_before
from learnetcd.simulator.network import Network, Packet, PacketKey, packet_name
from learnetcd.simulator.setup import FILES, Setup
from learnetcd.simulator.transitions import decide

__all__ = ["ClientRecord", "Due", "Impossible", "Observer", "World"]


@fast_dataclass(frozen=True, slots=True)
class Due:
    """Something that can happen by itself, and when."""

    at: int
    """On the cluster's clock; may lie before `now`: then it is overdue."""
    decision: Decision
    asked_in: int
    """The step from which it follows: its cause."""
    in_order: bool = True
    """Whether no older message waits on its link; else this one would overtake it."""


Observer = Callable[["World", int, Input, list[Effect]], None]
"""Called after each input as (world, member, input, effects)."""


class World:
    """One state of the cluster. Only `decide` changes it."""

    __slots__ = (
        "_machines",
        "_shared",
        "_tracer",
        "cause",
        "clients",
        "judge",
        "network",
        "now",
        "observer",
        "setup",
        "step",
    )

    def __init__(
        self, setup: Setup, *, tracer: Tracer = discard, judge: Judge | None = None
    ) -> None:
        """Build the cluster of a setup, at time 0."""
        self.setup = setup
        self.now = 0
        """Milliseconds since the start."""
        self.step = 0
        """How many decisions were carried out; inside `decide`, the number of this one."""
        self.cause = 0
        """The step that caused the last decision; 0 if it came from outside."""
        self.network = Network(setup)
        self.clients = Clients()
        self.judge = None if setup.others_outside else judge
        self.observer: Observer | None = None
        """Watches every input; a fork has none."""
        self._tracer = tracer
        self._machines: dict[int, Machine] = {}  # sorted by member: replay must give the same order
        self._shared: set[int] = set()  # machines that a fork shares
        for member in sorted((*setup.members, *setup.learners)):
            self.add_machine(member, setup.stored(member))
            self.start(member)
        for member, ticks in setup.first_timers:
            self.feed(self.living(member), ElectionTimerSet(0, ticks))

    # -- looking ------------------------------------------------------------------------------

    @property
    def member_ids(self) -> tuple[int, ...]:
        """Every member that was ever started, sorted."""
        return tuple(self._machines)

    @property
    def alive_ids(self) -> tuple[int, ...]:
        """The members that run, paused ones among them."""
        return tuple(m.id for m in self._machines.values() if m.member is not None)

    def alive(self, member: int) -> bool:
        """Whether it runs (it may be paused)."""
        return member in self._machines and self._machines[member].member is not None

    def paused(self, member: int) -> bool:
        """Whether its process is stopped for a while."""
        return member in self._machines and self._machines[member].paused

    def hears_nothing(self, member: int) -> bool:
        """Whether it gets no messages: it is paused, or its gate for messages is held."""
        machine = self._machines.get(member)
        return machine is not None and (machine.paused or "delivered" in machine.held)

    def machine(self, member: int) -> Machine:
        """Its disk, its clock, and its running tasks. To look at, not to change."""
        if member not in self._machines:
            raise Impossible(f"There is no {member_name(member)}.")
        return self._machines[member]

    def member(self, member: int) -> Member:
        """A living member. To look at, not to change."""
        found = self.machine(member).member
        if found is None:
            raise Impossible(f"{member_name(member)} is dead: restart it first.")
        return found

    def disk(self, member: int) -> Disk:
        """Its disk, also when it is dead."""
        return self.machine(member).disk

    def config(self, member: int) -> Config:
        """Its knobs, also when it is dead."""
        return self.machine(member).config

    def clock(self, member: int) -> int:
        """What its clock shows now."""
        return self.machine(member).clock(self.now)

    def clock_rate(self, member: int) -> int:
        """How fast its clock runs, per mille of true time."""
        return self.machine(member).rate

    def timer_due(self, member: int) -> int | None:
        """When its next timer fires, on the cluster's clock."""
        timer = self.machine(member).timer
        return None if timer is None else timer.due

    @property
    def cuts(self) -> frozenset[Link]:
        """The links that are cut, each one way."""
        return self.network.cuts

    def packets(self) -> list[Packet]:
        """All messages on their way, in the order in which they arrive."""
        return sorted(self.network.packets.values(), key=lambda p: (p.arrives_at, p.order))

    def packet(self, key: PacketKey) -> Packet:
        """One message on its way, or `Impossible`."""
        found = self.network.packets.get(key)
        if found is None:
            raise Impossible(f"Message {packet_name(key)} is not on its way.")
        return found

    # -- what can happen ----------------------------------------------------------------------

    def next_decision(self) -> Decision | None:
        """The decision that is due first; None if none ever will be."""
        due = self._next_due()
        return None if due is None else due[1]

    def next_at(self) -> int | None:
        """When that one is due; may lie before `now`: then it is overdue."""
        due = self._next_due()
        return None if due is None else due[0][0]

    def _next_due(self) -> tuple[DueKey, Decision] | None:
        first: tuple[DueKey, Decision] | None = None
        for machine in self._machines.values():
            due = machine.next_due
            if due is not None and (first is None or is_before(due[0], first[0])):
                first = due
        packet = self.network.earliest(self.hears_nothing)
        if packet is not None:
            key = (packet.arrives_at, ARRIVAL, packet.order)
            if first is None or is_before(key, first[0]):
                first = (key, self.arrival(packet))
        for number, report in enumerate(self.network.reports):
            key = (report.at, REPORT, number)
            if not self.paused(report.member) and (first is None or is_before(key, first[0])):
                first = (key, Report(report.member, report.peer))
        return first

    def arrival(self, packet: Packet) -> Decision:
        """The decision at the end of a packet's way: it arrives, is lost, or gets a copy."""
        if packet.lost or not self.alive(packet.receiver) or self.network.blocked(packet):
            return Drop(*packet.key)
        return Duplicate(*packet.key) if packet.doubled else Deliver(*packet.key)

    def choices(self) -> list[Due]:
        """All decisions that become due by themselves, earliest first."""
        found = [
            (key, Due(task.due, decision, task.asked_in))
            for machine in self._machines.values()
            for key, decision, task in machine.tasks()
        ]
        for number, report in enumerate(self.network.reports):
            if not self.paused(report.member):
                due = Due(report.at, Report(report.member, report.peer), report.sent_in)
                found.append(((report.at, REPORT, number), due))
        oldest: dict[Link, int] = {}
        for packet in sorted(self.network.packets.values(), key=lambda p: (p.number, p.copy)):
            if packet.held or self.hears_nothing(packet.receiver):
                continue
            in_order = oldest.setdefault(packet.link, packet.number) == packet.number
            due = Due(packet.arrives_at, self.arrival(packet), packet.sent_in, in_order)
            found.append(((packet.arrives_at, ARRIVAL, packet.order), due))
        found.sort(key=lambda one: one[0])
        return [due for _, due in found]

    def held_back(self) -> list[Due]:
        """The decisions that wait at held gates, earliest first."""
        found = [
            (key, Due(task.due, decision, task.asked_in))
            for machine in self._machines.values()
            if machine.held and not machine.paused
            for key, decision, task in machine.under_way()
            if GATE_OF[key[1]] in machine.held
        ]
        for packet in self.network.packets.values():
            machine = self._machines.get(packet.receiver)
            is_there = machine is not None and "delivered" in machine.held and not machine.paused
            if is_there and not packet.held:
                due = Due(packet.arrives_at, self.arrival(packet), packet.sent_in)
                found.append(((packet.arrives_at, ARRIVAL, packet.order), due))
        return [due for _, due in sorted(found, key=lambda one: one[0])]

    # -- deciding -----------------------------------------------------------------------------

    def decide(self, decision: Decision) -> None:
        """Carry out one decision, or raise `Impossible` and change nothing."""
        decide(self, decision)

    # -- carrying out (for `transitions` and `interventions`) ---------------------------------

    def happens(self, at: int, cause: int = 0) -> None:
        """Begin to carry out a decision: move the clock, unless the decision is overdue."""
        if at > self.now:
            self.now = at
        self.step += 1
        self.cause = cause

    def living(self, member: int) -> Machine:
        """The machine of a member that is alive and not paused, to be changed."""
        self.member(member)
        if self.paused(member):
            raise Impossible(f"{member_name(member)} is paused: resume it first.")
        return self.own(member)

    def own(self, member: int) -> Machine:
        """A machine to be changed: a copy, if a fork of this world holds it too."""
        machine = self.machine(member)
        if member in self._shared:
            machine = self._machines[member] = machine.fork(self._tracer)
            self._shared.discard(member)
        return machine

    def feed(self, machine: Machine, input: Input) -> None:
        """Feed a member one input and carry out the effects."""
        member = machine.member
        assert member is not None, f"{member_name(machine.id)} is dead"
        try:
            effects = member.step(input)
        except AssertionError as error:
            self.panic(member, str(error))
            return
        machine.inputs += 1
        try:
            self._carry_out(machine, effects)
        except DiskFailed as failed:
            self.panic(member, str(failed))
            return
        except WriteFailed as failed:
            self._tracer(member.id, MemberStopped(str(failed)))
            self.crash(member.id, failed.kept)
            return
        machine.set_timer(self.step)
        machine.look_ahead()
        if self.judge is not None:
            self.judge.after_step(self.step, member, input, effects)
        if self.observer is not None:
            self.observer(self, machine.id, input, effects)

    def panic(self, member: Member, found: str) -> None:
        """A member's own assertion failed: it dies, and that counts as a violation."""
        self._tracer(member.id, MemberPanicked(found))
        self.crash(member.id, kept=0)
        if self.judge is not None:
            self.judge.after_panic(self.step, member.id, found)

    def cannot_start(self, member: int, found: str) -> None:
        """A member can't read its disk at a start: a violation, like a panic."""
        self._tracer(member, MemberPanicked(found))
        if self.judge is not None:
            self.judge.after_panic(self.step, member, found)

    def _carry_out(self, machine: Machine, effects: list[Effect]) -> None:
        now, step, loses = self.now, self.step, self.setup.others_outside
        for effect in effects:
            match effect:
                case SendMessage(message):
                    if not (loses and message.receiver not in self._machines):
                        self.network.send(message, now, step)
                case WriteWal(entries, hard_state):
                    machine.disk.write(entries)
                    if hard_state is not None:
                        machine.disk.write((hard_state,))
                    if machine.disk_fault != SOUND:
                        machine.check_write()
                case SyncWal(batch):
                    machine.ask_sync(batch, now, step)
                case Apply(through):
                    machine.ask_apply(through, now, step)
                case Reply(request_id, answer):
                    self.clients.answer(request_id, answer, now, step)
                case NotifyWatcher(request_id, event, done):
                    self.clients.notify(request_id, event, done=done)
                case NotifyV3Watcher(request_id, response, done):
                    self.clients.notify(request_id, response, done=done)
                case LearnToken() | ForgetTokens():
                    pass  # simulated clients say who they are
                case SaveSnapshot(snapshot, own=True):
                    machine.ask_snapshot(snapshot, now, step)
                case SaveSnapshot(snapshot):
                    machine.disk.write((snapshot,))
                case _:
                    raise AssertionError(f"the simulator does not know the effect {effect}")

    def lose(self, key: PacketKey) -> None:
        """Lose a message; the sender of a snapshot gets a report."""
        self.report_on(self.network.take(key), delivered=False)

    def report_on(self, packet: Packet, delivered: bool) -> None:
        """Report on a snapshot to its sender, if that is still alive."""
        if self.alive(packet.sender):
            self.network.report(packet, delivered, self.now, self.step)

    def add_machine(self, member: int, begin: Stored) -> None:
        """Add a machine with this on its disk, or give an existing one a new disk."""
        machine = Machine(member, self.setup, self._new_disk(member, begin))
        if member in self._machines:
            machine.continue_life_of(self._machines[member])
        self._machines = dict(sorted({**self._machines, member: machine}.items()))
        self._shared.discard(member)

    def _new_disk(self, member: int, begin: Stored) -> Disk:
        wal = self.setup.config(member).parts.wal
        if wal is not None:
            disk: Disk = wal.disk(begin)
            return disk
        return FileDisk(member, begin) if self.setup.disks == FILES else ValueDisk(begin)

    def start(self, member: int) -> None:
        """Start a member from its disk."""
        machine = self.own(member)
        self._carry_out(machine, machine.start(self.now, self._tracer))
        machine.set_timer(self.step)
        machine.look_ahead()
        if self.judge is not None:
            self.judge.after_start(self.step, self.member(member))
        clock = machine.clock(self.now)
        self.feed(machine, WallClockRead(clock, self.setup.wall_ms + clock))

    def crash(self, member: int, kept: int, torn: int = 0) -> None:
        """Kill a member; the `kept` oldest unsynced records still reach its disk."""
        machine = self.own(member)
        machine.die(kept, torn)
        machine.look_ahead()
        self.network.forget_reports(member)
        self.network.unpark(member)
        self.clients.disconnect(member, self.now, self.step)
        if self.judge is not None:
            self.judge.after_crash(self.step, member)

    # -- copies and names ---------------------------------------------------------------------

    def fork(self, *, tracer: Tracer | None = None) -> World:
        """Copy it for next to nothing; with a tracer, the copy's members report to that one."""
        copy = World.__new__(World)
        copy.setup, copy.now, copy.step, copy.cause = self.setup, self.now, self.step, self.cause
        copy.network = self.network.fork()
        copy.clients = self.clients.fork()
        copy.judge = None if self.judge is None else self.judge.fork()
        copy.observer = None
        copy._tracer = self._tracer if tracer is None else tracer
        copy._machines = self._machines.copy()
        # From now on, both must copy a machine before they change it.
        self._shared = set(self._machines)
        copy._shared = set(self._machines)
        return copy

    def digest(self) -> str:
        """The digest of this state: equal states have equal digests, on every machine."""
        return digest(self.now, self.step, self._machines, self.network, self.clients)

    def mark(self, *, whole: bool = True) -> str:
        """The mark of the visible state; unless `whole`, it takes no longer in a long run."""
        return mark(self, None if whole else RECENT)
