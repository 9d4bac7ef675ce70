"""The events of `learnetcd.events` that a step of any Raft design reveals."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple

from learnetcd import events
from learnetcd.errors import UserError
from learnetcd.events import Event, Origin
from learnetcd.stepping.cluster.entry import Entry
from learnetcd.stepping.cluster.hooks import ALL_EVENTS, EventTypes, parse_event_types
from learnetcd.stepping.tiny_cluster.beats.step import Step
from learnetcd.stepping.tiny_cluster.captions.words import kind_of
from learnetcd.tiny import raft

RAFT = "learnetcd.tiny.raft:Raft"
MEMBER = "learnetcd.tiny.member:Member"
ORIGINS: dict[type[Event], Origin] = {
    events.TermChanged: Origin("{member} enters term {term}.", RAFT),
    events.ElectionStarted: Origin("{member} starts an election in term {term}.", RAFT),
    events.VoteGranted: Origin("{member} votes for {candidate} in term {term}.", RAFT),
    events.VoteRejected: Origin("{member} denies {candidate} its vote in term {term}.", RAFT),
    events.BecameLeader: Origin("{member} becomes the leader of term {term}.", RAFT),
    events.LeaderLearned: Origin("{member} follows {leader} in term {term}.", RAFT),
    events.SteppedDown: Origin("{member} steps down as the leader of term {term}.", RAFT),
    events.EntryAppended: Origin("{member} appends entry {index}: {entry.command}.", RAFT),
    events.EntryCommitted: Origin("{member} commits entry {index}: {entry.command}.", RAFT),
    events.CommitLearned: Origin("{member} learns that entry {index} is committed.", RAFT),
    events.EntryApplied: Origin("{member} applies entry {index}: {entry.command}.", MEMBER),
    events.MemberCrashed: Origin("{member} goes down.", MEMBER),
    events.MemberRestarted: Origin("{member} restarts.", MEMBER),
    events.InvariantViolated: Origin("{reason}", "learnetcd.stepping.tiny_cluster.safety:Safety"),
}

Fields = dict[str, Any]


class EventRecord(NamedTuple):
    """An event whose members are only names, so that it belongs to no cluster."""

    type: type[Event]
    fields: Fields

    def build(self, time_ms: int, step: int, member: Callable[[str], object]) -> Event:
        """Make the event, with a cluster's handle for each name."""
        fields = dict(self.fields)
        for name in fields.keys() & {"member", "candidate", "leader"}:
            fields[name] = member(fields[name])
        if "voters" in fields:
            fields["voters"] = tuple(map(member, fields["voters"]))
        return self.type(time_ms, step, _origin=ORIGINS[self.type], **fields)


def parse_types(given: Iterable[object]) -> EventTypes:
    """Reject the types that would never happen. None at all stands for every type."""
    types = parse_event_types(given)
    missing = sorted(kind.__name__ for kind in types if kind not in ORIGINS)
    if missing and types != ALL_EVENTS:
        raise UserError(
            f"A TinyCluster has no {missing[0]} events. For its messages and records, use "
            "on(lambda member, verb, subject: ...). "
            f"It has: {', '.join(kind.__name__ for kind in ORIGINS)}."
        )
    return types


def events_of(step: Step) -> Iterator[EventRecord]:
    """What has happened in a step, member by member."""
    for own in step.by_member():
        for kind, fields in _member_events(own):
            yield EventRecord(kind, {"member": own.name, **fields})
    for violation in step.violations:
        yield EventRecord(events.InvariantViolated, violation._asdict())


def decode_entry(entry: raft.Entry) -> Entry:
    """Describe an entry as `Cluster` does. A command in another format stays as it is."""
    try:
        request = json.loads(entry.command)
    except ValueError:
        request = None
    match request:
        case [_, "PUT", str(key), str(value), *_]:
            key = key.removeprefix("/")
            return Entry(entry.index, entry.term, f"put {key}={value}", key, value)
        case [_, "DELETE", str(key), *_]:
            key = key.removeprefix("/")
            return Entry(entry.index, entry.term, f"delete {key}", key)
        case [_, "GET", str(key), *_]:
            return Entry(entry.index, entry.term, f"get {key.removeprefix('/')}")
    return Entry(entry.index, entry.term, entry.command or "no-op")


def _member_events(step: Step) -> Iterator[tuple[type[Event], Fields]]:
    if step.old.is_up and step.new.is_up:
        yield from _election_events(step)
        yield from _log_events(step)
    elif step.old.is_up or step.name in step.failures:
        yield events.MemberCrashed, {}
    elif step.new.is_up and step.cause == "restart":
        log = step.new.log
        indexes = {"snapshot_index": log.snapshot.index, "last_index": log.last_index}
        yield events.MemberRestarted, indexes


def _election_events(step: Step) -> Iterator[tuple[type[Event], Fields]]:
    old = step.old
    new = step.new
    term = {"term": new.term}
    if new.term != old.term:
        yield events.TermChanged, term
    if (old.role, old.term) != (new.role, new.term) and not step.stays_leader:
        if old.role == "leader":
            reason = f"it is a {new.role} in term {new.term}"
            yield events.SteppedDown, {"term": old.term, "reason": reason}
        if new.role == "candidate":
            yield events.ElectionStarted, {**term, "pre_vote": False}
        if new.role == "leader":
            senders = [packet.message.sender for packet in step.received]
            voters = {new.name, *senders} | (step.after.keys() & (old.voters or ()))
            yield events.BecameLeader, {**term, "voters": sorted(voters)}
    follows_peer = new.leader != new.name and new.leader in step.after
    if follows_peer and (old.leader, old.term) != (new.leader, new.term):
        yield events.LeaderLearned, {**term, "leader": new.leader}
    for packet in step.shown:
        message = packet.message
        if kind_of(packet) in ("ballot", "crossed-ballot"):
            kind = events.VoteGranted if message.body.granted else events.VoteRejected
            vote = {"candidate": message.receiver, "term": message.term, "pre_vote": False}
            yield kind, {**vote, "reason": f"it replied {message.body}"}


def _log_events(step: Step) -> Iterator[tuple[type[Event], Fields]]:
    def fields(entry: raft.Entry) -> Fields:
        return {"index": entry.index, "term": entry.term, "entry": decode_entry(entry)}

    for entry in step.appended:
        yield events.EntryAppended, fields(entry)
    if step.new.role == "leader":
        for entry in step.committed:
            yield events.EntryCommitted, fields(entry)
    elif step.new.commit_index > step.old.commit_index:
        yield events.CommitLearned, {"index": step.new.commit_index}
    for entry in step.applied:
        yield events.EntryApplied, fields(entry)
