"""The ring: the members, each with its timer as an arc, and the messages in flight between them.

           ◆ S1 leader
          ╱            ╲
     append            append
        ▼                ╲
     ● S3       ✕        ● S2        a wall across a link marks a partition

Each element has an ID (`data-id`), which the notebook widget uses to animate it between frames, and
the name of the object that it represents (`data-target`), so that a click can select it.

Left out: the logs (`logs`).
"""

from __future__ import annotations

from itertools import combinations

from learnetcd.figures.flight import draw_messages
from learnetcd.figures.geometry import (
    HEIGHT,
    MAX_LABELED_MEMBERS,
    WIDTH,
    interpolate,
    member_positions,
    move_along,
    right_normal,
)
from learnetcd.figures.members import draw_members
from learnetcd.figures.svg import Markup, Point, draw_text, group, line
from learnetcd.session.views import ClusterView

__all__ = ["HEIGHT", "WIDTH", "ring"]

WALL_REACH = 17
"""How far a wall extends from the center of a link, across a lane that is cut."""

WALL_GAP = 2
"""How far short of the center it stops if the other lane is open."""


def ring(view: ClusterView, chosen: int = 0) -> Markup:
    """Draw the links, then the messages, then the members; later elements cover earlier ones.

    `chosen` is the ID of the selected member, or 0.
    """
    positions = member_positions(view)
    parts = [
        draw_links(view, positions),
        draw_messages(view, positions, has_labels=len(positions) <= MAX_LABELED_MEMBERS),
        draw_members(view, positions, chosen),
    ]
    return Markup("".join(parts))


def draw_links(view: ClusterView, positions: dict[int, Point]) -> Markup:
    """Draw each link, with a wall if it is partitioned, or half a wall if only in one direction."""
    parts = []
    for (a, start), (b, end) in combinations(sorted(positions.items()), 2):
        is_cut_forward = (a, b) in view.cuts
        is_cut_backward = (b, a) in view.cuts
        if is_cut_forward or is_cut_backward:
            first = -WALL_REACH if is_cut_backward else WALL_GAP
            last = WALL_REACH if is_cut_forward else -WALL_GAP
            parts.append(line(start, end, "rule", dash="2 5"))
            parts.append(draw_partition_wall(start, end, first, last))
        else:
            parts.append(line(start, end, "rule"))
    return Markup("".join(parts))


def draw_partition_wall(start: Point, end: Point, first: float, last: float) -> Markup:
    """Draw a bar and a cross at the middle of a link, between offsets `first` and `last`."""
    middle = interpolate(start, end, 0.5)
    right = right_normal(start, end)
    wall_start = move_along(middle, right, first)
    wall_end = move_along(middle, right, last)
    x, y = interpolate(wall_start, wall_end, 0.5)
    return group(
        line(wall_start, wall_end, "fault", 5),
        draw_text(x + 12, y - 12, "✕", "fault", at="middle"),
        tip="the link is cut",
    )
