"""The names of rows. Most tables count them in a *series*, such as S1, S2, S3 or (a), (b), (c)."""

import re
from collections.abc import Iterable

MEMBER_NOUN = re.compile(r"server|node|peer|member|replica", re.IGNORECASE)
ROLE = re.compile(r"\b(leader|follower|candidate)\b", re.IGNORECASE)
VARIABLE = re.compile(
    r"commit(ted)?|(commit(ted)?|next|match|last|current|voted)[ _]?(index|term|for|applied)"
)
NUMBERED = re.compile(r"\(?(?P<prefix>[^\W\d]*)[ #-]*(?P<number>[0-9]{1,3})\b(?![-.][0-9])")
LETTERED = re.compile(r"(?P<prefix>\w\w+ )?\(?(?P<letter>[A-Za-z])\)?(?: \(.*)?")
SEVERAL = re.compile(
    rf"(?P<noun>{MEMBER_NOUN.pattern}|follower|[snpr])s?(?P<space> ?)"
    r"(?P<numbers>[0-9](?:(?:-| and | (?=\D))(?:(?P=noun) ?)?[0-9])+)(?: \(.*)?",
    re.IGNORECASE,
)

MAX_LABEL = 12


def clean_name(name: str) -> str:
    """A name without the punctuation that separates rows and entries."""
    name = " ".join(re.sub(r"(?!\b[-.]\b)[^\w()#]", " ", name).split())
    return name.replace(" )", ")").replace("( ", "(").replace("()", "")[:30].strip()


def place_of(name: str) -> tuple[str, str]:
    """A name's series and its place there: `S2` is the 2 of `s#`. Both are empty for `Ann`."""
    if numbered := NUMBERED.match(name.lower()):
        return f"{numbered['prefix']}#", numbered["number"].lstrip("0")
    if lettered := LETTERED.fullmatch(name):
        first = "a" if lettered["letter"].islower() else "A"
        return (lettered["prefix"] or "") + first, lettered["letter"]
    return "", ""


def series_of(name: str) -> str:
    """The series to which a name would belong; empty if it has no number or letter."""
    series, _ = place_of(name)
    return series


def names_in(name: str) -> list[str]:
    """The members that a name stands for: three for `S3-5`, and two for `S1 and S2`."""
    several = SEVERAL.fullmatch(name)
    if several is None:
        return [name]
    numbers: list[int] = []
    for first, last in re.findall(r"([0-9])(?:-\D*([0-9]))?", several["numbers"]):
        if last and last <= first:  # `n2-1` is a label
            return [name]
        numbers += range(int(first), int(last or first) + 1)
    return [f"{several['noun']}{several['space']}{number}" for number in numbers]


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
