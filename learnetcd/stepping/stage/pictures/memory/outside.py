"""The facts about those whom the member has made a promise: one peer, and the latest client."""

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.messages import InstallSnapshot
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import TraceEvent, replication, storage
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
from learnetcd.stepping.stage.pictures.memory.reader import DiskReader
from learnetcd.view_model.memory.board import LOST_WRITE
from learnetcd.view_model.memory.facts import Peer, Transfer, TransferStatus
from learnetcd.view_model.model.board import BoardRow

TRANSFER: dict[type[TraceEvent], TransferStatus] = {
    storage.StoreRestored: "installed",
    replication.SnapshotAccepted: "received",
    replication.SnapshotNotNeeded: "not needed",
}
"""What has become of a snapshot, by its receiver's trace event."""


def describe_peer(reader: DiskReader, peer: Member) -> Peer:
    """The member's leader, or its slowest follower."""
    world, log, role = reader.world, peer.raft.log, peer.raft.role
    return Peer(
        peer.id,
        contents.store_contents(peer),
        reader.shown_entries(peer),
        log.first_index,
        log.last_index,
        world_queries.synced_index(world, peer.id),
        match_index=role.progress[reader.id].match_index if isinstance(role, Leader) else None,
        is_separated=bool({(reader.id, peer.id), (peer.id, reader.id)} & world.cuts),
        reaches_majority=world_queries.reaches_a_quorum(world, peer.id),
        transfer=_transfer(reader, peer.id),
    )


def _transfer(reader: DiskReader, peer: int) -> Transfer | None:
    if (sent := _snapshot_in_transit(reader, peer)) is None:
        return None
    kinds = {type(event) for event in member_events(reader.context, sent.receiver)}
    statuses = (status for kind, status in TRANSFER.items() if kind in kinds)
    return Transfer(sent.snapshot.index, next(statuses, "on its way"), sent.sender == reader.id)


def _snapshot_in_transit(reader: DiskReader, peer: int) -> InstallSnapshot | None:
    """A snapshot between the two members that is in flight, or has arrived in this beat."""
    arrived = [step.packet for step in reader.context.steps if step.packet]
    for packet in (*reader.world.packets(), *arrived):
        if isinstance(packet.message, InstallSnapshot) and {*packet.link} == {reader.id, peer}:
            return packet.message
    return None


def client_row(reader: DiskReader) -> BoardRow | None:
    """The latest request, if its client has a name."""
    records = contents.recent_requests(reader.world)
    record = contents.current_request(reader.context, records)
    if record is None or record.request_id not in reader.context.client_names:
        return None
    is_users = reader.context.client_names[record.request_id] == YOU
    if is_users and (reader.boxes or (reader.recovery and record.asked_in < reader.recovery.step)):
        return None  # it would take the lines that the arrows need
    response = contents.response_label(record)
    if record.outcome == "done" and not is_read(record.request) and _is_lost(reader, record):
        response = LOST_WRITE
    return contents.client_row(reader.context, record, response)


def _is_lost(reader: DiskReader, record: ClientRecord) -> bool:
    """Whether a request's entry was committed, but the current leader lacks it."""
    for world in (reader.world, *reversed(reader.context.earlier)):
        if reader.id not in world.member_ids:
            continue
        for entry in read_wal(world, reader.id).entries.values():
            if entry_request_id(entry) == record.request_id:
                return reader.truth.status(entry, reader.id) is EntryStatus.LOST
    return False
