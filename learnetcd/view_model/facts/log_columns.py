"""The columns of the logs beside the cluster: which indexes are shown, and how wide each is.

            1–4       5        6     7     8–10      11
     S1 ★  [… ✓][ host=db2 ✓][t2✓][t2✓][ … ✓ ][ port=80 ]
     S2    [… ✓][ host=db1 ✗][t1✗][t1✗]

An entry is readable, or it is in a *fold*: one narrow column for a range of indexes. Only a
conflict without room for its text has tiles with just a term. Every index is in some column.
The unit of width is the view's own. `widgets/player/log_columns.js` has the same rules for the
browser, which measures its own text.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Literal, NamedTuple

from learnetcd.view_model.model import Frame, Member, Tile


class Column(NamedTuple):
    """One index, or the range of indexes in a fold."""

    first: int
    last: int
    width: int
    kind: Literal["text", "term", "fold"] = "text"
    has_tag: bool = True
    """In the terminal, whether a cell with text has room for its term."""

    @property
    def heading(self) -> str:
        """`7`, or `1–9`."""
        return str(self.first) if self.first == self.last else f"{self.first}–{self.last}"


class Widths(NamedTuple):
    """The widths that a view needs for its columns."""

    whole: Mapping[int, int]
    """For the whole text at each index that has an entry."""
    readable: int
    """For a shortened text."""
    least: int
    """For the shortest text, which only the most important entries get in place of a fold."""
    even: int
    """Shorter texts are padded to this, if there is room."""
    term: int
    snapshot: int
    fold: int
    digit: int
    """A fold grows by this much for each character of a heading that is longer than `1–9`."""


def fit_columns(frame: Frame, named: Sequence[int], widths: Widths, room: int) -> list[Column]:
    """Give the room to what matters most, starting with the caption's `named_indexes`."""
    columns = _fit(frame, named, widths, room, explains_stores=True)
    if frame.follows_requests and count_gaps(columns):
        plain = _fit(frame, named, widths, room, explains_stores=False)
        return min(columns, plain, key=count_gaps)
    return columns


def count_gaps(columns: Sequence[Column]) -> int:
    """How many single entries are folded between two visible ones."""
    return sum(
        middle.kind == "fold" and middle.first == middle.last
        for left, middle, right in zip(columns, columns[1:], columns[2:], strict=False)
        if "fold" not in (left.kind, right.kind)
    )


def compared_indexes(frame: Frame) -> list[int]:
    """During an election, the last index of each running member, which decides its vote."""
    if not any(member.status in ("candidate", "pre-vote") for member in frame.members):
        return []
    return [member.last_index for member in frame.members if member.up]


def _fit(
    frame: Frame, named: Sequence[int], widths: Widths, room: int, *, explains_stores: bool
) -> list[Column]:
    newest = sorted(widths.whole, reverse=True)
    tiles = tiles_by_index(frame)
    conflicts = [index for index in sorted(tiles) if _is_conflict(tiles[index])]
    unsettled = [
        index for index in newest if any(tile.state != "committed" for tile in tiles[index])
    ]
    ends = sorted(member.last_index for member in frame.members if member.last_index)
    difference = frame.diverges_at or min(ends, default=0) + 1
    subject = named[:1] or newest[:1]
    ranked = [*named, difference, *newest]
    snapshot_ends = [_last_compacted(member, frame) for member in frame.members]

    plan = _Plan(frame.last_index, widths, room)
    if not plan.show(newest, widths.readable):
        plan.show(conflicts[:1], widths.term)
        if frame.follows_requests and not conflicts:  # a conflict needs the room more
            counted = [meter.index for meter in frame.meters if meter.kind == "commit"]
            plan.show_each([*named[:2], *compared_indexes(frame), *counted], widths.least)
            committed = max(map(_last_committed, frame.members))
            plan.split_after(committed)
            if explains_stores:
                plan.show([committed], widths.least)
        plan.show(subject, widths.least)
        plan.split_after(difference - 1)
        plan.show([difference], widths.least)
        plan.show(newest[:1], widths.least)
        plan.show_each(conflicts, widths.term)
        plan.show_each(named, widths.least)
        plan.show(conflicts, widths.least)
        plan.show([index for index in newest if index > difference], widths.least)
    for end in snapshot_ends:
        plan.split_after(end)
    plan.widen(ranked, widths.readable)
    plan.show_each([index for index in unsettled if index not in conflicts], widths.readable)
    for end in ends:
        plan.split_after(end)
    plan.widen(subject, room)
    plan.show_each(newest, widths.readable)
    plan.widen(ranked, room)
    plan.pad()
    columns = plan.columns(plan.shown, plan.splits)
    if columns and columns[0].kind == "fold" and columns[0].last <= max(snapshot_ends):
        spare = room - sum(column.width for column in columns[1:])
        columns[0] = columns[0]._replace(width=max(columns[0].width, min(spare, widths.snapshot)))
    return columns


def _last_committed(member: Member) -> int:
    return max(member.commit_index, member.marked_index)


def _is_conflict(tiles: Sequence[Tile]) -> bool:
    return any(tile.conflicts or tile.term != tiles[0].term for tile in tiles)


class _Plan:
    """Starts with everything in one fold, and accepts each change that still fits."""

    def __init__(self, last_index: int, widths: Widths, room: int) -> None:
        self.last_index = last_index
        self.widths = widths
        self.room = room
        self.shown: dict[int, int] = {}
        self.splits: set[int] = set()

    def show(self, indexes: Iterable[int], limit: int) -> bool:
        """Widen all of these indexes up to a limit, or none of them."""
        shown = dict(self.shown)
        for index in indexes:
            if index in self.widths.whole:
                shown[index] = max(shown.get(index, 0), min(limit, self.widths.whole[index]))
        return self._accept(shown, self.splits)

    def show_each(self, indexes: Iterable[int], limit: int) -> None:
        """Widen one index after another, until one does not fit."""
        for index in indexes:
            if not self.show([index], limit):
                break

    def widen(self, indexes: Iterable[int], limit: int) -> None:
        """Give the spare room to those indexes that already have text."""
        for index in indexes:
            if self.shown.get(index, 0) > self.widths.term:
                spare = self._spare(self.shown | {index: 0}, self.splits)
                self.show([index], min(limit, spare))

    def split_after(self, index: int) -> None:
        """End a fold at an index."""
        self._accept(self.shown, self.splits | {index})

    def pad(self) -> None:
        """Give short texts one width."""
        shown = dict(self.shown)
        for index, width in self.shown.items():
            if width > self.widths.term:
                shown[index] = max(width, self.widths.even)
        self._accept(shown, self.splits)

    def columns(self, shown: Mapping[int, int], splits: Collection[int]) -> list[Column]:
        """A column for each index that is shown, and folds between them."""
        edges = {0, self.last_index, *splits, *shown, *(index - 1 for index in shown)}
        columns = []
        for previous, last in pairwise(sorted(edge for edge in edges if edge <= self.last_index)):
            if last in shown:
                has_text = shown[last] > self.widths.term
                columns.append(Column(last, last, shown[last], "text" if has_text else "term"))
            else:
                fold = Column(previous + 1, last, self.widths.fold, "fold")
                extra = self.widths.digit * max(0, len(fold.heading) - len("1–9"))
                columns.append(fold._replace(width=fold.width + extra))
        return columns

    def _spare(self, shown: Mapping[int, int], splits: Collection[int]) -> int:
        return self.room - sum(column.width for column in self.columns(shown, splits))

    def _accept(self, shown: dict[int, int], splits: set[int]) -> bool:
        if self._spare(shown, splits) < 0:
            return False
        self.shown = shown
        self.splits = splits
        return True


def tiles_by_index(frame: Frame) -> dict[int, list[Tile]]:
    """The members' entries at each index that has any."""
    tiles: dict[int, list[Tile]] = {}
    for member in frame.members:
        for tile in member.log:
            tiles.setdefault(tile.index, []).append(tile)
    return tiles


def has_only_terms(tiles: Sequence[Tile], frame: Frame) -> bool:
    """Whether entries come from a table of logs, so that their text only repeats their term."""
    return frame.shows_terms and all(tile.text == f"t{tile.term}" for tile in tiles)


def known_indexes(frame: Frame) -> list[int]:
    """The indexes for which a frame says what each log has."""
    indexes = {tile.index for member in frame.members for tile in member.log}
    return sorted(indexes.union(range(max(1, frame.first_index), frame.last_index + 1)))


def named_indexes(frame: Frame, subjects: Collection[str], subject_index: int = 0) -> list[int]:
    """The indexes of a caption's entries: any overwritten ones, its subject, then the newest."""
    named = [
        tile
        for member in frame.members
        for tile in member.log
        if f"entry-{member.id}-{tile.index}" in subjects
    ]
    indexes = sorted(tile.index for tile in named if tile.was)
    if subject_index in tiles_by_index(frame):
        indexes.append(subject_index)
    indexes += sorted((tile.index for tile in named), reverse=True)
    return list(dict.fromkeys(indexes))


def fold_text(member: Member, fold: Column) -> str:
    """What a member has in a fold: `… ✓` if it is all committed, `1–5` if its log ends inside."""
    if member.last_index < fold.first:
        return ""
    committed = _last_committed(member)
    if member.last_index < fold.last:
        mark = "✓" if member.last_index <= committed else ""
        return fold._replace(last=member.last_index).heading + mark
    if any(tile.conflicts for tile in member.log if tile.index <= fold.last):
        return "… ✗"
    return "… ✓" if fold.last <= committed else "…"


def compacted_columns(member: Member, frame: Frame, columns: Iterable[Column]) -> list[Column]:
    """The first columns, in which a member has only its snapshot."""
    last = _last_compacted(member, frame)
    return [column for column in columns if column.last <= last]


def _last_compacted(member: Member, frame: Frame) -> int:
    indexes = compacted_indexes(member, [*known_indexes(frame), member.snapshot_index])
    return max(
        (index for index in indexes if not member.log or index < member.log[0].index), default=0
    )


def compacted_indexes(member: Member, indexes: Collection[int]) -> list[int]:
    """The indexes at which a member has only its snapshot."""
    kept = {tile.index for tile in member.log}
    return [index for index in indexes if index <= member.snapshot_index and index not in kept]
