"""The events that follow from one member's state before and after a step."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import asdict
from operator import attrgetter
from typing import Any

from learnetcd import events
from learnetcd.events import Event
from learnetcd.hooks.entry import Change, Entry
from learnetcd.tiny import raft
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.beats.step import Step
from learnetcd.tiny_stepper.captions.words import kind_of
from learnetcd.tiny_stepper.frames.v3_labels import entry_label, requests_in, text_of
from learnetcd.tiny_stepper.simulation.state import Log, State
from learnetcd.util.text import strictly_printable

Fields = dict[str, Any]
Observations = Iterator[tuple[type[Event], Fields]]


def member_events(step: Step) -> Observations:
    """The types and the fields of a member's events, in the order of its loop."""
    if step.old.is_up and step.new.is_up:
        yield from _election_events(step)
        yield from _append_events(step)
        yield from _commit_events(step)
        yield from _disk_events(step)
        yield from _sending_events(step)
        yield from _store_events(step)
    elif step.old.is_up or step.name in step.failures:
        yield events.MemberCrashed, {}
    elif step.new.is_up and step.cause == "restart":
        log = step.new.log
        indexes = {"snapshot_index": log.snapshot.index, "last_index": log.last_index}
        yield events.MemberRestarted, indexes


def decode_entry(entry: raft.Entry) -> Entry:
    """Describe an entry as `Cluster` does. A command in another format stays as it is."""
    match requests_in(entry.command):
        case [api.Put(key, value)]:
            key, value = text_of(key), text_of(value)
            command = strictly_printable(f"put {key}={value}")
            return Entry(entry.index, entry.term, command, key, value)
        case [api.Delete(keys)]:
            command = str(entry_label(entry.command))
            return Entry(entry.index, entry.term, command, text_of(keys.start))
        case [_, *_]:
            return Entry(entry.index, entry.term, str(entry_label(entry.command)))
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


def _election_events(step: Step) -> Observations:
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


def _fields_of(entry: raft.Entry) -> Fields:
    return {"index": entry.index, "term": entry.term, "entry": decode_entry(entry)}


def _append_events(step: Step) -> Observations:
    yield from _rejections(step)
    if discarded := step.discarded:
        indexes = {"first_index": discarded[0].index, "last_index": discarded[-1].index}
        yield events.LogTruncated, indexes
    for entry in step.appended:
        yield events.EntryAppended, _fields_of(entry)


def _rejections(step: Step) -> Observations:
    """The reply may wait for an fsync, so the log must tell."""
    log = step.old.log
    for packet in step.received:
        request = packet.message
        index = getattr(request.body, "previous_index", None)
        term = getattr(request.body, "previous_term", None)
        if not isinstance(index, int) or term is None or request.term != step.new.term:
            continue
        terms = {entry.index: entry.term for entry in log.entries}
        if index > log.snapshot.index and terms.get(index) != term and step.new.log == log:
            reason = f"it lacks entry {index} of term {term}"
            rejection = {"leader": request.sender, "previous_index": index, "reason": reason}
            yield events.AppendRejected, rejection


def _commit_events(step: Step) -> Observations:
    if step.new.role == "leader":
        for entry in step.committed:
            yield events.EntryCommitted, _fields_of(entry)
    elif step.new.commit_index > step.old.commit_index:
        yield events.CommitLearned, {"index": step.new.commit_index}


def _disk_events(step: Step) -> Observations:
    """A write is new bytes in any file, and a sync is a change in what recovery would find."""
    old = step.old
    new = step.new
    if step.name in step.has_written:
        unsaved = [entry for entry in new.log.entries if not old.durable.holds(entry)]
        entries = tuple(map(decode_entry, step.appended or unsaved))
        yield events.WalWritten, {"entries": entries, "needs_sync": True}
    if (old.durable, old.durable_vote) != (new.durable, new.durable_vote):
        yield events.WalSynced, {"index": new.durable.last_index}


def _sending_events(step: Step) -> Observations:
    for packet in step.shown:
        message = packet.message
        kind = kind_of(packet)
        vote = {"candidate": message.receiver, "term": message.term, "pre_vote": False}
        if kind == "ballot":
            yield events.VoteGranted, {**vote, "reason": f"it replied {message.body}"}
        elif kind == "crossed-ballot":
            reason = _why_rejected(step.new, step.after[message.receiver])
            yield events.VoteRejected, {**vote, "reason": reason or f"it replied {message.body}"}
        elif kind == "snapshot":
            index = step.new.log.snapshot.index
            yield events.SnapshotSent, {"follower": message.receiver, "index": index}
        elif type(message.body).__name__ == "ForwardProposal":
            yield events.ProposalForwarded, {"leader": message.receiver}


def _why_rejected(voter: State, candidate: State) -> str:
    """The rule of Raft that justifies a rejection, if one does. A copy may have its own."""
    if candidate.term < voter.term:
        return f"{candidate.name} is in an earlier term"
    if voter.voted_for not in ("", candidate.name):
        return f"it has already voted for {voter.voted_for}"
    if _end_of(candidate.log) < _end_of(voter.log):
        return f"its log is more up to date than {candidate.name}'s"
    return ""


def _end_of(log: Log) -> tuple[int, int]:
    last = log.entries[-1] if log.entries else log.snapshot
    return last.term, last.index


def _store_events(step: Step) -> Observations:
    index = step.new.log.snapshot.index
    if step.restores_store:
        yield events.SnapshotInstalled, {"index": index}
    for entry in step.applied:
        yield events.EntryApplied, _fields_of(entry)
    changes = step.store_changes.get(step.name)
    if not (changes or step.restores_store):
        changes = _differences(step.old, step.new)
    for change in changes or ():
        yield events.KeyChanged, asdict(change)
    if (old := step.old.keyspace) and (new := step.new.keyspace) and not step.restores_store:
        if new.compacted != old.compacted:
            yield events.StoreCompacted, {"revision": new.compacted}
        for lease in sorted(old.leases.keys() - new.leases.keys()):
            keys = sorted(text_of(key) for key, one in old.current.items() if one.lease == lease)
            yield events.LeaseRevoked, {"lease": lease, "keys": tuple(keys)}
    if index != step.old.log.snapshot.index and not step.installs_snapshot:
        yield events.SnapshotTaken, {"index": index}
        yield events.LogCompacted, {"first_index": index + 1}


def _differences(old: State, new: State) -> list[Change]:
    if (old.store, old.versions) == (new.store, new.versions):
        return []
    changes = []
    for key in sorted(old.store.keys() | new.store.keys()):
        value = new.store.get(key)
        version = new.versions.get(key, new.store_index)  # a deleted key has none
        if (value, new.versions.get(key)) != (old.store.get(key), old.versions.get(key)):
            changes.append(Change(key, value, version if isinstance(version, int) else 0))
    return sorted(changes, key=attrgetter("revision"))
