"""Geometry: the positions of the members on the ring, and the message lanes between them.

   S1              members are arranged clockwise from the top; two are placed side by side
 ↗↙  ↘↖
S3  ⇄  S2          messages keep to the right, so a request and its response don't overlap
"""

from __future__ import annotations

from math import cos, dist, hypot, pi, sin

from learnetcd.figures.svg import Point
from learnetcd.session.views import ClusterView

WIDTH, HEIGHT = 560, 436
MIDDLE = 280.0
TOP, BOTTOM = 108.0, 328.0
"""The y coordinates of the top and bottom members, leaving room for a candidate's votes."""

REMOVED_POSITION = (MIDDLE, 220.0)
"""The position of a removed member, which may still have messages in flight."""

MAX_LABELED_MEMBERS = 5
"""Above this many members, some labels are omitted for lack of space."""

SMALL = 13
"""The font size of labels."""

LANE = 9
"""The distance of a lane from the straight line between two members."""

ASPECT_RATIOS = {3: 1.15, 4: 1.4, 5: 1.35}
"""The ring's width divided by its height, by the number of members."""
MAX_ASPECT_RATIO = 1.7


def member_positions(view: ClusterView) -> dict[int, Point]:
    """Return the center of each member, arranged clockwise from the top."""
    count = len(view.members)
    if count <= 2:  # side by side
        across = [0.0] if count == 1 else [-150.0, 150.0]
        return {
            member.id: (MIDDLE + x, 220) for member, x in zip(view.members, across, strict=True)
        }
    angles = [2 * pi * index / count for index in range(count)]
    # Stretch the ring so that its lowest members are at BOTTOM, even if their number is odd.
    radius_y = (BOTTOM - TOP) / (1 - min(map(cos, angles)))
    radius_x = radius_y * ASPECT_RATIOS.get(count, MAX_ASPECT_RATIO)
    return {
        member.id: (MIDDLE + radius_x * sin(angle), TOP + radius_y * (1 - cos(angle)))
        for member, angle in zip(view.members, angles, strict=True)
    }


def member_radius(count: int) -> float:
    """The radius of a member."""
    return 41 if count <= MAX_LABELED_MEMBERS else 34


def interpolate(start: Point, end: Point, part: float) -> Point:
    """Return the point that is a part of the way from `start` to `end`."""
    x1, y1 = start
    x2, y2 = end
    return (x1 + part * (x2 - x1), y1 + part * (y2 - y1))


def move_along(point: Point, direction: Point, distance: float) -> Point:
    """Move a point by `distance` along a unit vector."""
    x, y = point
    dx, dy = direction
    return (x + distance * dx, y + distance * dy)


def right_normal(start: Point, end: Point) -> Point:
    """Return the unit vector pointing to the right of the direction from `start` to `end`."""
    x1, y1 = start
    x2, y2 = end
    dx, dy = x2 - x1, y2 - y1
    length = hypot(dx, dy) or 1
    return (-dy / length, dx / length)


def lane(positions: dict[int, Point], sender: int, receiver: int) -> tuple[Point, Point]:
    """The two ends of a lane, at the edges of the members."""
    start = positions.get(sender, REMOVED_POSITION)
    end = positions.get(receiver, REMOVED_POSITION)
    gap = (member_radius(len(positions)) + 14) / (dist(start, end) or 1)
    right = right_normal(start, end)
    start = move_along(start, right, LANE)
    end = move_along(end, right, LANE)
    return interpolate(start, end, gap), interpolate(end, start, gap)
