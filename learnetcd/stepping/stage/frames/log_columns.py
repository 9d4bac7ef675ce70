"""The columns of the logs beside the cluster: which indexes are shown, and how wide each is.

            1   2   3   4   5   6   7
     S1 ★  [ snapshot ][1✓][ t2 ✓ ][ /config/db/host=db2 ]
     S2    [   term 1 ✓   ][1✗]

The caption's entry is wide. The others shrink to their term and state, the oldest first, and are
left out only after that. Narrow committed entries of one term are drawn as one *stretch*.
The unit of width is the view's own. `widgets/stage/log_columns.js` has the same rules for the
browser, which measures its own text.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from learnetcd.stepping.stage.model import Frame, Member, Tile


def known_indexes(frame: Frame) -> list[int]:
    """The indexes for which a frame says what each log has."""
    indexes = {tile.index for member in frame.members for tile in member.log}
    return sorted(indexes.union(range(max(1, frame.first_index), frame.last_index + 1)))


def wide_index(frame: Frame, subjects: Collection[str], subject_index: int = 0) -> int:
    """The index of the beat's subject, or else of an entry that stands out, or else the last.

    Of several overwritten entries it is the first, which the diagram names too.
    """
    named = [
        tile
        for member in frame.members
        for tile in member.log
        if f"entry-{member.id}-{tile.index}" in subjects
    ]
    if overwritten := [tile.index for tile in named if tile.was]:
        return min(overwritten)
    if subject_index in known_indexes(frame):
        return subject_index
    return max((tile.index for tile in named), default=frame.last_index)


def fit_columns(
    frame: Frame, wanted: Mapping[int, int], subject: int, room: int, narrow: int, readable: int
) -> dict[int, int]:
    """The width of each index to show, in order.

    `wanted` has the width in which each index shows its text. The subject gives up some of that
    for more columns, but keeps the width `readable`, or half of the room.
    """
    if not wanted:
        return {}
    least = min(wanted[subject], readable, room // 2)
    difference = frame.diverges_at or min(member.last_index for member in frame.members) + 1
    ranked = [difference, frame.last_index, difference - 1, *sorted(wanted, reverse=True)]
    others = [index for index in dict.fromkeys(ranked) if index in wanted and index != subject]
    others = others[: max(1, (room - least) // narrow)]
    widths = dict.fromkeys(others, narrow)
    widths[subject] = min(wanted[subject], room - narrow * len(others))
    for index in sorted(others, reverse=True):
        if sum(widths.values()) - narrow + wanted[index] > room:
            break
        widths[index] = wanted[index]
    return dict(sorted(widths.items()))


def committed_stretches(
    member: Member, narrow: Collection[int], subjects: Collection[str]
) -> list[list[Tile]]:
    """The committed entries at the `narrow` indexes, by term, except for any that stand out."""
    stretches: list[list[Tile]] = []
    successor = None
    for tile in member.log:
        stands_out = tile.conflicts or f"entry-{member.id}-{tile.index}" in subjects
        if stands_out or tile.state != "committed" or tile.index not in narrow:
            continue
        if (tile.index, tile.term) != successor:
            stretches.append([])
        stretches[-1].append(tile)
        successor = (tile.index + 1, tile.term)
    return stretches


def index_label(frame: Frame, index: int, indexes: Collection[int]) -> str:
    """A column's heading: `…3` if earlier ones are left out, and none inside every snapshot."""
    if index == min(indexes):
        return f"…{index}" if index > 1 else str(index)
    pair = [index, index + 1]
    is_inside = all(compacted_indexes(member, pair) == pair for member in frame.members)
    return "" if is_inside else str(index)


def compacted_indexes(member: Member, indexes: Collection[int]) -> list[int]:
    """The indexes at which a member has only its snapshot."""
    kept = {tile.index for tile in member.log}
    return [index for index in indexes if index <= member.snapshot_index and index not in kept]
