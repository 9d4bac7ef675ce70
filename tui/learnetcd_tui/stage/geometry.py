"""Where the members and the client are: a clockwise ring of the largest boxes that fit.

client     S1
S3      S2
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import lru_cache
from itertools import combinations
from math import cos, pi, sin

from learnetcd.figures.geometry import interpolate
from learnetcd.stage import CLIENT
from learnetcd_tui.stage.grid import Box, Point

SIZES = ((30, 11), (26, 9), (20, 7), (14, 5), (14, 3), (12, 3), (12, 1))
"""The (width, height) of a member, the largest first."""

CELL_ASPECT = 4
"""A ring is at most this many columns wide for each row of its height."""


@lru_cache(maxsize=16)
def member_boxes(members: tuple[int, ...], width: int, height: int) -> dict[int, Box]:
    """The box of each member and of the client."""
    for box_width, box_height in SIZES:
        boxes = _lay_out_ring(members, width, height, (box_width, box_height))
        fits = box_width <= width // 3 and box_height <= max(1, height // 3)
        if fits and not _is_crowded(boxes, box_width, box_height):
            break
    return boxes


def _is_crowded(boxes: Mapping[int, Box], box_width: int, box_height: int) -> bool:
    """Whether two boxes are too close. Members need room for the messages between them."""
    member_gap = (box_width // 2, box_height // 3) if box_height > 3 else (2, 0)
    for a, b in combinations(boxes, 2):
        gap_x, gap_y = (1, 0) if CLIENT in (a, b) else member_gap
        if boxes[a].overlaps(boxes[b], gap_x, gap_y):
            return True
    return False


def route(sender: Box, receiver: Box) -> tuple[Point, Point]:
    """The part of the line between two boxes that is outside of both."""
    return _border_point(sender, receiver.center), _border_point(receiver, sender.center)


def client_path(boxes: Mapping[int, Box], member: int) -> list[Point]:
    """The corners of the client's line to a member, which passes below the member beside it."""
    start = boxes[CLIENT].center
    end = boxes[member].center
    others = [box for id_, box in boxes.items() if id_ not in (CLIENT, member)]
    if _is_clear(start, end, [box for box in others if box.y == boxes[CLIENT].y]):
        return [start, end]
    below = (start[0], boxes[CLIENT].y + boxes[CLIENT].height + 0.5)
    return [start, below, end]


def _is_clear(start: Point, end: Point, boxes: Sequence[Box]) -> bool:
    """Whether a line keeps a cell away from all boxes, judging by evenly spaced points on it."""
    points = (interpolate(start, end, step / 20) for step in range(21))
    cells = [Box(int(x), int(y), 1, 1) for x, y in points]
    return not any(cell.overlaps(box, 1, 1) for cell in cells for box in boxes)


def _lay_out_ring(
    members: Sequence[int], width: int, height: int, size: tuple[int, int]
) -> dict[int, Box]:
    """Place boxes of one size clockwise from the top, and the client in the top left corner."""
    box_width, box_height = size
    ring_width = min(width, max(CELL_ASPECT * height, 50))
    left = (width - ring_width) // 2
    angles = [2 * pi * index / len(members) for index in range(len(members))]
    points = [(sin(angle), -cos(angle)) for angle in angles]
    if len(members) == 2:  # side by side, instead of one above the other
        points = [(-1.0, 0.0), (1.0, 0.0)]
    xs = _scale_to_fit([x for x, _ in points], ring_width - box_width)
    ring_height = min(height, max(17, width // 2))
    top = (height - ring_height) // 2
    ys = _scale_to_fit([y for _, y in points], ring_height - box_height)
    boxes = {
        member: Box(left + x, top + y, box_width, box_height)
        for member, x, y in zip(members, xs, ys, strict=True)
    }
    return boxes | {CLIENT: Box(left, top, min(box_width, 22) - 1, min(box_height, 3))}


def _scale_to_fit(values: list[float], room: int) -> list[int]:
    """Scale values so that they fill the room; equal values go in its middle."""
    values = [round(value, 6) for value in values]  # sines that should be equal differ slightly
    low = min(values)
    high = max(values)
    if low == high:
        return [round(room / 2)] * len(values)
    return [round((value - low) / (high - low) * room) for value in values]


def _border_point(box: Box, toward: Point) -> Point:
    """Return where the line from a box's center to a point crosses the box's border."""
    x, y = box.center
    toward_x, toward_y = toward
    # The distance in units of the box's size, in which the border is at 0.5.
    reach = max(abs(toward_x - x) / box.width, abs(toward_y - y) / box.height)
    if reach == 0:
        return box.center
    return interpolate(box.center, toward, 0.5 / reach)
