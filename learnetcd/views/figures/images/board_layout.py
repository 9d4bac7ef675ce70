"""The layout of a board in an image: where its columns, rows, tiles and notes are.

    | heads | gutter | columns ...             |      Within a row, from the top: a lane for each
                                                      arrow, the tiles and lines, the labels of
                                                      markers, and notes that have no other room.

Columns widen and rows grow to hold their text. The boards of one animation share their sizes, so
that nothing moves without a reason.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import accumulate
from typing import NamedTuple

from learnetcd.view_model.labels import width_in_cells
from learnetcd.view_model.layout.member_map.plan import Plan, plan_image
from learnetcd.view_model.model.board import Board, BoardRow, Text, Tile
from learnetcd.views.figures.images.stage_layout import CHARACTER_WIDTH, PixelBox, prose_width

MARGIN = 18
GUTTER = 30
AXIS_Y = 46
ROWS_TOP = 62
TILE_GAP = 14
GROUP_TITLE = 22
MIN_PITCH = 20
"""The pitch is the width of a column whose text needs no more."""
RING_WIDTH = 58


class Spacing(NamedTuple):
    """The sizes within a board that depend on its medium."""

    tile: int
    marker: int
    line: int
    lane: int
    card_title: int
    ring: int
    axis: int
    padding: int
    group_gap: int
    max_pitch: int


ON_SCREEN = Spacing(
    tile=36,
    marker=28,
    line=19,
    lane=28,
    card_title=34,
    ring=60,
    axis=28,
    padding=16,
    group_gap=12,
    max_pitch=128,
)
ON_PAPER = Spacing(
    tile=22,
    marker=22,
    line=15,
    lane=24,
    card_title=22,
    ring=54,
    axis=19,
    padding=5,
    group_gap=5,
    max_pitch=74,
)


def text_width(text: str, size: float = 13, *, is_code: bool = True) -> float:
    """The width of a label. Prose is measured as if it were bold."""
    if not is_code:
        return prose_width(text, size, is_bold=True)
    return width_in_cells(text) * size / 13 * CHARACTER_WIDTH


def line_width(line: Text) -> float:
    """The width of a line on a card or in a note."""
    if line.style in ("code", "struck"):
        return text_width(line.text)
    return text_width(line.text, 14, is_code=False)


def between(left: float, top: float, right: float, bottom: float) -> PixelBox:
    """The box with these edges."""
    return PixelBox((left + right) / 2, (top + bottom) / 2, abs(right - left), abs(bottom - top))


@dataclass(frozen=True, slots=True)
class SvgRowLayout:
    """The places on one row."""

    top: float
    bottom: float
    head: PixelBox
    y: float
    """The middle of its tiles and lines."""
    lanes: dict[str, float]
    """The y coordinate of each arrow that starts or ends at the head."""
    notes: PixelBox | None


@dataclass(frozen=True, slots=True)
class SvgBoardLayout:
    """The places of everything on one board, except for its arrows."""

    width: float
    height: float
    head_right: float
    edges: tuple[float, ...]
    """The left edge of each column, and then the right edge of the last."""
    rows: dict[str, SvgRowLayout]
    spacing: Spacing = ON_SCREEN
    plan: Plan | None = None
    """A member's map has this instead of rows and columns."""

    @property
    def plan_left(self) -> float:
        """Where the map begins, so that it is centered."""
        return (self.width - self.plan.width) / 2 if self.plan else 0

    @property
    def axis_top(self) -> float:
        """Where the axis and the bands begin."""
        return ROWS_TOP - 2 - self.spacing.axis

    def span(self, first: int, last: int) -> tuple[float, float]:
        """The left and right edges of a range of columns."""
        return _column_edges(self.edges, first, last)

    def middle(self, first: int, last: int) -> float:
        """The x coordinate of the middle of a range of columns."""
        left, right = self.span(first, last)
        return (left + right) / 2

    def tile(self, tile_box: Tile) -> PixelBox:
        """The place of a tile."""
        left, right = self.span(tile_box.first, tile_box.last)
        if tile_box.starts_midway:
            left = self.middle(tile_box.first, tile_box.first)
        if tile_box.ends_midway:
            right = self.middle(tile_box.last + 1, tile_box.last + 1)
        return PixelBox(
            (left + right) / 2,
            self.rows[tile_box.row].y,
            right - left - TILE_GAP,
            _tile_height(tile_box, self.spacing),
        )


class _RowArea(NamedTuple):
    """The room for a row."""

    head_right: float
    width: float
    spacing: Spacing
    top: float = 0
    min_height: float = 0


def lay_out_boards(
    boards: Sequence[Board], width: float, spacing: Spacing = ON_SCREEN
) -> list[SvgBoardLayout]:
    """A layout for each board, all of one size: `width`, or wider if their text needs it.

    On paper, nothing moves, so each row is only as tall as it needs to be.
    """
    plans = [plan_image(board) if board.is_map else None for board in boards]
    width = max([width, *(plan.width for plan in plans if plan)])
    others = [board for board in boards if not board.is_map]
    in_rows = _lay_out_rows(others, width, spacing) if others else []
    width = max((layout.width for layout in in_rows), default=width)
    layouts = [lay_out_map(plan, width, spacing) if plan else in_rows.pop(0) for plan in plans]
    height = max(layout.height for layout in layouts)
    return [replace(layout, height=height) for layout in layouts]


def lay_out_map(plan: Plan, width: float, spacing: Spacing) -> SvgBoardLayout:
    """The layout of a map, which counts as a single row."""
    row = SvgRowLayout(0, plan.height, PixelBox(0, 0), 0, {}, None)
    return SvgBoardLayout(width, plan.height, 0, (0,), {"map": row}, spacing, plan)


def _lay_out_rows(boards: Sequence[Board], width: float, spacing: Spacing) -> list[SvgBoardLayout]:
    rows = [row for board in boards for row in board.rows]
    axes = (text_width(board.axis, is_code=False) for board in boards)
    head_right = MARGIN + max([*map(_row_header_width, rows), *axes])
    left = head_right + max(map(_gutter_width, boards))
    all_edges = _place_columns(boards, left, width, spacing)
    notes = (left + _notes_size(row, spacing).width for row in rows)
    width = max(width - MARGIN, *(edges[-1] for edges in all_edges), *notes) + MARGIN
    area = _RowArea(head_right, width, spacing)
    heights = _row_heights(boards, all_edges, area) if spacing is ON_SCREEN else {}
    all_rows = [
        _stack_rows(board, edges, area, heights)
        for board, edges in zip(boards, all_edges, strict=True)
    ]
    bottoms = [row.bottom for placed in all_rows for row in placed.values()]
    height = max([120, *bottoms]) + MARGIN
    return [
        SvgBoardLayout(width, height, head_right, edges, placed, spacing)
        for edges, placed in zip(all_edges, all_rows, strict=True)
    ]


def _place_columns(
    boards: Sequence[Board], left: float, width: float, spacing: Spacing
) -> list[tuple[float, ...]]:
    """Return the column edges of each board, at the largest pitch at which all boards fit."""
    count = max(1, *(len(board.columns) for board in boards))
    needs = [_column_widths(board) for board in boards]

    def widths_at(pitch: float) -> list[list[float]]:
        return [[max(pitch, need) for need in board_needs] for board_needs in needs]

    def fits(pitch: float) -> bool:
        return all(left + sum(widths) <= width - MARGIN for widths in widths_at(pitch))

    pitch = min(spacing.max_pitch, (width - left - MARGIN) / count)
    while pitch > MIN_PITCH and not fits(pitch):
        pitch -= 2
    return [tuple(accumulate(widths, initial=left)) for widths in widths_at(pitch)]


def _row_heights(
    boards: Sequence[Board], all_edges: Sequence[Sequence[float]], area: _RowArea
) -> dict[str, float]:
    """Return the greatest height that each row needs on any of the boards, by ID."""
    heights: dict[str, float] = {}
    for board, edges in zip(boards, all_edges, strict=True):
        for row in board.rows:
            needed = _lay_out_row(board, row, edges, area).bottom
            heights[row.id] = max(heights.get(row.id, 0), needed)
    return heights


def has_boxed_notes(row: BoardRow) -> bool:
    """Whether a row's notes get a frame, as several lines do, such as a transaction."""
    return len(row.notes) > 1


def _column_edges(edges: Sequence[float], first: int, last: int) -> tuple[float, float]:
    def edge(index: int) -> float:
        return edges[max(0, min(index, len(edges) - 1))]

    return edge(first), edge(last + 1)


def _row_header_width(row: BoardRow) -> float:
    title = text_width(row.label, 16, is_code=row.is_code)
    if row.card is None:
        return title + 10 if row.group else title
    width = max([title, 100, *map(line_width, row.card.lines)]) + 24
    if row.card.ring:
        width += RING_WIDTH
    return width


def _card_height(row: BoardRow, spacing: Spacing) -> float:
    if row.card is None:
        return 0
    height = spacing.card_title + spacing.line * len(row.card.lines)
    return max(height, spacing.ring) if row.card.ring else height


def _gutter_width(board: Board) -> float:
    """The room left of the columns, which holds a short label of an arrow to the first."""
    first = {tile.id for tile in board.tiles if tile.first == tile.last == 0}
    labels = [arrow.label for arrow in board.arrows if first & {arrow.source, arrow.target}]
    return max([GUTTER, *(min(80, text_width(label) + 24) for label in labels if label)])


def _column_widths(board: Board) -> list[float]:
    """The least width of each column."""
    widths = [text_width(label, 14, is_code=False) + 12 for label in board.columns]
    for tile in sorted(board.tiles, key=lambda tile: tile.last - tile.first):
        shares = tile.column_shares(len(widths))
        missing = max(text_width(tile.text), text_width(tile.was, 11), 16) + 14 + TILE_GAP
        missing -= sum(widths[column] * share for column, share in shares.items())
        for column in shares:
            widths[column] += max(0, missing) / sum(shares.values())
    return widths


def _notes_size(row: BoardRow, spacing: Spacing) -> PixelBox:
    width = max(map(line_width, row.notes), default=0)
    height = spacing.line * len(row.notes)
    return (
        PixelBox(0, 0, width + 24, height + 12)
        if has_boxed_notes(row)
        else PixelBox(0, 0, width, height)
    )


def _stack_rows(
    board: Board, edges: Sequence[float], area: _RowArea, heights: dict[str, float]
) -> dict[str, SvgRowLayout]:
    placed: dict[str, SvgRowLayout] = {}
    top = float(ROWS_TOP)
    group = ""
    for row in board.rows:
        if row.group != group:
            if group:
                top += area.spacing.group_gap  # below the group that ends here
            if row.group:
                top += GROUP_TITLE
        elif (
            placed and area.spacing is ON_PAPER and _has_label_between(board, [*placed][-1], row.id)
        ):
            top += area.spacing.lane
        placed[row.id] = _lay_out_row(
            board, row, edges, area._replace(top=top, min_height=heights.get(row.id, 0))
        )
        top = placed[row.id].bottom
        group = row.group
    return placed


def _has_label_between(board: Board, *rows: str) -> bool:
    """Whether an arrow with a label joins tiles of these two rows."""
    homes = {tile.id: tile.row for tile in board.tiles}
    labeled = (arrow for arrow in board.arrows if arrow.label)
    return any({homes.get(arrow.source), homes.get(arrow.target)} == {*rows} for arrow in labeled)


def _lay_out_row(
    board: Board, row: BoardRow, edges: Sequence[float], area: _RowArea
) -> SvgRowLayout:
    """Make a row tall enough for its contents, and center them vertically in it."""
    spacing = area.spacing
    notes = _notes_size(row, spacing)
    notes_left = _notes_left(board, row, edges)
    are_notes_below = notes_left + notes.width > area.width - MARGIN + 1
    if row.notes and edges[0] + notes.width < notes_left and _is_passed_by_arrow(board, row):
        notes_left = edges[0]  # on the arrow, they would seem to be its label
        are_notes_below = True

    arrows = board.lane_arrows(row)
    lanes_height = spacing.lane * len(arrows)
    main_height = _parts_height(board, row, spacing)
    if not are_notes_below:
        main_height = max(main_height, notes.height)
    content_height = lanes_height + main_height
    has_marker_label = any(marker.label for marker in board.markers if marker.row == row.id)
    if has_marker_label:
        content_height += spacing.line
    if are_notes_below:
        content_height += notes.height
    needed = max(content_height, _card_height(row, spacing), spacing.tile)
    height = max(area.min_height, needed + spacing.padding)

    middle = area.top + height / 2
    content_top = area.top + (height - content_height) / 2
    y = content_top + lanes_height + main_height / 2 if main_height else middle
    lane_ys = {arrow.id: content_top + spacing.lane * (n + 0.5) for n, arrow in enumerate(arrows)}
    head = between(MARGIN, y - 12, area.head_right, y + 12)
    if row.card is not None:  # tall enough to touch everything that starts at it
        reach = max(abs(middle - level) for level in (y, *lane_ys.values()))
        head = head._replace(y=middle, height=max(_card_height(row, spacing), 2 * reach + 20))

    notes_x = min(notes_left, area.width - MARGIN - notes.width) + notes.width / 2
    notes_y = content_top + content_height - notes.height / 2 if are_notes_below else y
    notes_box = notes._replace(x=notes_x, y=notes_y) if row.notes else None
    return SvgRowLayout(area.top, area.top + height, head, y, lane_ys, notes_box)


def _notes_left(board: Board, row: BoardRow, edges: Sequence[float]) -> float:
    """Return the x coordinate just past everything else on a row."""
    ends = board.end_columns(row)
    if not ends:
        return edges[0]
    _, right = _column_edges(edges, 0, max(ends))
    return right + 10


def _is_passed_by_arrow(board: Board, row: BoardRow) -> bool:
    """Whether the arrow of a lower row passes just beyond the end of this one."""
    lower = {other.id for other in board.rows[board.rows.index(row) + 1 :]}
    ends = {arrow.target for arrow in board.arrows if arrow.source in lower}
    ends |= {arrow.source for arrow in board.arrows if arrow.target in lower}
    above = (tile for tile in board.tiles if tile.id in ends and tile.row not in lower)
    return any(tile.first == max(board.end_columns(row)) + 1 for tile in above)


def _parts_height(board: Board, row: BoardRow, spacing: Spacing) -> float:
    """Return the height of a row's tiles, or else of its lines and markers."""
    tiles = (_tile_height(tile, spacing) for tile in board.tiles if tile.row == row.id)
    return max(tiles, default=spacing.marker if board.end_columns(row) else 0)


def _tile_height(tile: Tile, spacing: Spacing) -> float:
    return ON_SCREEN.tile if tile.was else spacing.tile  # the replaced text needs a second line
