"""Geometry that several figures share."""

from learnetcd.views.figures.svg import Point


def interpolate(start: Point, end: Point, part: float) -> Point:
    """Return the point that is a part of the way from `start` to `end`."""
    x1, y1 = start
    x2, y2 = end
    return (x1 + part * (x2 - x1), y1 + part * (y2 - y1))
