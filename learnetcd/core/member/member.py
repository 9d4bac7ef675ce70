"""A member: the Raft core, the store and the waiting clients, as one deterministic function.

                              +----------------------------------+
    Input                     | raft      the log and its leader |   Effects, in order
    ------------------------->| store, v3 the keys of clients    |------------------------->
    TimerFired                | waiting   unanswered requests    |   WriteWal, SyncWal
    MessageReceived           | watchers  clients that watch     |   SendMessage
    RequestSubmitted          +----------------------------------+   Apply
    WalSynced, ApplyDue ...                                          Reply, NotifyWatcher ...

    effects = member.step(RequestSubmitted(at=1200, request_id=7, request=put))

`step` does no input or output of its own: it reads no clock and touches no disk. So the very same
code serves clients on a socket, runs in a simulator, and can be stepped by a reader. The same list
of inputs always gives the same effects, byte for byte.

A member that restarts is a new `Member`, made of what its disk holds (`Stored`): the last snapshot,
the log after it, and term and vote. It applies the entries after the snapshot again, as soon as it
knows that they are committed.

**Time.** Every input says when it happened, on the member's own clock in milliseconds. The core
counts ticks; a tick is `config.tick_ms` long. No timer fires by itself when time passes: the driver
asks for `deadline()` and reports `TimerFired`, and only that input fires the timer. `WallClockRead`
reports the time of day; only times to live depend on it.

Invariants: applied_index <= raft.log.commit_index; apply_queue holds exactly the entries from
applied_index + 1 up to the last one that the core has handed out, and is empty while a snapshot
from the leader waits for the disk; asked_reads, fresh_reads and held are parts of waiting; waiting
is in the order of the requests.

Source: etcd 2.3 etcdserver/server.go, the loop in run; one goroutine there, one function here.
"""

from __future__ import annotations

from typing import assert_never

from learnetcd.core.member import (
    apply,
    clients,
    expiry,
    namespace,
    proposing,
    saving,
    snapshots,
    v3_backlog,
)
from learnetcd.core.member.clients import Waiting
from learnetcd.core.member.effects import Effect, SendMessage
from learnetcd.core.member.inputs import (
    ApplyDue,
    CampaignAsked,
    DatabaseMeasured,
    ElectionTimerSet,
    Input,
    LeaderForgotten,
    MessageReceived,
    PeerUnreachable,
    RequestCancelled,
    RequestSubmitted,
    RulesChanged,
    SnapshotReported,
    SnapshotSaved,
    TimerFired,
    TransferAsked,
    WallClockRead,
    WalSynced,
)
from learnetcd.core.member.v3 import V3, store_in
from learnetcd.core.raft.chunks import Chunks
from learnetcd.core.raft.config import Config
from learnetcd.core.raft.configuration import ConfigChange
from learnetcd.core.raft.entry import NO_MEMBER, Entry, Snapshot, Stored
from learnetcd.core.raft.messages import ForwardProposal
from learnetcd.core.raft.raft import Raft
from learnetcd.core.raft.ready import Save
from learnetcd.core.store.node import Node
from learnetcd.core.store.statistics import WATCHERS
from learnetcd.core.store.tree import find, node_of
from learnetcd.core.store.watch import WatcherHub
from learnetcd.core.tracing import TraceEvent, Tracer, discard
from learnetcd.core.tracing.guard import GuardedTracer
from learnetcd.core.tracing.storage import MemberStarted


class Member:
    """One participant of a cluster."""

    __slots__ = (
        "applied_index",
        "apply_queue",
        "asked_reads",
        "config",
        "expiry_at",
        "fresh_reads",
        "held",
        "held_for_others",
        "id",
        "known_leader",
        "leader_since_ms",
        "now_ms",
        "own_snapshot",
        "raft",
        "snapshot_index",
        "started_at",
        "store",
        "tracer",
        "unsaved",
        "v3",
        "waiting",
        "wall_minus_now_ms",
        "watchers",
    )

    def __init__(
        self,
        member_id: int,
        config: Config,
        stored: Stored,
        *,
        seed: int,
        first_draw: int = 0,
        started_at: int = 0,
        cluster_id: int = 0,
        tracer: Tracer = discard,
    ) -> None:
        """Start from what the disk holds, at `started_at` on the member's clock.

        `seed` and `first_draw` fix its election timeouts: see `Raft`. `cluster_id` stands in the
        answers of the v3 interface.
        """
        self.id = member_id
        self.config = config
        self.started_at = started_at
        self.now_ms = started_at
        """The time of the last input."""
        self.tracer = guarded(tracer)
        self.raft = Raft(
            member_id, config, stored, seed=seed, first_draw=first_draw, tracer=self.tracer
        )
        self.store = snapshots.store_of(stored.snapshot, config)
        self.v3 = V3(store_in(stored.snapshot, config), cluster_id)
        """The store of the v3 interface, its leases and its watchers."""
        self.applied_index = stored.snapshot.index
        """The last entry that the store has."""
        self.snapshot_index = stored.snapshot.index
        """Where the last snapshot was taken, or came from the leader."""
        self.apply_queue: Chunks[Entry] = Chunks(start=stored.snapshot.index + 1)
        """Committed entries that the driver has not let through yet, by their index."""
        self.unsaved: list[Save] = []
        """Batches that are written and not confirmed to the core, oldest first."""
        self.own_snapshot: Snapshot | None = None
        """A snapshot of the own store that is being saved."""
        self.waiting: dict[int, Waiting] = {}
        """Clients without an answer, by request id."""
        self.asked_reads: dict[int, int] = {}
        """Request ids of reads whose read index has not come, with the time of the last question;
        oldest first."""
        self.fresh_reads: dict[int, int] = {}
        """Request ids of reads whose read index is known, with that index."""
        self.held: dict[int, bytes | ConfigChange] = {}
        """Requests that wait to be proposed, by request id."""
        self.held_for_others: list[bytes | ConfigChange] = []
        """Requests that other members have passed on, and that wait to be proposed."""
        self.known_leader = NO_MEMBER
        """The leader, after the last input."""
        self.leader_since_ms: int | None = None
        """The member's clock when it last found a new leader."""
        self.watchers = WatcherHub()
        """Clients that wait for something to happen to a key."""
        self.wall_minus_now_ms = 0
        """How far a wall clock is ahead of the member's own, as it was last read."""
        self.expiry_at: int | None = None
        """When it proposes its time next; None unless it leads and a key may expire."""
        hard_state, log = stored.hard_state, self.raft.log
        self.trace(
            MemberStarted(stored.snapshot.index, log.last_index, hard_state.term, hard_state.vote)
        )

    # -- the one function ---------------------------------------------------------------------

    def step(self, input: Input) -> list[Effect]:
        """Take one input, and return what is to be done about it, in order."""
        effects: list[Effect] = []
        raft = self.raft
        self.now_ms = input.at
        self.v3.watchers.budget = self.config.step_work
        raft.elapse_to((input.at - self.started_at) // self.config.tick_ms)
        match input:
            case RequestSubmitted():
                if not clients.submit(self, input.request_id, input.request, effects):
                    return effects  # the core knows of nothing new, so it has no new work
            case MessageReceived(message=ForwardProposal() as message):
                proposing.take_forwarded(self, message)
            case MessageReceived():
                raft.step(input.message)
            case WalSynced():
                saving.synced(self, input.batch, effects)
            case ApplyDue():
                apply.apply_through(self, input.through, effects, input.prepared)
            case TimerFired():
                self._fire_what_is_due(effects)
            case RequestCancelled():
                clients.forget(self, input.request_id)
            case WallClockRead():
                self.wall_minus_now_ms = input.wall_ms - input.at
            case DatabaseMeasured():
                self.v3.database_bytes = input.size
            case SnapshotSaved():
                snapshots.saved(self, input.index)
            case PeerUnreachable():
                raft.unreachable(input.member)
            case SnapshotReported():
                raft.snapshot_reported(input.member, input.delivered)
            case CampaignAsked():
                raft.campaign()
            case TransferAsked():
                raft.transfer(input.target)
            case LeaderForgotten():
                raft.forget_leader()
            case ElectionTimerSet():
                raft.set_election_timer(input.ticks)
            case RulesChanged():
                raft.set_rules(input.rules)
                self.config = raft.config
            case _:
                assert_never(input)
        proposing.refresh_leader(self)
        self._hand_out_work(effects)
        expiry.set_timer(self)
        return effects

    def start(self) -> list[Effect]:
        """The effects before the first input: apply the entries that the disk knows to be
        committed.

        A driver that does not call this gets them with the effects of the first input.
        """
        effects: list[Effect] = []
        self._hand_out_work(effects)
        return effects

    def _fire_what_is_due(self, effects: list[Effect]) -> None:
        self.raft.fire_timer()
        clients.expire(self, effects)
        clients.ask_again(self)
        expiry.propose_if_due(self)
        v3_backlog.do_batch(self, effects)

    def _hand_out_work(self, effects: list[Effect]) -> None:
        """Turn the core's work into effects, until it has no more."""
        while (work := self.raft.poll()) is not None:
            # Thesis §10.2.1: these need not wait for the disk, so let them travel while it writes.
            for message in work.send:
                effects.append(SendMessage(message))
            if work.save is not None:
                saving.save(self, work.save, effects)
            if work.apply:
                apply.queue_up(self, work.apply, effects)
            for ready in work.reads:
                clients.take_read_index(self, ready, effects)

    # -- time ---------------------------------------------------------------------------------

    def deadline(self) -> int | None:
        """When the driver must report `TimerFired` next, on the member's clock; None for never."""
        if v3_backlog.is_pending(self):
            return self.now_ms
        first = clients.deadline(self)
        if (tick := self.raft.deadline()) is not None:
            timer = self.started_at + tick * self.config.tick_ms
            first = timer if first is None or timer < first else first
        if self.expiry_at is not None and (first is None or self.expiry_at < first):
            first = self.expiry_at
        return first

    # -- looking ------------------------------------------------------------------------------

    def node_at(self, path: str) -> Node | None:
        """The node at a client's path in its own store, or None. Statistics don't count it."""
        item = find(self.store.root, namespace.inside(path))
        return None if item is None else namespace.node_outside(node_of(item))

    @property
    def statistics(self) -> dict[str, int]:
        """The store's counters, and the number of watchers."""
        return self.store.statistics.counters | {WATCHERS: len(self.watchers)}

    @property
    def wall_ns(self) -> int:
        """What a wall clock shows now, in nanoseconds since 1970."""
        return (self.now_ms + self.wall_minus_now_ms) * 1_000_000

    # -- watching -----------------------------------------------------------------------------

    def trace(self, event: TraceEvent) -> None:
        """Give a trace event to the tracer."""
        self.tracer(self.id, event)

    def set_tracer(self, tracer: Tracer) -> None:
        """Give trace events to this tracer from now on; `discard` switches them off."""
        self.tracer = self.raft.tracer = guarded(tracer)

    def tell(self, tracer: Tracer) -> None:
        """The old name of `set_tracer`."""
        self.set_tracer(tracer)

    @property
    def tracer_failure(self) -> Exception | None:
        """What the tracer raised, if it did: it was dropped then, and the member went on."""
        return self.tracer.failure if isinstance(self.tracer, GuardedTracer) else None

    def fork(self, tracer: Tracer) -> Member:
        """Copy it, for time travel: what grows with a run is shared."""
        copy = Member.__new__(Member)
        copy.id = self.id
        copy.config = self.config
        copy.started_at = self.started_at
        copy.now_ms = self.now_ms
        copy.tracer = guarded(tracer)
        copy.raft = self.raft.fork(copy.tracer)
        copy.store = self.store.fork()
        copy.v3 = self.v3.fork()
        copy.applied_index = self.applied_index
        copy.snapshot_index = self.snapshot_index
        copy.apply_queue = self.apply_queue.fork()
        copy.unsaved = self.unsaved.copy()
        copy.own_snapshot = self.own_snapshot
        copy.waiting = self.waiting.copy()
        copy.asked_reads = self.asked_reads.copy()
        copy.fresh_reads = self.fresh_reads.copy()
        copy.held = self.held.copy()
        copy.held_for_others = self.held_for_others.copy()
        copy.known_leader = self.known_leader
        copy.leader_since_ms = self.leader_since_ms
        copy.watchers = self.watchers.fork()
        copy.wall_minus_now_ms = self.wall_minus_now_ms
        copy.expiry_at = self.expiry_at
        return copy


def guarded(tracer: Tracer) -> Tracer:
    """Make sure that a tracer can't change what it watches."""
    return (
        tracer if tracer is discard or isinstance(tracer, GuardedTracer) else GuardedTracer(tracer)
    )
