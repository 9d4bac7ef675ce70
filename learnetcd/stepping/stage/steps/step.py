"""Steps: what happened in one decision of a run, and whether it deserves a beat.

Most steps are routine: a heartbeat, a disk sync, a late acknowledgement. A step that deserves a
beat has a `Cause`. If several things happen in one step, the first in `KINDS` is its cause.
"""

from collections.abc import Hashable, Iterator
from dataclasses import replace

from learnetcd.etcd.raft.messages import (
    AppendEntries,
    ForwardProposal,
    Heartbeat,
    HeartbeatReply,
    RequestPreVote,
    RequestPreVoteReply,
    RequestVote,
    RequestVoteReply,
)
from learnetcd.etcd.raft.ready import Save
from learnetcd.etcd.tracing import TraceEvent, clients, elections, membership, storage, v3
from learnetcd.etcd.tracing import replication as log
from learnetcd.stepping.session.student_errors import summarize_student_error
from learnetcd.stepping.simulator import decisions, load, world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.disks.disk_faults import MemberStopped
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.sentences import intervention_sentence
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.model.kinds import ELECTION_KINDS, BeatKind

ACTIONS: dict[type[Decision], BeatKind] = {
    decisions.Submit: "request",
    decisions.Crash: "crash",
    decisions.Restart: "restart",
    decisions.Cut: "partition",
    decisions.Heal: "heal",
    decisions.Pause: "action",
    decisions.Resume: "action",
    decisions.StartMember: "action",
    decisions.Transfer: "action",
    decisions.Hold: "action",
    decisions.Release: "action",
    decisions.Duplicate: "action",
    decisions.LoseNext: "action",
    decisions.FailDisk: "action",
    decisions.Skew: "action",
    decisions.CommitBackend: "action",
    decisions.SetRule: "action",
    decisions.Cancel: "action",
    decisions.HoldGate: "action",
    decisions.OpenGate: "action",
    decisions.SlowDisk: "action",
    decisions.PauseClient: "action",
    decisions.ResumeClient: "action",
    decisions.CrashClient: "action",
    decisions.CutClient: "action",
    decisions.HealClient: "action",
    decisions.Note: "action",
    decisions.SaveBackup: "action",
    decisions.RestoreBackup: "action",
    decisions.LoseData: "action",
    decisions.ForceNewCluster: "action",
}
"""The kind of beat for each thing that a user or a script can do to the cluster."""

KINDS: dict[type[TraceEvent], BeatKind] = {
    storage.MemberPanicked: "event",
    MemberStopped: "crash",
    elections.BecameLeader: "elected",
    elections.LeaderSteppedDown: "step-down",
    elections.ElectionStarted: "timeout",
    log.EntryCommitted: "commit",
    log.EntriesRemoved: "overwrite",
    log.SnapshotAccepted: "snapshot",
    log.SnapshotSent: "snapshot-sent",
    elections.VoteGranted: "vote",
    elections.VoteRefused: "vote-denied",
    elections.CandidateIgnored: "vote-ignored",
    elections.ElectionLost: "defeat",
    elections.VoteCounted: "vote-counted",
    log.EntriesAccepted: "stored",
    log.AppendRefused: "mismatch",
    log.NextIndexMovedBack: "retry",
    log.CommitHeldBack: "held-back",
    log.MatchAdvanced: "ack",
    log.LeaderAppended: "append",
    clients.RequestTimedOut: "response",
    clients.RequestAnswered: "response",
    clients.WatcherTold: "notify",
    v3.V3WatcherTold: "notify",
    clients.WatchLost: "event",
    storage.KeysExpired: "expire",
    v3.LeaseEnded: "expire",
    v3.KeysCompacted: "event",
    membership.ConfigurationChanged: "membership",
    membership.ChangeRefused: "event",
    membership.ReadIndexGiven: "read-index",
    elections.TimeoutNowSent: "event",
    storage.SnapshotSaved: "compact",
    elections.LeaderLearned: "follow",
    log.CommitLearned: "commit-learned",
    storage.LogSynced: "sync",
}
"""The kind of beat for each trace event that deserves one, the most important first."""

RANKS = {event: rank for rank, event in enumerate(KINDS)}

MINOR_KINDS = frozenset({"vote-counted", "ack", "follow", "commit-learned", "late-vote", "compact"})
"""These get a beat of their own, unless they happen in the middle of another one."""

WRITE_KINDS = frozenset({"append", "stored", "ack", "commit", "commit-learned", "response", "sync"})
"""Under a steady load these are routine, except while another client waits."""

RECENT_REQUESTS = 50

_FREQUENT = (decisions.Deliver, decisions.Drop, decisions.FireTimer, decisions.Sync)


VOTING = (RequestVote, RequestVoteReply, RequestPreVote, RequestPreVoteReply)


@fast_dataclass(frozen=True, slots=True)
class Cause:
    """The reason why a step deserves a beat."""

    kind: BeatKind
    member: int
    event: TraceEvent | None = None
    subject: Hashable = None
    """Causes of the same kind and subject share a beat: two votes for one candidate."""


@fast_dataclass(frozen=True, slots=True)
class Step:
    """One decision and its effects."""

    number: int
    at_ms: int
    decision: Decision
    events: tuple[tuple[int, TraceEvent], ...]
    """(member, trace event)."""
    packet: Packet | None
    """The message that arrived or was lost."""
    sent: tuple[Packet, ...]
    sentence: str
    """A description of the decision, if it came from outside the cluster."""
    cause: Cause | None
    changes_member: bool
    """Whether it changed the role, the term or the last entry of its member."""
    stops_member: bool
    is_lost: bool
    """Whether its packet did not reach the receiver."""
    is_manual_drop: bool
    client_updates: tuple[tuple[ClientRecord, ClientRecord], ...]
    """The requests that got a response or an event, or have ended: each before and after."""
    synced: tuple[Save, ...]
    """The batches whose fsync has completed."""

    @property
    def saved_indexes(self) -> range:
        """The entries that its fsync has put on disk.

        `EntriesDurable` reports them later, or never, if the term has changed during the fsync.
        """
        indexes = []
        for batch in self.synced:
            if batch.snapshot:
                indexes.append(batch.snapshot.index)
            indexes += (entry.index for entry in batch.entries)
        return range(min(indexes), indexes[-1] + 1) if indexes else range(0)

    @property
    def student_error(self) -> str:
        """The error with which a student's function has stopped the member, or ""."""
        for _, event in self.events:
            if isinstance(event, storage.MemberPanicked) and summarize_student_error(event.found):
                return event.found
        return ""

    def has(self, kind: type[TraceEvent]) -> bool:
        """Whether an event of this class happened."""
        return any(isinstance(event, kind) for _, event in self.events)


class Tracer:
    """Executes decisions on a copy of a world, and reports each as a `Step`."""

    def __init__(self, world: World, *, shows_disks: bool) -> None:
        """Start from a copy of `world`. With `shows_disks`, a disk sync deserves a beat."""
        self._events: list[tuple[int, TraceEvent]] = []
        self._open_requests: dict[int, ClientRecord] = {}
        """The requests that were open before the latest step."""
        self._shows_disks = shows_disks
        self.world = world.fork(tracer=lambda member, event: self._events.append((member, event)))

    def step(self, decision: Decision) -> Step:
        """Execute one decision."""
        world = self.world
        self._events = []
        self._open_requests = {id_: world.clients[id_] for id_ in world.clients.open_ids()}
        packet = None
        if isinstance(decision, decisions.Deliver | decisions.Drop):
            packet = world.network.packets.get(decision.key)
        is_drop = isinstance(decision, decisions.Drop)
        is_manual = is_drop and not world_queries.is_automatic(world, decision)
        is_lost = packet is not None and (is_drop or not _can_arrive(world, packet))
        sentence = ""
        if not isinstance(decision, _FREQUENT):
            sentence = intervention_sentence(world, decision)
        earlier_violations = len(world_queries.violations(world))
        member = world_queries.member_of(decision)
        earlier_state = _role_term_and_log(world, member)
        unsaved = tuple(world.member(member).unsaved) if world.alive(member) else ()
        world.decide(decision)
        has_changed = _role_term_and_log(world, member) != earlier_state
        cause = self._classify_cause(decision)
        if world.judge and len(world.judge.violations) > earlier_violations:
            cause = Cause("violation", world.judge.violations[-1].member, subject=world.step)
        elif is_drop and packet and (is_manual or self._is_notable_loss(packet)):
            subject = (packet.sender, type(packet.message).__name__)
            cause = Cause("lost", packet.sender, subject=subject)
        sent = tuple(in_flight for in_flight in world.packets() if in_flight.sent_in == world.step)
        return Step(
            number=world.step,
            at_ms=world.now,
            decision=decision,
            events=tuple(self._events),
            packet=packet,
            sent=sent,
            sentence=sentence,
            cause=cause,
            changes_member=has_changed,
            stops_member=earlier_state is not None and not world.alive(member),
            is_lost=is_lost,
            is_manual_drop=is_manual,
            client_updates=tuple(self._client_updates(decision)),
            synced=self._synced_among(unsaved),
        )

    def _synced_among(self, batches: tuple[Save, ...]) -> tuple[Save, ...]:
        syncs = (event for _, event in self._events if isinstance(event, storage.LogSynced))
        last = max((sync.batch for sync in syncs), default=0)
        return tuple(batch for batch in batches if batch.batch <= last)

    def _client_updates(self, decision: Decision) -> Iterator[tuple[ClientRecord, ClientRecord]]:
        requests = self.world.clients
        for request_id, old in self._open_requests.items():
            if (new := requests[request_id]) is not old:
                yield old, new
        if isinstance(decision, decisions.Submit):
            new = requests[decision.request_id]
            if new.answer is not None:
                yield replace(new, answer=None, notices=(), watches=False), new

    def _is_notable_loss(self, packet: Packet) -> bool:
        """Whether the loss of a message is worth reporting.

        It is not for a heartbeat, for a dead receiver, or if the sender can do without that link.
        """
        message = packet.message
        world = self.world
        if isinstance(message, ForwardProposal):  # unlike other messages, it is never sent again
            return world.alive(packet.receiver) or not world.load.interval_ms
        if packet.link in world.cuts and _has_quorum(world, packet.sender):
            return False
        is_empty = isinstance(message, AppendEntries) and not message.entries
        is_routine = is_empty or isinstance(message, Heartbeat | HeartbeatReply)
        return not is_routine and world.alive(packet.receiver)

    def _classify_cause(self, decision: Decision) -> Cause | None:
        """The cause of the step just executed: its action, or else its most important event."""
        if isinstance(decision, decisions.Note) and decision.is_quiet:
            return None
        if load.is_write(decision):
            return None
        if isinstance(decision, decisions.FinishBackendCommit):  # it ends the user's action
            return Cause("action", decision.member, subject=self.world.step)
        if kind := ACTIONS.get(type(decision)):
            return Cause(kind, world_queries.member_of(decision), subject=self.world.step)
        notable = [
            (member, event)
            for member, event in self._events
            if type(event) in KINDS and not self._is_routine(member, event)
        ]
        if not notable:
            return None
        member, event = min(notable, key=lambda pair: RANKS[type(pair[1])])
        kind = KINDS[type(event)]
        if isinstance(event, elections.VoteGranted):
            is_late = world_queries.role_name(self.world, event.candidate) == "leader"
            if is_late:
                kind = "late-vote"
        return Cause(kind, member, event, self._caption_subject(member, event))

    def _is_routine(self, member: int, event: TraceEvent) -> bool:
        if self._serves_only_the_load(event) or self._misses_its_client(event):
            return True
        match event:
            case log.EntriesAccepted():
                return event.last < event.first or bool(event.already_there)
            case log.MatchAdvanced():
                is_late = event.match_index <= world_queries.commit_index(self.world, member)
                return is_late or event.member == member
            case elections.VoteCounted():
                return event.voter == member or not event.granted
            case clients.RequestTimedOut():
                # A forwarded request still waits at an old leader after a new one has served it.
                record = self.world.clients.get(event.request_id)
                if record is None or record.member == member:
                    return False
                return record.answered_in != self.world.step
            case storage.LogSynced():
                return not self._shows_disks
            case _:
                return False

    def _misses_its_client(self, event: TraceEvent) -> bool:
        """Whether an event sends something to a program's client, which does not receive it now."""
        requests = self.world.clients
        if not requests.states or KINDS[type(event)] not in ("response", "notify"):
            return False
        request_id = getattr(event, "request_id", 0)
        return request_id not in self._open_requests or requests.is_blocked(request_id)

    def _serves_only_the_load(self, event: TraceEvent) -> bool:
        """Whether an event belongs to the steady writes of a `load`, and to no other client."""
        if not self.world.load.interval_ms or KINDS[type(event)] not in WRITE_KINDS:
            return False
        recent = self.world.clients.latest(RECENT_REQUESTS)
        others = [record for record in recent if record.client != load.CLIENT]
        if request_id := getattr(event, "request_id", 0):
            return all(record.request_id != request_id for record in others)
        return all(record.outcome != "pending" for record in others)

    def _caption_subject(self, member: int, event: TraceEvent) -> Hashable:
        """What events of one kind must have in common to share a beat.

        With None they always share one, and with the number of the step they never do.
        """
        match event:
            case elections.ElectionStarted():
                return self.world.now, event.pre_vote
            case elections.VoteGranted():
                return event.candidate, event.term
            case elections.VoteRefused() | elections.ElectionLost():
                return event.term
            case elections.LeaderLearned() | elections.CandidateIgnored() | log.AppendRefused():
                return event.leader
            case log.EntriesAccepted():
                return event.leader, event.last
            case log.MatchAdvanced() | log.NextIndexMovedBack() | elections.VoteCounted():
                return member
            case log.CommitLearned() | storage.SnapshotSaved() | storage.KeysExpired():
                return None
            case membership.ConfigurationChanged() | v3.LeaseEnded() | v3.KeysCompacted():
                return None
            case _:
                return self.world.step


def is_uneventful(step: Step) -> bool:
    """Whether a step is routine, or part of an election that has no winner so far."""
    if step.cause is None:
        return True
    if step.cause.kind == "lost":
        return step.packet is not None and isinstance(step.packet.message, VOTING)
    return step.cause.kind in ELECTION_KINDS and not isinstance(step.decision, decisions.Campaign)


def _role_term_and_log(world: World, member: int) -> Hashable:
    if not world.alive(member):
        return None
    raft = world.member(member).raft
    return raft.role.name, raft.term, raft.log.last_index, raft.log.last_term


def _can_arrive(world: World, packet: Packet) -> bool:
    return world.alive(packet.receiver) and not world.network.blocked(packet)


def _has_quorum(world: World, member: int) -> bool:
    return world.alive(member) and world_queries.reaches_a_quorum(world, member)
