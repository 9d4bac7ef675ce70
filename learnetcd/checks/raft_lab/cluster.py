"""A cluster of a student's members, in which nothing happens except by an `Event`.

A message that no event delivers is lost, and one that two events deliver is duplicated. A delivery
names its message by the event that sent it, so it keeps its meaning when other events are removed.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from random import Random
from typing import Literal, NamedTuple

from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.heartbeats import empty_copies
from learnetcd.checks.raft_lab.member import INTERFACE, Member, detach
from learnetcd.checks.raft_lab.properties import Properties, State, state_of
from learnetcd.checks.raft_lab.rules import PropertyError
from learnetcd.tiny.raft import ELECTION_TICKS, Message, Record

MAX_TIMEOUT_TICKS = 4 * ELECTION_TICKS
MAX_OUTBOX = 1_000


class Packet(NamedTuple):
    """The name of a message."""

    cause: int
    """The ID of the event that sent it."""
    sender: str
    receiver: str
    kind: str
    number: int
    """Its position among that event's messages of this kind to this receiver."""

    @property
    def link(self) -> tuple[str, str]:
        """Its sender and its receiver."""
        return self.sender, self.receiver


class Event(NamedTuple):
    """One input for one member. A `timeout` ticks it until it acts, and a `crash` is its last."""

    id: int
    kind: Literal["tick", "timeout", "deliver", "propose", "restart", "compact", "crash"]
    member: str
    packet: Packet | None = None
    command: str = ""
    torn_at: int | None = None
    """The member loses power after saving this many of the resulting records, and restarts."""

    @property
    def is_crash(self) -> bool:
        """Whether the member starts again from its disk."""
        return self.kind == "restart" or self.torn_at is not None


@dataclass(slots=True)
class Step:
    """An event that took place, with its effects."""

    event: Event
    before: State
    sent: list[Packet] = field(default_factory=list)
    saved: list[Record] = field(default_factory=list)
    is_idle: bool = False
    """Whether it is a tick that had no visible effect."""
    has_failed: bool = False
    """Whether the call into the student's code failed, so that nothing was taken from it."""


class Setup(NamedTuple):
    """The parameters of a run, apart from its events."""

    size: int
    seed: int
    has_log: bool
    max_entries: int
    """The value of the student's `MAX_ENTRIES`."""
    prefix: str = "m"
    checks_completeness: bool = True
    """Without this check, a stale leader stays until it overwrites a committed entry."""
    adds_empty_heartbeats: bool = False


class Cluster:
    """The members, their messages, and the steps so far."""

    def __init__(self, program: Program, setup: Setup) -> None:
        self.program = program
        self.setup = setup
        self.names = [f"{setup.prefix}{number}" for number in range(1, setup.size + 1)]
        self.members: dict[str, Member] = {}
        for name in self.names:
            peers = [peer for peer in self.names if peer != name]
            self.members[name] = Member(program, name, peers, setup.has_log)
        self.properties = Properties(self.members, setup.checks_completeness)
        self.messages: dict[Packet, Message] = {}
        """All messages sent so far."""
        self.in_flight: list[Packet] = []
        self.steps: list[Step] = []
        self.next_id = 0
        self.on_step: Callable[[Step], None] | None = None
        # Seeded without the prefix, so that a run stays the same if m1 is renamed to S1.
        self._randoms = {name: Random(f"{setup.seed} m{name[1:]}") for name in self.names}
        self._promised = {name: state_of(member) for name, member in self.members.items()}
        """Each member's state when it last sent a message, which a restart must bring back."""

    def start(self) -> None:
        """Start all members with empty disks."""
        self.program.module.MAX_ENTRIES = self.setup.max_entries
        for name, member in self.members.items():
            self.program.call(member.start, self._randoms[name])

    def run(self, event: Event) -> None:
        """Let an event take place, unless it is impossible now, and check the properties."""
        member = self.members[event.member]
        self.next_id = max(self.next_id, event.id + 1)
        if event.packet and event.packet not in self.messages:  # its cause was removed
            substitute = self._substitute_for(event.packet)
            if substitute is None:
                return
            event = event._replace(packet=substitute)
        if event.kind == "compact" and member.applied_index <= member.snapshot.index:
            return
        step = Step(event, state_of(member))
        self.steps.append(step)
        try:
            self.program.call(self._execute, member, step)
        finally:
            if self.on_step:
                self.on_step(step)

    def _substitute_for(self, missing: Packet) -> Packet | None:
        """Return the newest message in flight that has the same link and kind."""
        for packet in reversed(self.in_flight):
            if packet.link == missing.link and packet.kind == missing.kind:
                return packet
        return None

    def _execute(self, member: Member, step: Step) -> None:
        event = step.event
        if event.kind == "restart":
            self._restart(member)
        elif event.kind == "compact":
            member.compact()
            self.properties.check_step(member, step.before)
        elif event.packet:
            if event.packet in self.in_flight:
                self.in_flight.remove(event.packet)
            self._handle(member, step, "step", detach(self.messages[event.packet]))
        elif event.kind == "propose":
            self._handle(member, step, "propose", event.command)
        elif event.kind != "crash":
            self._tick(member, step)

    def _tick(self, member: Member, step: Step) -> None:
        """Tick a member once or, for a timeout, until it does something."""
        max_ticks = MAX_TIMEOUT_TICKS if step.event.kind == "timeout" else 1
        for _ in range(max_ticks):
            self._handle(member, step, "tick")
            is_unchanged = member.role == step.before.role and member.term == step.before.term
            step.is_idle = is_unchanged and not step.sent
            if not step.is_idle:
                return

    def _handle(self, member: Member, step: Step, method: str, *arguments: object) -> None:
        """Step, save, send and apply, in the order of the server's loop."""
        event = step.event
        step.has_failed = True  # until it returns
        records, messages = member.handle(method, *arguments)
        step.has_failed = False
        member.save(records, event.torn_at)
        step.saved += records[: event.torn_at]
        if event.torn_at is not None:
            self._release_replaced_entries(member)
            self._restart(member)
            return
        if records:
            member.check_disk_shrank()
        # Only a script uses timeouts, so the healthy network has just the design's own messages.
        if event.kind == "timeout" and self.setup.adds_empty_heartbeats:
            messages = [*messages, *empty_copies(messages, self.messages.values())]
        self._send(member, step, messages)
        if messages:
            self._promised[member.name] = state_of(member)
        elif member.entries != step.before.entries:
            self._release_replaced_entries(member)
        self.properties.note_votes(member, step.before, messages)
        self.properties.check_step(member, step.before)
        self.properties.check_applied(member, member.apply())

    def _send(self, member: Member, step: Step, messages: list[Message]) -> None:
        """Name each message, and put it in flight."""
        if len(messages) > MAX_OUTBOX:
            raise PropertyError(INTERFACE, f"{member.name} sent {len(messages)} messages at once.")
        # Sorted, because the order of a set of names differs from process to process.
        for message in sorted(messages, key=lambda message: message.receiver):
            kind = type(message.body).__name__
            packet = Packet(step.event.id, member.name, message.receiver, kind, number=0)
            while packet in self.messages:
                packet = packet._replace(number=packet.number + 1)
            self.messages[packet] = detach(message)
            step.sent.append(packet)
        self.in_flight += step.sent

    def _release_replaced_entries(self, member: Member) -> None:
        """A restart need not bring back entries that the member has since replaced."""
        promised = self._promised[member.name]
        kept = [entry for entry in promised.entries if member.holds(entry)]
        self._promised[member.name] = promised._replace(entries=kept)

    def _restart(self, member: Member) -> None:
        member.start(self._randoms[member.name])
        self.properties.check_restart(member, self._promised[member.name])
        # A member that restarts as a leader is checked as if it had just been elected.
        self.properties.check_step(member, state_of(member)._replace(role="follower"))
        self.properties.check_applied(member, member.apply())
