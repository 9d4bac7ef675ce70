"""The events of `learnetcd.events` that a step of any Raft design reveals.

The code that runs emits none. They are observed on the clients' connections, on the network, and
in each member's state and files (`member_events`).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from http import HTTPStatus
from itertools import permutations
from typing import Any, NamedTuple, Protocol

from learnetcd import events
from learnetcd.errors import UserError
from learnetcd.events import Event, Origin
from learnetcd.hooks.hooks import ALL_EVENTS, EventTypes, parse_event_types
from learnetcd.hooks.literals import Status
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.beats.step import Step
from learnetcd.tiny_stepper.events.members import Fields, member_events
from learnetcd.tiny_stepper.simulation.client import CANCELED, Request
from learnetcd.tiny_stepper.simulation.world import Packet

RAFT = "learnetcd.tiny.raft:Raft"
MEMBER = "learnetcd.tiny.member:Member"
SERVER = "learnetcd.tiny.server:handle_client"
WAL = "learnetcd.tiny.wal:Wal"
STORE = "learnetcd.tiny.store:Store"
V3 = "learnetcd.tiny.v3.store:Store"
V3_MEMBER = "learnetcd.tiny.v3.member:Member"
NETWORK = "learnetcd.tiny_stepper.simulation.world:World"
ORIGINS: dict[type[Event], Origin] = {
    events.TermChanged: Origin("{member} enters term {term}.", RAFT),
    events.ElectionStarted: Origin("{member} starts an election in term {term}.", RAFT),
    events.VoteGranted: Origin("{member} votes for {candidate} in term {term}.", RAFT),
    events.VoteRejected: Origin(
        "{member} denies {candidate} its vote in term {term}: {reason}.", RAFT
    ),
    events.BecameLeader: Origin("{member} becomes the leader of term {term}.", RAFT),
    events.LeaderLearned: Origin("{member} follows {leader} in term {term}.", RAFT),
    events.SteppedDown: Origin("{member} steps down as the leader of term {term}.", RAFT),
    events.EntryAppended: Origin("{member} appends entry {index}: {entry.command}.", RAFT),
    events.EntryCommitted: Origin("{member} commits entry {index}: {entry.command}.", RAFT),
    events.CommitLearned: Origin("{member} learns that entry {index} is committed.", RAFT),
    events.EntryApplied: Origin("{member} applies entry {index}: {entry.command}.", MEMBER),
    events.MemberCrashed: Origin("{member} goes down.", MEMBER),
    events.MemberRestarted: Origin("{member} restarts.", MEMBER),
    events.InvariantViolated: Origin("{reason}", "learnetcd.tiny_stepper.simulation.safety:Safety"),
    events.HttpRequestReceived: Origin("{member}'s HTTP server receives {method} {path}.", SERVER),
    events.RequestReceived: Origin("{member} receives {request.command}.", SERVER),
    events.WatchNotified: Origin("{member} notifies {request.command}.", SERVER),
    events.RequestCompleted: Origin("{request.command} at {member} is done: {status}.", SERVER),
    events.ProposalForwarded: Origin("{member} forwards a request to {leader}.", RAFT),
    events.AppendRejected: Origin("{member} rejects {leader}'s entries: {reason}.", RAFT),
    events.LogTruncated: Origin("{member} removes entries {first_index} to {last_index}.", RAFT),
    events.WalWritten: Origin("{member} writes to its WAL.", WAL),
    events.WalSynced: Origin("{member}'s WAL is durable up to entry {index}.", WAL),
    events.KeyChanged: Origin("{member} sets {key} to {value!r} at index {revision}.", STORE),
    events.StoreCompacted: Origin("{member} compacts its store at revision {revision}.", V3),
    events.LeaseExpired: Origin("{member} finds that lease {lease:x} has expired.", V3_MEMBER),
    events.LeaseRevoked: Origin("{member} revokes lease {lease:x}.", V3),
    events.SnapshotTaken: Origin("{member} takes a snapshot at entry {index}.", MEMBER),
    events.LogCompacted: Origin("{member} discards the entries before {first_index}.", RAFT),
    events.SnapshotSent: Origin("{member} sends {follower} its snapshot of entry {index}.", RAFT),
    events.SnapshotInstalled: Origin("{member} installs a snapshot of entry {index}.", MEMBER),
    events.MessageSent: Origin("{member} sends {kind} to {receiver}.", MEMBER),
    events.MessageDelivered: Origin("{member} receives {kind} from {sender}.", SERVER),
    events.MessageDropped: Origin("{kind} from {sender} to {member} is lost.", NETWORK),
    events.LinkCut: Origin("{member} no longer reaches {peer}.", NETWORK),
    events.LinkHealed: Origin("{member} reaches {peer} again.", NETWORK),
}
DELETED = Origin("{member} deletes {key} at index {revision}.", STORE)
V3_ORIGINS: dict[type[Event], Origin] = {
    events.RequestReceived: Origin("{member} receives {request.command}.", V3_MEMBER),
    events.WatchNotified: Origin("{member} notifies {request.command}.", V3_MEMBER),
    events.RequestCompleted: Origin("{request.command} at {member} is done: {status}.", V3_MEMBER),
    events.KeyChanged: Origin("{member} sets {key} to {value!r} at revision {revision}.", V3),
}
"""In place of those of `ORIGINS`."""
V3_DELETED = Origin("{member} deletes {key} at revision {revision}.", V3)
V3_EVENTS = (events.StoreCompacted, events.LeaseExpired, events.LeaseRevoked)
MESSAGE_EVENTS = frozenset({events.MessageSent, events.MessageDelivered, events.MessageDropped})
MEMBER_FIELDS = {"member", "candidate", "leader", "follower", "sender", "receiver", "peer"}

FALSE_CONDITION = (HTTPStatus.NOT_FOUND, HTTPStatus.PRECONDITION_FAILED)


class SentMessage(NamedTuple):
    """A message in an event."""

    id: str
    envelope: Any
    is_lost_at_once: bool = False


class Handles(Protocol):
    """Turns the plain values of a record into the objects of one cluster."""

    def member(self, name: str) -> object:
        """A member."""

    def request(self, id_: int) -> object:
        """A request."""

    def message(self, sent: SentMessage) -> object:
        """A message."""


class EventRecord(NamedTuple):
    """An event whose members are only names, so that it belongs to no cluster."""

    type: type[Event]
    fields: Fields

    def build(self, time_ms: int, step: int, handles: Handles, *, v3: bool) -> Event:
        """Make the event, with a cluster's handles."""
        fields = dict(self.fields)
        for name in fields.keys() & MEMBER_FIELDS:
            fields[name] = handles.member(fields[name])
        if "voters" in fields:
            fields["voters"] = tuple(map(handles.member, fields["voters"]))
        if "request" in fields:
            fields["request"] = handles.request(fields["request"])
        if "message" in fields:
            fields["message"] = handles.message(fields["message"])
        return self.type(time_ms, step, _origin=self._origin(v3=v3), **fields)

    def _origin(self, *, v3: bool) -> Origin:
        if self.type is events.KeyChanged and self.fields["value"] is None:
            return V3_DELETED if v3 else DELETED
        if v3 and self.type in V3_ORIGINS:
            return V3_ORIGINS[self.type]
        return ORIGINS[self.type]


def parse_types(given: Iterable[object], *, v3: bool = False) -> EventTypes:
    """Reject the types that would never happen. None at all stands for every type."""
    types = parse_event_types(given)
    known = {kind for kind in ORIGINS if v3 or kind not in V3_EVENTS}
    missing = sorted(kind.__name__ for kind in types if kind not in known)
    if missing and types != ALL_EVENTS:
        if getattr(events, missing[0]) in V3_EVENTS:
            raise UserError(f"{missing[0]} events need the v3 API. Use TinyCluster(v3=True).")
        raise UserError(
            f"A TinyCluster has no {missing[0]} events, because the tiny edition has no "
            "ReadIndex, pauses or membership changes. Use learnetcd.Cluster."
        )
    return types


def events_of(step: Step, id_of: Callable[[Packet], str]) -> Iterator[EventRecord]:
    """What has happened in a step: its cause, each member's changes, and then what leaves."""

    def about(kind: type[Event], name: str, packet: Packet) -> EventRecord:
        message = packet.message
        sent = SentMessage(id_of(packet), message, packet in step.lost and packet in step.sent)
        link = {"sender": message.sender, "receiver": message.receiver}
        body = type(message.body).__name__
        return EventRecord(kind, {"member": name, "kind": body, **link, "message": sent})

    yield from _arrivals_of_requests(step)
    if step.cause == "message" and step.packet and not step.gate:
        yield about(events.MessageDelivered, step.packet.message.receiver, step.packet)
    for change, links in (events.LinkCut, step.cut), (events.LinkHealed, step.healed):
        for name, peer in sorted(pair for link in links for pair in permutations(link)):
            yield EventRecord(change, {"member": name, "peer": peer})
    for own in step.by_member():
        for kind, fields in member_events(own):
            yield EventRecord(kind, {"member": own.name, **fields})
    for packet in step.sent:
        yield about(events.MessageSent, packet.message.sender, packet)
    for packet in step.lost:
        yield about(events.MessageDropped, packet.message.receiver, packet)
    if lease := step.expired_lease:
        yield EventRecord(events.LeaseExpired, {"member": step.name, "lease": lease})
    yield from _ends_of_requests(step)
    for violation in step.violations:
        yield EventRecord(events.InvariantViolated, violation._asdict())


def status_of(request: Request) -> Status:
    """A request's state as `Cluster` classifies it. There, a false condition is no error.

    Nor is the renewal of a lease that has ended, which gRPC's layer answers with a TTL of 0.
    """
    response = request.response
    if response.state == "waiting":
        return "pending"
    if response.state == "unknown":
        is_closed = request.verb == "watch" and (request.v3 or response == CANCELED)
        return "closed" if is_closed else "unknown"
    if isinstance(request.message, api.Renew) and response.text == api.LEASE_NOT_FOUND:
        return "ok"
    is_false = is_swap(request) and response.status in FALSE_CONDITION
    return "ok" if response.state == "ok" or is_false else "rejected"


def is_swap(request: Request) -> bool:
    """Whether a put has a condition."""
    return "prevValue" in request.options or "prevExist" in request.options


def _arrivals_of_requests(step: Step) -> Iterator[EventRecord]:
    if step.cause == "request" and (request := step.request):
        fields = {"member": request.name, "request": request.id}
        http = {"method": request.method, "path": request.path}
        if not request.v3:
            yield EventRecord(events.HttpRequestReceived, {**fields, **http})
        yield EventRecord(events.RequestReceived, fields)


def _ends_of_requests(step: Step) -> Iterator[EventRecord]:
    if step.cause == "response" and step.request and step.request.notices:
        yield EventRecord(events.WatchNotified, {"member": step.name, "request": step.request.id})
    for request in step.finished:
        fields = {"member": request.name, "request": request.id}
        if request.verb == "watch" and request.response.action:
            yield EventRecord(events.WatchNotified, fields)
        latency_ms = (request.answered_ms or 0) - request.sent_ms
        outcome = {"status": status_of(request), "latency_ms": latency_ms}
        yield EventRecord(events.RequestCompleted, {**fields, **outcome})
