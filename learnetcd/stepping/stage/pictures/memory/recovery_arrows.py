"""The arrows that the boxes of a recovery add to Memory."""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.stepping.stage.pictures.memory.recovery_story import tell
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.stepping.stage.pictures.request.stages import TracedStage
from learnetcd.view_model.model.board import Board, BoardArrow, Tile

SAVED = ("snapshot", "database")
STORES = ("store", "v2 store")

UNUSED_SNAPSHOT = "snapshot unused"
"""The ID of a tile from which nothing is loaded."""

ROWS = {
    "load": (SAVED, STORES),
    "read": (("WAL",), ("log",)),
    "elect": ((), ("peer",)),
    "commit": (("peer",), ("log",)),
    "fetch": (("peer",), ("log",)),
    "transfer": (("peer",), ("log",)),
    "skip": ((), ("log", "database")),
    "apply": (("log",), STORES),
    "install": (SAVED, STORES),
}
"""The rows from which and to which each box moves something."""


def with_arrows(board: Board, boxes: Sequence[TracedStage], context: BeatContext) -> Board:
    """Draw what the boxes have moved, and make it the subject. A row gets at most one arrow."""
    arrows = list(board.arrows)
    subjects: list[str] = []
    for box in {ROWS[box.name][1]: box for box in boxes}.values():
        from_rows, to_rows = ROWS[box.name]
        sources = _tiles_of(board, box, from_rows)
        targets = _tiles_of(board, box, to_rows)
        subjects += [*to_rows, *(tile.id for tile in targets)]
        label = tell(box, context).data
        if label and sources and targets:
            arrows.append(BoardArrow(box.name, sources[-1].id, targets[-1].id, label))
            subjects += [box.name, *(tile.id for tile in sources)]
    return replace(board, arrows=tuple(arrows), subjects=tuple(subjects))


def _tiles_of(board: Board, box: TracedStage, rows: Sequence[str]) -> list[Tile]:
    """The tiles on some rows that stand for the entries of a box, from left to right."""
    tiles = sorted((tile for tile in board.tiles if tile.row in rows), key=lambda tile: tile.first)
    if box.name in ("load", "elect"):  # a database may reach beyond the snapshot
        return [tile for tile in tiles if tile.id != UNUSED_SNAPSHOT]
    offset = int(board.columns[0])
    first = box.indexes.start - offset
    end = box.indexes.stop - offset
    return [tile for tile in tiles if max(tile.first, first) < min(tile.last + 1, end)]
