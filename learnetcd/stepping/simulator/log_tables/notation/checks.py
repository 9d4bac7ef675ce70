"""Checks for rows that would silently become a member, or a log, that the user did not mean."""

import re

from learnetcd.stepping.simulator.log_tables.notation.entries import unclear_error
from learnetcd.stepping.simulator.log_tables.notation.names import (
    ROLE,
    VARIABLE,
    common_series,
    member_number,
    place_of,
    series_of,
)
from learnetcd.stepping.simulator.log_tables.notation.rows import Row

PLURAL = re.compile(
    r"""(all[ ]|the[ ]|other[ ])* (followers|others|rest)$ | (servers|nodes)[ ][0-9]
      | ([^(]*\b[sn][0-9]\b){2} | s[0-9][ -][0-9] | \(?[a-g]\)?[ -]\(?[a-g]\b""",
    re.VERBOSE,
)
"""Names of several members, such as `(b)-(d)`, that `names_in` could not count."""

SIZE = re.compile(r"(?:has|of|with) (?:a )?([3-7])[ -](?:server|node|member)", re.IGNORECASE)


def check_members(rows: list[Row], heading: Row | None, notes: list[Row]) -> None:
    """Raise `UserError` unless each row is clearly one member's log. `notes` are the titles."""
    for row in rows:
        if row.name:
            _check_name(row, rows)
        elif re.search("[0-9]", row.text) and not row.is_list:
            _check_unnamed(row, rows)
        _check_cells(row, heading)
    for note in notes:
        size = SIZE.search(note.text)
        if size and int(size[1]) > len(rows):
            raise unclear_error(f"the other members' logs, given {note.quoted}")


def _check_name(row: Row, rows: list[Row]) -> None:
    others = [other for other in rows if other is not row]
    series = common_series(other.name for other in others if other.name)
    name = row.name.lower()
    is_figure = series and name in ("term", "terms", "total", "quorum", "majority")
    if is_figure or re.search(rf"\b({VARIABLE.pattern})$", name):
        raise unclear_error(f"whether {row.quoted} is a log")
    if row.is_list:
        return
    if PLURAL.match(name):
        raise unclear_error(f"how many members {row.quoted} stands for")
    if series_of(row.name) and any(place_of(other.name) == place_of(row.name) for other in others):
        raise unclear_error(f"which of two rows is the log of {row.name}")
    if row.words or row.is_down or (row.is_bare_name and row is not rows[0]):
        return
    is_sentence = len(row.name.partition("(")[0].split()) > 2 and not row.is_name_closed
    is_outsider = bool(series) and series_of(row.name) != series
    if (is_sentence or is_outsider) and not ROLE.search(row.name) and len(others) > 1:
        raise unclear_error(f"whether {row.quoted} is a member or a title")


def _check_unnamed(row: Row, rows: list[Row]) -> None:
    """Among named rows, one without a name may be the indexes, or the rest of the line above."""
    named = {member: other for member, other in enumerate(rows, 1) if other.name}
    is_in_order = all(member_number(other.name) == member for member, other in named.items())
    longest = max(len(other.words) for other in rows)
    counts = longest > 1 and row.words == [str(index) for index in range(1, longest + 1)]
    may_be_page_number = row.is_detached and row.text.strip(" -").isdecimal()
    if len(named) > 1 and (counts or may_be_page_number or not is_in_order):
        raise unclear_error(f"whether {row.quoted} is a member, because it has no name")


def _check_cells(row: Row, heading: Row | None) -> None:
    """Reject `S1 | 3 | 1 1 2`, in which one column is probably no part of the log."""
    has_list = any(re.search(r"[0-9]\W*[ ,]\W*t?[0-9]", cell) for cell in row.cells[1:])
    has_other_column = heading or any(cell.isdecimal() for cell in row.cells[1:])
    if len(row.cells) > 2 and has_list and has_other_column:
        raise unclear_error(f"which cell of {row.quoted} is the log")
