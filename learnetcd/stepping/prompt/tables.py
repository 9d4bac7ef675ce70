"""etcdctl's tables on a narrow screen. This changes only what is shown, never what is piped."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from learnetcd.stepping.prompt.shell.streams import PromptLine

USUAL_WIDTH = 78
BORDER = re.compile(r"(\+-+)+\+")
GAP = 2
ESSENTIAL = ("ENDPOINT", "IS LEADER", "ID", "HEALTH", "ERRORS")
"""The columns that are shown even if they do not fit, unless they are empty."""
PREFERRED = (
    *ESSENTIAL,
    "RAFT TERM",
    "RAFT INDEX",
    "DB SIZE",
    "NAME",
    "CLIENT ADDRS",
    "IS LEARNER",
    "STATUS",
    "IN USE",
)
"""The columns that matter most, in that order."""
SIZES = ("DB SIZE", "IN USE", "QUOTA")


class Column(NamedTuple):
    """One column of a table."""

    title: str
    cells: list[str]

    @property
    def width(self) -> int:
        """Its width, with the gap after it."""
        return max(map(len, [self.title, *self.cells])) + GAP

    @property
    def repeats_alarm(self) -> bool:
        """Whether every row has the same NOSPACE alarm, which would leave no room for its cause."""
        return len(set(self.cells)) == 1 and "alarm:NOSPACE" in self.cells[0]


def fit_tables(lines: Sequence[PromptLine], width: int = USUAL_WIDTH) -> list[PromptLine]:
    """Redraw each table that is too wide without borders, and with the columns that fit."""
    fitted: list[PromptLine] = []
    index = 0
    while index < len(lines):
        if len(lines[index].text) > width and (table := _table_at(lines, index)):
            fitted += _narrow(table, width)
            index += len(table)
        else:
            fitted.append(lines[index])
            index += 1
    return fitted


def _table_at(lines: Sequence[PromptLine], start: int) -> Sequence[PromptLine]:
    """The table that starts here, if any: a border, a header, a border, rows and a border."""
    border = lines[start].text
    if not BORDER.fullmatch(border):
        return []
    end = start + 3  # the first row
    while end < len(lines) and lines[end].text.startswith("| "):
        end += 1
    if end < len(lines) and lines[start + 2].text == lines[end].text == border:
        return lines[start : end + 1]
    return []


def _narrow(table: Sequence[PromptLine], width: int) -> list[PromptLine]:
    border, header, _, *rows, _ = table
    columns = []
    for dashes in re.finditer("-+", border.text):
        span = slice(*dashes.span())
        columns.append(Column(header.text[span].strip(), [row.text[span].strip() for row in rows]))
    alarms = [column for column in columns if column.repeats_alarm]
    others = [column for column in columns if not column.repeats_alarm]
    shown = _choose(others, width, prefers_sizes=bool(alarms))

    titles = "".join(column.title.ljust(column.width) for column in shown)
    lines = [header._replace(text=titles.rstrip())]
    for number, row in enumerate(rows):
        cells = "".join(column.cells[number].ljust(column.width) for column in shown)
        lines.append(row._replace(text=cells.rstrip()))
    for alarm in alarms:
        lines.append(header._replace(text=f"{alarm.title} (every row): {alarm.cells[0]}"))
    if len(shown) < len(others):
        note = f"{len(shown)} of {len(columns)} columns fit here. `-w json` shows everything."
        lines.append(PromptLine("hint", note))
    return lines


def _choose(columns: list[Column], width: int, *, prefers_sizes: bool) -> list[Column]:
    """The most important columns that fit, in their original order."""
    ranks = {title: rank for rank, title in enumerate(PREFERRED)}
    if prefers_sizes:
        ranks |= dict.fromkeys(SIZES, ranks["ERRORS"])

    def priority(column: Column) -> tuple[bool, int]:
        is_empty = not any(column.cells)
        return is_empty, ranks.get(column.title, len(PREFERRED))

    room = width + GAP  # the last column needs no gap
    chosen = []
    for column in sorted(columns, key=priority):
        if column.width <= room or (column.title in ESSENTIAL and any(column.cells)):
            chosen.append(column)
            room -= column.width
    return [column for column in columns if column in chosen]
