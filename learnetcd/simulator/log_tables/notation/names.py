"""The names of rows. Most tables count them in a *series*, such as S1, S2, S3 or (a), (b), (c)."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import NamedTuple

MEMBER_NOUN = re.compile(r"server|node|peer|member|replica", re.IGNORECASE)
ROLE = re.compile(r"\b(leader|follower|candidate)\b", re.IGNORECASE)
NUMBERED = re.compile(r"\(?(?P<prefix>[^\W\d]*)[ #-]*(?P<number>[0-9]{1,3})\b(?![-.][0-9])")
LETTERED = re.compile(r"(?P<prefix>\w\w+ )?\(?(?P<letter>[A-Za-z])\)?(?: \(.*)?")

MAX_LABEL = 12


class Place(NamedTuple):
    """A name's place in a series: `S2` is number 2 of `s#`, and `(c)` is number 3 of `a`."""

    series: str
    number: int


def clean_name(name: str) -> str:
    """A name without the punctuation that separates rows and entries."""
    name = " ".join(re.sub(r"(?!\b[-.]\b)[^\w()#]", " ", name).split())
    return name.replace(" )", ")").replace("( ", "(").replace("()", "")[:30].strip()


def place_of(name: str) -> Place | None:
    """The place that a name would have in a series."""
    if numbered := NUMBERED.match(name.lower()):
        return Place(f"{numbered['prefix']}#", int(numbered["number"]))
    if lettered := LETTERED.fullmatch(name):
        prefix = lettered["prefix"] or ""
        first = "a" if lettered["letter"].islower() else "A"
        return Place(prefix + first, ord(lettered["letter"]) - ord(first) + 1)
    return None


def series_of(name: str) -> str:
    """The series to which a name would belong; empty if it has no number or letter."""
    place = place_of(name)
    return place.series if place else ""


def common_series(names: Iterable[str]) -> str:
    """The series of most of these names, apart from roles such as `leader`; empty if none."""
    all_series = [series_of(name) for name in names if series_of(name) or not ROLE.search(name)]
    for series in all_series:
        if 2 * all_series.count(series) > len(all_series):
            return series
    return ""


def member_number(name: str) -> int:
    """The number in a name such as `S2`, `node 2` or `2)`; 0 if it has none."""
    pattern = rf"(?:{MEMBER_NOUN.pattern}|follower|[snpr]) ?([0-9])\b|([0-9])\)?$"
    numbered = re.match(pattern, name, re.IGNORECASE)
    return int(numbered[1] or numbered[2]) if numbered else 0


def labels_for(names: Iterable[str]) -> tuple[str, ...]:
    """Short and distinct forms of the rows' names, for pictures and sentences."""
    short_names = [_shorten(name) or f"S{member}" for member, name in enumerate(names, 1)]
    labels = []
    for member, name in enumerate(short_names, 1):
        if short_names.count(name) > 1:
            labels.append(f"{name} #{member}")
        else:
            labels.append(name)
    return tuple(labels)


def _shorten(name: str) -> str:
    if re.fullmatch(r"([a-z]|[0-9]+)\)?", name):  # a bare `a` or `0` would not read as a name
        return f"({name.removesuffix(')')})"
    if len(name) > MAX_LABEL:
        name = re.split(r" \(| (?:for|of|in) ", name)[0]
    return name[:MAX_LABEL].strip()
