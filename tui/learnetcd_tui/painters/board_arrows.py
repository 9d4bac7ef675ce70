"""The arrows of a board in a terminal: their paths through the cells, and their labels."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise

from learnetcd.view_model.model.board import Board, BoardArrow
from learnetcd_tui.canvas import width_of
from learnetcd_tui.painters.board_layout import BoardLayout
from learnetcd_tui.painters.grid import Box, Grid

Position = tuple[int, int]
Path = list[Position]
"""The cells of an arrow. The first and the last are inside its ends, and are not drawn."""

UP = (0, -1)
DOWN = (0, 1)
LEFT = (-1, 0)
RIGHT = (1, 0)
HEADS = {UP: "▲", DOWN: "▼", LEFT: "◀", RIGHT: "▶"}
STROKES = {
    frozenset((LEFT, RIGHT)): "─",
    frozenset((UP, DOWN)): "│",
    frozenset((UP, LEFT)): "╯",
    frozenset((UP, RIGHT)): "╰",
    frozenset((DOWN, LEFT)): "╮",
    frozenset((DOWN, RIGHT)): "╭",
    frozenset((UP, DOWN, LEFT)): "┤",
    frozenset((UP, DOWN, RIGHT)): "├",
    frozenset((UP, LEFT, RIGHT)): "┴",
    frozenset((DOWN, LEFT, RIGHT)): "┬",
}


def route_arrows(board: Board, layout: BoardLayout) -> dict[BoardArrow, Path]:
    """The paths of the arrows whose ends are both on the board."""
    tiles = {tile.id: layout.tile(tile) for tile in board.tiles}
    paths = {}
    for arrow in board.arrows:
        ends = (arrow.source, arrow.target)
        if not all(end in tiles or end in layout.rows for end in ends):
            continue
        if all(end in layout.rows for end in ends):
            start, end = (layout.rows[row].lanes[arrow.id] for row in ends)
            near = layout.head_width - 1
            far = layout.head_width + 1
            corners = [(near, start), (far, start), (far, end), (near, end)]
        elif all(end in tiles for end in ends):
            source, target = (tiles[end] for end in ends)
            columns = {tile.first for tile in board.tiles if tile.id in ends}
            if board.is_timeline and _are_stacked(source, target):
                continue  # a detour would run into the next event
            if board.is_timeline and arrow.starts_vertically and len(columns) == 1:
                # A neighbor that has been widened leaves only the middle of the column free.
                corners = _route_straight(source, target, layout.middle(*columns))
            elif arrow.starts_vertically:
                corners = _route_between_tiles(target, source, tiles.values())[::-1]
            else:
                corners = _route_between_tiles(source, target, tiles.values())
        else:
            corners = _route_tile_to_row(board, layout, arrow, tiles)
            if arrow.source not in tiles:
                corners.reverse()
        paths[arrow] = path_cells(corners)
    return paths


def _are_stacked(one: Box, other: Box) -> bool:
    """Whether two tiles touch, one above the other."""
    return abs(one.y - other.y) == one.height and one.x <= other.right and other.x <= one.right


def _route_straight(source: Box, target: Box, x: int) -> Path:
    if target.y > source.y:
        return [(x, source.bottom), (x, target.y)]
    return [(x, source.y), (x, target.bottom)]


def _route_between_tiles(source: Box, target: Box, tiles: Iterable[Box]) -> Path:
    """Return the corners of a path: level, with one turn, vertical, or around the right side."""
    y = source.y + source.height // 2
    if target.x > source.x:
        side = (source.right, y)
        facing_side = (target.x, y)
    else:
        side = (source.x, y)
        facing_side = (target.right, y)
    if source.y == target.y:
        return [side, facing_side]
    if source.x > target.right or target.x > source.right:  # they share no column
        from_target = _route_out_of_tile(target, int(target.center[0]), y, tiles)
        return [side, *reversed(from_target)]
    narrow = min(source, target, key=lambda box: box.width)
    edge = source.bottom if target.y > source.y else source.y
    others = [box for box in tiles if box != source]
    if abs(target.y - source.y) > source.height:
        corners = _route_out_of_tile(target, int(narrow.center[0]), edge, others)
        end_x, _ = corners[-1]
        if end_x <= source.right:
            return corners[::-1]
    x = max(source.x + source.width, target.x + target.width)  # no room between them
    end = target.y + target.height // 2
    return [(source.right, y), (x, y), (x, end), (target.right, end)]


def _route_tile_to_row(
    board: Board, layout: BoardLayout, arrow: BoardArrow, tiles: Mapping[str, Box]
) -> Path:
    """Return the corners of a path from the arrow's tile to its row's head or cursor."""
    if arrow.source in tiles:
        tile_id, row_id = arrow.source, arrow.target
    else:
        tile_id, row_id = arrow.target, arrow.source
    tile = tiles[tile_id]
    row = layout.rows[row_id]
    y = row.lanes.get(arrow.id, row.y)
    # The arrows of one tile leave it side by side, around its middle.
    siblings = board.tile_arrows(tile_id)
    spacing = 2 if tile.width >= 2 * len(siblings) + 1 else 1
    x = tile.x + (tile.width - 1 - spacing * (len(siblings) - 1)) // 2
    corners = _route_out_of_tile(tile, x + spacing * siblings.index(arrow), y, tiles.values())
    if not board.ends_at_cursor(arrow):
        return [*corners, (layout.head_width - 1, y)]
    last = max(line.last for line in board.lines if line.is_cursor and line.row == row_id)
    cursor = layout.span(0, last).stop
    end_x, _ = corners[-1]
    return [*corners, (cursor, y)] if end_x > cursor + 1 else corners


def _route_out_of_tile(tile: Box, x: int, y: int, tiles: Iterable[Box]) -> Path:
    """From a tile up or down to a line: straight, or beside the tiles that are in the way."""
    edge = tile.bottom if y > tile.y else tile.y
    way = Box(x, min(edge, y), 1, abs(y - edge) + 1)
    if not any(way.overlaps(other) for other in tiles if other != tile):
        return [(x, edge), (x, y)]
    x = tile.x + tile.width
    middle = tile.y + tile.height // 2
    return [(x - 1, middle), (x, middle), (x, y)]


def path_cells(corners: Sequence[Position]) -> Path:
    """Return every cell on the way from each corner to the next."""
    path = [corners[0]]
    for goal_x, goal_y in corners[1:]:
        while path[-1] != (goal_x, goal_y):
            x, y = path[-1]
            if x != goal_x:
                x += 1 if x < goal_x else -1
            else:
                y += 1 if y < goal_y else -1
            path.append((x, y))
    return path


def draw_arrows(arrows: Iterable[tuple[Grid, Path, str, float]]) -> None:
    """Draw paths in their styles, as far as they have been traveled. Shared parts are joined."""
    sides: dict[Position, frozenset[Position]] = {}
    tips = []
    for grid, path, style, progress in arrows:
        steps = [(x1 - x0, y1 - y0) for (x0, y0), (x1, y1) in pairwise(path)]
        last = arrowhead_index(path, progress)
        for index, cell in enumerate(path[1 : last + 1], 1):
            back_x, back_y = steps[index - 1]
            onward = steps[index]
            own = frozenset(((-back_x, -back_y), onward))
            joined = own | sides.get(cell, own)
            sides[cell] = joined if joined in STROKES else own  # at a crossing, one is in front
            grid.put(*cell, STROKES.get(sides[cell], "─"), style)
            if index == last:
                tips.append((grid, cell, HEADS[onward], style))
    for grid, cell, head, style in tips:
        grid.put(*cell, head, style)


def arrowhead_index(path: Path, progress: float) -> int:
    """The cell that the head of an arrow has reached."""
    return min(len(path) - 2, 1 + int(progress * (len(path) - 2)))


def label_positions(path: Path, label: str) -> Iterator[Box]:
    """The places for a label, best first: on a level part of the path, or else beside the path."""
    width = width_of(label)
    cells = set(path[1:-1])
    middle = len(path) // 2
    nearest = [path[n] for n in sorted(range(len(path)), key=lambda n: abs(n - middle))]
    for x, y in nearest:
        left = x - width // 2
        if {(left - 1, y), (left + width, y)} <= cells:
            yield Box(left, y, width, 1)
    for distance in (0, 1, 2, 4, 8, 12, 16):
        for x, y in nearest:
            for left in (x + 1 + distance, x - width - distance):
                if not any((cell, y) in cells for cell in range(left, left + width)):
                    yield Box(left, y, width, 1)
