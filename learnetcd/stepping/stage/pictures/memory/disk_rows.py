"""The rows that survive a crash: the WAL and the snapshot.

    disk     WAL         :x=1: :y=1: [x=2]|[y=2]      not synced
             snapshot    [ x=1 y=1 ]

Only the records before the line are safe. Dashed ones are obsolete, or were lost in a crash.
"""

from dataclasses import replace

from learnetcd.etcd.raft.entry import Snapshot
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.stage.frames.wal import has_torn_record
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.memory.drawing import DiskDrawing, as_gone
from learnetcd.stepping.stage.pictures.memory.recovery_arrows import UNUSED_SNAPSHOT
from learnetcd.view_model.model.board import Marker, Text, Tile


def draw_wal(drawing: DiskDrawing) -> None:
    """Draw the records, and the line up to which they are synced."""
    wal = drawing.wal
    note = None
    compacted = drawing.member.raft.log.first_index - 1 if drawing.member else 0
    last_obsolete = max(wal.replaced_index, min(wal.snapshot.index, compacted))
    for index, entry in sorted(wal.entries.items()):
        if drawing.is_cached(entry):
            continue
        tile = drawing.entry_tile("WAL", entry)
        if index <= last_obsolete:
            if drawing.shows_recovery:  # the snapshot's arrow passes here
                continue
            tile = as_gone(tile)
        elif index > wal.reported_index:
            tile = replace(tile, style="outline")
            if not drawing.boxes:
                note = note or Text("not synced", "active")
        elif index > wal.synced_index:
            tile = replace(tile, tone="bad", style="outline")
            note = Text("the fsync was a lie", "bad")
        if index >= drawing.first:
            drawing.parts.append(tile)
    note = _draw_lost_entries(drawing) or note
    drawing.add_disk_row("WAL", note, ("fsync",))
    is_blank = drawing.shows_recovery and wal.last_index <= last_obsolete
    if wal.synced_index >= drawing.first and not is_blank and not drawing.context.is_lecture:
        column = wal.synced_index - drawing.first
        drawing.parts.append(Marker("fsync", "WAL", column, "divider", "synced"))


def _draw_lost_entries(drawing: DiskDrawing) -> Text | None:
    """Draw what a crash has removed from the WAL, and return a note that explains it."""
    note = None
    entries = (entry for entry in drawing.lost if not drawing.is_cached(entry))
    lost = [drawing.entry_tile("WAL", entry) for entry in entries if entry.index >= drawing.first]
    lost = [replace(tile, tone="bad", style="dashed") for tile in lost]
    if lost and drawing.old_wal:
        if has_torn_record(drawing.world, drawing.id):
            half = (len(lost[0].text) + 1) // 2
            lost[0] = replace(lost[0], text=lost[0].text[:half])
            note = Text("torn", "bad")
        elif drawing.old_wal.reported_index > drawing.wal.last_index:
            note = Text("lost despite fsync", "bad")
        else:
            note = Text("never synced", "bad")
    elif drawing.has_restarted and has_torn_record(drawing.context.before, drawing.id):
        note = Text("tear removed", "active")
    drawing.parts += lost
    return note


def draw_snapshot(drawing: DiskDrawing) -> None:
    """Draw the latest snapshot, if the member has one or will soon."""
    snapshot = drawing.wal.snapshot
    if snapshot.index:
        tile = _snapshot_tile(drawing, snapshot)
        if _has_ignored(drawing, snapshot):
            _draw_unused_snapshot(drawing, tile)
        else:
            drawing.parts.append(tile)
        drawing.add_disk_row("snapshot", None)
    elif drawing.has_second_file():
        drawing.add_disk_row("snapshot", Text("none yet", "muted"))


def _has_ignored(drawing: DiskDrawing, snapshot: Snapshot) -> bool:
    """Whether the member has restarted without a snapshot, and has not got that far again."""
    if drawing.member is None or drawing.recovery is None:
        return False
    return (
        max(
            drawing.wal.replaced_index,
            drawing.member.raft.log.snapshot_index,
            drawing.member.applied_index,
        )
        < snapshot.index
    )


def _draw_unused_snapshot(drawing: DiskDrawing, tile: Tile) -> None:
    """Draw a snapshot that the restart has ignored, after any older one that it has loaded."""
    if drawing.wal.replaced_index:
        loaded = _snapshot_tile(
            drawing, world_queries.stored_state(drawing.world, drawing.id).snapshot
        )
        drawing.parts.append(loaded)
        tile = replace(tile, first=loaded.last + 1)
    if tile.first <= tile.last:
        drawing.parts.append(replace(tile, id=UNUSED_SNAPSHOT, text="unused", tone="muted"))


def _snapshot_tile(drawing: DiskDrawing, snapshot: Snapshot) -> Tile:
    keys = contents.v2_contents(snapshot.state) + contents.v3_contents(snapshot.v3)
    return replace(drawing.prefix_tile("snapshot", snapshot.index, *keys), style="filled")
