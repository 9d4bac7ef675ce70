"""The structure of a table: which lines are members, which is the heading, and which are neither.

The other rows decide what a line is. `(c)` is an empty log below `(a)` and `(b)`, but a caption
below S1 to S5. Words count only where the structure is the same, as for `leader 1 2 3` and
`index 1 2 3`. If neither settles it, the error shows how to write each meaning.
"""

from __future__ import annotations

import re

from learnetcd.errors import UserError
from learnetcd.simulator.log_tables.notation.alignment import insert_holes
from learnetcd.simulator.log_tables.notation.checks import (
    VARIABLE,
    check_members,
    title_or_member_error,
)
from learnetcd.simulator.log_tables.notation.entries import BLANK
from learnetcd.simulator.log_tables.notation.names import (
    MEMBER_NOUN,
    ROLE,
    common_series,
    member_number,
    series_of,
)
from learnetcd.simulator.log_tables.notation.rows import Row, unclear_down_error

INDEX_HEADING = re.compile(r"(\w+ )?(index(es)?|indices|idx|slots?|position)|#", re.IGNORECASE)
CORNER = re.compile(rf"({MEMBER_NOUN.pattern}|name|id|log|entry|entries)s?", re.IGNORECASE)
CAPTION = re.compile(
    r"\W*(fig|figure|table|question|quiz|exam|homework|exercise|problem|example)\b|.*\blogs\b", re.I
)


def find_members(rows: list[Row]) -> tuple[list[Row], Row | None]:
    """The rows that are logs, and the row of indexes if there is one."""
    if any(row.name and row.has_entries for row in rows):
        rows = [row for row in rows if row.name or row.words or row.is_down]  # no spacer rows
    _find_column_of_names(rows)
    notes = _take_lines_above_heading(rows)
    for edge in (0, -1):
        while len(rows) > 1 and _is_note(rows[edge], _others(rows[edge], rows)):
            notes.append(rows.pop(edge))
    heading = _take_heading(rows)
    _find_numbers_in_names(rows, heading)
    if heading and not _indexes(heading):
        heading = None
    check_members(rows, heading, notes)
    for note in notes:
        if note.is_down:
            _row_named_in(note, rows).is_down = True
    _drop_dashes_after_names(rows)
    insert_holes(rows, heading)
    return rows, heading


def first_index(heading: Row) -> int:
    """The index of a table's first column."""
    indexes = _indexes(heading)
    if not _is_consecutive(indexes) or _lacks_first_index(heading):
        raise UserError(
            f"The first row looks like a heading, but {' '.join(heading.words)!r} are not "
            "consecutive indexes. If it is a log, give it a name, such as 'S1:'."
        )
    if indexes[0] == 0:
        raise UserError("Found index 0, but Raft counts from 1. Leave out the row of indexes.")
    return indexes[0]


def _lacks_first_index(heading: Row) -> bool:
    """Whether a heading starts with a blank or a word, unless each index has that word."""
    first = heading.words[0]
    return not re.search("[0-9]", first) and heading.words.count(first) != len(_indexes(heading))


def _others(row: Row, rows: list[Row]) -> list[Row]:
    return [other for other in rows if other is not row]


def _series(rows: list[Row]) -> str:
    """The series of these rows' names, even before `Server 2` has been given its number."""
    return common_series(_numbered_name(row) for row in rows if row.name and row.has_entries)


def _numbered_name(row: Row) -> str:
    if MEMBER_NOUN.fullmatch(row.name) and _may_have_number(row):
        return f"{row.name} {row.words[0]}"
    return row.name


def _may_have_number(row: Row) -> bool:
    """Whether a row's first word could be the end of its name."""
    if row.is_name_closed or row.is_list or not row.words:
        return False
    return bool(re.fullmatch("[0-9]", row.words[0]))


def _is_named_like_a_member(row: Row, others: list[Row]) -> bool:
    series = series_of(_numbered_name(row))
    if series and any(series == series_of(_numbered_name(other)) for other in others):
        return True
    if any(row.name == other.name for other in others):
        return True
    return bool(ROLE.search(row.name) or member_number(row.name)) or len(row.name) == 1


# -- titles and captions --------------------------------------------------------------------------


def _take_lines_above_heading(rows: list[Row]) -> list[Row]:
    """Remove the lines above a row that is clearly the heading, unless they could be logs."""
    for number, row in enumerate(rows[:-1]):
        below = rows[number + 1 :]
        is_corner = CORNER.fullmatch(row.name) and _is_corner(row, below) and len(row.words) > 1
        if (is_corner or INDEX_HEADING.fullmatch(row.name)) and _is_consecutive(_indexes(row)):
            titles = rows[:number]
            del rows[:number]
            return titles
        if row.has_entries or row.is_list or _is_named_like_a_member(row, below):
            break
    return []


def _is_note(row: Row, others: list[Row]) -> bool:
    """Whether the first or the last line is no part of the table."""
    if row.is_list or row.cells or INDEX_HEADING.fullmatch(row.name):
        return False
    is_sentence = row.words in ([], ["."]) and not row.is_name_closed
    if row.is_down and is_sentence and (" is " in row.text or _rows_named_in(row, others)):
        return True
    if row.has_entries and (len(row.words) > 1 or not row.name or BLANK.fullmatch(row.words[0])):
        return False
    if series_of(row.name) and series_of(row.name) == _series(others):
        return False
    if CAPTION.match(row.text) and not (row.is_name_closed and row.has_entries):
        return True
    is_member = _is_named_like_a_member(row, others)
    if row.name and is_member and (row.is_name_closed or row.has_entries):
        return False
    if _is_prose(row):
        return True
    if not row.name or is_member or (row.words and not row.has_entries):
        return False
    return _is_set_apart(row, [other for other in others if other.has_entries])


def _is_prose(row: Row) -> bool:
    if re.search(r"[0-9][ ,]+[0-9]|@", row.text):  # more likely a log with a mistake
        return False
    words = re.findall(r"\b[^\W\d]{2,}\b", row.text)
    is_sentence = len(words) > 2 and not (row.is_name_closed and row.has_entries)
    return is_sentence or row.text.startswith("#")


def _is_set_apart(row: Row, logs: list[Row]) -> bool:
    """Whether a name with at most one number, such as `Quiz 3`, is set apart as a title."""
    named = [log for log in logs if log.name]
    lacks_colon = not row.is_name_closed and all(log.is_name_closed for log in named)
    if _series(logs):
        is_bare_label = not row.words and not row.is_name_closed and not row.name.isalnum()
        if is_bare_label or (lacks_colon and not VARIABLE.fullmatch(row.name.lower())):
            return True
    elif named and not lacks_colon:
        return False
    if len(logs) < 2 or (row.is_name_closed and series_of(row.name) and row.words):
        return False
    raise title_or_member_error(row)


def _rows_named_in(note: Row, rows: list[Row]) -> list[Row]:
    """The rows that a line such as `The leader is dead` could be about."""
    name = re.sub(r"^the | has$", "", " ".join([note.name, *note.words]).lower().strip(" ."))
    return [row for row in rows if re.search(rf"(?<!\w){re.escape(name)}(?!\w)", row.name.lower())]


def _row_named_in(note: Row, rows: list[Row]) -> Row:
    named = _rows_named_in(note, rows)
    if len(named) != 1:
        raise unclear_down_error(note)
    return named[0]


# -- the heading ----------------------------------------------------------------------------------


def _take_heading(rows: list[Row]) -> Row | None:
    """Remove the heading, which may also be below the logs if it says that it has the indexes."""
    for row in rows[:1] + rows[-1:]:
        if INDEX_HEADING.fullmatch(row.name) and not VARIABLE.fullmatch(row.name.lower()):
            rows.remove(row)
            return row
    if len(rows) < 2 or not _is_heading(rows[0], rows[1:]):
        return None
    heading = rows.pop(0)
    if len(heading.cells) > 2 and not _indexes(heading):
        columns = ", ".join(heading.cells[1:])
        raise UserError(f"Found the columns {columns}. Keep only the names and the logs.")
    return heading


def _is_heading(row: Row, others: list[Row]) -> bool:
    counts = _is_consecutive(_indexes(row)) and not row.is_list
    if not row.name:
        has_corner = bool(row.cells) and not row.cells[0] and _is_numbered(others)
        is_only_unnamed = all(other.name for other in others) and bool(_indexes(row))
        is_marked = row.is_underlined or has_corner
        return (is_only_unnamed and not row.is_list) or (
            is_marked and (counts or not row.has_entries)
        )
    if CORNER.fullmatch(row.name):
        return _is_corner(row, others) and (counts or not row.has_entries)
    if _is_named_like_a_member(row, others):
        return False
    if not row.has_entries:
        return bool(row.cells) and (counts or not re.search("[0-9]", row.text))
    return counts and (row.is_underlined or _counts_columns(row, others))


def _is_corner(row: Row, others: list[Row]) -> bool:
    """Whether `Server 1 2 3` is a heading, and not the log of Server 1."""
    if row.is_name_closed and not any(other.name == row.name for other in others):
        return True
    numbers = [other.words[:1] for other in others if other.name == row.name and other.words]
    if numbers:
        return numbers.count(row.words[:1]) == 1
    taken = [member_number(other.name) for other in others]
    return 1 in taken or not any(taken)


def _counts_columns(row: Row, others: list[Row]) -> bool:
    """Whether a row such as `Host 1 2 3`, whose name is unlike the others, is their heading."""
    longest = max(len(other.words) - (_numbered_name(other) != other.name) for other in others)
    if len(row.words) < max(2, longest):
        return False
    is_same_style = any(
        other.is_name_closed == row.is_name_closed for other in others if other.name
    )
    if _series(others) and not is_same_style:
        return True
    if is_same_style and not _series(others):
        return False
    raise UserError(
        f"Cannot tell whether {row.quoted} is a heading or a member. Write a heading as "
        f"'index: {' '.join(row.words)}', or a member as '{row.as_list}'."
    )


def _indexes(row: Row) -> list[int]:
    return [int(number) for number in re.findall("[0-9]{1,9}", " ".join(row.words))]


def _is_consecutive(numbers: list[int]) -> bool:
    return bool(numbers) and numbers == list(range(numbers[0], numbers[0] + len(numbers)))


# -- the members ----------------------------------------------------------------------------------


def _find_column_of_names(rows: list[Row]) -> None:
    """Below `Leader | 1`, the cell `Follower 2` is a name. In `(a) 2 | 3`, the 2 is a term."""
    has_column = any(row.cells and not row.words_in_first_cell for row in rows)
    longer = [row for row in rows if row.name and row.words_in_first_cell]
    if has_column and not any(series_of(row.name) for row in longer):
        for row in longer:
            if row.words_in_first_cell == 1 and _may_have_number(row):
                row.extend_name()
                row.is_name_closed = True


def _find_numbers_in_names(rows: list[Row], heading: Row | None) -> None:
    """Move each number that counts the rows, as in `Follower 2 1 1`, into its row's name."""
    for name in dict.fromkeys(row.name for row in rows):
        group = [row for row in rows if row.name == name and _may_have_number(row)]
        if name:
            is_numbered = bool(MEMBER_NOUN.fullmatch(name)) or _shares_a_noun(group, rows)
        else:
            is_numbered = group == rows and _has_column_of_numbers(rows, heading)
        if is_numbered:
            for row in group:
                row.extend_name()


def _is_numbered(rows: list[Row]) -> bool:
    if len(rows) < 2 or not all(map(_may_have_number, rows)):
        return False
    return _is_consecutive(sorted(int(row.words[0]) for row in rows))


def _shares_a_noun(group: list[Row], rows: list[Row]) -> bool:
    """Whether rows with the same name are told apart by their first numbers."""
    if not _is_numbered(group):
        return False
    if group == rows or (len(group) > 2 and group[0].words[0] == "1"):
        return True
    if all(re.match(r"\D*[0-9](  |$)", row.text) for row in group):  # a gap ends each name
        return True
    row = group[-1]
    number, *terms = row.words
    raise UserError(
        f"Cannot tell whether the {number} in {row.quoted} is a term or a part of the name. "
        f"End each name with a colon: '{row.name} {number}: {' '.join(terms)}'."
    )


def _has_column_of_numbers(rows: list[Row], heading: Row | None) -> bool:
    if heading and heading.is_underlined and heading.cells and not heading.words_in_first_cell:
        return all(not row.cells or row.cells[0] for row in rows)
    if not _is_numbered(rows):
        return False
    if heading and heading.cells:
        return not heading.words_in_first_cell
    if heading:
        return bool(CORNER.fullmatch(heading.name)) or heading.text.startswith(",")
    return any(len(row.cells) == 2 and len(row.words) > 2 for row in rows)  # 2 | 1 1


def _drop_dashes_after_names(rows: list[Row]) -> None:
    """If every row is written like `S1 - 1 2`, the dash is punctuation and not a hole."""
    if all(row.name and not row.is_name_closed and row.words for row in rows):
        dashed = [row for row in rows if row.words[0] in ("-", "\N{EN DASH}", "—")]
        if dashed == rows and any(len(row.words) > 1 for row in rows):
            for row in rows:
                row.words = row.words[1:]
                row.spans = row.spans[1:]
