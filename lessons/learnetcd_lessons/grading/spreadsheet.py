"""CSV for spreadsheets, in which text stays text.

A spreadsheet evaluates a cell that starts with `=`, `+`, `-` or `@` as a formula, and students
choose the names of their folders. A leading apostrophe marks such a cell as text.
"""

import csv
import re
from collections.abc import Iterable
from typing import TextIO

from learnetcd.util.text import strictly_printable


def write_csv(columns: Iterable[str], rows: Iterable[Iterable[object]], out: TextIO) -> None:
    """Write a header and the rows."""
    table = csv.writer(out, lineterminator="\n")
    table.writerow(columns)
    for row in rows:
        table.writerow(escape_formula(cell) if isinstance(cell, str) else cell for cell in row)


def escape_formula(cell: str) -> str:
    """The cell in a form that no spreadsheet evaluates.

    >>> print(escape_formula("=1+1"), escape_formula("ann"))
    '=1+1 ann
    """
    # In some locales a semicolon starts a new cell, too.
    return re.sub(r"(^|;)(?= *[=+@-])", r"\1'", strictly_printable(cell))
