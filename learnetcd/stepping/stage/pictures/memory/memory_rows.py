"""The rows that a crash erases: the log, the stores and, in a lecture, the write cache.

    memory   log                     [x=2] [y=2]      not committed
             store       [ x=2 y=1       ]            revision 4

After a crash, they keep their tiles, dashed, so that the reader sees what the member has lost.
"""

from dataclasses import replace

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.tracing import replication
from learnetcd.stepping.simulator.setup import V3
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.memory.drawing import ERASED, DiskDrawing, as_gone
from learnetcd.view_model.model.board import Text, Tile

CACHE = "write cache"


def draw_log(drawing: DiskDrawing) -> None:
    """Draw the entries that Raft holds."""
    drawing.add_memory_row("log", _log_note(drawing))
    if drawing.memory is None or drawing.context.box == "load":
        return
    log = drawing.memory.raft.log
    for entry in log.entries(max(drawing.first, log.first_index), log.last_index):
        tile = drawing.with_mark(drawing.entry_tile("log", entry))
        if drawing.member is None:
            tile = as_gone(tile)
        elif entry.index > drawing.wal.synced_index:
            tile = replace(tile, style="outline")
        drawing.parts.append(tile)
    if drawing.member and log.first_index > drawing.first:
        tile = as_gone(drawing.prefix_tile("log", log.first_index - 1, "discarded"))
        if any(box.name == "transfer" for box in drawing.boxes):
            tile = replace(tile, text="snapshot", tone="active", style="outline")
        elif drawing.shows_recovery:  # after a crash, "discarded" would suggest a loss
            tile = replace(tile, text="in snapshot")
        drawing.parts.append(tile)


def _log_note(drawing: DiskDrawing) -> Text | None:
    if drawing.member is None:
        return ERASED
    if replication.SnapshotNotNeeded in drawing.kinds:
        return Text("kept")
    if drawing.is_recovering:
        return None
    log = drawing.member.raft.log
    if log.last_index > log.commit_index and not drawing.was_committed(log.entry(log.last_index)):
        return Text("not committed", "active")
    return None


def draw_stores(drawing: DiskDrawing) -> None:
    """Draw each store as one tile, up to the last entry that it has applied."""
    if (memory := drawing.memory) is None:
        drawing.add_memory_row("store", ERASED)
        return
    v2 = contents.v2_contents(memory.store)
    v3 = contents.v3_contents(memory.v3.store)
    stores = {"store": v2 + v3}
    if contents.uses_both_apis(drawing.world):
        stores = {"v2 store": v2, "v3 store": v3}
    for row, keys in stores.items():
        drawing.add_memory_row(row, _store_note(drawing, row, memory))
        if memory.applied_index:
            tile = drawing.prefix_tile(row, memory.applied_index, *keys)
            if drawing.member is None:
                tile = as_gone(tile)
            drawing.parts.append(tile)
        elif drawing.is_recovering and not drawing.context.is_lecture:
            # A projector's rows are so close that the WAL's arrow would seem to end here.
            drawing.parts.append(as_gone(Tile(f"{row} empty", row, 0, 0, "empty")))


def _store_note(drawing: DiskDrawing, row: str, memory: Member) -> Text | None:
    if drawing.member is None:
        return ERASED
    if (note := drawing.queue_note()) or drawing.is_recovering:
        return note
    if not memory.applied_index:
        return Text("empty", "muted")
    setup = drawing.world.setup  # the Raft paper has log indexes, but no revisions
    follows_paper = setup.api == V3 and setup.profile == "paper"
    if row != "v2 store" and not memory.v3.store.is_new and not follows_paper:
        return Text(f"revision {memory.v3.store.revision}")
    return None


def draw_cache(drawing: DiskDrawing) -> None:
    """Draw the records that wait for an fsync, or did so at a crash."""
    entries = [
        record
        for record in (*drawing.wal.entries.values(), *drawing.lost)
        if drawing.is_cached(record)
    ]
    # They keep their IDs, so an fsync moves them to the WAL's row.
    tiles = [
        replace(drawing.entry_tile("WAL", entry), row=CACHE, style="outline")
        for entry in entries
        if entry.index >= drawing.first
    ]
    note = Text("not synced") if tiles else None
    if drawing.member is None:
        tiles = [replace(tile, tone="bad", style="dashed") for tile in tiles]
        note = ERASED
    drawing.parts += tiles
    # Beside a second file, an empty row would make all of the type smaller.
    if tiles or not drawing.has_second_file():
        drawing.add_memory_row(CACHE, note, tiles)
