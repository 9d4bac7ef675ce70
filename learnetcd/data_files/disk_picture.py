"""The disk picture of a real member: one step for each entry, and one for each damaged place.

log index     41      42      43      44
     term  [    term 2    ][    term 3    ]
  entries  [ put ] [ put ] [no-op] [ +c  ]
committed  ========================|
       db  [ applied up to 42 ]
"""

from __future__ import annotations

from array import array
from bisect import bisect_left
from collections.abc import Iterator, Sequence
from itertools import groupby

from learnetcd.ctl.v3.commands.cluster import format_size
from learnetcd.data_files.contents import DataFiles
from learnetcd.data_files.entries import (
    Description,
    decode_request,
    describe_entry,
    requested_writes,
)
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
        self._files, self._wal, self._redaction = files, files.wal, redaction
        self.steps: Sequence[int]
        """The position of an entry or, if negative, `~number` of an item in the WAL's damage."""
        self.steps = steps = array("q", range(len(self._wal)))
        for number, (position, _) in reversed(list(enumerate(self._wal.damage))):
            steps.insert(position, ~number)

    def number_of(self, item: int) -> int:
        """The log index of an item of `steps`. Damage has that of the first entry that it hides."""
        if item >= 0:
            return self._wal.indexes[item]
        position = min(self._wal.damage[~item][0], len(self._wal))
        return self._wal.indexes[position - 1] + 1 if position else 0

    def landmarks(self) -> list[int]:
        """The steps at which a term starts, the members change, or a snapshot or damage is."""
        wal = self._wal
        indexes = [wal.indexes[term.positions[0]] for term in wal.list_terms() if term.positions]
        indexes += [entry.index for entry in wal.membership_changes]
        indexes += [marker.index for marker in wal.markers]
        indexes += [self.number_of(~number) for number in range(len(wal.damage))]
        steps = {bisect_left(self.steps, index, key=self.number_of) for index in indexes}
        return sorted(step for step in steps if step < len(self.steps))

    def caption(self, item: int) -> str:
        """One sentence about an item."""
        if item < 0:
            return str(self._wal.damage[~item][1])
        index, term = self._wal.indexes[item], self._wal.terms[item]
        return end_sentence(f"Entry {index:,} (term {term:,}): {self._describe(item).text}")

    def note(self, item: int) -> str:
        """What else the files say about an item."""
        wal = self._wal
        if item < 0:
            return f"What to do: {wal.damage[~item][1].advice}"
        index, term, notes = wal.indexes[item], wal.terms[item], []
        if item and wal.terms[item - 1] != term:
            vote = describe_vote(self._files, wal.votes.get(term, 0))
            notes.append(f"This is the log's first entry of term {term:,}; this member {vote}.")
        if item and wal.indexes[item - 1] != index - 1:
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
        if item >= 0 and (entry := self._wal.entry(item)):
            path, offset = self._wal.location(item)
            yield f"{format_size(len(entry.data or b''))} at byte {offset:,} of {path.name}"
            for key, value in requested_writes(decode_request(entry)):
                if value is not None:
                    yield from ("", format_key(self._redaction.key(key)))
                    yield from value_lines(self._redaction.value(key, value))

    def board(self, items: Sequence[int], selected: int) -> Board:
        """Draw some consecutive steps, with a frame around one column."""
        files, wal = self._files, self._wal
        rows = [Row("term", "term", group="WAL"), Row("entries", "entries", group="WAL")]
        tiles = [self._entry_tile(column, item) for column, item in enumerate(items)]
        terms = [wal.terms[item] if item >= 0 else None for item in items]
        for term, group in groupby(range(len(items)), terms.__getitem__):
            if term is not None:
                first, last = (columns := list(group))[0], columns[-1]
                tiles.append(Tile(f"term {first}", "term", first, last, f"term {term}", "plain"))

        def last_column(index: int) -> int:
            covered = (
                n for n, item in enumerate(items) if item >= 0 and wal.indexes[item] <= index
            )
            return max(covered, default=-1)

        def add_row(name: str, group: str, index: int) -> None:
            text, last = f"up to {index:,}", last_column(index)
            notes = (Text(text, "muted"),) if last < 0 else ()
            rows.append(Row(name, name, group=group, notes=notes))
            if last >= 0:
                tiles.append(Tile(f"{name} tile", name, 0, last, text))

        add_row("committed", "WAL", files.known_commit_index)
        if files.snapshots:
            add_row("snapshot", "snap", files.snapshots[0].index)
        if files.database and files.database.has_header:
            add_row("db", "snap", files.applied_index)
        return Board(
            self.unit,
            tuple(str(wal.indexes[item]) if item >= 0 else "?" for item in items),
            tuple(rows),
            tuple(tiles),
            (Line("log", "entries", 0, len(items) - 1, "muted"),),
            bands=(
                ColumnBand("selected", selected, selected, "tinted"),
                ColumnBand("frame", selected, selected, "framed"),
            ),
        )

    def _describe(self, item: int) -> Description:
        return describe_entry(self._wal.entry(item), self._files.name_of, self._redaction)

    def _entry_tile(self, column: int, item: int) -> Tile:
        place = f"entry {item}", "entries", column, column
        if item < 0:
            kind = self._wal.damage[~item][1].kind
            return Tile(*place, kind.split()[0].removesuffix("ion"), "bad", "dashed")
        label = shorten(self._describe(item).label, LABEL_WIDTH)
        if self._wal.indexes[item] > self._files.known_commit_index:
            return Tile(*place, label, "active")
        return Tile(*place, label, "good", "filled")
