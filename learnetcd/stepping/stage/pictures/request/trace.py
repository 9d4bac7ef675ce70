"""Finds the stages that a request has reached, by reading the members' state.

A linearizable read passes through Raft but not the WAL, and a local read through neither. Each
function below takes the path so far, and returns a longer one.
"""

from collections.abc import Callable, Collection
from dataclasses import replace

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.raft.config import ReadOption
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.messages import (
    AppendEntries,
    ForwardProposal,
    ForwardRead,
    Heartbeat,
    Message,
)
from learnetcd.etcd.raft.replication import collect_commit_facts
from learnetcd.etcd.tracing import TraceEvent, member_name
from learnetcd.etcd.tracing.membership import ReadIndexGiven
from learnetcd.etcd.tracing.replication import EntryCommitted
from learnetcd.stepping.session.ground_truth import EntryStatus, GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import describe_entry
from learnetcd.stepping.stage.captions.requests import (
    describe_absence,
    describe_request,
    describe_response,
)
from learnetcd.stepping.stage.frames.clients import request_kind
from learnetcd.stepping.stage.frames.wal import read_wal
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.contents import entry_tile_text
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.stepping.stage.pictures.request.path import (
    APPLIED,
    COMMITTED,
    MISSING,
    SYNCED,
    PathStage,
    RequestPath,
    acknowledging_members,
    entry_state,
    find_entry,
    gives_read_index,
    is_on_disk,
    is_stale_read,
    leads_in_term,
    receivers_of,
    uses_read_index,
)
from learnetcd.stepping.stage.reasons import disks, replication, safety
from learnetcd.util.text import count
from learnetcd.view_model import common_reasons
from learnetcd.view_model.inside import HTTP, RAFT, RESULT, SKIPPED, SNAPSHOT, STORE, WAL, stage_id
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.board import Text, Tile, Tone
from learnetcd.view_model.model.sentence import Actor, Noun, compose

NOT_INVOLVED = Text("not involved", "muted")


def current_request(context: BeatContext) -> ClientRecord | None:
    """The request that a beat is about, among those at the member that the user has chosen."""
    records = contents.recent_requests(context.world)
    if context.member:
        records = [record for record in records if record.member == context.member]
    return contents.current_request(context, records)


def trace(context: BeatContext, record: ClientRecord | None) -> RequestPath:
    """Choose the member, and follow a request through it.

    The map has the roles of the beat's end. A route that was taken under other roles would show a
    follower that commits, so it is left out. Only a replay goes back to it (`box_walk`).
    """
    world = context.world
    leader = world_queries.leader_of_latest_term(world)
    member = contents.shown_member(context, record.member if record else leader)
    at_rest = RequestPath(context, contents.shown_member(context, leader or member), None, leader)
    if record is None:
        return at_rest
    if world.alive(member):  # it turns to the leader that it knows
        leader = world.member(member).raft.leader
    path = _trace_request(RequestPath(context, member, record, leader), record)
    if _is_outdated(path, record):
        return at_rest
    if _has_crashed_since(path, record):
        return replace(path.without_boxes(), notes=() if record.outcome == "done" else path.notes)
    return path


def _worlds_since(context: BeatContext, step: int) -> list[World]:
    worlds = (*context.earlier, context.before, context.world)
    return [world for world in worlds if world.step >= step]


def _has_crashed_since(path: RequestPath, record: ClientRecord) -> bool:
    return not all(world.alive(path.id) for world in _worlds_since(path.context, record.asked_in))


def _is_outdated(path: RequestPath, record: ClientRecord) -> bool:
    """Whether a request has its response, and the roles have changed since."""
    context, world = path.context, path.world
    if record.answer is None or record.is_connection_refused:
        return False
    if len(context.earlier) > 1 and record.answered_in < context.earlier[0].step:
        return True  # too long ago to tell
    if record.outcome == "unknown":  # its entry may yet be committed or overwritten
        return False
    then = _worlds_since(context, record.answered_in)[0]
    if not world.alive(path.id):  # it stays in view until the others have moved on
        return _leadership(world) not in (None, _leadership(then))
    is_over = record.answered_in <= context.before.step
    if path.entry and is_over and not _is_under_its_leader(path, path.entry):
        return True
    if is_over and _has_later_write_elsewhere(world, record):
        return True
    roles = {world_queries.role_name(when, path.id) for when in (then, world)}
    has_new_roles = len(roles) > 1 or _leadership(then) != _leadership(world)
    return has_new_roles or _has_crashed_since(path, record)


def _has_later_write_elsewhere(world: World, record: ClientRecord) -> bool:
    """Whether the map holds the entry of a request that another member has received since."""
    return any(
        other.member != record.member
        and other.asked_in > record.answered_in
        and find_entry(world, other)
        for other in contents.recent_requests(world)
    )


def _leadership(world: World) -> tuple[int, int] | None:
    leader = world_queries.leader_of_latest_term(world)
    return (leader, world.member(leader).raft.term) if leader else None


def _is_under_its_leader(path: RequestPath, entry: Entry) -> bool:
    """Whether the leader that has appended an entry still leads, as far as the member knows."""
    world = path.world
    has_moved_on = world.alive(path.id) and world.member(path.id).raft.term > entry.term
    return leads_in_term(world, path.leader, entry.term) and not has_moved_on


def _trace_request(path: RequestPath, record: ClientRecord) -> RequestPath:
    request = describe_request(record, path.world)
    if record.is_connection_refused:
        absence = describe_absence(path.world, record.member)
        template = "{member} {absence}, so the connection for {request} is refused."
        return path.saying(compose(template, member=path.name, absence=absence, request=request))
    row = contents.client_row(path.context, record, contents.response_label(record)).id
    path = path.then(HTTP, "receive", after=[row])
    noun = Noun(request, "entry", (path.head,))
    path = path.saying(compose("{member} receives {request}.", member=path.name, request=noun))
    is_answered = record.outcome in ("done", "refused")
    if entry := find_entry(path.world, record):
        leader = _leader_of_term(path.context, entry.term) or path.id
        path = _trace_entry(replace(path, entry=entry, leader=leader), record, entry)
    elif _is_held_by_server(path, record):
        return path
    elif is_answered and request_kind(record.request) == "local-read":
        return _trace_local_read(path, record, row)
    elif uses_read_index(record) and request_kind(record.request) != "local-read":
        path = _trace_linearizable_read(path, record)
    elif not (is_answered or uses_read_index(record)) and path.world.alive(path.id):
        is_forwarded = path.leader not in (0, path.id)
        path = path.then(RAFT, "forward" if is_forwarded else "wait", is_done=False)
        if path.leader in receivers_of(path.world, path.id, _is_proposal):
            path = path.sending(path.leader)
    if is_answered:
        return _respond(path, record, row).saying(_describe_response(path, record, row))
    if record.outcome == "unknown":
        return path.saying(compose("The client gets no response to {request}.", request=request))
    return path


def _is_held_by_server(path: RequestPath, record: ClientRecord) -> bool:
    """Whether a pending request is not with Raft, because it waits for a lock or for its turn."""
    member = path.world.machine(path.id).member
    return record.answer is None and member is not None and record.request_id not in member.waiting


def _respond(path: RequestPath, record: ClientRecord, row: str) -> RequestPath:
    """Take the response to the client's row."""
    response = contents.response_label(record)
    path = path.then(HTTP, "respond")
    tone: Tone = "bad" if is_stale_read(path.world, record) else response.tone
    column = path.tiles[-1].first
    result = Tile(RESULT, row, column, column, response.text, tone, verb="result")
    return path.with_stage(PathStage(result, (path.head,)))


def _describe_response(path: RequestPath, record: ClientRecord, row: str) -> str:
    response = contents.response_label(record)
    client = Actor(path.context.client_names.get(record.request_id, "the client"), (row,))
    template = "{member} responds to {client}: {response}."
    if response.style == "refusal":
        template = "{member} rejects {client:'s} request: {response}."
    result = response.text
    if isinstance(record.request, V3Request) or response.style == "refusal":
        result = describe_response(record)
    return compose(template, member=path.name, client=client, response=result)


# -- writes ---------------------------------------------------------------------------------------


def _trace_entry(path: RequestPath, record: ClientRecord, entry: Entry) -> RequestPath:
    is_current = _is_under_its_leader(path, entry)
    if not is_current:  # only this member's own steps are still true of the roles in the picture
        path = path.then(RAFT, "append" if path.leader == path.id else "forward", term=entry.term)
    elif path.leader == path.id:
        path = path.then(RAFT, "append")
    else:
        path = path.then(RAFT, "forward").then(member_name(path.leader), "append")
    write = Noun(describe_entry(entry, path.world), "entry", (path.head,))
    template = "{leader} appends {write} to its log and replicates it."
    caption = compose(template, leader=member_name(path.leader), write=write)
    path = path.saying(caption, common_reasons.APPEND)
    path = _replicate(path, entry) if is_current else _with_own_fsync(path, entry)
    commit = _commit_of(path.context, entry)
    state = entry_state(path.world, path.id, entry)
    if record.outcome == "done":
        state = APPLIED  # even if the member has crashed since
    if state < COMMITTED:
        if is_current and commit and commit.verdict.facts.entry_term == entry.term:
            path = _commit_at_leader(path, commit, is_branch=True)
        return _explain_missing_commit(path, entry, write)
    if is_current:
        path = _commit_at_leader(path, commit)
    path = _explain_commit(path, entry, commit)
    if path.leader != path.id or not is_current:
        path = path.then(RAFT, "commit")
    if state < APPLIED:
        return path
    path = path.then(STORE, "apply")
    if read_wal(path.world, path.id).snapshot.index >= entry.index:
        return path.then(SNAPSHOT, "save", is_branch=True)
    return path


def _wal_row(path: RequestPath, member: int) -> str:
    return WAL if member == path.id else member_name(member)


def _is_proposal(message: Message) -> bool:
    return isinstance(message, ForwardProposal)


def _with_own_fsync(path: RequestPath, entry: Entry) -> RequestPath:
    state = entry_state(path.world, path.id, entry)
    if state == MISSING:
        return path
    return path.then(WAL, "fsync", is_done=state >= SYNCED, is_branch=True)


def _replicate(path: RequestPath, entry: Entry) -> RequestPath:
    """Add the members' fsyncs, and the entries and acknowledgments that are on their way."""

    def has_entry(message: Message) -> bool:
        return isinstance(message, AppendEntries) and entry in message.entries

    receivers = receivers_of(path.world, path.leader, has_entry)
    acknowledging = set(acknowledging_members(path.world, entry))
    raft = path.world.member(path.leader).raft
    if entry.index < raft.log.first_index:
        acknowledging.clear()
    else:  # a later reply repeats an ack that the leader has counted
        acknowledging -= set(collect_commit_facts(raft, entry.index).copies)
    for member in (path.id, *path.peers):
        row = _wal_row(path, member)
        state = entry_state(path.world, member, entry)
        is_remote_leader = member == path.leader and member != path.id
        if is_remote_leader and is_on_disk(path.world, member, entry):
            path = path.noting(Text("fsync done", "muted"), row)  # it has no room for a third box
        if state == MISSING and member in receivers and path.world.alive(member):
            path = path.sending(member)
        # A crashed peer's copy is on its card. A box there would seem to be at work.
        if state == MISSING or is_remote_leader or not path.world.alive(member):
            continue
        path = path.then(row, "fsync", is_done=state >= SYNCED, is_branch=True)
        if member in acknowledging:
            column = path.tiles[-1].first + 1
            ack = Tile(
                stage_id(row, "ack"), row, column, column, "ack", "active", "dashed", verb="ack"
            )
            path = path.with_stage(PathStage(ack, is_branch=True))
    return path


def _commit_at_leader(
    path: RequestPath, commit: EntryCommitted | None, *, is_branch: bool = False
) -> RequestPath:
    """Add the leader's commit, with an arrow from each fsync that it has counted by now."""
    assert path.entry is not None
    raft = path.world.member(path.leader).raft
    quorum: Collection[int] = commit.verdict.facts.copies if commit else ()
    if path.entry.index >= raft.log.first_index:
        quorum = collect_commit_facts(raft, path.entry.index).copies
    fsyncs = {stage_id(_wal_row(path, member), "fsync") for member in quorum}
    counted = [tile.id for tile in path.tiles if tile.id in fsyncs and tile.style == "filled"]
    row = RAFT if path.leader == path.id else member_name(path.leader)
    return path.then(row, "commit", after=counted, is_branch=is_branch)


def _naming_entry(path: RequestPath, note: str) -> str:
    """A note below the log seems to be about the last entry, so any other one is named."""
    member = path.world.machine(path.id).member
    if path.entry is None or member is None or member.raft.log.last_index == path.entry.index:
        return note
    return f"entry {path.entry.index}: {note}"


def _explain_commit(path: RequestPath, entry: Entry, commit: EntryCommitted | None) -> RequestPath:
    world = path.world
    reason = common_reasons.COMMIT
    template = "A majority has acknowledged {write}, so it is committed."
    if commit and commit.verdict.facts.entry_term != entry.term:
        reason = common_reasons.INDIRECT_COMMIT
        template = "A majority has acknowledged a later entry, which commits {write} too."
    if liars := [member for member in world.member_ids if disks.is_lying(world, member)]:
        reason = disks.lying_disk(liars[0])
    write = Noun(describe_entry(entry, world), "committed", (path.head,))
    return path.saying(compose(template, write=write), reason)


def _explain_missing_commit(path: RequestPath, entry: Entry, write: Noun) -> RequestPath:
    """Say what has become of an entry that this member has not committed."""
    world = path.world
    members = world_queries.remaining_ids(world)
    saved = sum(is_on_disk(world, member, entry) for member in members)
    status = GroundTruth(world).status(entry, path.id)
    note = Text(_naming_entry(path, _describe_count(world, path.id, entry)), "active")
    rows = [RAFT] if world.alive(path.id) else []  # a crash leaves nothing in that box
    if status is EntryStatus.COMMITTED and not world.alive(path.id):
        template = "{member} is down, but {write} is committed."
        reason = common_reasons.COMMIT
    elif status is EntryStatus.COMMITTED:
        note = Text(f"committed; {path.name} is unaware", "active")
        template = "{member} does not know yet that {write} is committed."
        reason = common_reasons.COMMIT_LEARNED
    elif status is EntryStatus.LOST:
        note = Text("committed, but lost", "bad")
        template = "Although {write} was committed, the leader lacks it."
        reason = safety.lost_commit(world)
    elif _is_replaced(world, path.id, entry) and (status is EntryStatus.RULED_OUT or not saved):
        path = _as_overwritten(path, entry)
        note = Text(Label(entry_tile_text(entry, world, path.id), " was overwritten"), "bad")
        template = "Another entry replaces {write} before it is applied."
        reason = common_reasons.OVERWRITE
    elif status is EntryStatus.RULED_OUT:
        template = "A committed entry conflicts with {write}."
        reason = replication.RULED_OUT
    elif saved:
        template = "So far, {write} is {copies}, but no leader has committed it."
        if leads_in_term(world, path.leader, entry.term):
            template = "Now {write} is {copies}, but the leader awaits acknowledgments."
        reason = replication.uncommitted(world, path.leader, entry.index)
    else:
        return path.noting(note, *rows)
    copies = f"on {saved} of {len(members)} disks"
    caption = compose(template, write=write, member=path.name, copies=copies)
    return path.noting(note, *rows).saying(caption, reason)


def _as_overwritten(path: RequestPath, entry: Entry) -> RequestPath:
    """Show the lost entry in the place where this member's Raft took it."""
    id_ = stage_id(RAFT, "append" if path.leader == path.id else "forward")
    text = entry_tile_text(entry, path.world, path.id)

    def marked(stage: PathStage) -> PathStage:
        if stage.tile is None or stage.tile.id != id_:
            return stage
        return stage._replace(tile=replace(stage.tile, text=text, tone="bad", style="dashed"))

    return replace(path, stages=tuple(map(marked, path.stages)))


def _describe_count(world: World, member: int, entry: Entry) -> str:
    """The note on an uncommitted entry. Only its leader counts the copies."""
    if not leads_in_term(world, member, entry.term):
        return "not committed"
    facts = collect_commit_facts(world.member(member).raft, entry.index)
    return f"{count(len(facts.copies), 'copy', 'copies')}, needs {facts.needed}"


def _is_replaced(world: World, member: int, entry: Entry) -> bool:
    if not world.alive(member):
        return False
    term = world.member(member).raft.log.term_at(entry.index)
    return term is not None and term > entry.term


# -- reads ----------------------------------------------------------------------------------------


def _trace_local_read(path: RequestPath, record: ClientRecord, row: str) -> RequestPath:
    path = path.noting(SKIPPED, RAFT, WAL).noting(NOT_INVOLVED, *map(member_name, path.peers))
    path = _respond(path.then(STORE, "read"), record, row)
    return path.saying(f"{path.name} reads its own store, without Raft or the WAL.")


def _trace_linearizable_read(path: RequestPath, record: ClientRecord) -> RequestPath:
    member = path.world.machine(path.id).member
    is_answered = record.outcome in ("done", "refused")
    is_confirmed = is_answered or bool(member and record.request_id in member.fresh_reads)
    path = path.noting(SKIPPED, WAL)
    if not (is_confirmed or path.leader):
        path = path.then(RAFT, "wait", is_done=False)
        return path.saying(f"{path.name} knows no leader to ask, so the read waits.")
    path = path.then(RAFT, "ask", is_done=is_confirmed)
    peers = _confirming_peers(path, record, is_confirmed=is_confirmed)
    if not is_confirmed:
        unreached = receivers_of(path.world, path.id, _asks_for_read).intersection(path.peers)
        peers = [peer for peer in peers if peer not in unreached]
        for peer in sorted(unreached):
            path = path.sending(peer)
    rows = [member_name(peer) for peer in peers]
    for row in rows:
        path = path.then(row, "confirm", is_done=is_confirmed, is_branch=True)
    if not is_confirmed:
        return path.saying(f"Before it reads, {path.name} asks which entries are committed.")
    replies = [stage_id(row, "confirm") for row in rows]
    path = path.then(RAFT, "catch up", after=replies or None, is_done=is_answered)
    if is_answered:
        return path.then(STORE, "read")
    return path.saying(f"{path.name} waits until its store has every committed entry.")


def _asks_for_read(message: Message) -> bool:
    is_round = isinstance(message, Heartbeat) and bool(message.read_round)
    return is_round or isinstance(message, ForwardRead)


def _confirming_peers(path: RequestPath, record: ClientRecord, *, is_confirmed: bool) -> list[int]:
    """The peers that confirm a read. A follower asks the leader, which asks its followers."""
    if path.leader != path.id:
        if (
            path.leader not in path.peers
            or world_queries.role_name(path.world, path.leader) != "leader"
        ):
            return []
        is_reached = is_confirmed or world_queries.are_in_contact(path.world, path.id, path.leader)
        return [path.leader] if is_reached else []
    if path.world.config(path.id).read_option is ReadOption.LEASE:
        return []
    asked: Collection[int] = world_queries.reachable_voters(path.world, path.id)
    if is_confirmed:
        event = _find_event(
            path.context,
            lambda world: world.step < record.asked_in,
            lambda world, event: gives_read_index(world, event, record),
        )
        if isinstance(event, ReadIndexGiven):
            asked = event.verdict.facts.answered
    return [peer for peer in path.peers if peer in asked]


# -- the past -------------------------------------------------------------------------------------


def _commit_of(context: BeatContext, entry: Entry) -> EntryCommitted | None:
    """The event in which a leader committed an entry, if that was recent."""
    event = _find_event(
        context,
        lambda world: GroundTruth(world).commit_index < entry.index,
        lambda _, event: isinstance(event, EntryCommitted) and event.last >= entry.index,
    )
    return event if isinstance(event, EntryCommitted) else None


def _find_event(
    context: BeatContext,
    is_earlier: Callable[[World], bool],
    is_wanted: Callable[[World, TraceEvent], bool],
) -> TraceEvent | None:
    """Replay the run from the latest recent world that is earlier than an event."""
    start = next(filter(is_earlier, reversed((*context.earlier, context.before))), None)
    if start is None or context.decision_at is None:
        return None
    events: list[TraceEvent] = []
    world = start.fork(tracer=lambda _, event: events.append(event))
    for step in range(start.step + 1, context.world.step + 1):
        world.decide(context.decision_at(step))
        for event in events:
            if is_wanted(world, event):
                return event
        events.clear()
    return None


def _leader_of_term(context: BeatContext, term: int) -> int | None:
    """The leader of a term, if any member of a recent world knows it."""
    for world in (context.world, *reversed(context.earlier)):
        for member in world_queries.running_members(world):
            if member.raft.term == term and member.raft.leader in context.world.member_ids:
                return member.raft.leader
    return None
