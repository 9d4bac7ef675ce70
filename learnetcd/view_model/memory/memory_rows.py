"""The rows that a crash erases: the log, the stores and, in a lecture, the write cache.

    memory   log                     [x=2] [y=2]      not committed
             store       [ x=2 y=1       ]            revision 4

After a crash, they keep their tiles, dashed, so that the reader sees what the member has lost.
"""

from dataclasses import replace

from learnetcd.view_model.memory.drawing import ERASED, MemoryDrawing, as_gone
from learnetcd.view_model.model.board import Text, Tile

CACHE = "write cache"


def draw_log(drawing: MemoryDrawing) -> None:
    """Draw the entries that Raft holds."""
    facts = drawing.facts
    drawing.add_memory_row("log", _log_note(drawing))
    if facts.memory is None or facts.lit_move == "load":
        return
    for entry in facts.memory.entries:
        tile = drawing.with_mark(drawing.entry_tile("log", entry))
        if drawing.running is None:
            tile = as_gone(tile)
        elif entry.number > facts.disk.synced_index:
            tile = replace(tile, style="outline")
        drawing.parts.append(tile)
    if drawing.running and facts.memory.first_index > drawing.first:
        tile = as_gone(drawing.prefix_tile("log", facts.memory.first_index - 1, "discarded"))
        if any(move.name == "transfer" for move in facts.moves):
            tile = replace(tile, text="snapshot", tone="active", style="outline")
        elif drawing.shows_recovery:  # after a crash, "discarded" would suggest a loss
            tile = replace(tile, text="in snapshot")
        drawing.parts.append(tile)


def _log_note(drawing: MemoryDrawing) -> Text | None:
    if drawing.running is None:
        return ERASED
    if drawing.facts.has_skipped_snapshot:
        return Text("kept")
    if drawing.running.ends_uncommitted and not drawing.facts.is_recovering:
        return Text("not committed", "active")
    return None


def draw_stores(drawing: MemoryDrawing) -> None:
    """Draw each store as one tile, up to the last entry that it has applied."""
    facts = drawing.facts
    if (memory := facts.memory) is None:
        drawing.add_memory_row("store", ERASED)
        return
    for row, keys in memory.stores.items():
        drawing.add_memory_row(row, _store_note(drawing, row))
        if memory.applied_index:
            tile = drawing.prefix_tile(row, memory.applied_index, *keys)
            if drawing.running is None:
                tile = as_gone(tile)
            drawing.parts.append(tile)
        elif facts.is_recovering and not facts.is_lecture:
            # A projector's rows are so close that the WAL's arrow would seem to end here.
            drawing.parts.append(as_gone(Tile(f"{row} empty", row, 0, 0, "empty")))


def _store_note(drawing: MemoryDrawing, row: str) -> Text | None:
    if (memory := drawing.running) is None:
        return ERASED
    if (note := drawing.queue_note()) or drawing.facts.is_recovering:
        return note
    if not memory.applied_index:
        return Text("empty", "muted")
    if row != "v2 store" and memory.revision:
        return Text(f"revision {memory.revision}")
    return None


def draw_cache(drawing: MemoryDrawing) -> None:
    """Draw the records that wait for an fsync, or did so at a crash."""
    disk = drawing.facts.disk
    # They keep their IDs, so an fsync moves them to the WAL's row.
    tiles = [
        replace(drawing.entry_tile("WAL", entry), row=CACHE, style="outline")
        for entry in (*disk.entries, *disk.lost)
        if drawing.is_cached(entry) and entry.number >= drawing.first
    ]
    note = Text("not synced") if tiles else None
    if drawing.running is None:
        tiles = [replace(tile, tone="bad", style="dashed") for tile in tiles]
        note = ERASED
    drawing.parts += tiles
    # Beside a second file, an empty row would make all of the type smaller.
    if tiles or not drawing.has_second_file():
        drawing.add_memory_row(CACHE, note, tiles)
