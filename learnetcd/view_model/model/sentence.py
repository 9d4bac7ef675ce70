"""A caption that knows which of its words name something in the picture.

>>> leader = Noun("S1", "leader", ("member-1",))
>>> caption = Sentence(leader, " sends ", Noun("x=1", "entry", ("entry-1-2",)), ".")
>>> caption, caption.elements
('S1 sends x=1.', ('member-1', 'entry-1-2'))

An *element* is anything that a renderer draws as one object. On a board, it has the ID of its part.
In the Raft picture, the IDs are:

    member-1    entry-1-2 (member, index)    link-1-2 (the lower ID first)
    client-7    message-ID                   meter-votes-1 (kind, owner)
    snapshot-1
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import groupby
from string import Formatter
from typing import Literal, Self

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.labels import Label, fit_label, value_label, width_in_cells

Look = Literal["plain", "member", "leader", "vote", "entry", "committed", "fault"]
"""The color of a noun, which is that of its object. `plain` is a client or a card."""

READER = "You"
"""The name of the reader's own client."""

MAX_LABEL_WIDTH = 56
"""A caption wraps, so only a label that would take most of a line is shortened."""

IRREGULAR_VERBS = {
    "apply": "applies",
    "are": "is",
    "have": "has",
    "do": "does",
    "try": "tries",
    "retry": "retries",
}


@fast_dataclass(frozen=True, slots=True)
class Noun:
    """Words that name elements of the picture."""

    text: str
    look: Look
    elements: tuple[str, ...]


class Suggestion(str):
    """The part of a caption that says what to try next."""

    __slots__ = ()


class ElapsedTime(str):
    """The part of a caption that says how long nothing has happened."""

    __slots__ = ()


class Sentence(str):
    """A string that keeps its parts. Any string operation on it returns plain text."""

    parts: tuple[str | Noun, ...]

    def __new__(cls, *parts: str | Noun) -> Self:
        """Join the parts. A part that is itself a sentence keeps its nouns."""
        flat: list[str | Noun] = []
        for part in parts:
            if isinstance(part, Sentence):
                flat += part.parts
            else:
                flat.append(part)
        self = super().__new__(cls, "".join(map(_text_of, flat)))
        self.parts = tuple(part for part in flat if part)
        return self

    def split_into(self, rows: Iterable[str]) -> Iterator[list[str | Noun]]:
        """The parts of each row, given the single-spaced rows into which it was wrapped."""
        noun_at: list[Noun | None] = []
        for part in self.parts:
            noun = part if isinstance(part, Noun) else None
            noun_at += [noun] * len(_text_of(part))
        position = -1
        for row in rows:
            nouns = []
            for character in row:
                if character == " ":
                    position += 1
                else:  # skip any spaces that the wrapping has removed
                    position = self.index(character, position + 1)
                nouns.append(noun_at[position])
            yield _split_row(row, nouns)

    @property
    def word_count(self) -> int:
        """The number of its words. A user's key or value is one word, whatever it contains."""
        parts = Label(*map(_text_of, self.parts)).parts
        masked = (part.text if part.role in ("words", "option") else "x" for part in parts)
        return len("".join(masked).split())

    @property
    def elements(self) -> tuple[str, ...]:
        """The elements that its nouns name."""
        nouns = (part for part in self.parts if isinstance(part, Noun))
        return tuple(dict.fromkeys(element for noun in nouns for element in noun.elements))


def without_suggestion(caption: str) -> Sentence:
    """A caption for Play, during which suggestions that take turns would flicker."""
    return Sentence(*(part for part in Sentence(caption).parts if not isinstance(part, Suggestion)))


class Actor:
    """The grammatical subject of a sentence: a client, the reader, or some members."""

    def __init__(self, name: str, elements: tuple[str, ...] = (), is_plural: bool = False) -> None:
        """With `elements`, the name is a noun. A name that is a `Sentence` keeps its own nouns."""
        self.name = name
        self.elements = elements
        self.is_plural = is_plural

    def verb(self, plural: str) -> str:
        """The form of a verb that agrees with this actor, given the one that follows "they"."""
        if self.is_plural or self.name == READER:
            return plural
        ending = "es" if plural.endswith(("s", "sh", "ch")) else "s"
        return IRREGULAR_VERBS.get(plural, plural + ending)

    def mention(self, *, is_first: bool, is_possessive: bool = False) -> Sentence:
        """Its name: `Ann`, `Ann's`, `You`, `you` or `your`."""
        name = self.name
        ending = ""
        if self.name == READER:
            name = "Your" if is_possessive else "You"
            if not is_first:
                name = name.lower()
        elif is_possessive:
            ending = "'s"
        if self.elements:
            return Sentence(Noun(name, "plain", self.elements), ending)
        return Sentence(name, ending)


Value = Actor | Noun | str | int


def compose(template: str, /, *numbered: Value, **named: Value) -> Sentence:
    """Fill in a template. For an actor, `{who:wait}` is a verb and `{who:'s}` is the possessive.

    User text belongs in the values, never in the template.

    >>> template = "{who} {who:send} {write}, and {who:'s} request waits."
    >>> compose(template, who=Actor("Ann"), write="x=1")
    "Ann sends x=1, and Ann's request waits."
    >>> compose(template, who=Actor("You"), write="x=1")
    'You send x=1, and your request waits.'
    """
    values = {str(number): value for number, value in enumerate(numbered)} | named
    texts = [_text_of(value) for value in values.values() if isinstance(value, str | Noun)]
    sentence = Sentence()
    for literal, field, form, _ in Formatter().parse(template):
        ends_in_ellipsis = literal == "." and sentence.endswith("…")
        if not ends_in_ellipsis:
            sentence = Sentence(sentence, literal)
        if field:
            is_first = not sentence or sentence.endswith(". ")
            words = _inflect(values[field], form, is_first=is_first)
            sentence = Sentence(sentence, _fit_into_sentence(words, texts))
    return sentence


def _fit_into_sentence(part: str | Noun, neighbors: list[str]) -> str | Noun:
    text = _text_of(part)
    if not isinstance(text, Label) or width_in_cells(text) <= MAX_LABEL_WIDTH:
        return part
    fitted = value_label(fit_label(text, MAX_LABEL_WIDTH, neighbors))
    return replace(part, text=fitted) if isinstance(part, Noun) else fitted


def _inflect(value: Value, form: str | None, *, is_first: bool) -> str | Noun:
    if isinstance(value, int):
        return str(value)
    if not isinstance(value, Actor):
        return value
    if form and form != "'s":
        return value.verb(form)
    return value.mention(is_first=is_first, is_possessive=form == "'s")


def _text_of(part: str | Noun) -> str:
    return part.text if isinstance(part, Noun) else part


def _split_row(row: str, nouns: Iterable[Noun | None]) -> list[str | Noun]:
    """Split text into parts, given the noun to which each character belongs."""
    parts: list[str | Noun] = []
    start = 0
    for noun, characters in groupby(nouns):
        end = start + len(list(characters))
        if noun:
            parts.append(replace(noun, text=row[start:end]))
        else:
            parts.append(row[start:end])
        start = end
    return parts
