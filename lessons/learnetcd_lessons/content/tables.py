"""Markdown tables as plain text.

members  quorum  failures tolerated
-------  ------  ------------------
3        2       1
"""

from __future__ import annotations

import re
from itertools import zip_longest
from textwrap import wrap

GAP = "  "
INDENT = "    "


def parse_rows(table: str) -> list[list[str]]:
    """Return a table's rows, starting with its heading."""
    heading, _, *rows = (re.split(r"(?<!\\)\|", row)[1:-1] for row in table.split("\n"))
    return [[cell.strip().replace("\\|", "|") for cell in row] for row in (heading, *rows)]


def format_columns(table: str, width: int) -> str:
    """Format a table in indented columns, wrapping the widest ones until it fits."""
    rows = parse_rows(table)
    columns = [*zip_longest(*rows, fillvalue="")]
    widths = [max(1, *map(len, column)) for column in columns]
    min_widths = [max(map(len, " ".join(column).split()), default=1) for column in columns]
    room = width - len(INDENT) - len(GAP) * (len(widths) - 1)
    is_wrapped = sum(widths) > room
    while sum(widths) > room:
        shrinkable = [index for index, size in enumerate(widths) if size > min_widths[index]]
        if not shrinkable:
            return format_as_list(table)
        widest = max(shrinkable, key=lambda index: widths[index])
        widths[widest] -= 1

    def format_row(row: list[str]) -> str:
        cells = (
            wrap(cell, size, break_on_hyphens=False)
            for cell, size in zip(row, widths, strict=False)
        )
        lines = (
            GAP.join(map(str.ljust, line, widths)) for line in zip_longest(*cells, fillvalue="")
        )
        return "\n".join(f"{INDENT}{line}".rstrip() for line in lines)

    heading, *body = map(format_row, rows)
    rule = format_row(["-" * size for size in widths])
    separator = "\n\n" if is_wrapped else "\n"
    return "\n".join([heading, rule, separator.join(body)])


def format_as_list(table: str) -> str:
    """Format a table as a list, for a pane that is too narrow for columns."""
    heading, *rows = parse_rows(table)
    items = ("; ".join(map(label_cell, heading, row)) for row in rows)
    return "\n".join(f"- {item}" for item in items)


def label_cell(column_name: str, cell: str) -> str:
    """Prefix a cell with its column's name, if there is one."""
    return f"{column_name}: {cell}" if column_name else cell
