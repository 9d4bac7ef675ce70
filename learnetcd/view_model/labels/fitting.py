"""Fitting a label to a width. Every picture shortens its text here.

A key keeps its end and a value its start. Both also keep what tells them from their neighbors:

>>> from learnetcd.stepping.labels import pair_label
>>> prod, test = pair_label("/prod/services/port", "80"), pair_label("/test/services/port", "80")
>>> fit_label(prod, 15), fit_label(prod, 15, [test])
('…/port=80', '/prod/…/port=80')

Characters are chosen in order of importance until the width is used up. Each run of the others
becomes an ellipsis.
"""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Collection, Iterable, Iterator
from enum import IntEnum, auto
from functools import lru_cache
from itertools import groupby

from learnetcd.util.graphemes import boundaries, grapheme_width, graphemes
from learnetcd.util.text import printable
from learnetcd.view_model.labels.label import ELLIPSIS, Label, Part

Measure = Callable[[str], float]

WORD_LENGTH = 8
"""How much of a long word is enough to recognize it."""

VALUE_LENGTH = 16
"""How much of a value matters more than the directories of its key."""

FORM_WIDTHS = (64, 48, 38, 30, 25, 21, 17, 14, 11, 9, 7, 5, 3)


class Rank(IntEnum):
    """What a label keeps, the most important first."""

    DIFFERENCE = auto()
    OWN_WORDS = auto()
    DIFFERENT_WORD = auto()
    NAME = auto()
    SEPARATOR = auto()
    CONTENT = auto()
    DIRECTORIES = auto()
    REST = auto()


Choice = tuple[Rank, list[range]]
"""Ranges of characters, which are kept in this order until one does not fit."""


def width_in_cells(text: str) -> int:
    """The width of text in a monospaced font: two cells for `名`, and none for an accent."""
    if text.replace(ELLIPSIS, "").isascii():
        return len(text)
    return sum(map(grapheme_width, graphemes(text)))


def fit_label(
    text: str, width: float, neighbors: Iterable[str] = (), measure: Measure = width_in_cells
) -> str:
    """As much of a label as fits, given the labels beside it. Plain text loses its end."""
    if measure(whole := printable(text)) <= width:
        return whole
    if not isinstance(text, Label):
        return _without_end(whole, width, measure)
    # A transaction would be unreadable as a piece of each of its many parts.
    contents = [part.role for part in text.parts if part.role in ("key", "value")]
    if text.verb == "txn" and contents != ["key"]:
        return _without_end(whole, width, measure)
    others = frozenset(other.parts for other in neighbors if isinstance(other, Label))
    return _shorten(text.parts, width, others, measure)


def label_forms(label: str, neighbors: Collection[str] = (), min_width: int = 0) -> list[str]:
    """The shorter forms of a label, longest first, for a view that measures text by itself."""
    widths = [width for width in FORM_WIDTHS if min_width <= width < width_in_cells(label)]
    return list(dict.fromkeys(fit_label(label, width, neighbors) for width in widths))


def forms_by_label(labels: Collection[str], min_width: int = 0) -> dict[str, list[str]]:
    """The forms of one picture's labels. To keep pages small, short ones get none."""
    forms = {}
    for label in sorted(labels):
        content = "".join(part.text for part in Label(label).parts if part.role != "words")
        is_long = width_in_cells(content) > max(min_width, WORD_LENGTH)
        if is_long or Label(label).abbreviated != label:
            forms[str(label)] = label_forms(label, labels, min_width)
    return forms


def _without_end(text: str, width: float, measure: Measure) -> str:
    ends = boundaries(text)[:-1]
    fitting = bisect_right(ends, width, key=lambda end: measure(text[:end] + ELLIPSIS))
    return text[: ends[fitting - 1]] + ELLIPSIS if fitting else ""


@lru_cache(maxsize=4096)
def _shorten(
    parts: tuple[Part, ...], width: float, neighbors: frozenset[tuple[Part, ...]], measure: Measure
) -> str:
    label = Label(*parts).abbreviated
    if measure(label) <= width:
        return str(label)
    kept: set[int] = set()
    result = ELLIPSIS if measure(ELLIPSIS) <= width else ""
    for _, ranges in _choices(label.parts, neighbors):
        for characters in ranges:
            if kept.issuperset(characters):
                continue
            longer = _render(label, kept.union(characters))
            if measure(longer) > width:
                break
            kept.update(characters)
            result = longer
    return result


def _render(text: str, kept: set[int]) -> str:
    """Replace each run of the other characters with an ellipsis, unless that saves nothing."""
    result = ""
    start = 0
    for position in sorted({*kept, len(text)}):
        if hidden := text[start:position]:
            is_narrow = len(hidden) == 1 and width_in_cells(hidden) == 1
            result += hidden if is_narrow else ELLIPSIS
        result += text[position : position + 1]
        start = position + 1
    return re.sub("…( ?…)+$", ELLIPSIS, result)


@lru_cache(maxsize=512)
def _choices(parts: tuple[Part, ...], neighbors: frozenset[tuple[Part, ...]]) -> list[Choice]:
    """Everything that a label could keep, the most important first."""
    label = Label(*parts)
    others = [label, *(Label(*other) for other in neighbors)]
    keys = _texts(others, "key")
    # Labels with different keys already differ. A value without a key may belong to any.
    rivals = [other for other in others if not label.key or other.key in (label.key, "")]
    values = _texts(rivals, "value")
    cuts = boundaries(label)
    choices = []
    start = 0
    for is_own, group in groupby(parts, lambda part: part.role == "words"):
        run = list(group)
        text = "".join(part.text for part in run)
        if is_own:
            found: Iterable[Choice] = [(Rank.OWN_WORDS, _forward(0, len(text)))]
        elif run[0].role == "key":
            found = _key_choices(text, keys)
        else:
            found = _value_choices(text, values)
        for rank, ranges in found:
            moved = [_whole_graphemes(cuts, start + one.start, start + one.stop) for one in ranges]
            choices.append((rank, moved))
        start += len(text)
    return sorted(choices, key=lambda choice: choice[0])


def _texts(labels: Iterable[Label], role: str) -> set[str]:
    return {part.text for label in labels for part in label.parts if part.role == role}


def _key_choices(key: str, others: set[str]) -> Iterator[Choice]:
    """A key keeps the last place where it differs from each other key, and then its end."""
    shared = {_shared_length(key[::-1], other[::-1]) for other in others}
    for length in sorted(shared - {len(key)}):  # the longer key shows that difference
        yield from _difference_choices(key, len(key) - 1 - length)
    name = key.rstrip("/").rfind("/") + 1
    yield Rank.NAME, _backward(name, len(key))[:WORD_LENGTH]
    yield Rank.CONTENT, _backward(max(0, name - 1), len(key))
    directories = [range(*match.span()) for match in re.finditer("/?[^/]{0,16}", key[:name])]
    yield Rank.DIRECTORIES, directories[::-1]


def _value_choices(value: str, others: set[str]) -> Iterator[Choice]:
    """A value keeps the first place where it differs from each other value, and then its start."""
    shared = {_shared_length(value, other) for other in others - {value}}
    for length in sorted(shared):
        yield from _difference_choices(value, min(length, len(value) - 1))
    # A period comes with the next character, because it would look like part of an ellipsis.
    characters = [range(*match.span()) for match in re.finditer(r"\.?.", value)]
    yield Rank.NAME, characters[:2]
    yield Rank.CONTENT, characters[:VALUE_LENGTH]
    yield Rank.REST, characters


def _shared_length(a: str, b: str) -> int:
    shortest = min(len(a), len(b))
    return next((at for at in range(shortest) if a[at] != b[at]), shortest)


def _difference_choices(text: str, position: int) -> Iterator[Choice]:
    """One character, then the word around it, and then the slashes around that word."""
    start = position
    while start > max(0, position - WORD_LENGTH) and text[start - 1].isalnum():
        start -= 1
    end = position + 1
    while end < min(len(text), position + WORD_LENGTH) and text[end].isalnum():
        end += 1
    yield Rank.DIFFERENCE, _forward(position, position + 1)
    word = _backward(start, position) + _forward(position, end)
    yield Rank.DIFFERENT_WORD, word
    slashes = [range(at, at + 1) for at in (start - 1, end) if text[at : at + 1] == "/"]
    yield Rank.SEPARATOR, word + slashes


def _forward(start: int, end: int) -> list[range]:
    return [range(position, position + 1) for position in range(start, end)]


def _backward(start: int, end: int) -> list[range]:
    return _forward(start, end)[::-1]


def _whole_graphemes(cuts: list[int], start: int, end: int) -> range:
    """Extend a range to the nearest places where its text may be cut."""
    if start >= end:
        return range(0)
    return range(cuts[bisect_right(cuts, start) - 1], cuts[bisect_left(cuts, end)])
