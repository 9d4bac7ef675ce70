"""Find the table in a roster's file: its delimiter, its headings and its rows.

The text is split once with each common delimiter. The split whose header names the most kinds of
columns wins, where a *kind* is a key of `HEADINGS`, such as "email". If no heading is known, the
kinds are inferred from the cells. Titles, remarks and totals are set aside as skipped rows.
"""

import csv
import re
from dataclasses import dataclass, field, replace
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.util.text import read_text

HEADINGS = {
    "email": r"(student|school|campus|university|primary)?e?mail(ad+res+e?)?",
    "user": r"(student|sis|github)?(user(name)?|login(id|name)?|netid)",
    "id": r"(student|sis|sisuser|user|orgdefined)?(id|idnumber|number|no)|sid|matrikel\w*",
    "name": r"(student|full|display)?name|students?",
    "first": r"(first|given|fore)name|vorname|first",
    "last": r"(last|family|sur|nach)name|last",
}
"""The headings of the columns that are read, in lowercase and without punctuation."""
FOREIGN_HEADINGS = {
    "email": r".*(mail|courriel|corre|mél|lectr|post|ad+res|почт|[邮郵信][箱件]|メール|메일).*",
    "user": r"用户名|账号|帳號|ユーザー?名|아이디|логин|benutzername|identifiant|usu[aá]rio",
    "id": r"学号|學號|学[籍生]番号|학번|matr[ií]c[ou]l[ae]|n(uméro)?d?étudiant|studentnummer",
    "name": r"(学生|學生)?(姓名|氏名)|名字|名前|이름|성명|фио|naam|nom(bre|e)?completo?",
    "first": r"pr[ée]nom|nombre|nome|voornaam|имя",
    "last": r"nom(defamille)?|apellidos?|cognome|sobrenome|achternaam|фамилия",
}
"""Used only if no heading is in `HEADINGS`, so that they never change a student's name."""
DELIMITERS = ",;\t|\N{FULLWIDTH COMMA}"
LABEL = r"(grand |sub)?(totals?|notes?|source|generated|exported|printed|[合总總][计計]|합계|итого)"
"""The words with which a footer begins."""
TOTAL = re.compile(r"(grand |sub)?totals? ", re.IGNORECASE)
REMARK = re.compile(
    r"#(?!\S)|-{3}|"  # a comment or a horizontal line
    r"points possible|student, test$|manual posting$|muted$|"  # rows of Canvas's gradebook
    r"sep=|"  # names the delimiter for Excel
    rf"{LABEL}(:| .*[\d:]| (by|on|from|students)\b)",  # a footer, such as `Printed on Monday`
    re.IGNORECASE,
)
EMAIL = re.compile(r"[^\s@]+@[^\s@]+")
DECORATED_NUMBER = re.compile(r"""^(?:="|'|#)?(\d+)(?:"|[.,]0+)?$""")
"""A number as a spreadsheet may write it: `="42"`, `'42`, `#42` or `42.0`."""
HEADER_SEARCH_ROWS = 20
OPEN_QUOTE = "a quote is left open, and hides the next lines. Close it."


@dataclass(frozen=True, slots=True, order=True)
class Row:
    """A row with at least one filled cell."""

    line: int
    cells: list[str]
    doubt: str = ""
    """Why it may hold more students than one, or only a part of a name."""

    @property
    def text(self) -> str:
        """The beginning of the row, for a message."""
        return ", ".join(filter(None, self.cells))[:60]


@dataclass(slots=True)
class Table:
    """The students' rows, and the rows that were skipped."""

    header: list[str]
    kinds: list[str]
    """For each column, a key of `HEADINGS`, "former" for a student's former name, or ""."""
    rows: list[Row]
    skipped: list[Row] = field(default_factory=list)

    def cells(self, row: Row) -> list[tuple[str, str]]:
        """Return a (kind, text) pair for each filled cell in a column of a known kind."""
        cells = []
        for kind, cell in zip(self.kinds, row.cells, strict=False):  # rows vary in length
            if kind and cell:
                text = cell.removeprefix("#") if self.header else cell  # Brightspace adds it
                cells.append((kind, text))
        return cells


class Layout(NamedTuple):
    """One way to read a file: all of its rows, the header among them, and each column's kind."""

    rows: list[Row]
    header: Row
    kinds: list[str]


def read_table(path: Path) -> Table:
    """Read a file with or without headings."""
    try:
        text = read_text(path, "roster", save_as="CSV UTF-8")
    except OSError as error:
        raise UserError(f"Cannot read the roster {path}: {error.strerror}.") from None
    if addresses := list_of_addresses(text):
        return Table(header=[], kinds=["email"], rows=addresses)
    splits = [split_rows(path, text, delimiter) for delimiter in DELIMITERS]
    all_rows, header, kinds = find_header(path, splits)
    if "github_username" in header.cells:
        kinds = [classroom_column_kind(heading) for heading in header.cells]
    table = Table(header.cells, kinds, rows=[])
    for row in all_rows:
        if row.doubt == OPEN_QUOTE and (row.line <= header.line or is_remark(row)):
            raise UserError(f"{path}, line {row.line}: {OPEN_QUOTE}")
        if row.cells != header.cells:
            add_row(table, row, is_above_header=row.line < header.line)
    return table


def add_row(table: Table, row: Row, is_above_header: bool) -> None:
    """Add a row to the students or to the skipped rows, noting any doubt about it."""
    width = len(table.header)
    filled_cells = [cell for cell in row.cells if cell]
    if is_above_header and width > 2 and len(filled_cells) == width:
        table.rows.append(replace(row, doubt="it is above the headings. Move or delete it."))
    elif is_above_header or is_remark(row) or is_total(table, row):
        table.skipped.append(row)
    elif table.header and any(row.cells[width:]):
        doubt = "it has more cells than headings. Put a name with a comma in quotes."
        table.rows.append(replace(row, doubt=doubt))
    elif not table.header and "".join(row.cells).count("@") > 1:
        doubt = "it has several addresses. Add headings, or list one student on each line."
        table.rows.append(replace(row, doubt=doubt))
    else:
        table.rows.append(row)


def list_of_addresses(text: str) -> list[Row]:
    """Read a file of nothing but addresses, unless it has two columns of them."""
    rows = []
    widths = []
    for number, line in enumerate(text.split("\n"), 1):
        words = re.findall(r'[^\s,;|"]+', line)
        if not all(map(EMAIL.fullmatch, words)):
            return []
        if words:
            rows += [Row(number, [word]) for word in words]
            widths.append(len(words))
    has_two_columns = len(widths) > 1 and max(widths) == 2
    return [] if has_two_columns else rows


def find_header(path: Path, splits: list[list[Row]]) -> Layout:
    """Choose the split and the header row that give the most kinds of known columns."""
    layouts = possible_layouts(splits, HEADINGS)
    finest_split = max(splits, key=lambda rows: sum(len(row.cells) for row in rows))
    has_addresses = any(EMAIL.fullmatch(cell) for row in finest_split for cell in row.cells)
    if not layouts and not has_addresses:
        headings = {kind: words for kind, words in FOREIGN_HEADINGS.items() if kind != "email"}
        layouts = possible_layouts(splits, headings)
    if layouts:
        return max(layouts, key=lambda layout: len(set(layout.kinds) - {""}))
    return infer_layout(path, finest_split)


def possible_layouts(splits: list[list[Row]], headings: dict[str, str]) -> list[Layout]:
    """Return a layout for each row that has one of these headings."""
    layouts = []
    for rows in splits:
        for position, row in enumerate(rows[:HEADER_SEARCH_ROWS]):
            kinds = [column_kind(cell, headings) for cell in row.cells]
            if any(kinds) and can_be_header(row, rows_above=rows[:position]):
                layouts.append(Layout(rows, row, kinds))
    return layouts


def can_be_header(row: Row, rows_above: list[Row]) -> bool:
    """Whether a row could be the header. Below other user names, `sid` is a student."""
    if any(map(EMAIL.fullmatch, row.cells)):
        return False
    if len(row.cells) > 1 or not re.search("[a-zA-Z]", row.cells[0]):
        return True
    return all(" " in above.cells[0] or is_remark(above) for above in rows_above)


def infer_layout(path: Path, rows: list[Row]) -> Layout:
    """Recognize user names or addresses in a file that has none of the `HEADINGS`."""
    no_header = Row(line=0, cells=[])
    listed = [row for row in rows if not is_remark(row)]
    if all(len(row.cells) == 1 and not re.search("[ @]", row.cells[0]) for row in listed):
        return Layout(rows, no_header, ["user"])
    # Find the first email address. The row above it may be a header in another language.
    for above, row in pairwise([no_header, *listed]):
        kinds = ["email" if EMAIL.fullmatch(cell) else "" for cell in row.cells]
        if "email" not in kinds:
            continue
        email_column = kinds.index("email")
        foreign_kinds = [column_kind(cell, FOREIGN_HEADINGS) for cell in above.cells]
        if email_column >= len(foreign_kinds) or foreign_kinds[email_column] != "email":
            return Layout(rows, no_header, kinds)
        return Layout(rows, above, list(map(combine_kinds, kinds, foreign_kinds, strict=False)))
    raise UserError(
        f"{path} has no column named Email, Username, Student ID or Name. Rename or add a heading."
    )


def combine_kinds(cell_kind: str, heading_kind: str) -> str:
    """Return a column's kind. Only its cells can tell an email address from a postal one."""
    if "email" in (cell_kind, heading_kind):
        return cell_kind
    return heading_kind


def is_remark(row: Row) -> bool:
    """Whether a row is a comment, or one that a platform adds."""
    if any(map(EMAIL.fullmatch, row.cells)):
        return False
    first_cell = next(cell for cell in row.cells if cell)
    return bool(REMARK.match(first_cell))


def is_total(table: Table, row: Row) -> bool:
    """Whether a row is like `Total,25`, as opposed to that of a student called Kim Note."""
    label, *others = filter(None, row.cells)
    student_cells = [cell for _, cell in table.cells(row) if cell in others]
    # A student has a name that starts with a letter, a long ID, or an email address.
    has_name = any(re.fullmatch(r"[^\W\d_].*|\d{5,}|.*@.*", cell) for cell in student_cells)
    if has_name:
        return False
    if others and all(map(str.isdigit, others)) and TOTAL.match(label):
        return True
    return bool(re.fullmatch(LABEL, label, re.IGNORECASE))


def split_rows(path: Path, text: str, delimiter: str) -> list[Row]:
    """Split a table into rows of cells, leaving out the empty rows."""
    lines = [f"{line}\n" for line in text.split("\n")]
    reader = csv.reader(lines, delimiter=delimiter, skipinitialspace=True)
    rows = []
    start = 0
    try:
        for raw_cells in reader:
            cells = [clean_cell(cell) for cell in raw_cells]
            doubt = check_quotes(lines[start : reader.line_num], len(cells), delimiter)
            if any(cells):
                rows.append(Row(start + 1, cells, doubt))
            start = reader.line_num
    except csv.Error as error:
        raise UserError(f"{path}, line {start + 1}: {error}. Save it as CSV.") from None
    return rows


def clean_cell(cell: str) -> str:
    """Remove extra spaces, and the decoration that spreadsheets add to numbers."""
    words = cell.replace("\N{ZERO WIDTH SPACE}", "").split()
    return DECORATED_NUMBER.sub(r"\1", " ".join(words))


def check_quotes(lines: list[str], width: int, delimiter: str) -> str:
    """Say why the lines of one row may be several rows, rather than a long note, or return ""."""
    if not "".join(lines[1:]).strip():
        return ""
    try:  # only a strict reader raises an error for a quote that is never closed
        list(csv.reader(lines, delimiter=delimiter, skipinitialspace=True, strict=True))
    except csv.Error:
        return OPEN_QUOTE
    has_row = any(line.count(delimiter) >= width - 1 for line in lines[1:])
    return "a quoted cell seems to contain the next rows. Put it on one line." if has_row else ""


def classroom_column_kind(heading: str) -> str:
    """Return a column's kind in a roster from GitHub Classroom.

    `github_username` is empty until the student links an account, so a folder may have been handed
    out under the `identifier`.
    """
    return "former" if heading == "identifier" else column_kind(heading)


def column_kind(heading: str, headings: dict[str, str] = HEADINGS) -> str:
    """Return the key of `headings` that a heading matches, or ""."""
    word = re.sub(r"\(.*\)|[\W_]", "", heading.casefold())  # `E-mail (work)` becomes `email`
    return next((kind for kind, pattern in headings.items() if re.fullmatch(pattern, word)), "")
