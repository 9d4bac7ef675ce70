"""Paints the map of a member, which `learnetcd.view_model.layout.member_map` has planned.

    ╭─ S1 ────╮            ╭─ Raft ───╮
    │         │◀───entry───┤ 2: x=1   │
    │         ├╌╌╌╌ack╌╌╌╌▷│          │      a dashed wire: this message has not arrived
    ╰─────────╯            ╰──────────╯

The plan has every position and every word. This module only chooses characters and styles, and
paints from back to front: frames, wires, words, steps.
"""

from collections.abc import Collection, Mapping, Sequence

from learnetcd.view_model.inside import RAFT, WAL
from learnetcd.view_model.labels import width_in_cells
from learnetcd.view_model.layout.member_map.formats import MAX_COLUMNS, MIN_COLUMNS
from learnetcd.view_model.layout.member_map.plan import MapFrame, MapTile, Plan, plan_map
from learnetcd.view_model.layout.member_map.wires import Point
from learnetcd.view_model.layout.member_map.words import ROAD, Word
from learnetcd.view_model.model.board import Board, BoardArrow, Tile
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line
from learnetcd_tui.painters.board_arrows import (
    DOWN,
    HEADS,
    LEFT,
    RIGHT,
    UP,
    draw_arrows,
    path_cells,
)
from learnetcd_tui.painters.board_styles import BORDERS, TONES
from learnetcd_tui.painters.grid import Box, Grid, center_text

ITEMS = {"plain": "held", "muted": "dim", "good": "held good", "active": "held durable"}
JOINTS = {
    RIGHT: {"│": "├", "╮": "┬", "╯": "┴"},
    LEFT: {"│": "┤", "╭": "┬", "╰": "┴"},
    DOWN: {"─": "┬"},
    UP: {"─": "┴"},
}
"""What a border becomes where a wire leaves it, by the wire's direction."""
IN_FLIGHT = {"─": "╌", "│": "╎", "▶": "▷", "◀": "◁", "▲": "△", "▼": "▽"}
"""What the cells of a wire become while its message has not arrived."""
GAP = {"─": " ", "━": " ", "╌": " "}
"""What a line becomes on either side of a word that interrupts it."""
STEPS = {"active": "passed-entry", "good": "commit-fill", "bad": "bad"}
"""A step keeps its color. The lit one is bold and in brackets, and its part has a heavy border."""


def draw_map(
    board: Board,
    shown: Board,
    traveled: Mapping[BoardArrow, float],
    size: tuple[int, int],
    subjects: Collection[str],
) -> list[Line]:
    """Draw the arrows of `board` as far as they have traveled, and all else as in `shown`."""
    width, height = size
    columns = max(MIN_COLUMNS, min(width, MAX_COLUMNS))
    plan = plan_map(shown, columns, height)
    grid = Grid(columns, plan.height)
    lit = _lit_parts(board, subjects)
    leaders = {row.id if row.card else "member" for row in shown.rows if row.role == "leader"}
    steps = (tile for tile in shown.tiles if tile.id in lit and tile.style == "filled")
    lit_rows = lit | {tile.row for tile in steps}
    for frame in plan.frames:
        _draw_frame(grid, frame, leads=frame.id in leaders, is_lit=frame.id in lit_rows)
    progress = {arrow.id: part for arrow, part in traveled.items()}
    _draw_wires(grid, plan_map(board, columns, height), progress, lit)
    _draw_words(grid, plan, lit)
    tiles = {tile.id: tile for tile in shown.tiles}
    for place in plan.tiles:
        _draw_tile(grid, tiles[place.id], place, is_lit=place.id in lit)
    indent = " " * ((width - columns) // 2)
    above = [Line()] * ((height - plan.height) // 2)
    return [*above, *(Line(indent).append(line) for line in grid.lines())][:height]


def _lit_parts(board: Board, subjects: Collection[str]) -> set[str]:
    """The latest of the steps that a beat is about, the arrows to them, and what they send."""
    if RAFT in board.subjects and RAFT in subjects:  # it waits, which is no step
        return {*board.subjects, *(tile.id for tile in board.tiles if tile.style == "dashed")}
    tiles = [tile for tile in board.tiles if tile.id in subjects]
    last = max((tile.first for tile in tiles if tile.style != "dashed"), default=0)
    lit = {tile.id for tile in tiles if tile.first >= last}
    rows = {row.id for row in board.rows}
    sent = {arrow.id for arrow in board.arrows if arrow.source in lit and arrow.target in rows}
    return lit | sent | {arrow.id for arrow in board.arrows if arrow.target in lit}


def _draw_frame(grid: Grid, frame: MapFrame, *, leads: bool, is_lit: bool) -> None:
    left, top, right, bottom = frame.area
    if frame.kind == "disk":
        grid.put(left + 1, top, "╌" * (right - left - 1), "faint")
        return
    edge, border = "faint", BORDERS["outline"]
    if is_lit:
        edge, border = "strong", BORDERS["filled"]
    if leads:
        edge = "leader-line"
    if frame.tone != "plain":
        edge, border = "cut" if frame.tone == "bad" else "faint", BORDERS["dashed"]
    grid.box(Box(left, top, right - left + 1, bottom - top + 1), border, edge, "")


def _draw_wires(grid: Grid, plan: Plan, progress: Mapping[str, float], lit: set[str]) -> None:
    wires = [(grid, path_cells(road), "faint", 1.0) for road in plan.roads]
    for id_, points, _ in sorted(plan.arrows, key=lambda arrow: arrow.id in lit):
        if (part := progress.get(id_, 1)) >= 0:
            wires.append((grid, path_cells(points), "entry" if id_ in lit else "trail", part))
    draw_arrows(wires)
    for x, y in _cells_in_flight(plan):
        grid.translate(x, y, IN_FLIGHT)
    for _, cells, style, _ in wires:
        _draw_joint(grid, cells, style)


def _cells_in_flight(plan: Plan) -> set[Point]:
    """Where two wires share a stretch, it stays solid if either one's message has arrived."""
    in_flight: set[Point] = set()
    arrived: set[Point] = set()
    for arrow in plan.arrows:
        between_borders = path_cells(arrow.points)[1:-1]
        if arrow.is_in_flight:
            in_flight.update(between_borders)
        else:
            arrived.update(between_borders)
    return in_flight - arrived


def _draw_joint(grid: Grid, wire: Sequence[Point], style: str) -> None:
    """Connect a wire to the border at which it starts."""
    (x, y), (next_x, next_y), *rest = wire
    direction = (next_x - x, next_y - y)
    grid.translate(x, y, JOINTS[direction])
    if not rest:  # its boxes touch, so the arrowhead needs a cell of a border
        grid.put(x, max(y, next_y), HEADS[direction], style)


def _draw_words(grid: Grid, plan: Plan, lit: set[str]) -> None:
    borders = {(frame.id, y) for frame in plan.frames for y in (frame.area.top, frame.area.bottom)}
    for word in plan.words:
        if word.font == "message":
            grid.put(word.x, word.y, word.text, "entry" if word.owner in lit else "trail")
        else:
            is_in_border = (word.owner or "member", word.y) in borders
            _draw_word(grid, word, is_on_line=is_in_border or word.owner == ROAD)


def _draw_word(grid: Grid, word: Word, *, is_on_line: bool) -> None:
    style = "strong" if word.font in ("title", "heading") else TONES[word.tone]
    if word.font == "item":
        _draw_item(grid, word)
    elif word.font == "badge":
        grid.put(word.x - 1, word.y, f" {word.text} ", "focus")
    elif word.font == "rule":
        grid.put(word.x, word.y, word.text, "faint")
    elif is_on_line:
        grid.put(word.x, word.y, word.text, style)
        grid.translate(word.x - 1, word.y, GAP)
        grid.translate(word.x + word.width, word.y, GAP)
    else:
        grid.put(word.x, word.y, word.text, style)


def _draw_item(grid: Grid, word: Word) -> None:
    """As in Logs, an entry is in parentheses until it is synced, and green once it is committed."""
    is_unsynced = (word.owner, word.tone) == (WAL, "active")
    style = ITEMS[word.tone]
    if word.term and word.tone != "muted" and not is_unsynced:
        style = "tile-committed" if word.tone == "good" else "tile-disk"
    grid.put(word.x, word.y, " " * word.width, style)
    grid.put(word.x, word.y, f"({word.text})" if is_unsynced else f" {word.text}", style)


def _draw_tile(grid: Grid, tile: Tile, place: MapTile, *, is_lit: bool) -> None:
    text, brackets = place.text, "[]" if is_lit else ""
    style = STEPS.get(tile.tone, "here")
    if tile.style == "dashed":
        style = TONES[tile.tone]
    elif tile.style == "outline" and tile.tone == "active":  # it is under way
        style, brackets = "durable", "()"
    if brackets and width_in_cells(text) + len(brackets) <= place.area.width:
        text = f"{brackets[0]}{text}{brackets[1]}"
    if is_lit:
        style += " subject"
    text = center_text(text, place.area.width)
    grid.put(place.area.left, place.area.top, text, style, Target("stage", name=tile.id))
