"""A caption that knows which of its words name something in the picture.

>>> leader = Noun("S1", "leader", ("member-1",))
>>> caption = Sentence(leader, " sends ", Noun("x=1", "entry", ("entry-1-2",)), ".")
>>> caption, caption.elements
('S1 sends x=1.', ('member-1', 'entry-1-2'))

An *element* is anything that a renderer draws as one object. On a board, it has the ID of its part.
In the Raft picture, the IDs are:

    member-1    entry-1-2 (member, index)    link-1-2 (the lower ID first)
    client-7    message-ID                   meter-votes-1 (kind, owner)
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import groupby
from string import Formatter
from typing import Literal, Self

from learnetcd.fast_dataclass import fast_dataclass

Look = Literal["plain", "member", "leader", "vote", "entry", "committed", "fault"]
"""The color of a noun, which is that of its object. `plain` is a client or a card."""

READER = "You"
"""The name of the reader's own client."""

IRREGULAR_VERBS = {"are": "is", "have": "has", "do": "does", "try": "tries", "retry": "retries"}


@fast_dataclass(frozen=True, slots=True)
class Noun:
    """Words that name elements of the picture."""

    text: str
    look: Look
    elements: tuple[str, ...]


class Sentence(str):
    """A string that keeps its parts. Any string operation on it returns plain text."""

    parts: tuple[str | Noun, ...]

    def __new__(cls, *parts: str | Noun) -> Self:
        """Join the parts. A part that is itself a sentence keeps its nouns."""
        flat = [p for part in parts for p in (part.parts if isinstance(part, Sentence) else [part])]
        self = super().__new__(cls, "".join(p.text if isinstance(p, Noun) else p for p in flat))
        self.parts = tuple(part for part in flat if part)
        return self

    def split_into(self, rows: Iterable[str]) -> Iterator[list[str | Noun]]:
        """The parts of each row, given the single-spaced rows into which it was wrapped."""
        nouns: list[Noun | None] = []
        for part in self.parts:
            nouns += [part] * len(part.text) if isinstance(part, Noun) else [None] * len(part)
        at = -1
        for row in rows:
            cells = [(c, nouns[at := at + 1 if c == " " else self.index(c, at + 1)]) for c in row]
            runs = (("".join(c for c, _ in run), n) for n, run in groupby(cells, lambda c: c[1]))
            yield [replace(noun, text=text) if noun else text for text, noun in runs]

    @property
    def elements(self) -> tuple[str, ...]:
        """The elements that its nouns name."""
        nouns = (part for part in self.parts if isinstance(part, Noun))
        return tuple(dict.fromkeys(element for noun in nouns for element in noun.elements))


class Actor:
    """The grammatical subject of a sentence: a client, the reader, or some members."""

    def __init__(self, name: str, elements: tuple[str, ...] = (), is_plural: bool = False) -> None:
        """With `elements`, the name is a noun. A name that is a `Sentence` keeps its own nouns."""
        self.name, self.elements, self.is_plural = name, elements, is_plural

    def verb(self, plural: str) -> str:
        """The form of a verb that agrees with this actor, given the one that follows "they"."""
        if self.is_plural or self.name == READER:
            return plural
        ending = "es" if plural.endswith(("s", "sh", "ch")) else "s"
        return IRREGULAR_VERBS.get(plural, plural + ending)

    def mention(self, *, is_first: bool, is_possessive: bool = False) -> Sentence:
        """Its name: `Ann`, `Ann's`, `You`, `you` or `your`."""
        name, ending = self.name, "'s" * is_possessive
        if name == READER:
            name, ending = (name if is_first else name.lower()) + "r" * is_possessive, ""
        return Sentence(Noun(name, "plain", self.elements) if self.elements else name, ending)


def compose(template: str, *values: Actor | Noun | str | int) -> Sentence:
    """Fill in a template. For an actor, `{0:wait}` is a verb and `{0:'s}` is the possessive.

    User text belongs in the values, never in the template.

    >>> template = "{0} {0:send} {1}, and {0:'s} request waits."
    >>> compose(template, Actor("Ann"), "x=1"), compose(template, Actor("You"), "x=1")
    ("Ann sends x=1, and Ann's request waits.", 'You send x=1, and your request waits.')
    """
    sentence = Sentence()
    for literal, field, form, _ in Formatter().parse(template):
        sentence = Sentence(sentence, literal)
        value = values[int(field)] if field else ""
        if isinstance(value, Actor) and form and form != "'s":
            value = value.verb(form)
        elif isinstance(value, Actor):
            is_first = not sentence or sentence.endswith(". ")
            value = value.mention(is_first=is_first, is_possessive=bool(form))
        sentence = Sentence(sentence, str(value) if isinstance(value, int) else value)
    return sentence
