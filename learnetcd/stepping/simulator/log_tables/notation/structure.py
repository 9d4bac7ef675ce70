"""The structure of a table: which lines are members, which is the heading, and which are neither.

The other rows decide what a line is. `(c)` is an empty log below `(a)` and `(b)`, but a caption
below S1 to S5. Words count only where the structure is the same, as for `leader 1 2 3` and
`index 1 2 3`. A name with a colon and entries is a member.
"""

import re
from dataclasses import replace

from learnetcd.stepping.simulator.log_tables.notation.alignment import insert_holes
from learnetcd.stepping.simulator.log_tables.notation.checks import check_members
from learnetcd.stepping.simulator.log_tables.notation.entries import BLANK, unclear_error
from learnetcd.stepping.simulator.log_tables.notation.names import (
    MEMBER_NOUN,
    ROLE,
    VARIABLE,
    common_series,
    member_number,
    names_in,
    series_of,
)
from learnetcd.stepping.simulator.log_tables.notation.rows import Row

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
    while len(rows) > 1 and _is_note(rows[0], rows[1:]):
        notes.append(rows.pop(0))
    while len(rows) > 1 and not _is_empty_log(rows[-1]) and _is_note(rows[-1], rows[:-1]):
        notes.append(rows.pop())
    heading = _take_heading(rows)
    _find_numbers_in_names(rows, heading)
    if heading and not _indexes(heading):
        heading = None
    rows = split_shared_rows(rows)
    check_members(rows, heading, notes)
    for note in (note for note in notes if note.is_down):
        named = _rows_named_in(note, rows)
        if len(named) != 1:
            raise unclear_error(f"from {note.quoted} which member is down now")
        named[0].is_down = True
    _drop_dashes_after_names(rows)
    insert_holes(rows, heading)
    return rows, heading


def split_shared_rows(rows: list[Row]) -> list[Row]:
    """Make three rows of `S3-5`, unless the table has names such as `n1-1` and `n1-2`."""
    if any(re.search("[0-9]-[0-9]", row.name) and names_in(row.name) == [row.name] for row in rows):
        return rows
    return [
        replace(row, name=name, words=[*row.words]) for row in rows for name in names_in(row.name)
    ]


def first_index(heading: Row) -> int:
    """The index of a table's first column."""
    indexes = _indexes(heading)
    first = heading.words[0] if indexes else ""
    # It must not start with a blank or a word, unless each index has that word.
    lacks_first = not re.search("[0-9]", first) and heading.words.count(first) != len(indexes)
    is_count = re.fullmatch(r"(?i) *(server|node|member)s *[:=] *[0-9] *", heading.text)
    if not _is_consecutive(indexes) or lacks_first or is_count or indexes[0] == 0:
        raise unclear_error(
            f"the indexes from {heading.quoted}: expected consecutive ones, above 0"
        )
    return indexes[0]


def _series(rows: list[Row]) -> str:
    """The series of these rows' names, even before `Server 2` has been given its number."""
    return common_series(row.numbered_name for row in rows if row.name and row.has_entries)


def _is_named_like_a_member(row: Row, others: list[Row]) -> bool:
    series = series_of(row.numbered_name)
    for other in others:
        if row.name == other.name or (series and series == series_of(other.numbered_name)):
            return True
    return bool(ROLE.search(row.name) or member_number(row.name)) or len(row.name) == 1


# -- titles and captions --------------------------------------------------------------------------


def _take_lines_above_heading(rows: list[Row]) -> list[Row]:
    """Remove the lines above a row that is clearly the heading, unless they could be logs."""
    for number, row in enumerate(rows[:-1]):
        below = rows[number + 1 :]
        is_corner = CORNER.fullmatch(row.name) and _is_corner(row, below) and len(row.words) > 1
        if (is_corner or INDEX_HEADING.fullmatch(row.name)) and _is_consecutive(_indexes(row)):
            return [rows.pop(0) for _ in range(number)]
        if row.has_entries or row.is_list or _is_named_like_a_member(row, below):
            break
    return []


def _is_empty_log(last: Row) -> bool:
    return last.is_bare_name and not CAPTION.match(last.text)


def _is_note(row: Row, others: list[Row]) -> bool:
    """Whether the first or the last line is no part of the table."""
    if row.is_list or row.cells or INDEX_HEADING.fullmatch(row.name):
        return False
    is_sentence = row.words in ([], ["."]) and not row.is_name_closed
    if row.is_down and is_sentence and (" is " in row.text or _rows_named_in(row, others)):
        return True
    is_labeled = row.is_name_closed and not row.text.startswith("#")
    has_one_number = row.name and len(row.words) == 1 and not BLANK.fullmatch(row.words[0])
    if row.has_entries and (is_labeled or not has_one_number):  # `Quiz 3` may still be a title
        return False
    if series_of(row.name) and series_of(row.name) == _series(others):
        return False
    if CAPTION.match(row.text):
        return True
    if _is_named_like_a_member(row, others):
        return not (row.name and (row.is_name_closed or row.has_entries)) and _is_prose(row)
    return _is_prose(row) or _is_set_apart(row, [other for other in others if other.has_entries])


def _is_prose(row: Row) -> bool:
    if re.search(r"[0-9][ ,]+[0-9]|@", row.text) or " " in "".join(
        row.words
    ):  # more likely a log with a mistake
        return False
    return len(re.findall(r"\b[^\W\d]{2,}\b", row.text)) > 2 or row.text.startswith("#")


def _is_set_apart(row: Row, logs: list[Row]) -> bool:
    """Whether a name with at most one number, such as `Quiz 3`, is set apart as a title."""
    if not row.name or (row.words and not row.has_entries):
        return False
    named = [log for log in logs if log.name]
    lacks_colon = not row.is_name_closed and all(log.is_name_closed for log in named)
    is_bare_label = not row.words and not row.is_name_closed and not row.name.isalnum()
    if _series(logs) and (is_bare_label or lacks_colon):
        return True
    if len(logs) < 2 or (named and not lacks_colon and not _series(logs)):
        return False
    raise unclear_error(f"whether {row.quoted} is a member or a title")


def _rows_named_in(note: Row, rows: list[Row]) -> list[Row]:
    """The rows that a line such as `The leader is dead` could be about."""
    name = re.sub(r"^the | has$", "", " ".join([note.name, *note.words]).lower().strip(" ."))
    return [row for row in rows if re.search(rf"(?<!\w){re.escape(name)}(?!\w)", row.name.lower())]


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
        raise unclear_error(f"which column of {heading.quoted} has the logs")
    return heading


def _is_heading(row: Row, others: list[Row]) -> bool:
    counts = _is_consecutive(_indexes(row)) and not row.is_list
    if not row.name:
        has_corner = bool(row.cells) and not row.cells[0] and _is_numbered(others)
        if all(other.name for other in others) and _indexes(row) and not row.is_list:
            return True
        return (row.is_underlined or has_corner) and (counts or not row.has_entries)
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
    longest = max(len(other.words) - (other.numbered_name != other.name) for other in others)
    if len(row.words) < max(2, longest):
        return False
    is_same_style = row.is_name_closed in [other.is_name_closed for other in others if other.name]
    if _series(others) and not is_same_style:
        return True
    if ":" in row.text or (is_same_style and not _series(others)):
        return False
    raise unclear_error(f"whether {row.quoted} is a heading or a member")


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
            if row.words_in_first_cell == 1 and row.may_have_number:
                row.extend_name()
                row.is_name_closed = True


def _find_numbers_in_names(rows: list[Row], heading: Row | None) -> None:
    """Move each number that counts the rows, as in `Follower 2 1 1`, into its row's name."""
    for name in dict.fromkeys(row.name for row in rows):
        group = [row for row in rows if row.name == name and row.may_have_number]
        if name:
            is_numbered = bool(MEMBER_NOUN.fullmatch(name)) or _shares_a_noun(group, rows)
        else:
            is_numbered = group == rows and _has_column_of_numbers(rows, heading)
        if is_numbered:
            for row in group:
                row.extend_name()


def _is_numbered(rows: list[Row]) -> bool:
    if len(rows) < 2 or not all(row.may_have_number for row in rows):
        return False
    return _is_consecutive(sorted(int(row.words[0]) for row in rows))


def _shares_a_noun(group: list[Row], rows: list[Row]) -> bool:
    """Whether rows with the same name are told apart by their first numbers."""
    if not _is_numbered(group):
        return False
    has_gaps = all(re.match(r"\D*[0-9](  |$)", row.text) for row in group)  # they end the names
    if has_gaps or group == rows or (len(group) > 2 and group[0].words[0] == "1"):
        return True
    raise unclear_error(f"whether the first number in {group[-1].quoted} is a part of the name")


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
    dashed = [row for row in rows if re.match(r"[-\N{EN DASH}—]( |$)", " ".join(row.words))]
    if dashed == rows and all(row.name and not row.is_name_closed for row in rows):
        for row in rows:
            row.words = row.words[1:] or ["-"]
            row.spans = row.spans[1:]
