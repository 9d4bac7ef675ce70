"""Captions for the log: appends, commits, repairs and snapshots."""

from __future__ import annotations

from learnetcd.core.tracing import TraceEvent, elections, replication, storage
from learnetcd.session.ground_truth import EntryStatus, GroundTruth
from learnetcd.simulator.world import World
from learnetcd.stage.captions.phrases import (
    BOTH_MAJORITIES,
    Caption,
    entries_noun,
    is_joint,
    pronoun,
    say,
)
from learnetcd.stage.nouns import CaptionSubject
from learnetcd.stage.spans import Span


def replication_caption(event: TraceEvent, who: CaptionSubject, span: Span) -> Caption | None:
    """The caption of a trace event at the members `who`; None unless it is about the log."""
    world = span.after
    match event:
        case replication.LeaderAppended(first=first, last=last):
            template = "{who} appends {entries} to its log and sends copies to the followers."
            if not any(step.sent for step in span.steps):
                template = "{who} appends {entries} to its log."
            return say(template, who=who, entries=entries_noun(world, who.members, first, last))
        case replication.EntriesAccepted():
            return _stored(event, who, world)
        case replication.MatchAdvanced(match_index=index) | replication.CommitHeldBack(index=index):
            return _cannot_commit(event, who, index, world)
        case replication.EntryCommitted():
            return _committed(event, who, span)
        case replication.CommitLearned():
            return _commit_learned(event, span)
        case replication.AppendRefused():
            template = "{who} {who:reject} AppendEntries: the previous entry does not match."
            return say(template, who=who)
        case replication.NextIndexMovedBack(member=follower):
            template = "{who} retries from an earlier entry of {follower:'s} log."
            return say(template, who=who, follower=CaptionSubject(follower))
        case _:
            return _storage_caption(event, who)


def overwrite_caption(span: Span) -> Caption | None:
    """The caption of a beat in which a member discards entries, whatever else it does then."""
    step = span.causes[0]
    for member, event in step.events:
        match event:
            case replication.EntriesRemoved(first=first, last=last):
                template = "{who} discards {entries} and takes the leader's entries instead."
            case replication.SnapshotAccepted() if doomed := _ruled_out(span.before, member):
                first = min(doomed)
                last = max(doomed)
                template = "{who} discards {entries} and takes the leader's snapshot instead."
            case _:
                continue
        topic = "overwrite"
        if _status(span.before, member, first) in (EntryStatus.COMMITTED, EntryStatus.LOST):
            template = "{who} discards {entries}, so a committed write is lost."
            topic = "lost-commit"
        elif step.has(elections.LeaderSteppedDown):
            template = "{who} steps down, and the new leader's log overwrites {entries}."
        who = CaptionSubject(member)
        entries = entries_noun(span.before, [member], first, last)
        return say(template, who=who, entries=entries, label="overwritten", topic=topic)
    return None


def _stored(event: replication.EntriesAccepted, who: CaptionSubject, world: World) -> Caption:
    logs = [world.member(member).raft.log for member in who.members if world.alive(member)]
    durable = [log.durable_index >= event.last for log in logs]
    entries = entries_noun(world, who.members, event.first, event.last)
    if durable and all(durable):
        template = "{who} {who:write} {entries} to disk and {who:acknowledge} {them}."
        return say(template, who=who, entries=entries, them=pronoun(event.first, event.last))
    template = "{who} {who:receive} {entries}, in memory only so far."
    if any(durable):
        template = "{who} {who:receive} {entries}."
    return say(template, who=who, entries=entries, topic="received")


def _cannot_commit(event: TraceEvent, who: CaptionSubject, index: int, world: World) -> Caption:
    """The caption for a leader that has counted another copy of an entry, but cannot commit it."""
    (leader,) = who.members
    is_held_back = isinstance(event, replication.CommitHeldBack)
    if is_held_back and world.alive(leader):
        raft = world.member(leader).raft
        has_own_entry = raft.log.last_term == raft.term
        if has_own_entry and _status(world, leader, index) is EntryStatus.COMMITTED:
            # The old entry is settled, so the news is that the leader's own one still waits.
            index = raft.log.last_index
            is_held_back = False
    entry = entries_noun(world, _holders(world, leader, index), index, index)
    if _status(world, leader, index) is EntryStatus.COMMITTED:
        template = "An earlier leader committed {entry}, but {who} does not know that yet."
        if GroundTruth(world).leader != leader:
            template = "Another leader committed {entry}, but {who} does not know that."
        return say(template, who=who, entry=entry, topic="unknown-commit")
    if is_held_back:
        template = "{who} cannot commit {entry} yet: it is from an earlier term."
        return say(template, who=who, entry=entry)
    if is_joint(world, leader):
        return say("{who} cannot commit yet: " + BOTH_MAJORITIES, who=who)
    template = "{who} receives an acknowledgment, but cannot commit {entry} yet."
    if _status(world, leader, index) is EntryStatus.RULED_OUT:
        template = (
            "{who} receives an acknowledgment, but can never commit {entry}: its term is over."
        )
    return say(template, who=who, entry=entry, topic="ack")


def _committed(event: replication.EntryCommitted, who: CaptionSubject, span: Span) -> Caption:
    # A new leader's first commit also covers entries that its predecessors have committed.
    first_new = GroundTruth(span.before).commit_index + 1
    first = min(max(event.first, first_new), event.last)
    holders = _holders(span.after, who.members[0], event.last)
    log = GroundTruth(span.after).logs[who.members[0]]
    term = log.term_at(event.last)
    if inherited := [index for index in range(first, event.last) if log.term_at(index) != term]:
        # Raft §5.4.2: a majority of copies is not what commits an entry of an earlier term.
        own = entries_noun(span.after, holders, inherited[-1] + 1, event.last)
        older = entries_noun(span.after, holders, first, inherited[-1])
        template = "{who} commits {own}, which also commits {older} before {them}."
        them = pronoun(inherited[-1] + 1, event.last)
        return say(
            template,
            who=who,
            own=own,
            older=older,
            them=them,
            label="committed",
            topic="indirect-commit",
        )
    entries = entries_noun(span.after, holders, first, event.last)
    template = "A majority has {entries} on disk, so {who} commits {them}."
    them = pronoun(first, event.last)
    return say(template, who=who, entries=entries, them=them, label="committed")


def _commit_learned(event: replication.CommitLearned, span: Span) -> Caption:
    informed = [
        member
        for step in span.causes
        for member, other in step.events
        if isinstance(other, replication.CommitLearned) and other.first <= event.last <= other.last
    ]
    who = CaptionSubject(*informed)
    entry = entries_noun(span.after, who.members, event.last, event.last)
    if event.first < event.last:
        template = "{who} {who:learn} that everything up to {entry} is committed."
        return say(template, who=who, entry=entry)
    return say("{who} {who:learn} from the leader that {entry} is committed.", who=who, entry=entry)


def _storage_caption(event: TraceEvent, who: CaptionSubject) -> Caption | None:
    match event:
        case replication.SnapshotSent(member=follower):
            template = "{follower} needs compacted entries, so {who} sends a snapshot."
            return say(template, who=who, follower=CaptionSubject(follower))
        case replication.SnapshotAccepted(index=index):
            template = "{who} installs the snapshot, which replaces its log up to entry {index}."
            return say(template, who=who, index=index, label="snapshot")
        case storage.SnapshotSaved(index=index):
            template = "{who} {who:save} a snapshot of everything up to entry {index}."
            return say(template, who=who, index=index)
        case storage.LogSynced():
            template = "{who:'s} disk finishes syncing, so what it wrote now survives a crash."
            return say(template, who=who)
        case _:
            return None


def _status(world: World, member: int, index: int) -> EntryStatus | None:
    truth = GroundTruth(world)
    log = truth.logs[member]
    if not log.first_index <= index <= log.last_index:
        return None
    return truth.status(log.entry(index), member)


def _ruled_out(world: World, member: int) -> list[int]:
    """The indexes of a member's entries that will be overwritten."""
    truth = GroundTruth(world)
    log = truth.logs[member]
    pending = range(log.commit_index + 1, log.last_index + 1)
    return [index for index in pending if truth.is_ruled_out(log.entry(index), member)]


def _holders(world: World, leader: int, index: int) -> list[int]:
    """The members that have one of a leader's entries, the leader first."""
    logs = GroundTruth(world).logs
    term = logs[leader].term_at(index)
    followers = [member for member in logs if member != leader]
    return [leader, *(member for member in followers if logs[member].term_at(index) == term)]
