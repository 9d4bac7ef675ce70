"""The events that follow from one member's state before and after a step."""

from collections.abc import Iterator
from operator import attrgetter

from learnetcd import events
from learnetcd.events import Event
from learnetcd.hooks.entry import Change
from learnetcd.tiny import raft
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.drawing import added_flags
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.drawing.frames.v3_labels import requests_in, skips_log, text_of
from learnetcd.tiny_stepper.narration.events.entries import decode_entry
from learnetcd.tiny_stepper.narration.events.recorded import (
    LAYER,
    MEMBER,
    RAFT,
    READS,
    STORE,
    V3_STORE,
    WAL,
    at,
    member,
)
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.state import Log, State


def member_events(step: Step) -> Iterator[Event]:
    """A member's events, in the order of its loop."""
    if step.old.is_up and step.new.is_up:
        yield from _election_events(step)
        yield from _append_events(step)
        yield from _commit_events(step)
        yield from _disk_events(step)
        yield from _sending_events(step)
        yield from _store_events(step)
        if step.old.roster != step.new.roster:
            place = at(step.name, LAYER, "{member} applies a membership change.")
            yield events.MembershipChanged(*place, tuple(map(member, step.new.roster)), ())
        yield from _snapshot_events(step)
        yield from _read_events(step)
    elif step.old.is_up or step.name in step.failures:
        yield events.MemberCrashed(*at(step.name, MEMBER, "{member} goes down."))
    elif step.new.is_up and step.cause == "restart":
        log = step.new.log
        place = at(step.name, MEMBER, "{member} restarts.")
        yield events.MemberRestarted(*place, log.snapshot.index, log.last_index)


def _election_events(step: Step) -> Iterator[Event]:
    old = step.old
    new = step.new
    if new.term != old.term:
        yield events.TermChanged(*at(step.name, RAFT, "{member} enters term {term}."), new.term)
    if (old.role, old.term) != (new.role, new.term) and not step.stays_leader:
        if old.role == "leader":
            place = at(step.name, RAFT, "{member} steps down as the leader of term {term}.")
            yield events.SteppedDown(*place, old.term, f"it is a {new.role} in term {new.term}")
        if new.role == "candidate":
            place = at(step.name, RAFT, "{member} starts an election in term {term}.")
            yield events.ElectionStarted(*place, new.term, pre_vote=False)
        if new.role == "leader":
            senders = [packet.message.sender for packet in step.received]
            voters = {new.name, *senders} | (step.after.keys() & (old.voters or ()))
            place = at(step.name, RAFT, "{member} becomes the leader of term {term}.")
            yield events.BecameLeader(*place, new.term, tuple(map(member, sorted(voters))))
    follows_peer = new.leader != new.name and new.leader in step.after
    if follows_peer and (old.leader, old.term) != (new.leader, new.term):
        place = at(step.name, RAFT, "{member} follows {leader} in term {term}.")
        yield events.LeaderLearned(*place, member(new.leader), new.term)


def _append_events(step: Step) -> Iterator[Event]:
    yield from _rejections(step)
    if discarded := step.discarded:
        place = at(step.name, RAFT, "{member} removes entries {first_index} to {last_index}.")
        yield events.LogTruncated(*place, discarded[0].index, discarded[-1].index)
    for entry in step.appended:
        place = at(step.name, RAFT, "{member} appends entry {index}: {entry.command}.")
        yield events.EntryAppended(*place, entry.index, entry.term, decode_entry(entry))


def _rejections(step: Step) -> Iterator[Event]:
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
            place = at(step.name, RAFT, "{member} rejects {leader}'s entries: {reason}.")
            reason = f"it lacks entry {index} of term {term}"
            yield events.AppendRejected(*place, member(request.sender), index, reason)


def _commit_events(step: Step) -> Iterator[Event]:
    if step.new.role == "leader":
        for entry in step.committed:
            place = at(step.name, RAFT, "{member} commits entry {index}: {entry.command}.")
            yield events.EntryCommitted(*place, entry.index, entry.term, decode_entry(entry))
    elif step.new.commit_index > step.old.commit_index:
        place = at(step.name, RAFT, "{member} learns that entry {index} is committed.")
        yield events.CommitLearned(*place, step.new.commit_index)


def _disk_events(step: Step) -> Iterator[Event]:
    """A write is new bytes in any file, and a sync is a change in what recovery would find."""
    old = step.old
    new = step.new
    if step.name in step.has_written:
        unsaved = [entry for entry in new.log.entries if not old.durable.holds(entry)]
        entries = tuple(map(decode_entry, step.appended or unsaved))
        place = at(step.name, WAL, "{member} writes to its WAL.")
        yield events.WalWritten(*place, entries, needs_sync=True)
    if (old.durable, old.durable_vote) != (new.durable, new.durable_vote):
        place = at(step.name, WAL, "{member}'s WAL is durable up to entry {index}.")
        yield events.WalSynced(*place, new.durable.last_index)


def _sending_events(step: Step) -> Iterator[Event]:
    for packet in step.shown:
        message = packet.message
        body = message.body
        match type(body).__name__:  # a copy has classes of its own, with the same names
            # With a flag such as `pre_vote`, a reply need not be a vote.
            case raft.RequestVoteReply.__name__ if hasattr(body, "granted") and not added_flags(
                body
            ):
                yield _vote_event(step, message)
            case raft.InstallSnapshot.__name__:
                sentence = "{member} sends {follower} its snapshot of entry {index}."
                place = at(step.name, RAFT, sentence)
                index = step.new.log.snapshot.index
                yield events.SnapshotSent(*place, member(message.receiver), index)
            case raft.ForwardProposal.__name__:
                place = at(step.name, RAFT, "{member} forwards a request to {leader}.")
                yield events.ProposalForwarded(*place, member(message.receiver))


def _vote_event(step: Step, reply: raft.Message) -> Event:
    candidate = member(reply.receiver)
    reason = f"it replied {reply.body}"
    if getattr(reply.body, "granted", False):
        place = at(step.name, RAFT, "{member} votes for {candidate} in term {term}.")
        return events.VoteGranted(*place, candidate, reply.term, pre_vote=False, reason=reason)
    reason = _why_rejected(step.new, step.after[reply.receiver]) or reason
    place = at(step.name, RAFT, "{member} denies {candidate} its vote in term {term}: {reason}.")
    return events.VoteRejected(*place, candidate, reply.term, pre_vote=False, reason=reason)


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


def _store_events(step: Step) -> Iterator[Event]:
    if step.restores_store:
        place = at(step.name, MEMBER, "{member} installs a snapshot of entry {index}.")
        yield events.SnapshotInstalled(*place, step.new.log.snapshot.index)
    for entry in step.applied:
        place = at(step.name, MEMBER, "{member} applies entry {index}: {entry.command}.")
        yield events.EntryApplied(*place, entry.index, entry.term, decode_entry(entry))
    yield from _key_events(step.name, STORE, "index", _v2_changes(step))
    old, new = step.old.keyspace, step.new.keyspace
    if old and new and old != new:
        yield from _key_events(step.name, V3_STORE, "revision", _v3_changes(step, old, new))
    if old and new and not step.restores_store:
        if new.compacted != old.compacted:
            place = at(step.name, V3_STORE, "{member} compacts its store at revision {revision}.")
            yield events.StoreCompacted(*place, new.compacted)
        requests = [one for entry in step.applied for one in requests_in(entry.command)]
        if any(isinstance(request, api.Txn) for request in requests):
            # lazy: most runs have no transaction
            from learnetcd.tiny_stepper.narration.events.transactions import transaction_events

            yield from transaction_events(step, old, requests)
        for lease, granted in new.leases.items():
            if lease not in old.leases:
                place = at(step.name, V3_STORE, "{member} grants lease {lease:x} for {ttl_s} s.")
                yield events.LeaseGranted(*place, lease, granted.ttl_s)
        for lease in sorted(old.leases.keys() - new.leases.keys()):
            keys = sorted(text_of(key) for key, one in old.current.items() if one.lease == lease)
            place = at(step.name, V3_STORE, "{member} revokes lease {lease:x}.")
            yield events.LeaseRevoked(*place, lease, tuple(keys))


def _key_events(name: str, store: str, counter: str, changes: list[Change]) -> Iterator[Event]:
    for change in changes:
        action = "deletes {key}" if change.value is None else "sets {key} to {value!r}"
        place = at(name, store, f"{{member}} {action} at {counter} {{revision}}.")
        yield events.KeyChanged(*place, change.key, change.value, change.revision)


def _v2_changes(step: Step) -> list[Change]:
    changes = step.store_changes.get(step.name, [])
    is_tree = step.new.directories is not None  # there, a directory's keys go in one event
    if (changes and not is_tree) or (step.restores_store and not changes):
        return changes
    known = {change.key for change in changes}
    hidden = (one for one in _differences(step, v3=False) if one.key not in known)
    return sorted([*changes, *hidden], key=attrgetter("revision"))


def _v3_changes(step: Step, old: Keyspace, new: Keyspace) -> list[Change]:
    changes = [
        Change(text_of(one.key), one.value and text_of(one.value), one.revision)
        for one in new.since(old)
    ]
    if changes or step.restores_store:
        return changes
    return _differences(step, v3=True)  # a copy may change a key without a new revision


def _differences(step: Step, *, v3: bool) -> list[Change]:
    old, new = step.old.keys_of(v3=v3), step.new.keys_of(v3=v3)
    if (old.values, old.versions) == (new.values, new.versions):
        return []
    changes = []
    for key in sorted({*old.values, *new.values}):
        value = new.values.get(key)
        version = new.versions.get(key, new.changes)  # a deleted key has none
        if (value, new.versions.get(key)) != (old.values.get(key), old.versions.get(key)):
            changes.append(Change(key, value, version if isinstance(version, int) else 0))
    return sorted(changes, key=attrgetter("revision"))


def _read_events(step: Step) -> Iterator[Event]:
    index = None
    if step.confirmed:  # for a renewal too, as in `Cluster`
        index = step.confirmed.index
    elif step.roster == (step.name,):  # a sole member is a majority, and asks nobody
        reads = [one for one in step.woken if skips_log(one.message) and not one.is_local]
        index = step.new.commit_index if reads else None
    if index is not None:
        place = at(step.name, READS, "{member} confirms that it leads, at index {index}.")
        yield events.ReadConfirmed(*place, index)


def _snapshot_events(step: Step) -> Iterator[Event]:
    index = step.new.log.snapshot.index
    if index != step.old.log.snapshot.index and not step.installs_snapshot:
        place = at(step.name, MEMBER, "{member} takes a snapshot at entry {index}.")
        yield events.SnapshotTaken(*place, index)
        place = at(step.name, RAFT, "{member} discards the entries before {first_index}.")
        yield events.LogCompacted(*place, index + 1)
