"""Checks for rows that would silently become a member, or a log, that the user did not mean."""

from __future__ import annotations

import re

from learnetcd.errors import UserError
from learnetcd.simulator.log_tables.notation.entries import EXPECTED
from learnetcd.simulator.log_tables.notation.names import (
    ROLE,
    common_series,
    member_number,
    place_of,
    series_of,
)
from learnetcd.simulator.log_tables.notation.rows import Row

VARIABLE = re.compile(r"(commit|next|match|last|current|voted)[ _]?(ted|index|term|for|applied)?")
"""Raft's other state, which a table cannot set."""

SIZE = re.compile(r"(?:has|of|with) (?:a )?([3-7])[ -](?:server|node|member)", re.IGNORECASE)


def check_members(rows: list[Row], heading: Row | None, notes: list[Row]) -> None:
    """Raise `UserError` unless each row is clearly one member's log. `notes` are the titles."""
    for row in rows:
        if row.name:
            _check_name(row, [other for other in rows if other is not row])
        elif re.search("[0-9]", row.text) and not row.is_list:
            _check_unnamed(row, rows)
        _check_cells(row, heading)
    for note in notes:
        size = SIZE.search(note.text)
        if size and int(size[1]) > len(rows):
            raise UserError(
                f"Found {note.quoted}, but only {len(rows)} logs. "
                "Add a row for each other member, with - for an empty log."
            )


def title_or_member_error(row: Row) -> UserError:
    """The error for a line that could be either."""
    return UserError(
        f"Cannot tell whether {row.quoted} is a member or a title. "
        f"Leave out a title, or write a member as '{row.as_list}'."
    )


def _check_name(row: Row, others: list[Row]) -> None:
    series = common_series(other.name for other in others if other.name)
    if VARIABLE.fullmatch(row.name.lower()) or (
        series and row.name.lower() in ("term", "terms", "total")
    ):
        raise UserError(f"Found {row.quoted}, but a table has only logs. Leave out that line.")
    if row.is_list:
        return
    if len(re.findall(r"\b[SsNn][0-9]\b", row.name.partition("(")[0])) > 1:
        raise UserError(f"Found several members in {row.quoted}. Give each member one row.")
    place = place_of(row.name)
    if place and any(place_of(other.name) == place for other in others):
        raise UserError(f"Found two rows for the member in {row.quoted}. Give each member one row.")
    if row.words or row.is_down:
        return
    is_sentence = len(row.name.partition("(")[0].split()) > 2 and not row.is_name_closed
    is_outsider = bool(series) and series_of(row.name) != series
    if (is_sentence or is_outsider) and not ROLE.search(row.name) and len(others) > 1:
        raise title_or_member_error(row)


def _check_unnamed(row: Row, rows: list[Row]) -> None:
    """Among named rows, one without a name may be the indexes, or the rest of the line above."""
    named = {member: other for member, other in enumerate(rows, 1) if other.name}
    is_in_order = all(member_number(other.name) == member for member, other in named.items())
    longest = max(len(other.words) for other in rows)
    counts = longest > 1 and row.words == [str(index) for index in range(1, longest + 1)]
    if len(named) > 1 and (counts or not is_in_order):
        raise UserError(
            f"Cannot tell whether {row.quoted} is a member, because it has no name. "
            "Write each name and its log on one line, as in 'S3: 1 2', or leave out that line."
        )


def _check_cells(row: Row, heading: Row | None) -> None:
    """Reject `S1 | 3 | 1 1 2`, in which one column is probably no part of the log."""
    has_list = any(re.search(r"[0-9]\W*[ ,]\W*t?[0-9]", cell) for cell in row.cells[1:])
    if len(row.cells) < 3 or not has_list:
        return
    if heading or any(cell.isdecimal() for cell in row.cells[1:]):
        raise UserError(f"Found more than one term in a cell of {row.quoted}. {EXPECTED}")
