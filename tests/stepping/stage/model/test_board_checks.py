"""`board_checks.py` finds each kind of malformed board."""

from dataclasses import replace

from learnetcd.view_model.model.board import Board, BoardArrow, BoardRow, Tile
from tests.samples.board_checks import defects


def test_each_kind_of_defect_is_found():
    tile = Tile("tile", "row", 0, 0, "1")
    board = Board("revision", ("2",), (BoardRow("row", "x"),), (tile,), description="x is 1.")
    assert list(defects(board)) == []
    broken = [
        replace(board, tiles=(tile, tile)),
        replace(board, tiles=(replace(tile, row="other"),)),
        replace(board, tiles=(replace(tile, last=1),)),
        replace(board, arrows=(BoardArrow("arrow", "row", "other"),)),
    ]
    assert [len(list(defects(board))) for board in broken] == [1, 1, 1, 1]
