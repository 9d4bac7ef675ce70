"""The disk picture of a real member: one step for each entry, and one for each damaged place.

log index     41      42      43      44
     term  [    term 2    ][    term 3    ]
  entries  [ put ] [ put ] [no-op] [ +c  ]
committed  ========================|
       db  [ applied up to 42 ]

Each step shows an *item*, which is a plain integer so that a long log fits in a compact array.
Items 0, 1, 2 ... are the positions of entries. Items -1, -2 ... are the WAL's first, second ...
damage, whose place in `wal.damage` is therefore `~item`.
"""

from __future__ import annotations

from array import array
from bisect import bisect_left
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import groupby

from learnetcd.ctl.v3.commands.cluster import format_size
from learnetcd.data_files.contents import DataFiles
from learnetcd.data_files.entries import (
    Description,
    decode_request,
    describe_entry,
    requested_writes,
)
from learnetcd.data_files.findings import Damage
from learnetcd.data_files.redaction import Redaction
from learnetcd.data_files.report import describe_vote, format_key
from learnetcd.data_files.store_picture import end_sentence, value_lines
from learnetcd.stage.board import Board, ColumnBand, Line, Row, Text, Tile
from learnetcd.text import shorten

LABEL_WIDTH = 10


class DiskPicture:
    """The WAL, and how far the snapshot and the database reach into it."""

    name = "disk"
    unit = "log index"

    def __init__(self, files: DataFiles, redaction: Redaction) -> None:
        self._files = files
        self._wal = files.wal
        self._redaction = redaction
        steps = array("q", range(len(self._wal)))
        # Insert from the end, so that the earlier positions stay valid.
        for number, (position, _) in reversed(list(enumerate(self._wal.damage))):
            steps.insert(position, ~number)
        self.steps: Sequence[int] = steps
        """The item of each step."""

    def first_damaged_step(self) -> int:
        """The step of the first item in the WAL's damage."""
        return self.steps.index(~0)

    def number_of(self, item: int) -> int:
        """The log index of an item of `steps`. Damage has that of the first entry that it hides."""
        if _is_entry(item):
            return self._wal.indexes[item]
        position, _ = self._wal.damage[~item]
        position = min(position, len(self._wal))
        return self._wal.indexes[position - 1] + 1 if position else 0

    def landmarks(self) -> list[int]:
        """The steps that have a new term, a membership change, a snapshot or damage."""
        wal = self._wal
        indexes = [wal.indexes[term.positions[0]] for term in wal.list_terms() if term.positions]
        indexes += [entry.index for entry in wal.membership_changes]
        indexes += [marker.index for marker in wal.markers]
        indexes += [self.number_of(~number) for number in range(len(wal.damage))]
        steps = {bisect_left(self.steps, index, key=self.number_of) for index in indexes}
        return sorted(step for step in steps if step < len(self.steps))

    def caption(self, item: int) -> str:
        """One sentence about an item."""
        if not _is_entry(item):
            return str(self._damage(item))
        index = self._wal.indexes[item]
        term = self._wal.terms[item]
        return end_sentence(f"Entry {index:,} (term {term:,}): {self._describe(item).text}")

    def note(self, item: int) -> str:
        """What else the files say about an item."""
        wal = self._wal
        if not _is_entry(item):
            return f"What to do: {self._damage(item).advice}"
        index = wal.indexes[item]
        term = wal.terms[item]
        notes = []
        if item > 0 and wal.terms[item - 1] != term:
            vote = describe_vote(self._files, wal.votes.get(term, 0))
            notes.append(f"This is the log's first entry of term {term:,}; this member {vote}.")
        if item > 0 and wal.indexes[item - 1] != index - 1:
            notes.append(f"The entries after {wal.indexes[item - 1]:,} are not in these files.")
        if any(overwrite.first == index for overwrite in wal.overwrites):
            notes.append("It replaced an uncommitted entry.")
        if any(marker.index == index for marker in wal.markers):
            notes.append("The WAL records a snapshot at this index.")
        if index > self._files.known_commit_index:
            notes.append("These files do not say whether it was committed.")
        return " ".join(notes)

    def details(self, item: int) -> Iterator[str]:
        """An item's location, and the values that it asks to write."""
        if _is_entry(item) and (entry := self._wal.entry(item)):
            path, offset = self._wal.location(item)
            size = format_size(len(entry.data or b""))
            yield f"{size} at byte {offset:,} of {path.name}"
            for key, value in requested_writes(decode_request(entry)):
                if value is not None:
                    yield ""
                    yield format_key(self._redaction.key(key))
                    yield from value_lines(self._redaction.value(key, value))

    def board(self, items: Sequence[int], selected: int) -> Board:
        """Draw some consecutive steps, with a frame around one column."""
        rows = [Row("term", "term", group="WAL"), Row("entries", "entries", group="WAL")]
        tiles = [self._entry_tile(column, item) for column, item in enumerate(items)]
        tiles += self._term_tiles(items)
        for name, group, index in self._extents():
            text = f"up to {index:,}"
            if columns := self._columns_up_to(index, items):
                rows.append(Row(name, name, group=group))
                tiles.append(Tile(f"{name} tile", name, 0, columns[-1], text))
            else:
                rows.append(Row(name, name, group=group, notes=(Text(text, "muted"),)))
        return Board(
            self.unit,
            tuple(self._column_label(item) for item in items),
            tuple(rows),
            tuple(tiles),
            (Line("log", "entries", 0, len(items) - 1, "muted"),),
            bands=(
                ColumnBand("selected", selected, selected, "tinted"),
                ColumnBand("frame", selected, selected, "framed"),
            ),
        )

    def _extents(self) -> Iterator[tuple[str, str, int]]:
        """The name, group and last index of each row that covers a prefix of the log."""
        files = self._files
        yield "committed", "WAL", files.known_commit_index
        if files.snapshots:
            yield "snapshot", "snap", files.snapshots[0].index
        if files.database and files.database.has_header:
            yield "db", "snap", files.applied_index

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
        first = 0
        for term, group in groupby(items, self._term):
            last = first + len(list(group)) - 1
            if term is not None:
                yield Tile(f"term {first}", "term", first, last, f"term {term}", "plain")
            first = last + 1

    def _term(self, item: int) -> int | None:
        return self._wal.terms[item] if _is_entry(item) else None

    def _damage(self, item: int) -> Damage:
        _, damage = self._wal.damage[~item]
        return damage

    def _describe(self, item: int) -> Description:
        return describe_entry(self._wal.entry(item), self._files.name_of, self._redaction)

    def _entry_tile(self, column: int, item: int) -> Tile:
        tile = partial(Tile, f"entry {item}", "entries", column, column)
        if not _is_entry(item):
            kind = self._damage(item).kind
            label = "corrupt" if kind == "corruption" else kind.split()[0]
            return tile(label, "bad", "dashed")
        label = shorten(self._describe(item).label, LABEL_WIDTH)
        if self._wal.indexes[item] > self._files.known_commit_index:
            return tile(label, "active")
        return tile(label, "good", "filled")


def _is_entry(item: int) -> bool:
    """Whether an item stands for an entry, as opposed to damage."""
    return item >= 0
