"""Fits the messages that are under way into a few rows, without leaving any out.

●╌╌ x=1 ╌╌▷
●╌╌ x=1 ╌╌╌╌╌╌╌╌╌╌▷     ●╌ x=1 ╌▷╌ S1→S3 ╌▷
●╌╌ x=2 ╌╌▷             ●╌ x=2 ╌▷╌ S1→S3 ╌▷     ●╌ 2 messages ╌▷╌ S1→S3 ╌▷
●╌╌ x=2 ╌╌╌╌╌╌╌╌╌╌▷
"""

from collections.abc import Collection, Iterator, Sequence
from itertools import groupby

from learnetcd.view_model.layout.diagram.model import Arrow, DiagramRow
from learnetcd.view_model.layout.diagram.order import lane_of
from learnetcd.view_model.layout.diagram.packing import pack


def compact(
    rows: list[DiagramRow], room: int, order: Sequence[int], subjects: Collection[str]
) -> list[DiagramRow]:
    """The most detailed form that fits, or else the shortest."""
    for form in _forms(rows, order, subjects):
        if len(form) <= room:
            break
    return form


def _forms(
    rows: list[DiagramRow], order: Sequence[int], subjects: Collection[str]
) -> Iterator[list[DiagramRow]]:
    yield rows
    arrows = [arrow for row in rows for arrow in row.arrows]
    counted = pack(_count(rows, {arrow.label for arrow in arrows}), order)
    yield counted
    yield _join_broadcasts(counted, order)
    named = {arrow.label for arrow in arrows if f"message-{arrow.id}" in subjects}
    yield _join_broadcasts(pack(_count(rows, named), order), order)
    yield _join_broadcasts(pack(_count(rows, ()), order), order)


def _count(rows: Sequence[DiagramRow], kept_labels: Collection[str]) -> Iterator[DiagramRow]:
    """On each link, a row for each of some labels, and one for the rest: `ack ×2`, `3 messages`."""
    groups: dict[object, list[Arrow]] = {}
    for arrow in (arrow for row in rows for arrow in row.arrows):
        label = arrow.label if arrow.label in kept_labels else None
        groups.setdefault((arrow.sender, arrow.receiver, arrow.ending, label), []).append(arrow)
    for arrows in groups.values():
        counted = arrows[-1]._replace(repeats=len(arrows))
        if any(arrow.label != counted.label for arrow in arrows):
            counted = counted._replace(kind="other", label=f"{len(arrows)} messages", repeats=1)
        # With the oldest one's step, the row is there for the whole of the animation.
        yield DiagramRow(rows[0].backdrop, arrows[0].step, (counted,))


def _join_broadcasts(rows: Sequence[DiagramRow], order: Sequence[int]) -> list[DiagramRow]:
    """Put a member's equal messages on one line, which has a head for each receiver."""

    def looks(row: DiagramRow) -> set[object]:
        return {
            (arrow.sender, arrow.label, arrow.remark, arrow.ending, arrow.origin)
            for arrow in row.arrows
        }

    def length(arrow: Arrow) -> int:
        return abs(lane_of(arrow.sender, order) - lane_of(arrow.receiver, order))

    joined = []
    for _, group in groupby(rows, looks):
        equal = list(group)
        # A line has the label of its last arrow, which must fit before the first head.
        arrows = sorted((arrow for row in equal for arrow in row.arrows), key=length, reverse=True)
        joined.append(equal[-1]._replace(marks=tuple(arrows)))
    return joined
