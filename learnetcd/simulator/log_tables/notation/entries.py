"""The entries of a table: `3`, `t3`, `x=1@3`, or an index and a term, as in `2.3`."""

from __future__ import annotations

import re
from itertools import pairwise
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.input_limits import TABLE_LOG

MAX_TERM = 40

EXAMPLE = "1 1 2 / 1 1 / 1 3"
EXPECTED = f"Write one row for each member, with the term of each entry: {EXAMPLE}"

HOLE = 0
"""The term at an index without an entry."""

BLANK = re.compile(r"[-_.\N{EN DASH}—·∅]|--+|__+|empty|none", re.IGNORECASE)
ENTRY = re.compile(r"(?:(?P<command>\S*)@)?[tT]?(?P<term>[0-9]{1,40})")
PAIR = re.compile(r"([0-9]{1,9})\.([0-9]{1,9})")

Pairs = list[tuple[int, int]]


class Entry(NamedTuple):
    """What one cell says."""

    term: int
    command: str = ""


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
    term = int(matched["term"])
    if term == 0:
        raise UserError(f"Found term 0 in {place}, but terms start at 1. Write - for an empty log.")
    if term > MAX_TERM:
        raise UserError(
            f"Found term {term} in {place}, but terms must be from 1 to {MAX_TERM}. "
            "Put spaces between the entries, or use smaller terms."
        )
    return Entry(term, matched["command"] or "")


def without_indexes(rows: list[list[str]]) -> list[list[str]]:
    """Reduce `index.term` or `term.index` to the terms. The indexes are the part that counts up."""
    written = [_read_pairs(words) for words in rows]
    if sum(map(len, written)) < 2:  # a single one may be a typo
        return rows
    swapped = [[(second, first) for first, second in pairs] for pairs in written]
    readings = [reading for reading in (written, swapped) if all(map(_counts_up, reading))]
    if whole := [reading for reading in readings if not any(map(_skips_an_index, reading))]:
        readings = whole[:1]  # if both are whole, they are the same
    if len(readings) != 1:
        longest = max((" ".join(words) for words in rows), key=len)
        raise UserError(f"Cannot tell the indexes from the terms in {longest}. {EXPECTED}")
    return [_terms_of(pairs) or words for pairs, words in zip(readings[0], rows, strict=True)]


def _read_pairs(words: list[str]) -> Pairs:
    """The pairs of a row that has no other entries."""
    pairs = []
    for word in words:
        if pair := PAIR.fullmatch(word):
            pairs.append((int(pair[1]), int(pair[2])))
        elif not BLANK.fullmatch(word):
            return []
    return pairs


def _counts_up(pairs: Pairs) -> bool:
    if not pairs:
        return True
    indexes = [index for index, _ in pairs]
    increases = all(earlier < later for earlier, later in pairwise(indexes))
    return increases and indexes[0] == 1 and indexes[-1] <= TABLE_LOG.maximum


def _skips_an_index(pairs: Pairs) -> bool:
    return any(index > len(pairs) for index, _ in pairs)


def _terms_of(pairs: Pairs) -> list[str]:
    terms = dict(pairs)
    return [str(terms.get(index, "-")) for index in range(1, max(terms, default=0) + 1)]
