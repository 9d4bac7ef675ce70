"""The store and the database of a member that has made a backend commit.

    store       [x=1] :no y=2: [z=3]
    database    [x=1] :no y=2:|             consistent index 2

Each has a tile for each entry, so that an entry that was skipped or applied twice shows.
"""

from dataclasses import replace

from learnetcd.stepping.simulator.disks import backend_commits
from learnetcd.stepping.simulator.invariants.v3 import v3_command_of
from learnetcd.stepping.stage.pictures.contents import (
    entry_tile_text,
    uses_both_apis,
)
from learnetcd.stepping.stage.pictures.memory.reader import DiskReader
from learnetcd.view_model.labels import Label
from learnetcd.view_model.memory import disk_rows, memory_rows
from learnetcd.view_model.memory.drawing import ERASED, MemoryDrawing, as_gone
from learnetcd.view_model.model.board import Marker, Text, Tile


def draw_stores(reader: DiskReader, drawing: MemoryDrawing) -> None:
    """Draw the store in memory, entry by entry."""
    if reader.memory is None or uses_both_apis(reader.world):
        memory_rows.draw_stores(drawing)
        return
    held = backend_commits.in_memory(reader.memory, reader.world.machine(reader.id).loaded)
    tiles = _held_tiles(reader, "store", held)
    if reader.context.is_lecture:
        tiles = _without_saved_values(reader, drawing, tiles)
    if reader.member is None:
        drawing.parts += map(as_gone, tiles)
        drawing.add_memory_row("store", ERASED)
        return
    drawing.parts += tiles
    note = drawing.queue_note() or (None if tiles else Text("empty", "muted"))
    drawing.add_memory_row("store", note, tiles)


def _without_saved_values(
    reader: DiskReader, drawing: MemoryDrawing, tiles: list[Tile]
) -> list[Tile]:
    """Refer to the file for what it holds, or a class concludes that all keys are in memory."""
    index = min(_saved(reader).last_index, drawing.first + len(tiles) - 1)
    is_faulty = _saved(reader).skipped or any(tile.tone == "bad" for tile in tiles)
    if index < drawing.first or is_faulty:
        return tiles
    saved = as_gone(drawing.prefix_tile("store", index, "in database"))
    return [saved, *(tile for tile in tiles if tile.first > saved.last)]


def draw_files(reader: DiskReader, drawing: MemoryDrawing) -> None:
    """The database takes the place of the snapshot, because it holds the v3 store of any snapshot.

    It is next to the store, so that no arrow between them crosses the WAL.
    """
    saved = _saved(reader)
    tiles = _held_tiles(reader, "database", saved)
    drawing.parts += (_as_durable(tile) for tile in tiles)
    index = saved.store.consistent_index
    note = None
    if not tiles:
        note = Text("empty", "muted")
    elif not index:
        note = Text("no index", "active")
    elif index >= drawing.first:
        column = min(index, drawing.last) - drawing.first
        label = f"consistent index {index}"
        if reader.context.box == "read":  # its arrow passes here
            label = f"index {index}"
        drawing.parts.append(Marker("consistent index", "database", column, "divider", label))
    evidence = ("consistent index", *(tile.id for tile in tiles))
    drawing.add_disk_row("database", note, evidence)
    disk_rows.draw_wal(drawing)


def _saved(reader: DiskReader) -> backend_commits.SavedStore:
    database = reader.world.machine(reader.id).database
    saved = backend_commits.latest(database.saved, reader.wal.snapshot)
    assert saved is not None
    return saved


def _held_tiles(reader: DiskReader, row: str, held: backend_commits.SavedStore) -> list[Tile]:
    """Return a tile for each entry that a store holds, lacks, or holds twice."""
    tiles = []
    for column, index in enumerate(reader.columns):
        if index > held.last_index:
            break
        entry = reader.wal.entries.get(index)
        text = entry_tile_text(entry, reader.world, reader.id) if entry else f"entry {index}"
        tile = Tile(f"{row} {index}", row, column, column, text)
        # A snapshot from the leader replaces a faulty store, and only a v3 entry changes one.
        if entry and index > reader.wal.snapshot.index and v3_command_of(entry):
            if index in held.skipped:
                tile = replace(tile, text=Label("no ", text), tone="bad", style="dashed")
            elif index in held.repeated:
                tile = replace(tile, text=Label(text, " twice"), tone="bad")
        tiles.append(tile)
    return tiles


def _as_durable(tile: Tile) -> Tile:
    return tile if tile.style == "dashed" else replace(tile, style="filled")
