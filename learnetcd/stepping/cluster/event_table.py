"""The table from which the public events are derived.

    trace event                            public events
    VoteRefused(candidate=2, ...)          VoteRejected(member=S3, candidate=S2, reason=...)
    EntryCommitted(first=4, last=5)        EntryCommitted(index=4), EntryCommitted(index=5)

Trace events are internal: they use IDs, and their names are part of the trace stream. No member
traces what happens around it, such as a crash or a lost message, so those events come from the
step's decision and from the world.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import lru_cache
from itertools import takewhile
from typing import TYPE_CHECKING, Any, NamedTuple, TypeAlias

from learnetcd import events
from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.member.member import Member as CoreMember
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.tracing import (
    TraceEvent,
    clients,
    elections,
    membership,
    replication,
    storage,
    v3,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantResponse
from learnetcd.etcd.wire.rpcpb.values import Response
from learnetcd.events import Event, Origin
from learnetcd.hooks.entry import Entry
from learnetcd.hooks.hooks import EventTypes
from learnetcd.stepping.cluster.decoding import decode_change, decode_entry
from learnetcd.stepping.cluster.message import Message
from learnetcd.stepping.cluster.observer import ObservedStep
from learnetcd.stepping.cluster.request import Request, status_of
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.stepping.simulator.disks.disk_faults import MemberStopped
from learnetcd.stepping.simulator.network import Packet
from learnetcd.util.text import bytes_to_text

if TYPE_CHECKING:
    from learnetcd.stepping.cluster.runner import Runner

Fields: TypeAlias = dict[str, Any]
"""The arguments of one event. Its `origin`, which supplies its sentence and its source code, is the
trace event unless the fields name another."""


class EventBuilder:
    """What the functions below need to build the events of one step."""

    def __init__(self, runner: Runner, step: ObservedStep) -> None:
        self.runner = runner
        self.step = step
        self.member_id = NO_MEMBER
        """The member whose trace event is being converted."""
        self.revision = step.revision_before
        """The last revision whose changes have been reported."""

    def convert(self, member: int, traced: TraceEvent, rows: list[Row]) -> Iterator[Event]:
        """Yield the events that rows of `TABLE` make of one member's trace event."""
        self.member_id = member
        for row in rows:
            for fields in row.convert(self, traced):
                origin = fields.pop("origin", traced)
                yield self.event(row.event_type, member, origin, **fields)

    def event(
        self, event_type: type[Event], member: int, origin: TraceEvent | Origin, **fields: object
    ) -> Event:
        """Build an event of this step."""
        world = self.step.world
        return event_type(world.now, world.step, self.runner.member(member), origin, **fields)

    @property
    def core(self) -> CoreMember:
        """The state of the member whose trace event is being converted."""
        return self.step.actor or self.step.world.member(self.member_id)

    def entries(self, first: int, last: int) -> tuple[Entry, ...]:
        """Return a part of that member's log."""
        log = self.core.raft.log
        return tuple(decode_entry(log.entry(index)) for index in range(first, last + 1))

    def request(self, request_id: int) -> Request[Any]:
        """Return the object for a request."""
        return Request(self.runner, self.step.world.clients[request_id])


Converter: TypeAlias = Callable[[EventBuilder, Any], Iterator[Fields]]
"""Yields the fields of each public event that one trace event becomes."""

Derivation: TypeAlias = Callable[[EventBuilder], Iterator[Event]]
"""Yields events that come from the step's decision or from the world."""


class Row(NamedTuple):
    """How one type of trace event becomes public events."""

    trace_type: type[TraceEvent]
    event_type: type[Event]
    convert: Converter


class _Selection(NamedTuple):
    """The parts of `CAUSES`, `TABLE` and `EFFECTS` that can yield certain types of event."""

    causes: list[Derivation]
    rows: dict[type[TraceEvent], list[Row]]
    effects: list[Derivation]


def events_of(runner: Runner, step: ObservedStep, types: EventTypes) -> list[Event]:
    """Return a step's events of these types, in order."""
    causes, rows, effects = _select(types)
    wanted = [(member, traced) for member, traced in step.traced if type(traced) in rows]
    if not (causes or wanted or effects):
        return []
    builder = EventBuilder(runner, step)
    derived: list[Event] = []
    for derive in causes:
        derived += derive(builder)
    for member, traced in wanted:
        derived += builder.convert(member, traced, rows[type(traced)])
    for derive in effects:
        derived += derive(builder)
    return [event for event in derived if type(event) in types]


@lru_cache(maxsize=64)
def _select(types: EventTypes) -> _Selection:
    rows: dict[type[TraceEvent], list[Row]] = {}
    for row in TABLE:
        if row.event_type in types:
            rows.setdefault(row.trace_type, []).append(row)
    causes = [derive for derive, yielded in CAUSES.items() if yielded & types]
    effects = [derive for derive, yielded in EFFECTS.items() if yielded & types]
    return _Selection(causes, rows, effects)


# --- from trace events ----------------------------------------------------------------------------


def copy(*same: str, **renamed: str) -> Converter:
    """Make one event from these fields of a trace event. `term="new"` takes `term` from `new`."""
    names = {name: name for name in same} | renamed

    def convert(builder: EventBuilder, traced: TraceEvent) -> Iterator[Fields]:
        yield {new: _public_value(builder, old, getattr(traced, old)) for new, old in names.items()}

    return convert


def _public_value(builder: EventBuilder, name: str, value: Any) -> object:  # noqa: ANN401  # any field
    """Convert a trace event's field to the form that programs see: an ID becomes an object."""
    match name:
        case "member" | "leader" | "candidate" | "target":
            return builder.runner.member(value)
        case "voters":
            return tuple(map(builder.runner.member, value))
        case "request_id":
            return builder.request(value)
        case "verdict":
            return value.because()
        case "keys":
            return tuple(map(bytes_to_text, value))
        case _:
            return value


def each_entry(
    builder: EventBuilder,
    traced: replication.LeaderAppended | replication.EntriesAccepted | replication.EntryCommitted,
) -> Iterator[Fields]:
    """Make one event for each entry of a range."""
    for entry in builder.entries(traced.first, traced.last):
        origin: TraceEvent | Origin = replace(traced, first=entry.index, last=entry.index)
        if isinstance(traced, replication.EntryCommitted) and entry.index < traced.last:
            # The rule was applied only to the last entry, so its reasons do not fit this one.
            sentence = f"{{member}} commits entry {{index}} along with entry {traced.last}."
            origin = Origin(sentence, traced.source)
        yield _entry_fields(entry) | {"origin": origin}


def each_new_entry(builder: EventBuilder, traced: replication.EntriesAccepted) -> Iterator[Fields]:
    """Make one event for each entry of a message that the follower did not have yet."""
    first_new = builder.step.last_index_before + 1
    for _, other in builder.step.traced:
        if isinstance(other, replication.EntriesRemoved):
            first_new = other.first
    yield from each_entry(builder, replace(traced, first=max(traced.first, first_new)))


def rejected_append(builder: EventBuilder, traced: replication.AppendRefused) -> Iterator[Fields]:
    """Look up the entry at which the logs did not match."""
    yield {
        "leader": builder.runner.member(traced.leader),
        "previous_index": traced.verdict.facts.previous_index,
        "reason": traced.verdict.because(),
    }


def applied_entry(builder: EventBuilder, traced: storage.EntryApplied) -> Iterator[Fields]:
    """Look up the entry that was applied."""
    yield from map(_entry_fields, builder.entries(traced.index, traced.index))


def _entry_fields(entry: Entry) -> Fields:
    return {"index": entry.index, "term": entry.term, "entry": entry}


def each_changed_key(builder: EventBuilder, traced: storage.EntryApplied) -> Iterator[Fields]:
    """Make one event for each key that an applied entry has put or deleted.

    This advances `builder.revision`, so it must see a step's entries in order.
    """
    store = _replay_if_batched(builder, traced)
    if not isinstance(traced.result, Response) or traced.result.header is None:
        return
    revision = traced.result.header.revision
    if revision <= builder.revision:
        return  # the entry changed no key
    builder.revision = revision
    for record in store.keys.changes(revision, revision):
        change = decode_change(record.kv)
        action = "deletes {key}" if change.value is None else "sets {key} to {value!r}"
        sentence = f"{{member}} {action} at revision {{revision}}."
        origin = Origin(sentence, "learnetcd.etcd.store_v3.mvcc:Mvcc.apply")
        yield {"key": change.key, "value": change.value, "revision": revision, "origin": origin}


def granted_lease(_builder: EventBuilder, traced: storage.EntryApplied) -> Iterator[Fields]:
    """Make an event if an applied entry has created a lease."""
    if isinstance(traced.result, LeaseGrantResponse):
        sentence = "{member} grants lease {lease:x} for {ttl_s} s."
        origin = Origin(sentence, "learnetcd.etcd.store_v3.mvcc:Mvcc.apply")
        yield {"lease": traced.result.ID, "ttl_s": traced.result.TTL, "origin": origin}


def comparisons(_builder: EventBuilder, traced: v3.BranchTaken) -> Iterator[Fields]:
    """Leave the comparisons' words to the sentence."""
    results = tuple(holds for holds, _ in traced.comparisons)
    yield {"results": results, "succeeded": traced.succeeded}


def _replay_if_batched(builder: EventBuilder, traced: storage.EntryApplied) -> Mvcc:
    """Return a store whose history holds the changes of an applied entry.

    If the step applied several entries, a later one may have compacted those changes. The entry is
    then applied again, to the copy of the store that was made before the step.
    """
    store = builder.step.store_before
    if store is None or not isinstance(traced.command, V3Request):
        return builder.core.v3.store
    if traced.index > store.consistent_index:
        command = V3Command(request_id=0, request=traced.command)  # no client waits for it
        store.apply(command.raft_request, traced.index)
    return store


def own_new_term(builder: EventBuilder, traced: elections.ElectionStarted) -> Iterator[Fields]:
    """Report the term that a candidate begins. A pre-vote begins none."""
    if not traced.pre_vote:
        yield {"term": traced.term, "origin": Origin("{member} begins term {term}.", traced.source)}


def written_entries(builder: EventBuilder, traced: storage.LogWritten) -> Iterator[Fields]:
    """Look up the entries that were written."""
    yield {"entries": builder.entries(traced.first, traced.last), "needs_sync": traced.must_sync}


def durable_index(builder: EventBuilder, traced: storage.LogSynced) -> Iterator[Fields]:
    """Look up how much of the log an fsync has made durable."""
    yield {"index": builder.core.raft.log.durable_index}


def configuration(builder: EventBuilder, traced: TraceEvent) -> Iterator[Fields]:
    """Look up the configuration with which the member ends the step."""
    current = builder.core.raft.configuration
    yield {
        "voters": tuple(map(builder.runner.member, current.voters)),
        "learners": tuple(map(builder.runner.member, current.learners)),
    }


VOTE = copy("candidate", "term", "pre_vote", reason="verdict")

TABLE = (
    Row(clients.RequestReceived, events.RequestReceived, copy(request="request_id")),
    Row(replication.ProposalForwarded, events.ProposalForwarded, copy("leader")),
    Row(membership.ReadIndexGiven, events.ReadConfirmed, copy(index="read_index")),
    Row(v3.V3WatcherTold, events.WatchNotified, copy(request="request_id")),
    Row(elections.TermRaised, events.TermChanged, copy(term="new")),
    Row(elections.ElectionStarted, events.TermChanged, own_new_term),
    Row(elections.ElectionStarted, events.ElectionStarted, copy("term", "pre_vote")),
    Row(elections.VoteGranted, events.VoteGranted, VOTE),
    Row(elections.VoteRefused, events.VoteRejected, VOTE),
    Row(elections.BecameLeader, events.BecameLeader, copy("term", "voters")),
    Row(elections.LeaderLearned, events.LeaderLearned, copy("leader", "term")),
    Row(elections.LeaderSteppedDown, events.SteppedDown, copy("reason", term="old_term")),
    Row(replication.LeaderAppended, events.EntryAppended, each_entry),
    Row(replication.EntriesAccepted, events.EntryAppended, each_new_entry),
    Row(replication.AppendRefused, events.AppendRejected, rejected_append),
    Row(
        replication.EntriesRemoved,
        events.LogTruncated,
        copy(first_index="first", last_index="last"),
    ),
    Row(replication.EntryCommitted, events.EntryCommitted, each_entry),
    Row(replication.CommitLearned, events.CommitLearned, copy(index="last")),
    Row(membership.ConfigurationChanged, events.MembershipChanged, configuration),
    Row(storage.LogWritten, events.WalWritten, written_entries),
    Row(storage.LogSynced, events.WalSynced, durable_index),
    Row(storage.EntryApplied, events.EntryApplied, applied_entry),
    Row(storage.EntryApplied, events.KeyChanged, each_changed_key),
    Row(storage.EntryApplied, events.LeaseGranted, granted_lease),
    Row(v3.BranchTaken, events.TransactionCompared, comparisons),
    Row(v3.KeysCompacted, events.StoreCompacted, copy("revision")),
    Row(v3.LeaseTimeUp, events.LeaseExpired, copy("lease")),
    Row(v3.LeaseEnded, events.LeaseRevoked, copy("lease", "keys")),
    Row(storage.SnapshotTaken, events.SnapshotTaken, copy("index")),
    Row(storage.LogCompacted, events.LogCompacted, copy("first_index")),
    Row(replication.SnapshotSent, events.SnapshotSent, copy("index", follower="member")),
    Row(storage.StoreRestored, events.SnapshotInstalled, copy("index")),
    Row(storage.MemberStarted, events.MemberRestarted, copy("snapshot_index", "last_index")),
)


# --- from the decision and the world --------------------------------------------------------------

RESPONSES = (clients.RequestAnswered, clients.RequestTimedOut)

FAULT = "learnetcd.stepping.simulator.interventions:apply_intervention"
NETWORK = "learnetcd.stepping.simulator.network:Network"
SENT = Origin("{member} sends {kind} to {receiver}.", f"{NETWORK}.send")
DELIVERED = Origin("{member} receives {kind} from {sender}.", f"{NETWORK}.remove")
DROPPED = Origin("The {message} is lost.", f"{NETWORK}.remove")
CUT = Origin("Messages can no longer travel from {member} to {peer}.", FAULT)
HEALED = Origin("Messages can travel from {member} to {peer} again.", FAULT)
OVER_HTTP = Origin(
    "{member}'s HTTP server passes {method} {path} to the member.",
    "learnetcd.etcd.server.member_driver:MemberDriver.submit",
)
VIOLATED = Origin(
    "The invariant {invariant!r} is violated: {reason}.",
    "learnetcd.stepping.simulator.invariants.checker:InvariantChecker.after_step",
)


def arrival(builder: EventBuilder) -> Iterator[Event]:
    """Report the message that the step has delivered or lost."""
    step = builder.step
    packet = step.packet
    if packet is None or not isinstance(step.decision, decisions.Deliver | decisions.Drop):
        return
    fields = _message_fields(builder, packet)
    is_unreachable = step.actor is None or step.world.network.blocked(packet)
    if is_unreachable or isinstance(step.decision, decisions.Drop):
        yield builder.event(events.MessageDropped, packet.receiver, DROPPED, **fields)
    else:
        yield builder.event(events.MessageDelivered, packet.receiver, DELIVERED, **fields)


def http_request(builder: EventBuilder) -> Iterator[Event]:
    """Report how a request has reached a real member."""
    decision = builder.step.decision
    if not isinstance(decision, decisions.Submit):
        return
    if line := builder.runner.http_requests.get(decision.request_id):
        method, path = line
        fields = {"method": method, "path": path, "request": builder.request(decision.request_id)}
        yield builder.event(events.HttpRequestReceived, decision.member, OVER_HTTP, **fields)


def sent_messages(builder: EventBuilder) -> Iterator[Event]:
    """Report the messages that the step has put in flight."""
    world = builder.step.world
    newest_first = reversed(world.network.packets.values())
    packets = list(takewhile(lambda packet: packet.sent_in == world.step, newest_first))
    for packet in reversed(packets):
        if not packet.copy:  # no member sends a duplicate
            fields = _message_fields(builder, packet)
            yield builder.event(events.MessageSent, packet.sender, SENT, **fields)


def _message_fields(builder: EventBuilder, packet: Packet) -> Fields:
    message = Message(builder.runner, packet)
    return {
        "kind": message.kind,
        "sender": message.sender,
        "receiver": message.receiver,
        "message": message,
    }


def member_faults(builder: EventBuilder) -> Iterator[Event]:
    """Report a member that was paused or resumed, or that has stopped for any reason."""
    step = builder.step
    if step.actor is None:
        return
    member = step.actor.id
    if isinstance(step.decision, decisions.Pause):
        yield builder.event(events.MemberPaused, member, Origin("{member} is paused.", FAULT))
    elif isinstance(step.decision, decisions.Resume):
        yield builder.event(events.MemberResumed, member, Origin("{member} resumes.", FAULT))
    elif not step.world.alive(member):
        yield builder.event(events.MemberCrashed, member, _crash_origin(step))


def _crash_origin(step: ObservedStep) -> TraceEvent | Origin:
    """Return the trace event that says why a member stopped, or else a general sentence."""
    for _, traced in reversed(step.traced):
        if isinstance(traced, MemberStopped | storage.MemberPanicked):
            return traced
    if isinstance(step.decision, decisions.Crash) and step.decision.is_removed:
        sentence = "{member} exits, because it has been removed from the cluster."
        return Origin(sentence, "learnetcd.stepping.simulator.server.removals:is_removed")
    return Origin("{member} crashes.", FAULT)


def link_faults(builder: EventBuilder) -> Iterator[Event]:
    """Report each direction of each link that was cut or healed."""
    before, after = builder.step.cuts_before, builder.step.world.cuts
    for sender, receiver in sorted(before - after):
        yield builder.event(events.LinkHealed, sender, HEALED, peer=builder.runner.member(receiver))
    for sender, receiver in sorted(after - before):
        yield builder.event(events.LinkCut, sender, CUT, peer=builder.runner.member(receiver))


def completed_requests(builder: EventBuilder) -> Iterator[Event]:
    """Report the requests that have ended, also those whose connection broke."""
    step = builder.step
    records = step.world.clients
    candidates = set(step.open_requests_before)
    if isinstance(step.decision, decisions.Submit):
        candidates.add(step.decision.request_id)
    for request_id in sorted(candidates.difference(records.open_ids())):
        record = records[request_id]
        yield builder.event(
            events.RequestCompleted,
            record.member,
            _completion_origin(step, request_id),
            request=builder.request(request_id),
            status=status_of(record),
            latency_ms=step.world.now - record.asked_at,
        )


def _completion_origin(step: ObservedStep, request_id: int) -> TraceEvent | Origin:
    """Return the trace event that ended a request, or a general sentence if there is none."""
    for _, traced in reversed(step.traced):
        if isinstance(traced, RESPONSES) and traced.request_id == request_id:
            return traced
    sentence = "Request {request.name} ({request.command}) ends at {member}: {status}."
    return Origin(sentence, clients.RequestAnswered.source)


def violations(builder: EventBuilder) -> Iterator[Event]:
    """Report the invariants that the step has broken."""
    step = builder.step
    for violation in world_queries.violations(step.world):
        if violation.at == step.world.step:
            fields = {"invariant": violation.name, "reason": str(violation)}
            yield builder.event(events.InvariantViolated, violation.member, VIOLATED, **fields)


CAUSES: dict[Derivation, set[type[Event]]] = {
    http_request: {events.HttpRequestReceived},
    arrival: {events.MessageDelivered, events.MessageDropped},
    link_faults: {events.LinkCut, events.LinkHealed},
}
"""The events that precede the member's own in a step."""

EFFECTS: dict[Derivation, set[type[Event]]] = {
    sent_messages: {events.MessageSent},
    member_faults: {events.MemberCrashed, events.MemberPaused, events.MemberResumed},
    completed_requests: {events.RequestCompleted},
    violations: {events.InvariantViolated},
}
"""The events that follow them."""

REPORTED = {row.event_type for row in TABLE}.union(*CAUSES.values(), *EFFECTS.values())
"""Every type of event that the full edition has."""
