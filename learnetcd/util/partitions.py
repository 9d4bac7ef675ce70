"""Cuts: a partition of the network as text, such as `1|23`, and as the links that it breaks."""

import re
from collections.abc import Iterable
from itertools import combinations, product

from learnetcd.errors import UserError

Link = tuple[int, int]
"""A one-way connection between two members: (sender, receiver)."""


def parse_cut(text: str, members: Iterable[int]) -> tuple[Link, ...]:
    """Parse a partition, given as groups (`1|23`), one-way links (`1>3 3>2`), or both.

    Members that are not mentioned keep all their links.
    """
    known = {str(member): member for member in sorted(members)}
    names = ", ".join(f"S{member}" for member in known)
    if unknown := [digit for digit in re.findall(r"\d", text) if digit not in known]:
        raise UserError(
            f"{text!r} names S{unknown[0]}, but the members are {names}. Use groups such as 1|23."
        )
    links: set[Link] = set()
    for word in _split_partitions(text):
        groups = re.split("[|>]", word)
        one_way = re.fullmatch(".>.", word) is not None
        is_malformed = ">" in word and not one_way
        digits = set("".join(groups))
        if is_malformed or not digits.issubset(known):
            links.clear()  # one invalid word makes the whole text an error
            break
        sides = [[known[digit] for digit in group] for group in groups]
        links |= _links_between(sides, one_way)
    if not links or any(sender == receiver for sender, receiver in links):
        raise UserError(
            f"{text!r} does not separate any of {names}. Use groups such as 1|23, "
            "or a one-way link such as 1>3."
        )
    return tuple(sorted(links))


def _split_partitions(text: str) -> list[str]:
    """Split the text into words that are each a partition or a one-way link."""
    if ">" in text:
        # Remove the spaces around each separator, so that `1 > 3` is one word.
        return re.sub(r"\s*([|>])\s*", r"\1", text).split()
    words = text.split()
    if all(re.fullmatch(r"\d+(\|\d+)+", word) for word in words):
        return words
    return ["".join(words)]  # `2 | 1 3` is one partition, whereas `1|2 3|4` is two


def _links_between(groups: list[list[int]], one_way: bool = False) -> set[Link]:
    """The links from each group to the later ones and, unless `one_way`, back."""
    links: set[Link] = set()
    for group, other in combinations(groups, 2):
        links.update(product(group, other))
        if not one_way:
            links.update(product(other, group))
    return links


def describe_cut(cuts: Iterable[Link], members: Iterable[int]) -> str:
    """Format cut links for `parse_cut`, as groups if they form a complete, symmetric partition."""
    cuts = set(cuts)
    touched = {member for link in cuts for member in link}
    # Guess the groups, and use them only if they yield exactly these cuts.
    groups: list[list[int]] = []
    for member in sorted(touched & set(members)):
        for group in groups:
            peer = group[0]
            if (peer, member) not in cuts and (member, peer) not in cuts:
                group.append(member)
                break
        else:
            groups.append([member])
    if cuts and _links_between(groups) == cuts:
        return "|".join("".join(map(str, group)) for group in groups)
    return " ".join(f"{sender}>{receiver}" for sender, receiver in sorted(cuts))
