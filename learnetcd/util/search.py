"""Search in a short list, such as the scenes or the glossary.

An item matches if every word of the query occurs in its name, keywords or description. Case and
punctuation are ignored: `no-op`, `noop` and `No-Op` find the same items.
"""

import re
from collections.abc import Callable, Iterable, Mapping
from typing import Protocol


class Searchable(Protocol):
    """An item of a list."""

    @property
    def name(self) -> str:
        """The item's name."""

    @property
    def keywords(self) -> tuple[str, ...]:
        """Additional search terms for the item."""


def search[Item: Searchable](
    query: str, items: Iterable[Item], describe: Callable[[Item], str]
) -> list[Item]:
    """Return the matching items, best first. An empty query matches everything."""
    query = query.lower().strip()
    if not query:
        return list(items)
    phrase = _search_form(query)

    def matches(item: Item) -> bool:
        terms = (item.name, *item.keywords)
        text = " ".join([*terms, describe(item), *map(normalize, terms)]).lower()
        return all(word in text or _search_form(word) in text for word in query.split())

    def rank(item: Item) -> tuple[bool, ...]:
        # False sorts first, so the order is: the exact name, a keyword, a prefix, a substring.
        name = _search_form(item.name)
        return (
            name != phrase,
            phrase not in map(normalize, item.keywords),
            not name.startswith(phrase),
            phrase not in name,
        )

    return sorted(filter(matches, items), key=rank)


def keywords_of(name: str, index: Mapping[str, Iterable[str]]) -> tuple[str, ...]:
    """The terms under which an index lists this name."""
    return tuple(term for term, names in index.items() if name in names)


def _search_form(text: str) -> str:
    """Normalize text, unless it consists only of symbols and would vanish."""
    return normalize(text) or text


def normalize(text: str) -> str:
    """Convert text to lowercase, and remove everything except letters and digits."""
    return re.sub(r"[\W_]", "", text.lower())
