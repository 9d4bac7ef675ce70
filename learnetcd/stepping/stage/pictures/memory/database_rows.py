"""The store and the database of a member that has made a backend commit.

    store       [x=1] :no y=2: [z=3]
    database    [x=1] :no y=2:|             consistent index 2

Each has a tile for each entry, so that an entry that was skipped or applied twice shows.
"""

from dataclasses import replace

from learnetcd.etcd.member.member import Member
from learnetcd.stepping.simulator.disks import backend_commits
from learnetcd.stepping.simulator.invariants.v3 import v3_command_of
from learnetcd.stepping.stage.pictures.contents import (
    entry_tile_text,
)
from learnetcd.stepping.stage.pictures.memory.drawing import ERASED, DiskDrawing, as_gone
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.board import Marker, Text, Tile


def draw_store(drawing: DiskDrawing, memory: Member) -> None:
    """Draw the store in memory, entry by entry."""
    held = backend_commits.in_memory(memory, drawing.world.machine(drawing.id).loaded)
    tiles = _held_tiles(drawing, "store", held)
    if drawing.context.is_lecture:
        tiles = _without_saved_values(drawing, tiles)
    if drawing.member is None:
        drawing.parts += map(as_gone, tiles)
        drawing.add_memory_row("store", ERASED)
        return
    drawing.parts += tiles
    note = drawing.queue_note() or (None if tiles else Text("empty", "muted"))
    drawing.add_memory_row("store", note, tiles)


def _without_saved_values(drawing: DiskDrawing, tiles: list[Tile]) -> list[Tile]:
    """Refer to the file for what it holds, or a class concludes that all keys are in memory."""
    index = min(_saved(drawing).last_index, drawing.first + len(tiles) - 1)
    is_faulty = _saved(drawing).skipped or any(tile.tone == "bad" for tile in tiles)
    if index < drawing.first or is_faulty:
        return tiles
    saved = as_gone(drawing.prefix_tile("store", index, "in database"))
    return [saved, *(tile for tile in tiles if tile.first > saved.last)]


def draw_database(drawing: DiskDrawing) -> None:
    """It takes the place of the snapshot, because it holds the v3 store of any snapshot."""
    saved = _saved(drawing)
    tiles = _held_tiles(drawing, "database", saved)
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
        if drawing.context.box == "read":  # its arrow passes here
            label = f"index {index}"
        drawing.parts.append(Marker("consistent index", "database", column, "divider", label))
    evidence = ("consistent index", *(tile.id for tile in tiles))
    drawing.add_disk_row("database", note, evidence)


def _saved(drawing: DiskDrawing) -> backend_commits.SavedStore:
    database = drawing.world.machine(drawing.id).database
    saved = backend_commits.latest(database.saved, drawing.wal.snapshot)
    assert saved is not None
    return saved


def _held_tiles(drawing: DiskDrawing, row: str, held: backend_commits.SavedStore) -> list[Tile]:
    """Return a tile for each entry that a store holds, lacks, or holds twice."""
    tiles = []
    for index in range(drawing.first, min(held.last_index, drawing.last) + 1):
        entry = drawing.wal.entries.get(index)
        text = entry_tile_text(entry, drawing.world, drawing.id) if entry else f"entry {index}"
        tile = Tile(f"{row} {index}", row, index - drawing.first, index - drawing.first, text)
        # A snapshot from the leader replaces a faulty store, and only a v3 entry changes one.
        if entry and index > drawing.wal.snapshot.index and v3_command_of(entry):
            if index in held.skipped:
                tile = replace(tile, text=Label("no ", text), tone="bad", style="dashed")
            elif index in held.repeated:
                tile = replace(tile, text=Label(text, " twice"), tone="bad")
        tiles.append(tile)
    return tiles


def _as_durable(tile: Tile) -> Tile:
    return tile if tile.style == "dashed" else replace(tile, style="filled")
