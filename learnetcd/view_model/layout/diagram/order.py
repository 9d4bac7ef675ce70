"""The order of the members' lanes, in which each side of a partition is together.

    S1  S2  S3      isolate S2      S2 ╏ S1  S3      heal      S1  S2  S3

Lanes leave the order of the other pictures only while a partition does not fit it.
"""

from collections.abc import Iterable, Sequence
from itertools import groupby, pairwise

from learnetcd.util.text import join_with_and
from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.model import Sides
from learnetcd.view_model.model.occurrences import Party


def lane_order(members: Iterable[int], partitions: Iterable[Sides]) -> tuple[int, ...]:
    """The members from left to right, after some partitions. Smaller sides move to the left."""
    order = sorted(members)
    for sides in partitions:
        if is_grouped(order, sides):
            continue
        groups = ([member for member in order if member in side] for side in sorted(sides, key=len))
        moved = [member for group in groups for member in group]
        order = moved + [member for member in order if member not in moved]
    return tuple(order)


def is_grouped(order: Sequence[int], sides: Sides) -> bool:
    """Whether no member is between two members of another side."""
    in_order = (side for member in order for side in sides if member in side)
    stretches = [side for side, _ in groupby(in_order)]
    return len(stretches) == len(set(stretches))


def walls(order: Sequence[int], backdrop: Backdrop) -> list[tuple[int, int]]:
    """The neighbors with a wall between them. A partition that does not fit the order has none."""
    if not is_grouped(order, backdrop.sides):
        return []
    members = filter(backdrop.side_of, order)
    return [(a, b) for a, b in pairwise(members) if backdrop.side_of(a) != backdrop.side_of(b)]


def lane_of(party: Party, order: Sequence[int]) -> int:
    """A sort key: clients are on the left, and members that have no lane are on the right."""
    if isinstance(party, str):
        return -1
    return order.index(party) if party in order else len(order) + party


def describe_move(before: Sequence[int], after: Sequence[int], backdrop: Backdrop) -> str:
    """`S2 is now drawn on the left`; empty if no lane has moved."""
    if before == after:
        return ""
    if list(after) == sorted(after):
        return "the members are drawn in order again"
    left = backdrop.side_of(after[0])
    if set(left) == set(before[: len(left)]):
        return "each side is now drawn together"
    verb = "is" if len(left) == 1 else "are"
    return f"{join_with_and(map(backdrop.name, left))} {verb} now drawn on the left"
