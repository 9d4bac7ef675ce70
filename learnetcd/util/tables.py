"""Markdown tables as plain text.

members  quorum  failures tolerated
-------  ------  ------------------
3        2       1
"""

import re
from itertools import zip_longest
from textwrap import wrap

GAP = "  "
INDENT = "    "


def parse_rows(table: str) -> list[list[str]]:
    """Return a table's rows, starting with its heading."""
    heading, _rule, *rows = map(_parse_row, table.split("\n"))
    return [heading, *rows]


def _parse_row(line: str) -> list[str]:
    """Split a line at its unescaped bars. Nothing is outside the first and the last one."""
    cells = re.split(r"(?<!\\)\|", line)[1:-1]
    return [cell.strip().replace("\\|", "|") for cell in cells]


def format_columns(table: str, width: int) -> str:
    """Format a table in indented columns, wrapping the widest ones until it fits."""
    rows = parse_rows(table)
    columns = [*zip_longest(*rows, fillvalue="")]
    widths = [max(1, *map(len, column)) for column in columns]
    min_widths = [_longest_word_length(column) for column in columns]
    room = width - len(INDENT) - len(GAP) * (len(widths) - 1)
    is_wrapped = sum(widths) > room
    while sum(widths) > room:
        shrinkable = [index for index, size in enumerate(widths) if size > min_widths[index]]
        if not shrinkable:
            return format_as_list(table)
        widest = max(shrinkable, key=lambda index: widths[index])
        widths[widest] -= 1

    heading, *body = (_format_row(row, widths) for row in rows)
    rule = _format_row(["-" * size for size in widths], widths)
    separator = "\n\n" if is_wrapped else "\n"
    return "\n".join([heading, rule, separator.join(body)])


def _longest_word_length(cells: tuple[str, ...]) -> int:
    words = " ".join(cells).split()
    return max(map(len, words), default=1)


def _format_row(row: list[str], widths: list[int]) -> str:
    """Wrap each cell to the width of its column, and put them side by side."""
    sized_cells = zip(row, widths, strict=False)  # a row may lack its last cells
    wrapped = [wrap(cell, width, break_on_hyphens=False) for cell, width in sized_cells]
    lines = []
    for fragments in zip_longest(*wrapped, fillvalue=""):
        line = INDENT + GAP.join(map(str.ljust, fragments, widths, strict=False))
        lines.append(line.rstrip())
    return "\n".join(lines)


def format_as_list(table: str) -> str:
    """Format a table as a list, for a pane that is too narrow for columns."""
    heading, *rows = parse_rows(table)
    items = ("; ".join(map(label_cell, heading, row, strict=False)) for row in rows)
    return "\n".join(f"- {item}" for item in items)


def label_cell(column_name: str, cell: str) -> str:
    """Prefix a cell with its column's name, if there is one."""
    return f"{column_name}: {cell}" if column_name else cell
