"""The rows of those whom the member has made a promise: one peer, and the latest client.

    S1, the leader       =================|           believes S2 has 3
    Ann                                               OK, but it is lost

Each shows what its party has been told, and is red if the member's disk no longer bears that out.
"""

from dataclasses import replace

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.messages import InstallSnapshot
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import member_name, replication, storage
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id, is_read
from learnetcd.stepping.session.ground_truth import EntryStatus
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.language.scene_commands import YOU
from learnetcd.stepping.stage.frames.wal import read_wal
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.contents import (
    member_events,
)
from learnetcd.stepping.stage.pictures.memory.drawing import DiskDrawing
from learnetcd.view_model.model.board import BoardArrow, BoardRow, Card, Line, Text, Tone

ON_ITS_WAY = Text("on its way", "active")
TRANSFER = {
    storage.StoreRestored: Text("installed"),
    replication.SnapshotAccepted: Text("received", "active"),
    replication.SnapshotNotNeeded: Text("not needed"),
}
"""What has become of a snapshot, by its receiver's trace event."""


def draw_peer(drawing: DiskDrawing) -> None:
    """Draw the leader's view of this member, or the slowest follower of this leader."""
    if (peer := drawing.peer) is None:
        if not world_queries.has_leader(drawing.world):
            lines = (Text("nobody announces", "muted"), Text("what is committed", "muted"))
            drawing.parts.append(BoardRow("peer", "no leader", Card(lines, "muted")))
        return
    label = member_name(peer.id)
    if isinstance(peer.raft.role, Leader):
        label += ", the leader"
        index = peer.raft.role.progress[drawing.id].match_index
        note = _leader_note(drawing, index)
    else:
        if drawing.recovery:  # it is in the leader's usual place
            label += ", a peer"
        index = peer.raft.log.last_index
        note = _follower_note(drawing, index)
    if {(drawing.id, peer.id), (peer.id, drawing.id)} & drawing.world.cuts:
        has_majority = world_queries.reaches_a_quorum(drawing.world, peer.id)
        label += " (link cut)" if has_majority else " (cut off)"
    notes: tuple[Text, ...] = ()
    sent = _snapshot_in_transit(drawing, peer.id)
    if sent and not drawing.boxes:
        status = _transfer_status(drawing, sent.receiver)
        notes = (status,)
        tile = drawing.prefix_tile("peer", sent.snapshot.index, "snapshot")
        drawing.parts.append(replace(tile, tone=status.tone))
        if sent.sender == drawing.id:
            drawing.parts.append(BoardArrow("send", "snapshot prefix", tile.id))
    elif _shows_peer_entries(drawing):
        _draw_peer_entries(drawing, peer)
    else:
        _draw_peer_log(drawing, peer, index, note.tone)
    card = contents.build_card(contents.store_line(peer), note)
    drawing.parts.append(BoardRow("peer", label, card, notes=notes, member=peer.id))


def _shows_peer_entries(drawing: DiskDrawing) -> bool:
    """Beside a database, the entries show that the logs agree even if the stores do not."""
    is_behind = drawing.shows_recovery or drawing.is_missing_entries
    return is_behind or drawing.has_database or drawing.context.is_lecture


def _draw_peer_log(drawing: DiskDrawing, peer: Member, last_index: int, tone: Tone) -> None:
    if last_index >= drawing.first:
        column = min(last_index, drawing.last) - drawing.first
        drawing.parts.append(Line("peer log", "peer", -1, column, tone, is_cursor=True))


def _draw_peer_entries(drawing: DiskDrawing, peer: Member) -> None:
    log = peer.raft.log
    received = [box.indexes[-1] for box in drawing.boxes if box.part == "snapshot"]
    covered = max([log.first_index - 1, *received])
    if covered >= drawing.first:
        # A leader keeps a few entries for slow followers, so its snapshot may reach further.
        is_own = isinstance(peer.raft.role, Leader) and not received
        tile = drawing.prefix_tile("peer", covered, "compacted" if is_own else "snapshot")
        drawing.parts.append(replace(tile, style="filled"))
    synced = world_queries.synced_index(drawing.world, peer.id)
    for index in range(max(drawing.first, covered + 1), min(log.last_index, drawing.last) + 1):
        entry = log.entry(index)
        tile = drawing.with_mark(drawing.entry_tile("peer", entry))
        drawing.parts.append(replace(tile, was="", style="outline" if index > synced else "filled"))


def _transfer_status(drawing: DiskDrawing, receiver: int) -> Text:
    kinds = {type(event) for event in member_events(drawing.context, receiver)}
    for kind, status in TRANSFER.items():
        if kind in kinds:
            return status
    return ON_ITS_WAY


def _leader_note(drawing: DiskDrawing, match_index: int) -> Text:
    if match_index > drawing.wal.synced_index:
        return Text(f"believes {drawing.name} has {match_index}", "bad")
    if match_index:
        return Text(f"{drawing.name} acknowledged {match_index}")
    return Text(f"no ack from {drawing.name} yet")


def _follower_note(drawing: DiskDrawing, last_index: int) -> Text:
    if drawing.member and last_index + 1 < drawing.member.raft.log.first_index:
        return Text(f"needs entry {last_index + 1}: gone", "bad")
    if last_index:
        return Text(f"has up to {last_index}")
    return Text("has no entries")


def _snapshot_in_transit(drawing: DiskDrawing, peer: int) -> InstallSnapshot | None:
    """A snapshot between the two members that is in flight, or has arrived in this beat."""
    arrived = [step.packet for step in drawing.context.steps if step.packet]
    for packet in (*drawing.world.packets(), *arrived):
        if isinstance(packet.message, InstallSnapshot) and {*packet.link} == {drawing.id, peer}:
            return packet.message
    return None


def draw_client(drawing: DiskDrawing) -> None:
    """Draw the latest request, if its client has a name."""
    records = contents.recent_requests(drawing.world)
    record = contents.current_request(drawing.context, records)
    if record is None or record.request_id not in drawing.context.client_names:
        return
    is_users = drawing.context.client_names[record.request_id] == YOU
    if is_users and (
        drawing.boxes or (drawing.recovery and record.asked_in < drawing.recovery.step)
    ):
        return  # it would take the lines that the arrows need
    response = contents.response_label(record)
    if record.outcome == "done" and not is_read(record.request) and _is_lost(drawing, record):
        response = Text("OK, but it is lost", "bad")
    drawing.parts.append(contents.client_row(drawing.context, record, response))


def _is_lost(drawing: DiskDrawing, record: ClientRecord) -> bool:
    """Whether a request's entry was committed, but the current leader lacks it."""
    for world in (drawing.world, *reversed(drawing.context.earlier)):
        if drawing.id not in world.member_ids:
            continue
        for entry in read_wal(world, drawing.id).entries.values():
            if entry_request_id(entry) == record.request_id:
                return drawing.truth.status(entry, drawing.id) is EntryStatus.LOST
    return False
