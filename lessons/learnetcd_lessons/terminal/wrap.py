"""Wrap prose to fit a terminal, leaving code and headings unchanged.

A chapter's source has long lines, which an 80-column terminal would break in the middle of words.
"""

import re
import textwrap

WIDTH = 80
"""Columns of the smallest usual terminal."""

ITEM = re.compile(r"- |\d+\. | *\d+ ms  ")
"""Matches the start of a list item or of a timestamped line from a run."""
VERBATIM = re.compile(r" {4}(?! *\d+ ms  )|#|$")
"""Matches the start of code, a heading or an empty line."""


def wrap_prose(text: str, width: int = WIDTH) -> str:
    """Rewrap a text's paragraphs and list items."""
    rows: list[str] = []
    for row in text.split("\n"):
        starts_block = VERBATIM.match(row) or ITEM.match(row)
        if starts_block or not rows or VERBATIM.match(rows[-1]):
            rows.append(row)
        else:
            rows[-1] += f" {row.strip()}"
    return "\n".join(_wrap_paragraph(row, width) for row in rows)


def wrap_feedback(feedback: str) -> str:
    """Wrap feedback line by line, leaving lines with commands intact so they can be copied."""
    return "\n".join(
        row if "learnetcd " in row else _wrap_paragraph(row, WIDTH) for row in feedback.split("\n")
    )


def _wrap_paragraph(row: str, width: int) -> str:
    """Wrap a paragraph, giving list items a hanging indent."""
    if VERBATIM.match(row):
        return row
    item = ITEM.match(row)
    margin = " " * item.end() if item else ""
    return textwrap.fill(
        row, width, subsequent_indent=margin, break_long_words=False, break_on_hyphens=False
    )
