"""The labels of boards in an image. The image grows first, and then the labels shrink."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace

from learnetcd.view_model.labels import Label, fit_label
from learnetcd.view_model.model.board import Board, BoardRow, Text
from learnetcd.views.figures.images.board_layout import lay_out_boards

MAX_DISPLAYED_WIDTH = 840
"""JupyterLab does not shrink an SVG. This fits its output area on a screen of 1280 pixels."""

# Widths in cells.
COLUMN_WIDTHS = (48, 36, 28, 22, 17, 13, 10)
MIN_HEAD_WIDTH = 28
NOTE_WIDTH = 60


def fit_boards(boards: Sequence[Board]) -> list[Board]:
    """The boards of one image, with labels that are as long as its width allows."""
    neighbors = {label for board in boards for label in board.labels}
    for column_width in COLUMN_WIDTHS:
        fitted = [_fit_board(board, column_width, neighbors) for board in boards]
        if lay_out_boards(fitted, MAX_DISPLAYED_WIDTH)[0].width <= MAX_DISPLAYED_WIDTH + 1:
            break
    return fitted


def _fit_board(board: Board, column_width: int, neighbors: Collection[str]) -> Board:
    if board.is_map:  # its plan fits its labels
        return board
    head_width = max(MIN_HEAD_WIDTH, column_width)

    def fit(text: str, width: int = NOTE_WIDTH) -> str:
        """Only keys and values give way to the width of the image."""
        return fit_label(text, width if isinstance(text, Label) else NOTE_WIDTH, neighbors)

    def fit_lines(lines: Iterable[Text], width: int) -> tuple[Text, ...]:
        return tuple(replace(line, text=fit(line.text, width)) for line in lines)

    def fit_row(row: BoardRow) -> BoardRow:
        card = row.card
        if card:
            ring = card.ring and replace(card.ring, text=fit(card.ring.text))
            card = replace(card, lines=fit_lines(card.lines, head_width), ring=ring)
        label = fit(row.label, head_width)
        notes = fit_lines(row.notes, NOTE_WIDTH)
        return replace(row, label=label, group=fit(row.group), card=card, notes=notes)

    tiles = []
    for tile in board.tiles:
        width = column_width * (tile.last - tile.first + 1)
        tiles.append(replace(tile, text=fit(tile.text, width), was=fit(tile.was, width)))
    arrows = (replace(arrow, label=fit(arrow.label, MIN_HEAD_WIDTH)) for arrow in board.arrows)
    return replace(
        board,
        axis=fit(board.axis),
        columns=tuple(map(fit, board.columns)),
        rows=tuple(map(fit_row, board.rows)),
        tiles=tuple(tiles),
        bands=tuple(replace(band, label=fit(band.label)) for band in board.bands),
        markers=tuple(replace(marker, label=fit(marker.label)) for marker in board.markers),
        arrows=tuple(arrows),
    )
