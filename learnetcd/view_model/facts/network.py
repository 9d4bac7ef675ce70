"""The network in a frame: its links, and the groups that can still reach each other."""

from collections.abc import Collection, Iterable, Sequence
from itertools import combinations

from learnetcd.view_model.model import Link, Sides


def links_between(ids: Iterable[int], cuts: Collection[tuple[int, int]]) -> tuple[Link, ...]:
    """A link for each pair of members."""
    return tuple(
        Link(a, b, a_to_b=(a, b) not in cuts, b_to_a=(b, a) not in cuts)
        for a, b in combinations(sorted(ids), 2)
    )


def connected_components(ids: Sequence[int], links: Sequence[Link]) -> Sides:
    """The connected components of the network, if there is more than one."""
    group_of = {member: frozenset([member]) for member in ids}
    for link in links:
        if link.a_to_b or link.b_to_a:
            joined = group_of[link.a] | group_of[link.b]
            group_of |= dict.fromkeys(joined, joined)
    groups = sorted({tuple(sorted(group)) for group in group_of.values()})
    return tuple(groups) if len(groups) > 1 else ()
