"""What is said about the lit box of a request: its part, what that did, and why.

    [apply]  x=1                                            the data
    Only now does S2 apply x=1 to its store: revision 2.    the caption
    The store holds the keys and their values.              the aside

Each term is explained at the first box that needs it. At 80 columns, each text fits on one line.
"""

from typing import NamedTuple

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.raft.config import UNLIMITED
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.replication import collect_commit_facts
from learnetcd.etcd.tracing import join_member_names, member_name, membership, replication, storage
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseRevokeRequest
from learnetcd.etcd.wire.rpcpb.values import Response
from learnetcd.stepping.session.ground_truth import EntryStatus, GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import describe_entry
from learnetcd.stepping.stage.captions.requests import describe_request, describe_response
from learnetcd.stepping.stage.frames.clients import request_kind
from learnetcd.stepping.stage.pictures.contents import entry_tile_text, request_label
from learnetcd.stepping.stage.pictures.request.path import (
    APPLIED,
    acknowledging_members,
    count_voters,
    entry_state,
    find_entry,
    is_on_disk,
    leads_in_term,
)
from learnetcd.stepping.stage.pictures.request.stages import TracedStage
from learnetcd.stepping.stage.reasons import disks, faults, requests, routine, snapshots
from learnetcd.stepping.stage.reasons import replication as reasons
from learnetcd.util.text import count
from learnetcd.view_model import common_reasons
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.reason import Reason
from learnetcd.view_model.model.sentence import compose


class Story(NamedTuple):
    """What is said about the lit box."""

    caption: str
    reason: Reason
    data: str = ""
    """It is drawn in the box's part."""
    aside: str = ""
    """The line below the caption."""


def tell(stage: TracedStage, world: World, record: ClientRecord) -> Story:
    """Describe a stage, given the world at the step that completed it."""
    entry = find_entry(world, record)
    if stage.name == "receive":
        return _receive(world, record)
    if stage.name == "respond":
        return _respond(world, record, entry)
    if stage.name == "read":
        return _read(world, record)
    if isinstance(stage.source, storage.SnapshotTaken):
        return _snapshot(world, stage.member, stage.source)
    story = _tell_write(stage, world, record, entry) if entry else _tell_request(stage, record)
    return story or Story(f"{stage.text}.", requests.serving_reason(record, world))


def describe_fault(world: World, record: ClientRecord) -> str:
    """Say what a fault means for a write that was in progress; "" if there is nothing to add."""
    entry = find_entry(world, record)
    if entry is None or record.outcome == "done":
        return ""
    is_up = world.alive(record.member)
    if GroundTruth(world).status(entry, record.member) is EntryStatus.COMMITTED:
        if is_up:
            return "The write is already committed, so it survives."
        return "The write is already committed, so it survives. Its client is never told."
    leader = world_queries.leader_of_latest_term(world)
    if not (leader and leads_in_term(world, leader, entry.term)):
        return "The write is not committed. It survives only if the next leader has its entry."
    if faults.describe_reach(world, leader):
        return _cannot_commit(leader)
    return f"{member_name(leader)} still reaches a majority, so the write can commit."


# -- the HTTP server ------------------------------------------------------------------------------


def _receive(world: World, record: ClientRecord) -> Story:
    template = "{name}'s HTTP server receives the request: {request}."
    request = describe_request(record, world)
    caption = compose(template, name=member_name(record.member), request=request)
    reason = requests.serving_reason(record, world)
    return Story(caption, reason, request_label(record, world))


def _respond(world: World, record: ClientRecord, entry: Entry | None) -> Story:
    template = "{name}'s HTTP server responds: {response}."
    caption = compose(template, name=member_name(record.member), response=describe_response(record))
    reason = requests.request_reason(record, world, steps=())
    if entry is None or record.outcome != "done":
        return Story(caption, reason)
    members = world_queries.running_members(world)
    late = [member.id for member in members if entry_state(world, member.id, entry) < APPLIED]
    if late and describe_response(record) == "OK":  # a longer response leaves no room
        caption = compose(
            "{caption} It does not wait for {late} to apply it.",
            caption=caption,
            late=join_member_names(late) if len(late) <= 2 else "the others",
        )
    return Story(caption, reason, aside=_describe_countdown(world, record.member, entry))


# -- a write --------------------------------------------------------------------------------------


def _tell_write(
    stage: TracedStage, world: World, record: ClientRecord, entry: Entry
) -> Story | None:
    name = member_name(stage.member)
    match stage.source:
        case replication.LeaderAppended():
            return _append(world, stage.member, entry, is_own=stage.member == record.member)
        case storage.LogWritten() if disks.is_lying(world, stage.member):
            caption = f"{name}'s disk reports an fsync of the WAL, but has saved nothing."
            return Story(caption, disks.lying_disk(stage.member))
        case storage.LogWritten():
            return _fsync(world, stage.member, entry, is_own=stage.member == record.member)
        case replication.EntryCommitted() as event:
            return _commit(world, stage.member, entry, event)
        case replication.CommitLearned():
            caption = f"{name}'s Raft learns from the leader that entry {entry.index} is committed."
            aside = "Only the leader counts acknowledgments. Its next message brings the news."
            return Story(caption, common_reasons.COMMIT_LEARNED, "", aside)
        case storage.EntryApplied() as event:
            return _apply(world, stage.member, entry, event)
        case _:
            return _tell_request(stage, record)


def _append(world: World, leader: int, entry: Entry, *, is_own: bool) -> Story:
    caption = f"Raft appends it to {member_name(leader)}'s log, as entry {entry.index}."
    log = world.member(leader).raft.log
    if entry.index == 2 and log.first_index == 1 and not log.entry(1).payload:
        caption += " Entry 1 dates from the election."
    aside = "The log is the numbered list of writes. Raft copies it to every member."
    if not is_own:  # the leader's row has no box for its fsync
        aside = f"{member_name(leader)} also saves it in its own WAL, and counts that as one copy."
    elif faults.describe_reach(world, leader):
        aside = _cannot_commit(leader)
    data = Label(f"entry {entry.index}: ", entry_tile_text(entry, world, leader))
    return Story(caption, common_reasons.APPEND, data, aside)


def _fsync(world: World, member: int, entry: Entry, *, is_own: bool) -> Story:
    name = member_name(member)
    leader = world.member(member).raft.leader
    has_leader = bool(leader) and leads_in_term(world, leader, entry.term)
    is_acknowledging = member in acknowledging_members(world, entry)
    data = "in flight" if is_acknowledging and not is_own else f"entry {entry.index} is on disk"
    reason = disks.SYNC if leader == member else common_reasons.STORED
    caption = f"{name} saves entry {entry.index} in its WAL."
    aside = _describe_wait(world, leader, entry) if has_leader else ""
    if is_own:
        caption = f"{name} saves the entry in its WAL (write-ahead log), which is the log on disk."
        aside = "The fsync waits until the disk really has it, so that it survives a crash."
        if leader == member and _is_committed_by_peers(world, leader, entry):
            aside = f"It was already committed, but {name} applies only what is on its own disk."
    elif is_acknowledging:
        caption = f"{name} saves its copy in its own WAL, and sends an acknowledgment (ack)."
    if has_leader and faults.describe_reach(world, leader):
        aside = _cannot_commit(leader)
    if has_leader and faults.describe_missing_majority(world, leader):
        reason = reasons.uncommitted(world, leader, entry.index)
    return Story(caption, reason, data, aside)


def _is_committed_by_peers(world: World, leader: int, entry: Entry) -> bool:
    facts = collect_commit_facts(world.member(leader).raft, entry.index)
    return len(set(facts.copies) - {leader}) >= facts.needed


def _describe_wait(world: World, leader: int, entry: Entry) -> str:
    """Say what the leader lacks for a commit."""
    name = member_name(leader)
    facts = collect_commit_facts(world.member(leader).raft, entry.index)
    if len(facts.copies) >= facts.needed:
        return ""
    members = world_queries.remaining_ids(world)
    if all(is_on_disk(world, member, entry) for member in members):
        return f"Every disk has it now, but {name} counts a copy only when its ack arrives."
    voters = count_voters(world, leader)
    return f"{name} waits until it has counted a majority: {facts.needed} of {voters} copies."


def _cannot_commit(leader: int) -> str:
    return f"{member_name(leader)} cannot reach a majority, so the write cannot commit for now."


def _commit(world: World, leader: int, entry: Entry, event: replication.EntryCommitted) -> Story:
    facts = event.verdict.facts
    name = member_name(leader)
    data = f"{len(facts.copies)} of {count_voters(world, leader)} copies"
    if facts.entry_term != entry.term:
        caption = f"{name}'s Raft commits entry {event.last}, and with it entry {entry.index}."
        return Story(caption, common_reasons.INDIRECT_COMMIT, data)
    reason = reasons.unsound_commit(world, facts) or common_reasons.COMMIT
    reason = reason.given(reasons.describe_count(facts))
    commits = f"{name}'s Raft commits entry {entry.index}: the write is final."
    if not (others := [member for member in facts.copies if member != leader]):
        return Story(commits, reason, data)
    aside = f"{join_member_names(facts.copies)} are a majority, or quorum."
    if late := [
        member for member in acknowledging_members(world, entry) if member not in facts.copies
    ]:
        aside += f" {name} does not wait for {join_member_names(late)}."
    acks = "ack" if len(others) == 1 else "acks"
    return Story(f"With {join_member_names(others)}'s {acks}, {commits}", reason, data, aside)


def _apply(world: World, member: int, entry: Entry, event: storage.EntryApplied) -> Story:
    name = member_name(member)
    write = describe_entry(entry, world)
    if isinstance(event.result, Exception):
        caption = compose("{name}'s store rejects {write}.", name=name, write=write)
        aside = "Raft only orders requests. The store checks each one after its commit."
        return Story(caption, reasons.APPLY, "fails", aside)
    template = "Only now does {name} apply {write} to its store."
    aside = "The store holds the keys and their values. Clients read from it, not the log."
    revision = 0
    match event.command, event.result:
        case V3Request(PutRequest(lease=lease)), Response(header=header) if header:
            template = "Only now does {name} apply {write} to its store, as revision {revision}."
            revision = header.revision
            if lease:
                aside = "The store attaches the key to its lease, and deletes it when that ends."
        case V3Request(LeaseGrantRequest()), _:
            aside = "Every store keeps the lease, but only the leader counts its time down."
        case V3Request(LeaseRevokeRequest()), _:
            aside = "The store ends the lease, and deletes the keys that are attached to it."
        case _ if isinstance(entry.payload, ConfigChange):
            aside = "A change of membership takes effect on each member when that applies it."
    caption = compose(template, name=name, write=write, revision=revision)
    return Story(caption, reasons.APPLY, entry_tile_text(entry, world, member), aside)


# -- a request without an entry -------------------------------------------------------------------


def _tell_request(stage: TracedStage, record: ClientRecord) -> Story | None:
    name = member_name(stage.member)
    match stage.name, stage.source:
        case _, replication.ProposalForwarded(leader=leader):
            caption = f"{name} is a follower, so its Raft forwards the write to the leader."
            aside = "Only the leader adds to the log, so that all writes have one order."
            return Story(caption, common_reasons.WRITE, f"forwards to {member_name(leader)}", aside)
        case "wait", _:
            return Story(f"{stage.text}.", routine.NEEDS_LEADER)
        case _, membership.ReadForwarded(leader=leader):
            caption = f"{name}'s Raft asks the leader how far the log is committed."
            aside = f"{name}'s store may lag behind, so reading it now could give a stale value."
            return Story(caption, requests.READ, f"asks {member_name(leader)}", aside)
        case _, membership.ReadWaits(read_round=0):
            caption = f"{name}'s Raft holds the read until it has committed an entry of its term."
            return Story(caption, reasons.UNKNOWN_COMMIT)
        case _, membership.ReadWaits():
            caption = f"{name}'s Raft asks the others whether {name} is still the leader."
            aside = "A newer leader could have committed writes that this store lacks."
            return Story(caption, requests.READ_INDEX, "still the leader?", aside)
        case _ if stage.read_index:
            return _read_index(stage, record, stage.read_index)
        case _:
            return None


def _read_index(
    stage: TracedStage, record: ClientRecord, event: membership.ReadIndexGiven
) -> Story:
    name = member_name(record.member)
    facts = event.verdict.facts
    reason = requests.LEASE_READ if facts.lease else requests.READ_INDEX
    data = f"read index {event.read_index}"
    if stage.name == "catch up":
        caption = f"Raft lets the read continue once {name} has applied entry {event.read_index}."
        aside = "That is the read index: the leader's last commit when it handled the read."
        return Story(caption, requests.LEASE_READ if facts.lease else requests.READ, data, aside)
    leader = member_name(stage.member)
    aside = ""
    if len(facts.answered) > 1 and not facts.lease:
        majority = join_member_names(facts.answered)
        aside = f"{majority} are a majority, so nobody had replaced {leader}."
    if stage.member == record.member:
        return Story(f"{stage.text}.", reason, "yes", aside)
    caption = f"{leader} confirms that it still leads, and names entry {event.read_index}."
    return Story(caption, reason, data, aside)


def _read(world: World, record: ClientRecord) -> Story:
    name = member_name(record.member)
    applied = world.member(record.member).applied_index
    caption = f"{name} reads its store, which has applied the log up to entry {applied}."
    aside = "A read changes nothing, so it needs no entry and no fsync."
    if request_kind(record.request) == "local-read":
        aside = "A local (serializable) read skips Raft. It needs no leader, but may be stale."
    reason = requests.serving_reason(record, world)
    return Story(caption, reason, describe_response(record), aside)


# -- snapshots ------------------------------------------------------------------------------------


def _snapshot(world: World, member: int, event: storage.SnapshotTaken) -> Story:
    saves = f"{member_name(member)} saves a snapshot: a copy of its store, on disk."
    aside = "It replaces the log so far, which would otherwise grow forever."
    reason = snapshots.taken(world, member, event.index, event.entries)
    if snapshots.was_due(world, member, event.entries):
        caption = f"After {count(event.entries, 'entry', 'entries')}, {saves}"
    else:
        caption = f"As you asked, {saves}"
        aside += f"\nIt ends at entry {event.index}, a no-op that was added to trigger it."
    return Story(caption, reason, "", aside)


def _describe_countdown(world: World, member: int, entry: Entry) -> str:
    """Say when a snapshot will cover an entry; "" if none is planned, or one already does."""
    running = world.machine(member).member
    if running is None or running.snapshot_index >= entry.index:
        return ""
    if running.config.snapshot_entries >= UNLIMITED:
        return ""
    left = count(snapshots.entries_until_due(running), "more entry", "more entries")
    return f"The next snapshot, a copy of the store on disk, is due after {left}."
