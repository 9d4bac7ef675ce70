"""The picture of a member's five parts, with one request on its way through them.

This module says what is on the board, and `member_map` where it goes.
"""

from collections.abc import Hashable
from dataclasses import replace

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import Caption, say
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.contents import as_notes
from learnetcd.stepping.stage.pictures.inside import overlaps as member_waits
from learnetcd.stepping.stage.pictures.inside import waiting, waiting_captions
from learnetcd.stepping.stage.pictures.inside.holdings import holdings, peer_lines
from learnetcd.stepping.stage.pictures.inside.recovery import recovery_route, with_recovered_state
from learnetcd.stepping.stage.pictures.memory import board as disk
from learnetcd.stepping.stage.pictures.memory import captions as disk_captions
from learnetcd.stepping.stage.pictures.memory import recovery
from learnetcd.stepping.stage.pictures.picture import BeatContext, Picture
from learnetcd.stepping.stage.pictures.request.path import (
    APPLIED,
    RequestPath,
    entry_state,
    is_stale_read,
)
from learnetcd.stepping.stage.pictures.request.trace import current_request, trace
from learnetcd.util.text import describe_entries
from learnetcd.view_model import common_reasons
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.inside import COLUMNS, RAFT, WAL, stage_id
from learnetcd.view_model.model.board import (
    Board,
    BoardRow,
    Card,
    FaultText,
    Text,
)
from learnetcd.view_model.model.reason import NO_REASON
from learnetcd.view_model.pictures import INSIDE
from learnetcd.view_model.wording import CaptionSubject

SLOW_DISK_MS = 50
"""The picture mentions an fsync or a wait that takes at least this long."""


def draw(context: BeatContext) -> Board:
    """Draw a member's parts, its client and its peers, and the current request."""
    path, crowd = _follow(context)
    if is_recovery(context):
        return _draw_recovery(trace(context, None))
    clients, parts = [_client_row(path)], _part_rows(path)
    if crowd:
        clients = member_waits.client_rows(path, crowd) or clients
        parts = member_waits.with_waits(parts, path, crowd)
    rows = [*clients, *parts, *_peer_rows(path)]
    board = build_board("", COLUMNS, [*rows, *path.tiles, *path.arrows])
    if crowd:
        return replace(board, subjects=_subjects_in_crowd(path))
    return replace(board, request=path.record.request_id) if path.record else board


def _follow(context: BeatContext) -> tuple[RequestPath, waiting.Crowd | None]:
    """The path of the request that the caption is about, and the requests around it."""
    record = current_request(context)
    path = trace(context, record)
    crowd = waiting.crowd(context, path.record)
    if crowd is None:
        return path, None
    context = replace(context, member=crowd.member)
    return trace(context, waiting.subject_of(context, crowd)), crowd


def _subjects_in_crowd(path: RequestPath) -> tuple[str, ...]:
    """There is no walk, so the latest step is lit, unless the caption is about a wait after it."""
    steps = {tile.id: tile for tile in path.tiles}
    fsync = steps.get(stage_id(WAL, "fsync"))
    if fsync and fsync.style == "filled" and stage_id(RAFT, "commit") not in steps:
        messages = (arrow.id for arrow in path.arrows if arrow.target not in steps)
        return RAFT, *messages
    return tuple(steps)


def is_recovery(context: BeatContext) -> bool:
    """Whether the chosen member catches up, and no client has asked it anything meanwhile."""
    if not context.member or context.member not in context.world.member_ids:
        return False
    record = current_request(context)
    if not recovery.is_recovering(context):  # but the leader may have sent it a snapshot
        return bool(recovery.boxes_of(context)) and (record is None or record.answer is not None)
    start = recovery.latest_recovery(context)
    return start is not None and (record is None or record.asked_in <= start.step)


def _draw_recovery(path: RequestPath) -> Board:
    parts = with_recovered_state(_part_rows(path), path)
    route, subjects = recovery_route(path)
    board = build_board("", COLUMNS, [_client_row(path), *parts, *_peer_rows(path), *route])
    return replace(board, subjects=subjects, is_recovery=True)


def _client_row(path: RequestPath) -> BoardRow:
    record = path.record
    if record is None:
        text = "no request" if contents.recent_requests(path.world) else "no request yet"
        return BoardRow("client", "client", Card((Text(text, "muted"),)))
    status = _client_status(path.world, record)
    pending = (tile.id for tile in path.tiles if (tile.tone, tile.style) == ("active", "outline"))
    return replace(contents.client_row(path.context, record, status), evidence=tuple(pending))


def _client_status(world: World, record: ClientRecord) -> Text:
    if record.answer is None:
        if (waited_ms := world.now - record.asked_at) >= SLOW_DISK_MS:
            return Text(f"waiting {waited_ms:,} ms", "active")
        return Text("waiting", "active")
    if record.outcome == "unknown":
        return Text("got no response", "bad")
    if record.is_connection_refused:
        return Text("could not connect", "bad")
    if is_stale_read(world, record):
        return Text("got a stale value", "bad")
    if latency_ms := record.answered_at - record.asked_at:
        return Text(f"took {latency_ms:,} ms")
    return Text("took no time")


def _part_rows(path: RequestPath) -> list[BoardRow]:
    role = world_queries.displayed_role(path.world, path.id)
    notes = _part_notes(path)
    row = BoardRow("", "", group=f"inside {path.name} ({role})", member=path.id, role=role)
    return [
        replace(row, id=part, label=part, notes=as_notes(notes.get(part)), holds=held)
        for part, held in holdings(path).items()
    ]


def _part_notes(path: RequestPath) -> dict[str, Text]:
    notes = dict(path.notes)
    is_syncing = any(tile.row == WAL and tile.style == "outline" for tile in path.tiles)
    if is_syncing and (slow_disk := _slow_disk_note(path.world, path.id)):
        notes[WAL] = slow_disk
    return notes


def _peer_rows(path: RequestPath) -> list[BoardRow]:
    """The rows of the peers. The last one counts those that do not fit."""
    rows = []
    for peer in path.peers:
        role = world_queries.displayed_role(path.world, peer)
        summary = peer_lines(path.world, peer)
        rows.append(replace(_peer_row(path, peer), member=peer, role=role, summary=summary))
    if hidden := len(path.world.member_ids) - 1 - len(rows):
        last = rows[-1]
        rows[-1] = replace(last, label=f"{last.label} (+{hidden} more)")
    return rows


def _peer_row(path: RequestPath, peer: int) -> BoardRow:
    world = path.world
    name = member_name(peer)
    label = f"{name} (leader)" if world_queries.role_name(world, peer) == "leader" else name
    if not world.alive(peer):
        state = "crashed" if peer in world_queries.remaining_ids(world) else "removed"
        return BoardRow(name, label, Card((Text(state, "bad"),), "bad"))
    lines: list[Text] = []
    if {(path.id, peer), (peer, path.id)} & world.cuts:
        lines.append(FaultText(f"cut off from {path.name}", "bad"))
    elif slow_disk := _slow_disk_note(world, peer):
        lines.append(slow_disk)
    return BoardRow(name, label, Card(tuple(lines)), notes=as_notes(dict(path.notes).get(name)))


def _slow_disk_note(world: World, member: int) -> Text | None:
    _, slowest = world.machine(member).disk_ms
    return FaultText(f"slow disk: {slowest:,} ms", "bad") if slowest >= SLOW_DISK_MS else None


def describe(context: BeatContext) -> Caption | None:
    """Say how far the request has come, if it has moved in this beat."""
    if is_recovery(context):
        return disk_captions.describe(context)
    path, crowd = _follow(context)
    if not context.steps:
        parts = "an HTTP server, a store, Raft, a WAL and snapshots"
        return Caption(f"{path.name} has five parts: {parts}.", NO_REASON)
    if context.world.alive_ids != context.before.alive_ids:
        return None
    return _describe_request(context, path, crowd) or _describe_late_apply(path)


def _describe_request(
    context: BeatContext, path: RequestPath, crowd: waiting.Crowd | None
) -> Caption | None:
    if path.record is None:
        return None
    if crowd:
        return waiting_captions.describe(context, crowd)
    is_over = 0 < path.record.answered_in <= context.before.step
    if is_over:
        return _describe_late_peers(path)
    if path.record.request_id in context.world.clients.queued:
        return None
    start = replace(context, world=context.before)
    earlier = trace(start, current_request(start))
    if path.record == earlier.record and path.report.caption == earlier.report.caption:
        return None
    if path.report.reason:
        return Caption(path.report.caption, path.report.reason)
    return context.request_caption(path.report.caption, path.record)


def _describe_late_peers(path: RequestPath) -> Caption | None:
    """Say that peers have applied a write after its response, if that is all that has happened."""
    context, entry = path.context, path.entry
    kinds = {step.cause.kind for step in context.steps if step.cause}
    if entry is None or not kinds <= {"commit-learned", "heartbeat"}:
        return None
    states = {
        peer: [entry_state(world, peer, entry) for world in (context.before, path.world)]
        for peer in path.peers
    }
    late = [peer for peer, (old, new) in states.items() if old < new == APPLIED]
    if not late:
        return None
    template = "{who} {who:learn} that {write} is committed, and {apply} it too."
    write = contents.entry_tile_text(entry, path.world, path.id)
    apply = "applies" if len(late) == 1 else "apply"
    who = CaptionSubject(*late)
    return say(template, common_reasons.COMMIT_LEARNED, who=who, apply=apply, write=write)


def _describe_late_apply(path: RequestPath) -> Caption | None:
    """A beat may go on from the leader's commit until the pictured follower has applied it."""
    context = path.context
    kinds = {step.cause.kind for step in context.steps if step.cause}
    if "commit" not in kinds or kinds & {"action", "elected", "partition", "heal"}:
        return None
    if world_queries.role_name(path.world, path.id) != "follower":
        return None
    old, new = (world.member(path.id).applied_index for world in (context.before, path.world))
    if new <= old:
        return None
    entries = describe_entries(old + 1, new)
    caption = f"{path.name} learns of the leader's commit, and applies {entries}."
    return Caption(caption, common_reasons.COMMIT_LEARNED)


def progress(world: World, member: int) -> Hashable:
    """Summarize the requests, the shown member's snapshot, and the logs while a request waits."""
    records = contents.recent_requests(world)
    logs = [running.raft.log for running in world_queries.running_members(world)]
    durable = tuple(log.durable_index for log in logs) if world.clients.pending else ()
    outcomes = tuple((record.request_id, record.outcome) for record in records)
    shown = member or (records[-1].member if records else 0)
    has_restarted = member in world.alive_ids and world.machine(member).incarnation > 1
    recovered = disk.progress(world, member) if has_restarted and not world.clients.pending else ()
    # An election may decide the fate of a waiting request, so its timeout and its votes get beats.
    rafts = [running.raft for running in world_queries.running_members(world)]
    votes = tuple((raft.term, raft.vote) for raft in rafts) if world.clients.pending else ()
    return outcomes, durable, votes, _planned_snapshot_index(world, shown), recovered


def _planned_snapshot_index(world: World, member: int) -> int:
    """0 while "take snapshot" has lowered the limit, because that action is a single beat."""
    if member not in world.alive_ids or not (index := world.member(member).raft.log.snapshot.index):
        return 0
    usual_limit = world.setup.config(member).snapshot_entries
    return index if world.config(member).snapshot_entries == usual_limit else 0


MEMBER = Picture(INSIDE, draw, describe, progress)
