"""The log grid: the logs as the Raft paper draws them, on the whole stage.

          1   2   3   4
    S1   [1] [1] [4]         leader, term 4         A cell's number and color are its term.
         ━━━━━━━                                    Committed entries are underlined,
    S2   [1] [1] [2]         follower, term 4       and marks go on that line,
         ━━━  ●   ▲          ← x=1                  so that nothing covers a number.

`pictures/logs.py` computes it from a frame. Like a board, it contains all of its words, so a
renderer knows nothing about Raft.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from learnetcd.view_model.model.board import Tone
from learnetcd.view_model.model.kinds import MemberRole

UNDERLINE = "━"
"""The underline's symbol in a legend."""


@dataclass(frozen=True, slots=True)
class LogCell:
    """One index of one log."""

    index: int
    term: int = 0
    """0 if the log has no entry here."""
    text: str = ""
    """The entry's command, which is drawn if there is room."""
    state: Literal["empty", "snapshot", "memory", "disk"] = "empty"
    is_underlined: bool = False
    marks: str = ""
    """Symbols to draw below it, which the legend explains."""
    is_outlined: bool = False


@dataclass(frozen=True, slots=True)
class LogRow:
    """One member's log, with a cell for each of the grid's indexes, and two lines beside it."""

    member: int
    name: str
    role: MemberRole
    cells: tuple[LogCell, ...]
    status: str = ""
    tone: Tone = "plain"
    """The tone of the status."""
    note: str = ""


@dataclass(frozen=True, slots=True)
class LogGrid:
    """All logs at one step."""

    rows: tuple[LogRow, ...]
    indexes: tuple[int, ...]
    """The most telling first, since a narrow view has to leave some out."""
    legend: tuple[tuple[str, str], ...]
    """Each symbol in the grid, with its meaning."""
    summary: str = ""
    """A line below the rows: what a leader counts, and what the client sees."""
    is_table: bool = False
    """Whether it shows a user's table, rather than the state of a run."""

    @property
    def labels(self) -> set[str]:
        """The commands and the notes, which must not look alike when cut."""
        commands = {cell.text for row in self.rows for cell in row.cells}
        return commands | {row.note for row in self.rows}

    def columns(self, count: int) -> list[int]:
        """The indexes to draw, if there is room for `count`."""
        return sorted(self.indexes[: max(1, count)])


def rank_indexes(rows: Sequence[LogRow]) -> tuple[int, ...]:
    """Order the indexes by how much they tell: marks, then changes along a log, then the latest."""
    columns = {cells[0].index: cells for cells in zip(*(row.cells for row in rows), strict=True)}

    def pattern(index: int) -> list[tuple[int, bool]]:
        return [(cell.term, cell.is_underlined) for cell in columns.get(index, ())]

    def rank(index: int) -> tuple[bool, bool, int]:
        is_marked = any(cell.is_outlined for cell in columns[index])
        is_repeat = pattern(index - 1) == pattern(index) == pattern(index + 1)
        has_marks = any(cell.marks for cell in columns[index])
        return is_marked, has_marks or not is_repeat, index

    return tuple(sorted(columns, key=rank, reverse=True))


def legend_for(rows: Sequence[LogRow], meanings: dict[str, str]) -> tuple[tuple[str, str], ...]:
    """Those of some symbols and their meanings that the rows use."""
    cells = [cell for row in rows for cell in row.cells]
    used = {mark for cell in cells for mark in cell.marks}
    if any(cell.is_underlined for cell in cells):
        used.add(UNDERLINE)
    return tuple((symbol, meaning) for symbol, meaning in meanings.items() if symbol in used)
