"""Holes that only the alignment of a table shows.

S1  1  1  2
S2  1     2        has no entry at index 2
"""

import re

from learnetcd.stepping.simulator.log_tables.notation.rows import Row

LETTER_OR_DIGIT = re.compile(r"[^\W_]")
PART_OF_NAME = re.compile(r"[^\W_]|:")


def insert_holes(rows: list[Row], heading: Row | None) -> None:
    """If the rows are aligned in columns, put a blank into each cell that a row skips."""
    rows = [row for row in rows if row.words]
    _insert_first_cells(rows)
    if not rows or not all(row.spans for row in rows):
        return
    if _follow_their_names(rows):
        if not _find_columns(rows, LETTER_OR_DIGIT):
            return  # as typed, they are not aligned, so a wide gap is only a gap
        heading = None
        _align_first_entries(rows)
    columns = _find_columns([heading, *rows]) if heading else []
    columns = columns or _find_columns(rows)
    if not columns:
        return
    leftmost = min(_column_of(row.spans[0], columns) for row in rows)
    for row in rows:
        words = {
            _column_of(span, columns): word for span, word in zip(row.spans, row.words, strict=True)
        }
        first = min(words)
        before = row.text[columns[leftmost].start : row.spans[0].start]
        if row.name and not before.strip(" ["):  # without a name, it is only indented
            first = leftmost
        row.words = [words.get(column, "-") for column in range(first, max(words) + 1)]


def _follow_their_names(rows: list[Row]) -> bool:
    """Whether the logs start in different columns only because their names differ in length."""
    starts = [row.text[: row.spans[0].start] for row in rows]
    gaps = {len(start) - len(start.rstrip(" [")) for start in starts}
    return all(row.name for row in rows) and len(gaps) == 1 and len(set(map(len, starts))) > 1


def _align_first_entries(rows: list[Row]) -> None:
    column = max(row.spans[0].start for row in rows)
    for row in rows:
        shift = column - row.spans[0].start
        row.spans = [range(span.start + shift, span.stop + shift) for span in row.spans]


def _insert_first_cells(rows: list[Row]) -> None:
    """An empty first cell is a hole, if the first column has entries rather than names."""
    empty = [row for row in rows if row.cells and not row.cells[0]]
    if len(empty) < len(rows) and not any(row.name for row in rows):
        for row in empty:
            row.words.insert(0, "-")


def _find_columns(rows: list[Row], part_of_name: re.Pattern[str] = PART_OF_NAME) -> list[range]:
    """The stretches of text that the words share, or none if the rows are not aligned."""
    columns: list[range] = []
    for span in sorted((span for row in rows for span in row.spans), key=lambda span: span.start):
        if columns and span.start <= columns[-1].stop:
            columns[-1] = range(columns[-1].start, max(span.stop, columns[-1].stop))
        else:
            columns.append(span)
    for row in rows:
        if len({_column_of(span, columns) for span in row.spans}) < len(row.words):
            return []
        if row.spans and part_of_name.search(row.text[columns[0].start : row.spans[0].start]):
            return []  # its name reaches into the columns
    return columns


def _column_of(span: range, columns: list[range]) -> int:
    return next(number for number, column in enumerate(columns) if span.start in column)
