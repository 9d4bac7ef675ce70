"""Which beats a timeline shows: of a long idle stretch, only the last."""

from collections.abc import Sequence
from itertools import groupby

from learnetcd.view_model.model import Stop

IDLE_KINDS = ("heartbeat", "idle")
MAX_UNFOLDED = 5
"""So few idle beats in a row were probably stepped through on purpose."""


def unfolded_beats(stops: Sequence[Stop]) -> list[int]:
    """The numbers of the beats, with only the last one of each long idle stretch."""
    numbers = []
    for is_idle, group in groupby(range(len(stops)), lambda at: stops[at].kind in IDLE_KINDS):
        stretch = list(group)
        numbers += stretch[-1:] if is_idle and len(stretch) > MAX_UNFOLDED else stretch
    return numbers
