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
    right_normal,
)
from learnetcd.figures.members import draw_members
from learnetcd.figures.svg import Markup, Point, draw_text, group, line
from learnetcd.session.views import ClusterView

__all__ = ["HEIGHT", "WIDTH", "ring"]


def ring(view: ClusterView, chosen: int = 0) -> Markup:
    """Draw the links, then the messages, then the members; later elements cover earlier ones."""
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
        there, back = (a, b) in view.cuts, (b, a) in view.cuts
        parts.append(line(start, end, "rule", 1, "2 5" if there or back else ""))
        if there or back:
            parts.append(draw_partition_wall(start, end, -17 if back else 2, 17 if there else -2))
    return Markup("".join(parts))


def draw_partition_wall(start: Point, end: Point, first: float, last: float) -> Markup:
    """Draw a bar and a cross at the middle of a link, between offsets `first` and `last`."""
    middle, right = interpolate(start, end, 0.5), right_normal(start, end)
    ends = [(middle[0] + side * right[0], middle[1] + side * right[1]) for side in (first, last)]
    at = interpolate(ends[0], ends[1], 0.5)
    return group(
        line(ends[0], ends[1], "fault", 5),
        draw_text(at[0] + 12, at[1] - 12, "✕", "fault", at="middle"),
        tip="the link is cut",
    )
