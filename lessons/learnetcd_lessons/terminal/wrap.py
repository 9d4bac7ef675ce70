"""Filling: prose in lines that a terminal shows whole; code and headings stay as they are.

A chapter's source has long lines. A terminal of 80 columns would cut them in the middle of words.
"""

from __future__ import annotations

import re
import textwrap

WIDTH = 80
"""Columns of the smallest usual terminal."""

ITEM = re.compile(r"- |\d+\. | *\d+ ms  ")
"""How an item of a list begins, or a line about a moment of a run."""
AS_IT_IS = re.compile(r" {4}(?! *\d+ ms  )|#|$")
"""How code, a heading and an empty line begin."""


def filled(text: str, width: int = WIDTH) -> str:
    """A text with its paragraphs and items in new lines."""
    rows = [""]
    for row in text.split("\n"):
        if AS_IT_IS.match(rows[-1]) or AS_IT_IS.match(row) or ITEM.match(row):
            rows.append(row)
        else:
            rows[-1] += f" {row.strip()}"
    return "\n".join(_wrapped(row, width) for row in rows[1:])


def fitted(said: str) -> str:
    """A verdict: its lines stay apart, and one with a command stays whole, so it can be copied."""
    return "\n".join(
        row if "learnetcd " in row else _wrapped(row, WIDTH) for row in said.split("\n")
    )


def _wrapped(row: str, width: int) -> str:
    """A paragraph; the later lines of an item stand below its text."""
    if AS_IT_IS.match(row):
        return row
    item = ITEM.match(row)
    margin = " " * (item.end() if item else 0)
    return textwrap.fill(
        row, width, subsequent_indent=margin, break_long_words=False, break_on_hyphens=False
    )
