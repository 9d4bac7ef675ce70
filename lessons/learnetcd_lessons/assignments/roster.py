"""A class list, as a registrar, a course platform or a spreadsheet saves it.

    Last name;First name;Student ID;E-mail
    Lee;Kim;20231001;klee@example.edu

A student is named by the first of `KEYS` that has a column. The other cells only help to recognize
the student's submission. Every line is a heading, a student, an error, or reported as skipped.

A column's *kind* says what it holds, such as "email". `key` is the kind that names the students.
"""

import re
import unicodedata
from dataclasses import dataclass, field
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd_lessons.assignments.roster_table import (
    EMAIL,
    LABEL,
    OPEN_QUOTE,
    Row,
    Table,
    read_table,
)

KEYS = ("email", "user", "id", "name")
SCIENTIFIC_NOTATION = re.compile(r"[\d.,]+E\+\d+", re.IGNORECASE)


@dataclass(slots=True)
class Roster:
    """What a class list says."""

    students: dict[str, tuple[str, ...]] = field(default_factory=dict)
    """Each student's name, with the other names and numbers in that row."""
    former_names: dict[str, str] = field(default_factory=dict)
    """The name under which a student may already have a folder."""
    source: str = ""
    """The column and the file from which the names come."""
    notes: list[str] = field(default_factory=list)
    doubts: list[tuple[str, str]] = field(default_factory=list)
    """Students whose rows may have been misread, and why. They get no new folder."""


def read_roster(path: Path) -> Roster:
    """Read a class list; raise `UserError` for a row that names no student."""
    table = read_table(path)
    if not table.rows:
        raise UserError(f"{path} lists no students.")
    mark_row_numbers(table)
    filled_kinds = {kind for row in table.rows for kind, _ in table.cells(row)}
    key = next((kind for kind in KEYS if kind in filled_kinds), "name")
    roster = Roster(source=describe_source(path, table, key, filled_kinds))
    roster.notes += [f"Skipped line {row.line}: {row.text}" for row in sorted(table.skipped)]
    for row in table.rows:
        add_student(roster, table, row, key, where=f"{path}, line {row.line}")
    if not roster.students:
        raise UserError(f"{path} lists no students.")
    return roster


def add_student(roster: Roster, table: Table, row: Row, key: str, where: str) -> None:
    """Add a row's student to the roster, under the name in the column of the kind `key`."""
    names = names_in(table, row)
    former_name = names["former"]
    name = names.get(key, "")
    if not name and "identifier" in table.header:  # no GitHub account is linked yet
        name = former_name
    if not is_valid_name(name) or (key == "email" and not EMAIL.fullmatch(name)):
        reject_row(roster, row, f"{where}: {describe_invalid_name(row, key, name)}")
        return
    if key == "id" and SCIENTIFIC_NOTATION.fullmatch(name):
        raise UserError(f"{where}: {name} is rounded. Format the column as text.")

    identifiers = [cell for kind, cell in table.cells(row) if kind in ("email", "user", "id")]
    aliases = (names["name"], *identifiers)
    doubt = row.doubt
    if key == "name" and name in roster.students:  # with an ID, a row for each section is fine
        doubt = f"{name} is listed twice. If they are two students, add a column Student ID."
    if roster.students.setdefault(name, aliases) != aliases:
        raise UserError(f"{where}: {name} is listed twice.")

    if doubt:
        roster.doubts.append((name, f"{where}: {doubt}"))
    if is_valid_name(former_name) and former_name != name:
        roster.former_names[name] = former_name


def describe_invalid_name(row: Row, key: str, name: str) -> str:
    """Say why a row names no student."""
    if row.doubt == OPEN_QUOTE:
        return OPEN_QUOTE
    found = repr(name) if name else "an empty cell"
    return f"expected a student's {key}, found {found}."


def reject_row(roster: Roster, row: Row, problem: str) -> None:
    """Raise `UserError` for a row that names no student, unless it begins like a footer."""
    if not re.match(rf"{LABEL}(?![\w.@-])", row.text, re.IGNORECASE):
        raise UserError(problem)
    if row.doubt == OPEN_QUOTE or re.match(rf"{LABEL},", row.text, re.IGNORECASE):
        # `Note,Kim` may be a student without a username, so the doubt has no name.
        roster.doubts.append(("", problem))
    else:
        roster.notes.append(f"Skipped line {row.line}: {row.text}")


def is_valid_name(name: str) -> bool:
    """Whether a student's name can be the name of a folder."""
    # `\w` does not match combining marks (category M), which many scripts need.
    letters = "".join(char for char in name if not unicodedata.category(char).startswith("M"))
    return bool(re.fullmatch(r"\w[\w.@+'\u2019 -]{0,99}", letters)) and not name.endswith(" ")


def names_in(table: Table, row: Row) -> dict[str, str]:
    """Return a row's first cell of each kind, with the full name as `Kim Lee`."""
    names = dict(reversed(table.cells(row)))  # so that the first cell overwrites the others
    if "last" in names or "first" in names:
        other_part = names.get("name", "")  # next to `First name`, `Name` is the last name
        first = names.get("first", other_part)
        last = names.get("last", other_part)
        names["name"] = f"{first} {last}".strip()
    for kind in ("name", "former"):
        names[kind] = first_name_first(names.get(kind, ""))
    return names


def first_name_first(name: str) -> str:
    """Turn `Lee, Kim` into `Kim Lee`."""
    last, comma, first = name.partition(", ")
    return f"{first} {last}" if comma else name


def mark_row_numbers(table: Table) -> None:
    """Stop treating a column of row numbers as IDs, if another column identifies the students."""
    if "id" not in table.kinds:
        return
    column = table.kinds.index("id")
    heading = table.header[column].casefold().strip(".")
    if heading not in ("no", "number", "id"):
        return
    cells_by_row = [table.cells(row) for row in table.rows]
    ids_by_row = [[cell for kind, cell in cells if kind == "id"] for cells in cells_by_row]
    is_counter = all(ids and re.fullmatch(r"\d{1,3}", ids[0]) for ids in ids_by_row)
    if not is_counter:
        return
    names = {names_in(table, row)["name"] for row in table.rows} - {""}
    has_second_id = all(len(ids) > 1 for ids in ids_by_row)
    has_unique_names = len(names) == len(table.rows)
    if has_second_id or (heading != "id" and has_unique_names):
        # Without addresses or user names, folders may have been handed out under these numbers.
        kinds = {kind for cells in cells_by_row for kind, _ in cells}
        table.kinds[column] = "former" if kinds.isdisjoint({"email", "user"}) else ""


def describe_source(path: Path, table: Table, key: str, filled: set[str]) -> str:
    """Name the columns from which the students' names come. `filled` are the kinds in use."""
    key_kinds = {"name", "first", "last"} if key == "name" else {key}
    kinds = key_kinds & filled
    if not kinds:
        kinds = filled
    # A file without headings has kinds, but an empty header.
    columns = [name for name, kind in zip(table.header, table.kinds, strict=False) if kind in kinds]
    if key != "name":
        columns = columns[:1]
    headings = " and ".join(columns)
    return f"the column {headings} of {path}" if headings else str(path)
