"""Where the parts of a board go in a terminal: the roomiest arrangement that fits.

Each row starts with its *head*, a label or a card. A *gutter* separates the heads from the columns
of tiles. An arrow that starts or ends at a head runs on a line of its own, its *lane*.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace
from functools import lru_cache
from itertools import accumulate
from typing import NamedTuple

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.model.board import Board, BoardRow, Text, Tile
from learnetcd.view_model.pictures import is_memory
from learnetcd_tui.canvas import width_of
from learnetcd_tui.painters.grid import Box, clip_text

MAX_COLUMN = 18
MIN_HEAD = 12
MAX_HEAD = 36
MIN_GUTTER = 2


MEMORY_HEAD = 22
MEMORY_BOXED_HEIGHT = 26
"""So that Memory holds still when a card gets longer, or the caption takes another line."""


class Density(NamedTuple):
    """How many lines the parts of a board may take."""

    has_boxed_tiles: bool
    has_boxed_cards: bool
    gap: int
    """The blank lines above a row without a card, and below the last of them."""
    card_lines: int = 3
    """The lines of a card, including its title."""

    @property
    def has_group_separator(self) -> bool:
        """Whether a line separates a group from the rows after it."""
        return self.card_lines > 1


DENSITIES = (
    Density(has_boxed_tiles=True, has_boxed_cards=True, gap=1),
    Density(has_boxed_tiles=True, has_boxed_cards=True, gap=0),
    Density(has_boxed_tiles=False, has_boxed_cards=True, gap=1),
    Density(has_boxed_tiles=False, has_boxed_cards=True, gap=0),
    Density(has_boxed_tiles=False, has_boxed_cards=False, gap=1),
    Density(has_boxed_tiles=False, has_boxed_cards=False, gap=0),
    Density(has_boxed_tiles=False, has_boxed_cards=False, gap=0, card_lines=2),
    Density(has_boxed_tiles=False, has_boxed_cards=False, gap=0, card_lines=1),
)


@fast_dataclass(frozen=True, slots=True)
class RowLayout:
    """The places on one row."""

    top: int
    height: int
    y: int
    """The line of its tiles."""
    lanes: dict[str, int]
    """The line of each arrow that starts or ends at the head."""
    label_y: int
    """The line for the labels of its markers."""
    notes: Box
    is_empty: bool
    """Whether there is nothing on it but its head."""


@fast_dataclass(frozen=True, slots=True)
class BoardLayout:
    """The places of everything on a board, except for its arrows."""

    density: Density
    head_width: int
    edges: tuple[int, ...]
    """The first cell of each column, and then the end. The last cell of a column is a gap."""
    axis_y: int
    rows: dict[str, RowLayout]
    height: int
    labels: Collection[str]
    tiles: Collection[Tile]

    def fit(self, text: str, width: int) -> str:
        """A text of this board in at most `width` columns."""
        return clip_text(text, width, self.labels)

    def span(self, first: int, last: int) -> range:
        """The cells of a range of columns, without the final gap."""
        return range(self._edge(first), self._edge(last + 1) - 1)

    def middle(self, column: int) -> int:
        """The cell in the middle of a column."""
        cells = self.span(column, column)
        return cells.start + (len(cells) - 1) // 2

    def _edge(self, column: int) -> int:
        return self.edges[max(0, min(column, len(self.edges) - 1))]

    def tile(self, tile_box: Tile) -> Box:
        """The place of a tile."""
        cells = self.span(tile_box.first, tile_box.last)
        if tile_box.starts_midway:
            cells = range(self.middle(tile_box.first), cells.stop)
        if tile_box.ends_midway:
            cells = range(cells.start, self.middle(tile_box.last + 1))
        if not (tile_box.starts_midway or tile_box.ends_midway):
            cells = self._widen(tile_box, cells)
        y = self.rows[tile_box.row].y
        if self.density.has_boxed_tiles:
            return Box(cells.start, y - 1, len(cells), 3)
        return Box(cells.start, y, len(cells), 1)

    def _widen(self, tile: Tile, cells: range) -> range:
        """A long text reaches into an empty neighboring column, short of an arrow in its middle."""
        lacking = width_of(tile.text) + len("[]") - len(cells)
        if lacking <= 0 or self.rows[tile.row].notes.height:
            return cells
        empty = set(range(len(self.edges) - 1))
        for other in self.tiles:
            if other.row == tile.row:
                empty.difference_update(range(other.first, other.last + 1 + other.ends_midway))
        before, after = tile.first - 1, tile.last + 1
        left = cells.start - self.middle(before) - 1 if before in empty else 0
        right = self.middle(after) - cells.stop if after in empty else 0
        if tile.first == 0:
            left = MIN_GUTTER - 1
        left = min(left, max(lacking // 2, lacking - right))
        return range(cells.start - left, cells.stop + min(right, lacking - left))


@lru_cache(maxsize=8)
def lay_out(board: Board, width: int, height: int) -> BoardLayout:
    """The layout of a board. Only if the densest is too tall does it exceed the height."""
    head_width, edges = _lay_out_columns(board, width)
    labels = board.labels
    for density in _densities(board, height):
        empty = BoardLayout(
            density,
            head_width,
            edges,
            axis_y=0,
            rows={},
            height=0,
            labels=labels,
            tiles=board.tiles,
        )
        layout = _stack_rows(board, empty, width)
        if layout.height <= height:
            break
    return layout


def _densities(board: Board, height: int) -> Sequence[Density]:
    """A board whose arrows join neighboring rows gives up its boxes before its gaps."""
    if not _joins_neighbors(board):
        return DENSITIES
    plain = [density for density in DENSITIES if not density.has_boxed_tiles]
    plain.sort(key=lambda density: -density.gap)
    return [DENSITIES[0], *plain] if height >= MEMORY_BOXED_HEIGHT else plain


def _joins_neighbors(board: Board) -> bool:
    return is_memory(board) or board.is_timeline


def card_lines(row: BoardRow, count: int) -> list[Text]:
    """Return at most `count` lines of a row's card, preferring warnings and refusals."""
    lines = list(row.card.lines) if row.card else []
    if len(lines) > count:
        lines.sort(key=lambda line: line.tone != "bad" and line.style != "refusal")
    return lines[:count]


def fit_board(board: Board, width: int, height: int) -> Board:
    """Return the board or, if it is too tall, a copy with one arrow per row and fewer labels."""
    if lay_out(board, width, height).height <= height:
        return board
    rows = {row.id for row in board.rows}
    latest = {}
    # Muted arrows come first, so that any other arrow of the same row replaces them.
    for arrow in sorted(board.arrows, key=lambda arrow: arrow.tone != "muted"):
        owner = next((end for end in (arrow.source, arrow.target) if end in rows), arrow.id)
        latest[owner] = arrow
    return replace(
        board,
        arrows=tuple(latest.values()),
        bands=tuple(replace(band, label="") for band in board.bands),
        markers=tuple(replace(marker, label="") for marker in board.markers),
    )


def _lay_out_columns(board: Board, width: int) -> tuple[int, tuple[int, ...]]:
    """The width of the heads and the edges of the columns. If need be, the widest give way."""
    head = max([width_of(board.axis), *map(_row_header_width, board.rows)])
    head = min(head, max(MAX_HEAD, width // 3))
    if is_memory(board):
        head = max(head, min(MEMORY_HEAD, width // 3))
    widths = _preferred_widths(board, width)
    head, widths = _shrink_to_fit(head, widths, width - MIN_GUTTER)
    spare = width - head - MIN_GUTTER - sum(widths)
    gutter = MIN_GUTTER + max(0, min(6, spare // 5))
    if is_memory(board):
        gutter = MIN_GUTTER
    spare -= gutter - MIN_GUTTER
    # Notes need room on the right, so a row that has some keeps the columns narrower.
    spare -= min(spare // 3, max(map(_notes_width, board.rows), default=0))
    while spare > 0 and widths and min(widths) < min(MAX_COLUMN, width // 7):
        widths[widths.index(min(widths))] += 1
        spare -= 1
    return head, tuple(accumulate(widths, initial=head + gutter))


def _shrink_to_fit(head: int, preferred: list[int], room: int) -> tuple[int, list[int]]:
    """Return the widths of the heads and the columns, reduced to fit into `room` if possible."""
    widths = list(preferred)
    for column in sorted(range(len(widths)), key=lambda column: -widths[column]):
        if head + sum(widths) > room and widths[column] > 5:
            widths[column] -= 2  # its tiles lose their borders, but keep their text
    while head + sum(widths) > room:
        widest = max(widths, default=0)
        if head > MIN_HEAD and head > 2.5 * widest:
            head -= 1
        elif widest > 1:
            widths[widths.index(widest)] -= 1
        else:
            break
    return head, widths


def _preferred_widths(board: Board, width: int) -> list[int]:
    """The column widths at which every label and tile fits, with its border and a gap."""
    widths = [width_of(label) + 1 for label in board.columns]
    for tile in sorted(board.tiles, key=lambda tile: tile.last - tile.first):
        shares = tile.column_shares(len(widths))
        needed = min(width, max(1, width_of(tile.text)) + 3)
        while shares and sum(int(widths[column] * shares[column]) for column in shares) < needed:
            narrowest = min(shares, key=lambda column: widths[column])
            widths[narrowest] += 1
    return widths


def _notes_width(row: BoardRow) -> int:
    return max((width_of(note.text) for note in row.notes), default=0)


def _row_header_width(row: BoardRow) -> int:
    if row.card is None:
        indent = 2 if row.group else 0
        return indent + width_of(row.label)
    ring = width_of(row.card.ring.text) + 6 if row.card.ring else 0
    title_width = width_of(row.label) + ring + 2
    line_widths = [width_of(line.text) for line in row.card.lines]
    return 4 + max(8, title_width, *line_widths)


def _stack_rows(board: Board, layout: BoardLayout, width: int) -> BoardLayout:
    """Complete a layout that has only its columns, by placing the rows from top to bottom."""
    rows: dict[str, RowLayout] = {}
    has_top_line = layout.density.has_boxed_cards or any(band.label for band in board.bands)
    axis_y = 1 if has_top_line else 0
    top = axis_y + 1
    previous = None
    for row in board.rows:
        previous_group = previous.group if previous else ""
        is_new_group = row.group != previous_group
        is_after_plain_row = previous is not None and previous.card is None
        needs_gap = row.card or is_new_group or not layout.density.has_boxed_tiles
        if is_after_plain_row and (needs_gap or _joins_neighbors(board)):
            top += layout.density.gap
        if is_new_group and (row.group or layout.density.has_group_separator):
            top += 1
        rows[row.id] = _lay_out_row(board, row, layout, top, width)
        top += rows[row.id].height
        previous = row
    return replace(layout, axis_y=axis_y, rows=rows, height=top)


def _lay_out_row(
    board: Board, row: BoardRow, layout: BoardLayout, top: int, width: int
) -> RowLayout:
    """From the top, a row has its arrows' lanes, its tiles, and its markers' labels."""
    density = layout.density
    in_lanes = board.lane_arrows(row)
    ends = board.end_columns(row)
    is_plain = not (row.card or in_lanes)
    has_tiles = any(tile.row == row.id for tile in board.tiles)
    has_labels = any(marker.row == row.id and marker.label for marker in board.markers)
    border = 1 if density.has_boxed_tiles and (has_tiles or is_plain) else 0
    tile_lines = 1 + 2 * border if ends or is_plain else 0
    labeled_lines = tile_lines + 1 if has_labels else tile_lines

    notes_width = min(width - layout.edges[0], _notes_width(row))
    notes_x = layout.span(0, max(ends)).stop + 2 if ends else layout.edges[0]
    are_notes_below = bool(row.notes) and notes_x + notes_width > width
    notes_y = labeled_lines if are_notes_below else border

    content = len(in_lanes) + max(labeled_lines, notes_y + len(row.notes))
    card_height = 1 + len(card_lines(row, density.card_lines - 1))
    if row.card and density.has_boxed_cards:
        margin = 0 if border else 1  # nothing starts at the top corner
        height = max(margin + content, card_height + 1, 3)
        lanes_y = top + max(margin, (height - content) // 2)
    else:
        height = max(content, card_height)
        lanes_y = top + (height - content + 1) // 2

    tiles_y = lanes_y + len(in_lanes)
    notes = Box(min(notes_x, width - notes_width), tiles_y + notes_y, notes_width, len(row.notes))
    return RowLayout(
        top=top,
        height=height,
        y=min(tiles_y + border, top + height - 1),
        lanes={arrow.id: y for y, arrow in enumerate(in_lanes, lanes_y)},
        label_y=tiles_y + tile_lines,
        notes=notes,
        is_empty=not (ends or in_lanes or row.notes),
    )
