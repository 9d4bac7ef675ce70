"""The rows that survive a crash: the WAL and the snapshot.

    disk     WAL         :x=1: :y=1: [x=2]|[y=2]      not synced
             snapshot    [ x=1 y=1 ]

Only the records before the line are safe. Dashed ones are obsolete, or were lost in a crash.
"""

from dataclasses import replace

from learnetcd.view_model.memory.arrows import UNUSED_SNAPSHOT
from learnetcd.view_model.memory.drawing import MemoryDrawing, as_gone
from learnetcd.view_model.memory.facts import SavedKeys
from learnetcd.view_model.model.board import Marker, Text, Tile


def draw_files(drawing: MemoryDrawing) -> None:
    """Draw the WAL, and the latest snapshot if the member has one or will soon."""
    draw_wal(drawing)
    disk = drawing.facts.disk
    if disk.snapshot.last_index:
        tile = _snapshot_tile(drawing, disk.snapshot)
        if disk.loaded_instead is None:
            drawing.parts.append(tile)
        else:
            _draw_unused_snapshot(drawing, tile, disk.loaded_instead)
        drawing.add_disk_row("snapshot", None)
    elif drawing.has_second_file():
        drawing.add_disk_row("snapshot", Text("none yet", "muted"))


def draw_wal(drawing: MemoryDrawing) -> None:
    """Draw the records, and the line up to which they are synced."""
    facts, disk = drawing.facts, drawing.facts.disk
    note = None
    compacted = drawing.running.first_index - 1 if drawing.running else 0
    last_obsolete = max(disk.replaced_index, min(disk.snapshot.last_index, compacted))
    for entry in disk.entries:
        if drawing.is_cached(entry):
            continue
        tile = drawing.entry_tile("WAL", entry)
        if entry.number <= last_obsolete:
            if drawing.shows_recovery:  # the snapshot's arrow passes here
                continue
            tile = as_gone(tile)
        elif entry.number > disk.reported_index:
            tile = replace(tile, style="outline")
            if not facts.moves:
                note = note or Text("not synced", "active")
        elif entry.number > disk.synced_index:
            tile = replace(tile, tone="bad", style="outline")
            note = Text("the fsync was a lie", "bad")
        if entry.number >= drawing.first:
            drawing.parts.append(tile)
    note = _draw_lost_entries(drawing) or note
    drawing.add_disk_row("WAL", note, ("fsync",))
    is_blank = drawing.shows_recovery and disk.last_index <= last_obsolete
    if disk.synced_index >= drawing.first and not is_blank and not facts.is_lecture:
        column = disk.synced_index - drawing.first
        drawing.parts.append(Marker("fsync", "WAL", column, "divider", "synced"))


def _draw_lost_entries(drawing: MemoryDrawing) -> Text | None:
    """Draw what a crash has removed from the WAL, and return a note that explains it."""
    disk = drawing.facts.disk
    lost = [
        replace(drawing.entry_tile("WAL", entry), tone="bad", style="dashed")
        for entry in disk.lost
        if entry.number >= drawing.first and not drawing.is_cached(entry)
    ]
    if not lost:
        return Text("tear removed", "active") if disk.has_dropped_tear else None
    note = "never synced"
    if disk.is_torn:
        half = (len(lost[0].text) + 1) // 2
        lost[0] = replace(lost[0], text=lost[0].text[:half])
        note = "torn"
    elif disk.reported_before_crash > disk.last_index:
        note = "lost despite fsync"
    drawing.parts += lost
    return Text(note, "bad")


def _draw_unused_snapshot(drawing: MemoryDrawing, tile: Tile, older: SavedKeys) -> None:
    """Draw a snapshot that the restart has ignored, after any older one that it has loaded."""
    if older.last_index:
        loaded = _snapshot_tile(drawing, older)
        drawing.parts.append(loaded)
        tile = replace(tile, first=loaded.last + 1)
    if tile.first <= tile.last:
        drawing.parts.append(replace(tile, id=UNUSED_SNAPSHOT, text="unused", tone="muted"))


def _snapshot_tile(drawing: MemoryDrawing, snapshot: SavedKeys) -> Tile:
    tile = drawing.prefix_tile("snapshot", snapshot.last_index, *snapshot.keys)
    return replace(tile, style="filled")
