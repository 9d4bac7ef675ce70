"""A board in the terminal: every picture except the cluster's.

      revision     2       3       4
           web  [  a  ]─[ a,b ]─[ a,c ]
╭ Bob ─────────╮   │               ▲
│ has web=a    │◀──╯               │
│ stale        │──── put web=a,c ──╯
╰──────────────╯

`view_model.model.board` defines the parts, such as tiles (`[ a ]`) and cards (Bob's box).
"""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from itertools import groupby
from math import ceil

from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.board import (
    Board,
    BoardArrow,
    BoardRow,
    ColumnBand,
    Marker,
    Text,
    Tile,
    group_new_arrows,
)
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line, width_of
from learnetcd_tui.painters.board_arrows import (
    Path,
    arrowhead_index,
    draw_arrows,
    label_positions,
    route_arrows,
)
from learnetcd_tui.painters.board_layout import BoardLayout, card_lines, fit_board, lay_out
from learnetcd_tui.painters.board_styles import BORDERS, BRACKETS, FILLS, TONES
from learnetcd_tui.painters.grid import Box, Grid, center_text, clip_text
from learnetcd_tui.painters.member_map import draw_map

BAND_STYLES = {"tinted": "dim", "hatched": "dim", "framed": "entry"}
BADGES = {"leader": ("★", "leader"), "candidate": ("○", "vote"), "crashed": ("✕", "wall")}
COUNTDOWN_CELLS = 4
MIN_CUT_WIDTH = 12
MIN_ARROW_LABEL_WIDTH = 24


def draw_board(
    board: Board,
    width: int,
    height: int,
    before: Board | None = None,
    progress: float = 1,
    subjects: Collection[str] = (),
) -> list[Line]:
    """Draw a board. If `progress` is below 1, draw that instant of the change from `before`."""
    traveled: dict[BoardArrow, float] = {}
    if board.is_map:
        shown = board
        if before and progress < 1:
            _, traveled = _interpolate_arrows(before, board, progress)
            shown = _map_before_arrival(before, board)
        return draw_map(board, shown, traveled, (width, height), subjects)
    board = fit_board(board, width, height)
    layout = lay_out(board, width, height)
    paths = route_arrows(board, layout)
    if before and progress < 1:
        board, traveled = _interpolate_arrows(before, board, progress)
    grid = Grid(width, max(height, layout.height), subjects)
    _draw_backdrop(grid, board, layout, {cell for path in paths.values() for cell in path})
    _draw_lines(grid, board, layout)
    started = [arrow for arrow in paths if traveled.get(arrow, 1) >= 0]
    # The most important arrows are drawn last, and so end up on top.
    started.sort(key=lambda arrow: (arrow.id in subjects, arrow.tone != "muted"))
    draw_arrows(
        (grid.of(arrow.id), paths[arrow], TONES[arrow.tone], traveled.get(arrow, 1))
        for arrow in started
    )
    for row in board.rows:
        _draw_row(grid.of(row.id), row, layout)
    for tile in board.tiles_in_focus(subjects):
        _draw_tile(grid.of(tile.id), tile, layout)
    for marker in board.markers:
        _draw_marker(grid.of(marker.id), marker, board, layout)
    _draw_labels(grid, board, layout, paths, traveled)
    lines = grid.lines()
    if layout.height > height:
        hidden = sum(row.top + row.height >= height for row in layout.rows.values())
        warning = clip_text(f"… {hidden} more; enlarge the terminal", width)
        return [*lines[: height - 1], Line(warning, "dim")]
    above = (height - layout.height) // 3
    return [Line()] * above + lines[: height - above]


def draw_cluster_badge(frame: Frame) -> Line:
    """The cluster in miniature. A click on it shows Raft."""
    line = Line()
    target = Target("picture", name="raft")
    for member in frame.members:
        symbol, style = BADGES.get(member.status, ("○", "link"))
        line.add(symbol, style, target)
    return line


def _interpolate_arrows(
    before: Board, after: Board, progress: float
) -> tuple[Board, dict[BoardArrow, float]]:
    """The board while its new arrows travel, and how far each has come: negative if it waits."""
    requests, responses = group_new_arrows(before, after)
    waves = [wave for wave in (requests, responses) if wave]
    traveled = {}
    for number, wave in enumerate(waves):
        for arrow in wave:
            traveled[arrow] = min(1, progress * len(waves) - number)
    # Cards keep their old text until the end, and tiles until the requests have arrived.
    old_cards = {row.id: row.card for row in before.rows}
    rows = (replace(row, card=row.card and old_cards.get(row.id, row.card)) for row in after.rows)
    board = replace(after, rows=tuple(rows))
    if requests and traveled[requests[0]] < 1:
        old_tiles = {tile.id: tile for tile in before.tiles}
        tiles = tuple(
            replace(tile, text=old.text, tone=old.tone, style=old.style, was=old.was)
            for tile in after.tiles
            if (old := old_tiles.get(tile.id))
        )
        board = replace(board, tiles=tiles)
    return board, traveled


def _map_before_arrival(before: Board, after: Board) -> Board:
    """A box appears when its arrow arrives, and only then does its part change."""
    if before.is_map and before.request == after.request:
        return before
    return replace(after, tiles=(), arrows=())


def _draw_backdrop(
    grid: Grid, board: Board, layout: BoardLayout, arrows: set[tuple[int, int]]
) -> None:
    """The bands, the titles of the groups, and the axis."""
    for band in board.bands:
        _draw_band(grid.of(band.id), band, board, layout)
    for title, rows in groupby(board.rows, lambda row: row.group):
        first = next(rows)
        y = layout.rows[first.id].top - 1
        if title or (first is not board.rows[0] and layout.density.has_group_separator):
            grid.put(0, y, "─" * grid.width, "rule")
        if title:
            _draw_title(grid, title, y, arrows)
    name = clip_text(board.axis, layout.head_width)
    grid.put(layout.head_width - width_of(name), layout.axis_y, name, "dim")
    for column, label in enumerate(board.columns):
        cells = layout.span(column, column)
        style = "here" if board.is_present(column) else "dim"
        grid.put(cells.start, layout.axis_y, center_text(label, len(cells)), style)


def _draw_title(grid: Grid, title: str, y: int, arrows: set[tuple[int, int]]) -> None:
    """A remark in parentheses moves to the right end, if an arrow would cover it."""
    name, parenthesis, remark = title.partition(" (")
    width = width_of(f" {title} ")
    if remark and width + 2 < grid.width and any((x, y) in arrows for x in range(width + 1)):
        remark = f"{parenthesis}{remark} "
        grid.put(grid.width - 1 - width_of(remark), y, remark, "title")
        title = name
    grid.put(1, y, clip_text(f" {title} ", grid.width - 2), "title")


def _draw_band(grid: Grid, band: ColumnBand, board: Board, layout: BoardLayout) -> None:
    cells = layout.span(band.first, band.last)
    rows = [layout.rows[row.id] for row in board.rows if not row.card] or layout.rows.values()
    for y in range(layout.axis_y, max((row.top + row.height for row in rows), default=0)):
        if band.style == "hatched":
            grid.put(cells.start, y, "░" * len(cells), "rule")
        elif band.style == "framed":
            grid.put(cells.start - 1, y, "╎", "entry")
            grid.put(cells.stop, y, "╎", "entry")


def _draw_lines(grid: Grid, board: Board, layout: BoardLayout) -> None:
    for line in board.lines:
        cells = layout.span(line.first, line.last)
        y = layout.rows[line.row].y
        start = layout.head_width if line.first < 0 else cells.start + 1
        length = max(0, cells.stop - start)
        stroke = "━" * length + "┫" if line.is_cursor else "─" * length
        grid.of(line.id).put(start, y, stroke, TONES[line.tone])


def _draw_row(grid: Grid, row: BoardRow, layout: BoardLayout) -> None:
    place = layout.rows[row.id]
    for number, note in enumerate(row.notes):
        text = layout.fit(note.text, place.notes.width)
        grid.put(place.notes.x, place.notes.y + number, text, _line_style(note))
    if row.card is None:
        label = layout.fit(row.label, layout.head_width)
        x = layout.head_width - width_of(label)
        grid.put(x, place.y, label, "strong")
    else:
        _draw_card(grid, row, layout)


def _draw_card(grid: Grid, row: BoardRow, layout: BoardLayout) -> None:
    assert row.card is not None
    place = layout.rows[row.id]
    width = layout.head_width
    style = TONES[row.card.tone] or "link"
    if layout.density.has_boxed_cards:
        border = "filled" if row.card.tone == "bad" else "outline"
        grid.box(Box(0, place.top, width, place.height), BORDERS[border], style, style)
        room = width - 4
        line_count = place.height - 2
    else:
        grid.put(0, place.top, "┏", style)
        for y in range(place.top + 1, place.top + place.height):
            grid.put(0, y, "┃", style)
        room = width - 2
        line_count = place.height - 1
    title = "strong wall" if row.card.tone == "bad" else "strong"
    x = grid.put(1, place.top, f" {layout.fit(row.label, room)} ", title)
    if ring := row.card.ring:
        bar = _countdown_bar(ring.fraction, ring.was or 0)
        countdown = clip_text(f"{bar} {ring.text} ", max(0, width - 1 - x))
        countdown_style = "entry" if ring.fraction > 0 else "wall"
        grid.put(x, place.top, countdown, countdown_style)
    lines = card_lines(row, line_count)
    if not lines and place.is_empty:  # a card of one line continues on its row
        for line in card_lines(row, 1):
            text = layout.fit(line.text, grid.width - x - 1)
            grid.put(x, place.top, f" {text} ", _line_style(line))
    for number, line in enumerate(lines, 1):
        grid.put(2, place.top + number, layout.fit(line.text, room), _line_style(line))


def _countdown_bar(fraction: float, previous_fraction: float) -> str:
    """A bar such as `▒▇▇▁`, shaded up to its previous level. It is empty only when time is up."""
    if fraction <= 0:
        return "▁" * COUNTDOWN_CELLS
    full = max(1, min(COUNTDOWN_CELLS, round(COUNTDOWN_CELLS * fraction)))
    shaded = min(full - 1, ceil(COUNTDOWN_CELLS * previous_fraction))
    return ("▒" * shaded).ljust(full, "▇").ljust(COUNTDOWN_CELLS, "▁")


def _line_style(line: Text) -> str:
    return {"struck": "down", "refusal": "chosen"}.get(line.style, TONES[line.tone])


def _draw_tile(grid: Grid, tile: Tile, layout: BoardLayout) -> None:
    box = layout.tile(tile)
    style = FILLS.get(tile.tone, "here") if tile.style == "filled" else TONES[tile.tone]
    inner = max(0, box.width - 2)
    text = center_text(layout.fit(tile.text, inner), inner)
    change = f"{tile.was}→{tile.text}"
    if tile.was and width_of(change) <= box.width - 2:
        text = center_text(change, box.width - 2)
    if box.height == 1:
        left, right = tuple(BRACKETS[tile.style])
        grid.put(box.x, box.y, clip_text(left + text + right, box.width), style)
    else:
        grid.box(box, BORDERS[tile.style], TONES[tile.tone], TONES[tile.tone])
        grid.put(box.x + 1, box.y + 1, text, style)
    # The text matters more than its border, unless it has to be cut anyway.
    needed = width_of(tile.text)
    if needed > inner and (needed <= box.width or inner < MIN_CUT_WIDTH):
        text = center_text(layout.fit(tile.text, box.width), box.width)
        grid.put(box.x, box.y + box.height // 2, text, style)


def _marker_x(marker: Marker, layout: BoardLayout) -> int:
    cells = layout.span(marker.column, marker.column)
    return cells.stop if marker.style == "divider" else layout.middle(marker.column)


def _draw_marker(grid: Grid, marker: Marker, board: Board, layout: BoardLayout) -> None:
    """Draw a divider, a dot or a cross. On a tile, the last two keep clear of its text."""
    x = _marker_x(marker, layout)
    y = layout.rows[marker.row].y
    style = TONES[marker.tone] or "strong"
    border = 1 if layout.density.has_boxed_tiles else 0
    if marker.style == "divider":
        for line in range(y - border, y + border + 1):
            grid.put(x, line, "┃", style)
        return
    for tile in board.tiles:
        box = layout.tile(tile)
        if tile.row == marker.row and box.x <= x < box.x + box.width:
            length = min(box.width - 2, width_of(tile.text))
            start = box.x + 1 + (box.width - 2 - length) // 2
            if border:
                y += 1
            elif start <= x < start + length:
                x = start - 1 if x - start < length // 2 else start + length
    symbol = "●" if marker.style == "dot" else "✕"
    grid.put(x, y, symbol, style)


def _places_around(x: int, y: int, text: str) -> list[Box]:
    """Return the places for a text on line `y`, starting with the one centered on `x`."""
    width = width_of(text)
    shifts = sorted(range(-30, 31), key=abs)
    return [Box(x - width // 2 + shift, y, width, 1) for shift in shifts]


def _draw_labels(
    grid: Grid,
    board: Board,
    layout: BoardLayout,
    paths: Mapping[BoardArrow, Path],
    traveled: Mapping[BoardArrow, float],
) -> None:
    """Put each label where it hides the least. A moving arrow carries its label at its tip."""
    taken = [layout.tile(tile) for tile in board.tiles]
    taken += [row.notes for row in layout.rows.values() if row.notes.height]
    taken += [Box(0, 0, layout.head_width, grid.height), Box(0, layout.axis_y, grid.width, 1)]

    def place(part_id: str, text: str, style: str, places: Iterable[Box]) -> None:
        others = {cell for arrow in paths if arrow.id != part_id for cell in paths[arrow][1:-1]}

        def overlap_cost(box: Box) -> tuple[int, int]:
            cost = sum(map(box.overlaps, taken))
            if box.x < 0 or box.right >= grid.width:
                cost += 2  # being cut off is worse than covering something
            return cost, sum((x, box.y) in others for x in range(box.x, box.x + box.width))

        if box := min(places, key=overlap_cost, default=None):
            grid.of(part_id).put(box.x, box.y, text, style)
            taken.append(box._replace(x=box.x - 1, width=box.width + 2))

    for band in board.bands:
        cells = layout.span(band.first, band.last)
        if label := clip_text(band.label, grid.width // 2):
            places = _places_around(cells.start + len(cells) // 2, 0, label)
            place(band.id, label, BAND_STYLES[band.style], places)
    for marker in board.markers:
        if label := clip_text(marker.label, grid.width // 2):
            y = layout.rows[marker.row].label_y
            places = _places_around(_marker_x(marker, layout), y, label)
            place(marker.id, label, TONES[marker.tone] or "strong", places)
    for arrow, path in paths.items():
        columns = len({x for x, _ in path}) - 6  # what fits on the arrow itself
        room = columns if columns >= MIN_ARROW_LABEL_WIDTH else grid.width // 2
        label = f" {layout.fit(arrow.label, room)} "
        progress = traveled.get(arrow, 1)
        if arrow.label and progress >= 1:
            place(arrow.id, label, TONES[arrow.tone], label_positions(path, label))
        elif arrow.label and progress >= 0:
            x, y = path[arrowhead_index(path, progress)]
            x = max(layout.head_width, min(x - width_of(label) // 2, grid.width - width_of(label)))
            grid.put(x, y, label, FILLS.get(arrow.tone, "here"))
