"""A step: one cause, and the cluster before and after it."""

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Literal

from learnetcd.hooks.entry import Change
from learnetcd.tiny.raft import CHANGE, Entry
from learnetcd.tiny_stepper.drawing.frames.drawing import is_sync
from learnetcd.tiny_stepper.drawing.frames.v3_labels import expired_in, question_name
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.faults import Faults, Link
from learnetcd.tiny_stepper.simulator.jobs import EtcdctlJob
from learnetcd.tiny_stepper.simulator.loading.guard import Failure
from learnetcd.tiny_stepper.simulator.machine import Gate
from learnetcd.tiny_stepper.simulator.read_rounds import ReadRound
from learnetcd.tiny_stepper.simulator.safety import Violation
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.tiny_stepper.simulator.world import Packet
from learnetcd.view_model.facts.meters import majority
from learnetcd.view_model.labels import abbreviation

Cause = Literal[
    "start",
    "tick",
    "idle",
    "wait",
    "message",
    "request",
    "proposal",
    "fsync",
    "response",
    "drop",
    "action",  # the step's `action` says which, unless etcdctl exits
    "crash",
    "restart",
    "partition",
    "heal",
    "backup",  # one is restored
]
Action = Literal[
    "duplicate", "cancel", "give_up", "pause", "resume", "hold", "release", "fail_disk", "timers"
]
Effect = Literal[
    "stop", "elected", "timeout", "deposed", "snapshot", "stored", "commit", "vote", "follow", ""
]


@dataclass
class Step:
    """What the captions, the flights and the code of a beat are derived from."""

    cause: Cause
    name: str = ""
    """The member that it is about, if any."""
    packet: Packet | None = None
    gate: Gate | None = None
    request: Request | None = None
    action: Action | None = None
    subject: str = ""
    """What a member holds or releases, or the members whose timers are set."""
    job: EtcdctlJob | None = None
    """The etcdctl command that is interrupted, or that exits at its gate."""
    before: dict[str, State] = field(default_factory=dict)
    after: dict[str, State] = field(default_factory=dict)
    sent: list[Packet] = field(default_factory=list)
    failures: dict[str, Failure] = field(default_factory=dict)
    """The members that have stopped in this step."""
    violations: list[Violation] = field(default_factory=list)
    lost: list[Packet] = field(default_factory=list)
    taken: dict[str, list[object]] = field(default_factory=dict)
    """By member: the packets, requests and ticks that its loop has taken from its inbox."""
    finished: list[Request] = field(default_factory=list)
    is_syncing: bool = False
    """The member now waits for an fsync."""
    risk: str = ""
    """Why a power failure would have done harm before the step, if it would."""
    is_unsynced: bool = False
    """Whether one would do harm after the step."""
    gates: list[Gate] = field(default_factory=list)
    """The gates that tasks have reached in this step."""
    skipped: list[Packet] = field(default_factory=list)
    """The routine messages that have arrived during an idle step."""
    has_written: set[str] = field(default_factory=set)
    """The members whose files have new bytes, which need not be durable."""
    store_changes: dict[str, list[Change]] = field(default_factory=dict)
    """By member, if it has made several: its store's changes, of which a state shows the last."""
    cut: frozenset[Link] = frozenset()
    healed: frozenset[Link] = frozenset()
    held: list[Packet] = field(default_factory=list)
    """The packets that are held from this step on."""
    faults: Faults = field(default_factory=Faults)
    """Those after the step."""
    has_lying_disk: bool = False
    """Whether the member's disk reports an fsync falsely in this step, or has done so before."""
    is_ruled_out: Callable[[Entry], bool] = lambda _: False
    """Whether an entry conflicts with a committed one."""

    def by_member(self) -> list[Step]:
        """The same step, once about each member. A tick can change all of them."""
        return [self._about(name) for name in self.after]

    def by_active_member(self) -> list[Step]:
        """The same, without the other members whose tasks have not run."""
        return [
            self._about(name)
            for name, state in self.after.items()
            if name == self.name or state is not self.before[name]
        ]

    def _about(self, name: str) -> Step:
        step = Step(**vars(self))  # cheaper than `replace`
        step.name = name
        return step

    @property
    def received(self) -> list[Packet]:
        """The messages that the member's loop has taken."""
        taken = [item for item in self.taken[self.name] if isinstance(item, Packet)]
        if taken or self.cause != "message" or not self.packet:
            return taken
        # Another design may have no inbox, but a change shows that it has handled the message.
        has_acted = bool(self.sent) or self.old != self.new
        return [self.packet] if has_acted and self.packet.message.receiver == self.name else []

    @property
    def is_queued(self) -> bool:
        """Whether a message has arrived while the member's loop was busy."""
        return self.cause == "message" and not self.received

    @property
    def woken(self) -> list[Request]:
        """The requests whose handlers have become ready to respond."""
        return [gate.request for gate in self.gates if gate.kind == "response" and gate.request]

    @property
    def changed_keys(self) -> dict[str, bool]:
        """The keys whose values have changed in either store, and whether each still exists."""
        changed: dict[str, bool] = {}
        for v3 in (False, True) if self.old.keyspace != self.new.keyspace else (False,):
            old, new = self.old.keys_of(v3=v3).values, self.new.keys_of(v3=v3).values
            if old != new:
                changed |= {key: key in new for key, _ in old.items() ^ new.items()}
        return changed

    @property
    def expired_lease(self) -> int:
        """A lease whose revocation a leader has appended by itself, or 0."""
        if self.cause != "tick":
            return 0
        if all(state.log == self.before[name].log for name, state in self.after.items()):
            return 0
        entries = (entry for own in self.by_member() for entry in own.appended)
        return next((lease for entry in entries for lease in expired_in(entry.command)), 0)

    @property
    def proposes_sync(self) -> str:
        """The leader that has just found a key of the tree to be overdue, or ""."""
        if self.cause != "tick":
            return ""
        gates = (gate for gate in self.gates if self.after[gate.name].deadlines_ms)
        return next((gate.name for gate in gates if is_sync(gate.command)), "")

    @property
    def confirmed(self) -> ReadRound | None:
        """The round of reads for which a leader has just heard from a majority."""
        old = self.old.read_round if self.name and self.old.role == "leader" else None
        if not (old and old.question and self.new.is_up):
            return None
        if self.new.read_round and self.new.read_round.question == old.question:
            return None
        replies = (packet.message for packet in self.received if packet.answers(old.question))
        answered = old.answered | {reply.sender for reply in replies}
        has_majority = len(answered) + 1 >= majority(len(self.roster))
        return replace(old, answered=answered) if has_majority else None

    @property
    def reaches_read_index(self) -> bool:
        """Whether a member has applied the entry for which its reads were waiting."""
        old = self.old.read_round
        index = old.index if old and old.index else 0
        return self.old.applied_index < index <= self.new.applied_index

    @property
    def is_about_questions(self) -> bool:
        """Whether it only concerns what v3 members ask each other without the log."""
        packets = filter(None, [self.packet, *self.shown])
        has_question = any(question_name(packet.message.body) for packet in packets)
        return has_question and not (self.effect or self.applied or self.cause == "fsync")

    @property
    def has_timed_out(self) -> bool:
        """Whether the election timer has run out and started again, even without an election."""
        if self.cause != "tick" or not (self.old.timer and self.new.timer):
            return False
        ticks_before, _ = self.old.timer
        ticks_left, _ = self.new.timer
        return ticks_before == 1 and ticks_left > 1

    @property
    def stays_leader(self) -> bool:
        """Whether a leader has entered another member's term, and has not stepped down."""
        is_leader = self.old.role == self.new.role == "leader"
        return is_leader and self.old.term != self.new.term and self.new.voted_for != self.name

    @property
    def installs_snapshot(self) -> bool:
        """Whether the log has a new snapshot that did not come from the member's own entries."""
        snapshot = self.new.log.snapshot
        if snapshot == self.old.log.snapshot or not self.received:
            return False
        own = {(entry.index, entry.term) for entry in self.old.log.entries}
        return (snapshot.index, snapshot.term) not in own or snapshot.index > self.new.applied_index

    @property
    def restores_store(self) -> bool:
        """Whether the store has skipped ahead to a snapshot."""
        log = self.new.log if self.installs_snapshot else self.old.log
        return self.old.applied_index < log.snapshot.index <= self.new.applied_index

    @property
    def discarded(self) -> list[Entry]:
        """The entries that have left the log, unless its snapshot includes them."""
        log = self.new.log
        if log.entries[: len(self.old.log.entries)] == self.old.log.entries:
            return []
        is_replaced = self.installs_snapshot
        return [
            entry
            for entry in self.old.log.entries
            if not log.holds(entry) or (is_replaced and self.is_ruled_out(entry))
        ]

    @property
    def saved(self) -> list[Entry]:
        """The entries that have become durable."""
        return [entry for entry in self.new.durable.entries if not self.old.durable.holds(entry)]

    @property
    def synced(self) -> str:
        """What an fsync has made durable, if that is no entry."""
        if self.new.durable.snapshot != self.old.durable.snapshot:
            return "its snapshot"
        if self.gate and self.gate.is_directory:
            return "its directory"
        if self.new.durable.snapshot != self.new.log.snapshot:
            return abbreviation("a new WAL with the snapshot", "the snapshot")
        if self.is_syncing or self.new.durable != self.new.log:
            return "a file"
        if self.new.durable_vote == self.old.durable_vote:  # else, a record that it had already
            return "its commit index" if _has_change(self.applied) else "its WAL"
        return "its vote" if self.new.voted_for else "its term"

    @property
    def old(self) -> State:
        """The member before the step."""
        return self.before[self.name]

    @property
    def new(self) -> State:
        """The member after the step."""
        return self.after[self.name]

    @property
    def roster(self) -> tuple[str, ...]:
        """The members among which it has counted. A new roster takes effect only after that."""
        return self.old.roster or tuple(self.after)

    @property
    def shown(self) -> list[Packet]:
        """The packets that the member has sent, except for routine ones."""
        own = [packet for packet in self.sent if packet.message.sender == self.name]
        return [packet for packet in own if not packet.is_routine]

    @property
    def sends_before_saving(self) -> bool:
        """Whether a vote or an acknowledgment has left before the fsync of what it promises.

        A leader may send entries before its own fsync, as etcd does.
        """
        is_promise = self.effect in ("stored", "vote") and self.new.role == "follower"
        return is_promise and self.is_syncing and bool(self.shown) and self.cause == "message"

    @property
    def appended(self) -> list[Entry]:
        """The entries that are new in the member's log."""
        if self.new.log == self.old.log:
            return []
        return [entry for entry in self.new.log.entries if not self.old.log.holds(entry)]

    @property
    def committed(self) -> list[Entry]:
        """The entries that the member has learned to be committed."""
        return self._entries_between(self.old.commit_index, self.new.commit_index)

    @property
    def holds_back_commit(self) -> bool:
        """Whether a leader has just learned that a majority has more than it commits (Figure 8)."""
        matches = self.new.match_index
        if self.new.role != "leader" or not matches or matches == self.old.match_index:
            return False
        copies = 1 + sum(index > self.new.commit_index for index in matches.values())
        return copies >= majority(len(matches) + 1)

    @property
    def applied(self) -> list[Entry]:
        """The entries that the member has applied to its store."""
        return self._entries_between(self.old.applied_index, self.new.applied_index)

    @property
    def has_change_to_apply(self) -> bool:
        """Whether the member has committed a change of members, and has yet to apply it."""
        return _has_change(self._entries_between(self.new.applied_index, self.new.commit_index))

    def _entries_between(self, after: int, last: int) -> list[Entry]:
        if last <= after:
            return []
        entries = self.new.log.with_compacted(self.old.log)
        return [entry for entry in entries if after < entry.index <= last]

    @property
    def effect(self) -> Effect:
        """The most important change to the member."""
        if self.failures:
            return "stop"
        if not self.name or not (self.old.is_up and self.new.is_up):
            return ""
        old = self.old
        new = self.new
        has_new_role = (old.role, old.term) != (new.role, new.term) and not self.stays_leader
        has_voted = (old.voted_for, old.term) != (new.voted_for, new.term) and bool(new.voted_for)
        changes: dict[Effect, bool] = {
            "elected": has_new_role and new.role == "leader",
            "timeout": (has_new_role and new.role == "candidate") or self.has_timed_out,
            "deposed": has_new_role and old.role == "leader" and not self.discarded,
            "snapshot": new.log.snapshot != old.log.snapshot,
            "stored": bool(self.appended or self.discarded),
            "commit": bool(self.committed),
            "vote": has_voted,
            "follow": has_new_role or self.stays_leader or old.leader != new.leader,
        }
        return next((effect for effect, has_happened in changes.items() if has_happened), "")


def _has_change(entries: list[Entry]) -> bool:
    return any(entry.command.startswith(CHANGE) for entry in entries)
