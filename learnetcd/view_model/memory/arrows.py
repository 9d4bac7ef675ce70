"""The arrows that the moves of a recovery add to Memory."""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.view_model.memory.facts import Move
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
"""The rows from which and to which each move takes something."""


def with_arrows(board: Board, moves: Sequence[Move]) -> Board:
    """Draw what has moved, and make it the subject. A row gets at most one arrow."""
    arrows = list(board.arrows)
    subjects: list[str] = []
    for move in {ROWS[move.name][1]: move for move in moves}.values():
        from_rows, to_rows = ROWS[move.name]
        sources = _tiles_of(board, move, from_rows)
        targets = _tiles_of(board, move, to_rows)
        subjects += [*to_rows, *(tile.id for tile in targets)]
        if move.label and sources and targets:
            arrows.append(BoardArrow(move.name, sources[-1].id, targets[-1].id, move.label))
            subjects += [move.name, *(tile.id for tile in sources)]
    return replace(board, arrows=tuple(arrows), subjects=tuple(subjects))


def _tiles_of(board: Board, move: Move, rows: Sequence[str]) -> list[Tile]:
    """The tiles on some rows that stand for the entries of a move, from left to right."""
    tiles = sorted((tile for tile in board.tiles if tile.row in rows), key=lambda tile: tile.first)
    if move.name in ("load", "elect"):  # a database may reach beyond the snapshot
        return [tile for tile in tiles if tile.id != UNUSED_SNAPSHOT]
    offset = int(board.columns[0])
    first = move.indexes.start - offset
    end = move.indexes.stop - offset
    return [tile for tile in tiles if max(tile.first, first) < min(tile.last + 1, end)]
