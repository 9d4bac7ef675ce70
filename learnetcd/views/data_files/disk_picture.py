"""The disk picture of a real member: one step for each entry, and one for each damaged place.

log index     41      42      43      44
     term  [    term 2    ][    term 3    ]
  entries  [ put ] [ put ] [no-op] [ +c  ]
committed  ========================|
       db  [ applied up to 42 ]

Each step shows an *item*, which is a plain integer so that a long log fits in a compact array.
Items 0, 1, 2 ... are the positions of entries. Items -1, -2 ... are the WAL's first, second ...
damage.
"""

from array import array
from bisect import bisect_left
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import groupby
from typing import NamedTuple

from learnetcd.etcd.etcdctl.v3.commands.cluster import format_size
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.view_model.model.board import Board, BoardRow, ColumnBand, Line, Text, Tile
from learnetcd.views.data_files.contents import DataFiles
from learnetcd.views.data_files.entries import (
    Description,
    decode_request,
    describe_entry,
    requested_writes,
)
from learnetcd.views.data_files.findings import Damage
from learnetcd.views.data_files.redaction import Redaction
from learnetcd.views.data_files.report import describe_vote, format_key
from learnetcd.views.data_files.store_picture import end_sentence, value_lines
from learnetcd.views.data_files.wal_index import WalIndex


class _Extent(NamedTuple):
    """A row that covers the log up to an index."""

    name: str
    group: str
    last_index: int


class DiskPicture:
    """The WAL, and how far the snapshot and the database reach into it."""

    name = "disk"
    unit = "log index"

    def __init__(self, files: DataFiles, redaction: Redaction) -> None:
        self._files = files
        self._wal = files.wal
        self._redaction = redaction
        self.steps = _list_items(files.wal)
        """The item of each step."""

    # --- finding steps ----------------------------------------------------------------------------

    def first_damaged_step(self) -> int:
        """The step that shows the WAL's first damage."""
        return self.steps.index(_damage_item(0))

    def number_of(self, item: int) -> int:
        """The log index of an item of `steps`. Damage has that of the first entry that it hides."""
        if _is_entry(item):
            return self._wal.indexes[item]
        position, _ = self._wal.damage[_damage_ordinal(item)]
        entries_before = min(position, len(self._wal))  # the log may have been truncated since
        if entries_before == 0:
            return 0  # the index is unknown, but this keeps the steps in order
        return self._wal.indexes[entries_before - 1] + 1

    def landmarks(self) -> list[int]:
        """The steps that have a new term, a membership change, a snapshot or damage."""
        wal = self._wal
        indexes = [wal.indexes[term.positions[0]] for term in wal.list_terms() if term.positions]
        indexes += [entry.index for entry in wal.membership_changes]
        indexes += [marker.index for marker in wal.markers]
        indexes += [self.number_of(_damage_item(ordinal)) for ordinal in range(len(wal.damage))]
        steps = {bisect_left(self.steps, index, key=self.number_of) for index in indexes}
        return sorted(step for step in steps if step < len(self.steps))

    # --- describing -------------------------------------------------------------------------------

    def caption(self, item: int) -> str:
        """One sentence about an item."""
        if not _is_entry(item):
            return str(self._damage(item))
        index = self._wal.indexes[item]
        term = self._wal.terms[item]
        return end_sentence(f"Entry {index:,} (term {term:,}): {self._describe(item).text}")

    def note(self, item: int) -> str:
        """What else the files say about an item."""
        if not _is_entry(item):
            return f"What to do: {self._damage(item).advice}"
        return " ".join(self._entry_notes(item))

    def details(self, item: int) -> Iterator[str]:
        """An item's location, and the values that it asks to write."""
        if not _is_entry(item):
            return
        entry = self._wal.entry(item)
        if entry is None:
            return  # a running etcd has deleted its file
        path, offset = self._wal.location(item)
        size = format_size(len(entry.data or b""))
        yield f"{size} at byte {offset:,} of {path.name}"
        for key, value in requested_writes(decode_request(entry)):
            if value is not None:
                yield ""
                yield format_key(self._redaction.key(key))
                yield from value_lines(self._redaction.value(key, value))

    def _entry_notes(self, position: int) -> Iterator[str]:
        wal = self._wal
        index = wal.indexes[position]
        term = wal.terms[position]
        if position > 0 and wal.terms[position - 1] != term:
            vote = describe_vote(self._files, wal.votes.get(term, NO_MEMBER))
            yield f"This is the log's first entry of term {term:,}; this member {vote}."
        if position > 0 and wal.indexes[position - 1] != index - 1:
            yield f"The entries after {wal.indexes[position - 1]:,} are not in these files."
        if any(overwrite.first == index for overwrite in wal.overwrites):
            yield "It replaced an uncommitted entry."
        if any(marker.index == index for marker in wal.markers):
            yield "The WAL records a snapshot at this index."
        if index > self._files.known_commit_index:
            yield "These files do not say whether it was committed."

    def _describe(self, position: int) -> Description:
        return describe_entry(self._wal.entry(position), self._files.name_of, self._redaction)

    def _damage(self, item: int) -> Damage:
        _, damage = self._wal.damage[_damage_ordinal(item)]
        return damage

    # --- drawing ----------------------------------------------------------------------------------

    def board(self, items: Sequence[int], selected: int) -> Board:
        """Draw some consecutive steps, with a frame around one column."""
        rows = [BoardRow("term", "term", group="WAL"), BoardRow("entries", "entries", group="WAL")]
        tiles = [self._entry_tile(column, item) for column, item in enumerate(items)]
        tiles += self._term_tiles(items)
        for name, group, last_index in self._extents():
            text = f"up to {last_index:,}"
            if columns := self._columns_up_to(last_index, items):
                rows.append(BoardRow(name, name, group=group))
                tiles.append(Tile(f"{name} tile", name, first=0, last=columns[-1], text=text))
            else:  # it covers none of these steps
                rows.append(BoardRow(name, name, group=group, notes=(Text(text, "muted"),)))
        return Board(
            axis=self.unit,
            columns=tuple(self._column_label(item) for item in items),
            rows=tuple(rows),
            tiles=tuple(tiles),
            lines=(Line("log", "entries", first=0, last=len(items) - 1, tone="muted"),),
            bands=(
                ColumnBand("selected", selected, selected, "tinted"),
                ColumnBand("frame", selected, selected, "framed"),
            ),
        )

    def _extents(self) -> Iterator[_Extent]:
        files = self._files
        yield _Extent("committed", group="WAL", last_index=files.known_commit_index)
        if files.snapshots:
            yield _Extent("snapshot", group="snap", last_index=files.snapshots[0].index)
        if files.database and files.database.has_header:
            yield _Extent("db", group="snap", last_index=files.applied_index)

    def _columns_up_to(self, index: int, items: Sequence[int]) -> list[int]:
        indexes = self._wal.indexes
        return [
            column
            for column, item in enumerate(items)
            if _is_entry(item) and indexes[item] <= index
        ]

    def _column_label(self, item: int) -> str:
        return str(self._wal.indexes[item]) if _is_entry(item) else "?"

    def _term_tiles(self, items: Sequence[int]) -> Iterator[Tile]:
        """One tile for each run of entries with the same term. Damage leaves a gap."""
        first = 0
        for term, run in groupby(items, self._term):
            last = first + len(list(run)) - 1
            if term is not None:
                yield Tile(f"term {first}", "term", first, last, f"term {term}", "plain")
            first = last + 1

    def _term(self, item: int) -> int | None:
        return self._wal.terms[item] if _is_entry(item) else None

    def _entry_tile(self, column: int, item: int) -> Tile:
        """The tile in the entries row: dashed for damage, and filled for a committed entry."""
        tile = partial(Tile, f"entry {item}", "entries", column, column)
        if not _is_entry(item):
            kind = self._damage(item).kind
            label = "corrupt" if kind == "corruption" else kind.split()[0]  # one short word
            return tile(label, "bad", "dashed")
        label = self._describe(item).label
        if self._wal.indexes[item] > self._files.known_commit_index:
            return tile(label, "active")
        return tile(label, "good", "filled")


# --- items ----------------------------------------------------------------------------------------


def _list_items(wal: WalIndex) -> Sequence[int]:
    """The items of all entries, and among them those of the damage, each where it was found."""
    items = array("q", range(len(wal)))
    # Insert from the end, so that the earlier positions stay valid.
    for ordinal in reversed(range(len(wal.damage))):
        position, _ = wal.damage[ordinal]
        items.insert(position, _damage_item(ordinal))
    return items


def _is_entry(item: int) -> bool:
    """Whether an item stands for an entry, as opposed to damage."""
    return item >= 0


def _damage_item(ordinal: int) -> int:
    """The item that stands for `wal.damage[ordinal]`."""
    return -1 - ordinal


def _damage_ordinal(item: int) -> int:
    """The inverse of `_damage_item`."""
    return -1 - item
