"""The entries of a table: `3`, `t3`, `x=1@3`, or an index and a term, as in `2.3`."""

import re
from contextlib import suppress
from decimal import Decimal
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.util.input_limits import TABLE_LOG

MAX_TERM = 40

EXAMPLE = "1 1 2 / 1 1 / 1 3"
EXPECTED = f"Write one row for each member, with the term of each entry: {EXAMPLE}"

HOLE = 0
"""The term at an index without an entry."""

GAP = "____"
"""A blank for an index that the pairs of a row skip."""
BLANK = re.compile(r"[-_.\N{EN DASH}—·∅]|--+|__+|empty|none", re.IGNORECASE)
ENTRY = re.compile(r"(?:(?P<command>\S*)@)?[tT]?(?P<term>[0-9]+)")
PAIR = re.compile(r"(?P<command>\S*@|)(?P<first>[0-9]{1,9})\.(?P<t>t?)(?P<second>[0-9]{1,9})")


class Entry(NamedTuple):
    """What one cell says."""

    term: int
    command: str = ""


def unclear_error(question: str) -> UserError:
    """The error for text that has several meanings. It shows a form that has only one."""
    return UserError(
        f"Cannot tell {question}. Give each member one line with a name, a colon and its terms, "
        "such as 'S1: 1 1 2', 'S2: empty' or 'S3: 1 (down)', and leave out other lines."
    )


def is_entry(word: str) -> bool:
    """Whether a word has the form of an entry, or of a blank."""
    return any(pattern.fullmatch(word) for pattern in (ENTRY, PAIR, BLANK))


def read_entries(words: list[str], place: str) -> list[Entry]:
    """Read the words of a row, without the blanks at its end. Errors name the `place`."""
    entries = [_read_entry(word, place) for word in words]
    while entries and entries[-1].term == HOLE:
        entries.pop()
    return entries


def _read_entry(word: str, place: str) -> Entry:
    if BLANK.fullmatch(word):
        return Entry(HOLE)
    matched = ENTRY.fullmatch(word)
    if matched is None:
        raise UserError(
            f"Found {word[:20]!r} in {place}, which is not a term. "
            "Write an entry of term 3 as 3, or with its command as x=1@3."
        )
    term = Decimal(matched["term"])  # `int` raises its own error for thousands of digits
    if not 1 <= term <= MAX_TERM:
        raise UserError(
            f"Found term {matched['term'][:20]} in {place}, but terms must be from 1 to "
            f"{MAX_TERM}. Put spaces between the entries, and write - for an empty log."
        )
    return Entry(int(term), matched["command"] or "")


def without_indexes(rows: list[list[str]]) -> list[list[str]]:
    """Reduce `index.term` or `term.index` to the terms. The indexes are the part that counts up."""
    if sum(bool(PAIR.fullmatch(word)) for words in rows for word in words) < 2:
        return rows  # a single one may be a typo
    readings = []
    for index, term in (("first", "second"), ("second", "first")):
        with suppress(ValueError):
            readings.append([_by_index(words, index, term) for words in rows])
    # If both readings are without gaps, they are the same.
    whole = [reading for reading in readings if not any(GAP in words for words in reading)]
    if not whole and len(readings) != 1:
        longest = max((" ".join(words) for words in rows), key=len)
        raise unclear_error(f"the indexes from the terms in {longest}")
    return (whole or readings)[0]


def _by_index(words: list[str], index: str, term: str) -> list[str]:
    """Put each pair's entry at its index, or raise `ValueError` if those do not count up."""
    pairs = [pair for word in words if (pair := PAIR.fullmatch(word))]
    if not pairs or not all(PAIR.fullmatch(word) or BLANK.fullmatch(word) for word in words):
        return words
    entries: list[str] = []
    for pair in pairs:
        position = int(pair[index])
        last_possible = TABLE_LOG.maximum if entries else 1
        if not len(entries) < position <= last_possible or (pair["t"] and index == "second"):
            raise ValueError(pair[0])
        entries += [GAP] * (position - 1 - len(entries))
        entries.append(pair["command"] + pair[term])
    return entries
