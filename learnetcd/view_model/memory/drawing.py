"""What all rows of Memory share: the heads of rows, and the tile of an entry.

drawing = MemoryDrawing(facts)
drawing.parts.append(drawing.entry_tile("WAL", entry))
"""

from collections.abc import Iterable
from dataclasses import replace

from learnetcd.util.text import count, member_name
from learnetcd.view_model.facts.boards import TILE_LENGTH, format_contents
from learnetcd.view_model.labels import Label
from learnetcd.view_model.memory.facts import MemoryFacts, Record
from learnetcd.view_model.model.board import (
    COMMITTED_MARK,
    BoardRow,
    FaultText,
    Part,
    Text,
    Tile,
    Tone,
)

CHARACTERS_PER_COLUMN = 7

ERASED = FaultText("erased", "bad")


class MemoryDrawing:
    """Collects the parts of one board. Its columns are the log indexes `first` to `last`."""

    def __init__(self, facts: MemoryFacts) -> None:
        self.facts = facts
        self.name = member_name(facts.id)
        self.first = facts.columns[0]
        self.last = facts.columns[-1]
        self.running = facts.memory if facts.role else None
        """The member's memory, unless it is down."""
        self.shows_recovery = facts.has_restarted or bool(facts.moves)
        self.parts: list[Part] = []

    def add_memory_row(self, name: str, note: Text | None, tiles: Iterable[Tile] = ()) -> None:
        """Add the head of a row in memory. Its note is about `tiles`, or the last entry."""
        state = f"{self.facts.role}, term {self.facts.term}" if self.running else "crashed"
        last = self.running.last_index if self.running and note else 0
        evidence = (f"{name} prefix", f"{name} {last}", *(tile.id for tile in tiles))
        self._add_row(name, f"{self.name}'s memory ({state})", note, evidence)

    def add_disk_row(self, name: str, note: Text | None, evidence: tuple[str, ...] = ()) -> None:
        """Add the head of a row on disk."""
        group = f"{self.name}'s disk"
        if fault := self.facts.disk.fault:
            group += f" ({fault})"
        self._add_row(name, group, note, evidence)

    def _add_row(self, name: str, group: str, note: Text | None, evidence: tuple[str, ...]) -> None:
        notes = (note,) if note else ()
        self.parts.append(
            BoardRow(name, name, group=group, notes=notes, evidence=evidence, member=self.facts.id)
        )

    def is_cached(self, entry: Record) -> bool:
        """Whether a record is drawn in the write cache. Part of a torn one has reached the disk."""
        disk = self.facts.disk
        if not self.facts.is_lecture:
            return False
        if entry in disk.lost:
            is_torn = entry == disk.lost[0] and disk.is_torn
            return entry.number > disk.reported_before_crash and not is_torn
        return entry.number > disk.reported_index

    def has_second_file(self) -> bool:
        """Whether the disk has a row for a snapshot or a database."""
        disk = self.facts.disk
        return bool(disk.snapshot.last_index) or disk.has_database or disk.expects_snapshot

    def queue_note(self) -> Text | None:
        """The committed entries that wait for the store, if any."""
        if self.running is None or self.facts.moves or not (length := self.running.queue_length):
            return None
        return Text(f"apply queue: {count(length, 'entry', 'entries')}", "active")

    def entry_tile(self, row: str, entry: Record) -> Tile:
        """An entry, in the color of what the row's member knows about its commit."""
        column = entry.number - self.first
        tone: Tone = "good" if entry.is_committed else "active"
        if row == "WAL" and self.facts.is_lecture:
            tone = "plain"
        id_ = f"{row} {entry.number}"
        return Tile(id_, row, column, column, entry.text, tone, "filled", entry.was)

    def with_mark(self, tile: Tile) -> Tile:
        """In a recovery, a committed entry also has a ✓."""
        has_marks = self.shows_recovery or (self.facts.is_missing_entries and tile.row == "peer")
        if has_marks and tile.tone == "good":
            return replace(tile, text=Label(tile.text, COMMITTED_MARK))
        return tile

    def prefix_tile(self, row: str, index: int, *words: str) -> Tile:
        """A tile that represents all entries up to an index, with as many words as fit."""
        width = CHARACTERS_PER_COLUMN * (index - self.first + 1)
        text = format_contents(words, max(TILE_LENGTH, width))
        last_column = max(0, min(index, self.last) - self.first)
        return Tile(f"{row} prefix", row, 0, last_column, text)


def as_gone(tile: Tile) -> Tile:
    """A tile of something that is no longer stored."""
    return replace(tile, tone="muted", style="dashed")
