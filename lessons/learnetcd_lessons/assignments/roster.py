"""A class list, as a registrar, a course platform or a spreadsheet saves it.

    Last name;First name;Student ID;E-mail
    Lee;Kim;20231001;klee@example.edu

A student is named by the first of `KEYS` that has a column. The other cells only help to recognize
the student's submission. Titles, empty rows and totals are skipped, but no other row is.
"""

from __future__ import annotations

import csv
import io
import re
import unicodedata
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.text import is_utf_16, normalize_newlines

HEADINGS = {
    "email": r"(student|school|campus|university|primary)?e?mail(ad+res+e?)?",
    "user": r"(student|sis|github)?(user(name)?|login(id|name)?|netid)",
    "id": r"(student|sis|sisuser|user|orgdefined)?(id|idnumber|number|no)|sid|matrikel\w*",
    "name": r"(student|full|display)?name|students?",
    "first": r"(first|given|fore)name|vorname|first",
    "last": r"(last|family|sur|nach)name|last",
}
"""The headings of the columns that are read, in lowercase and without punctuation."""
KEYS = ("email", "user", "id", "name")
NO_STUDENT = re.compile(
    r"#(?!\S)|(grand |sub)?(totals?|notes?|source|generated|exported|printed)(?![\w.@-])"
    r"|points possible|student, test$|-{3}",
    re.IGNORECASE,
)
EMAIL = re.compile(r"[^\s@]+@[^\s@]+")


def read_roster(path: Path) -> dict[str, tuple[str, ...]]:
    """Return each student's name, with the other names and numbers in that row."""
    kinds, rows = read_table(path)
    filled = {kind for _, row in rows for kind, cell in zip(kinds, row, strict=False) if cell}
    key = next((kind for kind in KEYS if kind in filled), "name")
    students = dict[str, tuple[str, ...]]()
    for line, row in rows:
        cells = [(kind, cell) for kind, cell in zip(kinds, row, strict=False) if kind and cell]
        named = dict(reversed(cells))
        if "last" in named or "first" in named:
            parts = (named.get(kind, named.get("name", "")) for kind in ("first", "last"))
            named["name"] = " ".join(parts).strip()
        named["name"] = " ".join(reversed(named.get("name", "").split(", ", 1)))
        name = named.get(key, "")
        if not is_valid_name(name) or (key == "email" and not EMAIL.fullmatch(name)):
            found = repr(name) if name else "an empty cell"
            raise UserError(f"{path}, line {line}: expected a student's {key}, found {found}.")
        if key == "id" and re.fullmatch(r"[\d.,]+E\+\d+", name, re.IGNORECASE):
            raise UserError(f"{path}, line {line}: {name} is rounded. Format the column as text.")
        others = (named["name"], *(cell for kind, cell in cells if kind in KEYS[:3]))
        if students.setdefault(name, others) != others:  # one row for each section is fine
            raise UserError(f"{path}, line {line}: {name} is listed twice.")
    if not students:
        raise UserError(f"{path} lists no students.")
    return students


def is_valid_name(name: str) -> bool:
    """Whether a student's name can be the name of a folder."""
    letters = "".join(char for char in name if not unicodedata.category(char).startswith("M"))
    return bool(re.fullmatch(r"\w[\w.@+'\u2019 -]{0,99}", letters)) and not name.endswith(" ")


def read_table(path: Path) -> tuple[list[str], list[tuple[int, list[str]]]]:
    """Return the kind of each column, and the students' rows with their line numbers."""
    text = decode(path)
    tables = [split_rows(path, text, delimiter) for delimiter in ",;\t|"]
    headers = [
        (list(map(column_kind, row)), rows[position + 1 :], row)
        for rows in tables
        for position, (_, row) in enumerate(rows[:20])
        if not any(map(EMAIL.fullmatch, row))
        if len(row) > 1 or all(" " in title[0] for _, title in rows[:position])
    ]
    kinds, rows, header = max(
        headers, key=lambda found: len({*found[0], ""}), default=([], [], [""])
    )
    if not any(kinds):
        rows = max(tables, key=lambda rows: sum(len(row) for _, row in rows))
        first = rows[0][1] if rows else [""]
        kinds = ["email" if EMAIL.fullmatch(cell) else "" for cell in first]
        if not any(kinds) and any(len(row) > 1 or " " in row[0] for _, row in rows):
            raise UserError(f"{path} has no column named Email, Username, Student ID or Name.")
        kinds, header = kinds if any(kinds) else ["user"], []
    return kinds, [(line, row) for line, row in rows if row != header]


def decode(path: Path) -> str:
    """Read UTF-8, or what Excel saves on Windows."""
    try:
        data = path.read_bytes()
    except OSError as error:
        raise UserError(f"Cannot read the roster {path}: {error.strerror}.") from None
    if data.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        raise UserError(f"{path} is a workbook. Save it as CSV.")
    try:
        return normalize_newlines(data.decode("utf-16" if is_utf_16(data) else "utf-8"))
    except UnicodeDecodeError:
        return normalize_newlines(data.decode("cp1252", errors="replace"))


def split_rows(path: Path, text: str, delimiter: str) -> list[tuple[int, list[str]]]:
    """Split a table into cells, without the decoration that spreadsheets add to numbers."""
    reader = csv.reader(io.StringIO(text), delimiter=delimiter, skipinitialspace=True)
    rows = []
    try:
        for raw in reader:
            row = [" ".join(cell.replace("\u200b", "").split()) for cell in raw]
            row = [re.sub(r"""^(?:="|'|#)?(\d+)(?:"|[.,]0+)?$""", r"\1", cell) for cell in row]
            is_remark = not any(row) or NO_STUDENT.match(next(filter(None, row)))
            if not is_remark or any(EMAIL.fullmatch(cell) or column_kind(cell) for cell in row):
                rows.append((reader.line_num, row))
    except csv.Error as error:
        raise UserError(f"{path}, line {reader.line_num}: {error}. Save it as CSV.") from None
    return rows


def column_kind(heading: str) -> str:
    """Return the key of `HEADINGS` that a heading matches, or ""."""
    word = re.sub(r"\(.*\)|[\W_]", "", heading.casefold())
    return next((kind for kind, pattern in HEADINGS.items() if re.fullmatch(pattern, word)), "")
