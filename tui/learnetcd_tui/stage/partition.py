"""The sides of a network partition. Each has its own shade, and a wall separates them.

A cell belongs to the side of the member that is nearest to it.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import lru_cache
from math import hypot

from learnetcd.stage import Frame, Message
from learnetcd_tui.canvas import Target
from learnetcd_tui.stage.grid import Box, Grid

SHADES = ("first-side", "second-side", "third-side")
WALL = "▒"


def sides_by_member(frame: Frame) -> dict[int, int]:
    """The number of each member's side. It is empty if the network is connected."""
    return {member: side for side, group in enumerate(frame.groups) for member in group}


def draw_sides(grid: Grid, frame: Frame, boxes: Mapping[int, Box]) -> None:
    """Shade what has been drawn, and add the walls. A click on one selects the link it cuts."""
    sides = sides_by_member(frame)
    if not sides:
        return
    placed = tuple((member, boxes[member]) for member in sides)
    nearest = _nearest_members(placed, grid.width, grid.height)
    for (x, y), member in nearest.items():
        # Looking both ways across but only one way down makes a wall two columns or one row thick.
        neighbors = (nearest.get(cell, member) for cell in ((x - 1, y), (x + 1, y), (x, y + 1)))
        across = [other for other in neighbors if sides[other] != sides[member]]
        if across and not grid.count_filled(Box(x, y, 1, 1)):
            a, b = sorted((member, across[0]))
            grid.put(x, y, WALL, "cut", Target("link", link=(a, b)))
        else:
            grid.shade(x, y, SHADES[sides[member] % len(SHADES)])


def is_beyond_wall(message: Message, place: Box, frame: Frame, boxes: Mapping[int, Box]) -> bool:
    """Whether a message that rests in this place would seem to have crossed the partition."""
    sides = sides_by_member(frame)
    if message.sender not in sides or message.receiver not in sides:
        return False
    if sides[message.sender] == sides[message.receiver]:
        return False
    x = place.x + place.width // 2
    y = place.y
    nearest = min(sides, key=lambda member: _distance(boxes[member], x, y))
    return sides[nearest] != sides[message.sender]


@lru_cache(maxsize=4)
def _nearest_members(
    placed: tuple[tuple[int, Box], ...], width: int, height: int
) -> dict[tuple[int, int], int]:
    """Return the ID of the nearest member for each cell."""
    nearest = {}
    for y in range(height):
        for x in range(width):
            _, nearest[x, y] = min((_distance(box, x, y), member) for member, box in placed)
    return nearest


def _distance(box: Box, x: int, y: int) -> float:
    """The distance of a cell from a box, in columns. A row is as high as two columns are wide."""
    columns = max(box.x - x, 0, x - box.right)
    rows = max(box.y - y, 0, y - box.bottom)
    return hypot(columns, 2 * rows)
