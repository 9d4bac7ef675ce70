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

from typing import Literal, Self

from learnetcd.fast_dataclass import fast_dataclass

Look = Literal["plain", "member", "leader", "vote", "entry", "committed", "fault"]
"""The color of a noun, which is that of its object. `plain` is a client or a card."""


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

    @property
    def elements(self) -> tuple[str, ...]:
        """The elements that its nouns name."""
        nouns = (part for part in self.parts if isinstance(part, Noun))
        return tuple(dict.fromkeys(element for noun in nouns for element in noun.elements))
