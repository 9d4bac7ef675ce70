"""Take a card's points and the speaker's notes from a chapter's paragraphs.

A point is a rule, a definition, or the beginning of a paragraph, because these depend least on the
sentences around them. Nothing is reworded, so a card says only what the chapter says.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, dropwhile, pairwise
from typing import Literal, NamedTuple

from learnetcd_lectures.parts import MAX_POINTS_ABOVE_IMAGE
from learnetcd_lessons.content import lesson

MAX_POINTS = 4
MIN_CARD_LENGTH = 60
MAX_CARD_LENGTH = 360
MAX_POINT_LENGTH = 180
MAX_LENGTH_ABOVE_FIGURE = 210
MAX_NOTE_LENGTH = 520
"""All lengths are in characters."""
OPENING_LENGTHS = (100, 60)
"""How much of each paragraph to quote. The first of these with which a card is not overfull."""

ASIDE = re.compile(r"\s+\((?:[^()]{25,}|[^()]*[Cc]hapters? \d[^()]*)\)")
"""Matches a long remark in parentheses, or a reference to a chapter."""
DEFINITION = re.compile(r"\{term\}|\b(?:[Aa]n?|[Tt]he|called)\s\*[^*]+\*")
CLAUSE_ON_CODE = re.compile(r", and [^,{`]*`\w+`[^,{]*\.$")
CONNECTIVE = re.compile(r"(?:So(?! far| does| is)|But|Yet|Instead,) ")
LINK = re.compile(r"\[([^\]]+)\]\([^)]+\)")
SENTENCE_GAP = re.compile(r"(?:(?<=[.?!])|(?<=[.?!][\"*])|(?<=[.?!]\*\*))\s+(?=[\w\"`*{])")
READER_ONLY = re.compile(
    r"`learnetcd|`[^\w`]`|`lesson\.|\bwe `|^let's|\b(press|type|click|pane|screen|terminals?|"
    r"notebook|browser|this page|yourself|your own|your etcd|your `\w+|simulator|go on|go through|"
    r"play with|chapters?|sections?|exercises?|cells?|build-along|TUI|player|prompt|skip to|"
    r"you'll|you have (?:read|written)|try to|look at the|(?<!first )pictures?|"
    r"we draw|card shows|predict)\b",
    re.I,
)
"""Matches sentences that address a reader at a computer, and so do not suit a class."""
REFERS_BACK = re.compile(
    r"(It|Its|They|Their|Th(?:is|at|ese|ose)|Such|Both|So|But|Yet|Then|Instead|Otherwise|She|He|Nor)\b"
    r"|(?:In t|T)he (?:second|other|latter)\b|\w+ing (?:it|them)\b|.*\bsuch an? "
)
"""Matches the start of a sentence that needs the one before it."""
ANNOUNCES = re.compile(r"\b(here|th[ie]se?|we|now|following|two|three|four|five|six)\b|`", re.I)
"""Matches a sentence that, before a colon, only announces a cell, a list or a table."""
POINTS_AT_PAGE = re.compile(r"Here(?: is| are|'s| it is)|.*\b(above|below)[.,:]")
EXAMPLE = re.compile(r"(?:Here|We|Let's)\b(.{25,}):")
"""Matches a sentence that sets up a scene or a cell. A shorter one only points at it."""
SHORT_NAME = re.compile(r"(?<!\})`([a-z]{1,2})`")
"""Matches code that would read as a word, such as the key `a`. Cards have only one font."""

Detail = Literal["brief", "normal", "full"]


class CardText(NamedTuple):
    """A card's points, and the paragraphs that the lecturer covers while it is shown."""

    points: list[str]
    paragraphs: list[str]

    @property
    def is_sparse(self) -> bool:
        """Whether it says too little for a card of its own."""
        return sum(map(len, self.points)) < MIN_CARD_LENGTH

    @property
    def fits_above_figure(self) -> bool:
        """Whether it leaves a figure enough room."""
        is_short = sum(map(len, self.points)) <= MAX_LENGTH_ABOVE_FIGURE
        return is_short and len(self.points) <= MAX_POINTS_ABOVE_IMAGE


def is_rule(paragraph: str) -> bool:
    """Whether a paragraph is a quotation or a list of steps, as a chapter's rules are."""
    return paragraph.startswith((">", "1. "))


def defines_term(text: str) -> bool:
    """Whether a text introduces a term, from the glossary or in italics."""
    return DEFINITION.search(text) is not None


def is_essential(paragraph: str) -> bool:
    """Whether a paragraph has a rule or a definition."""
    return is_rule(paragraph) or defines_term(paragraph)


def select_points(paragraphs: Sequence[str], detail: Detail) -> dict[str, list[str]]:
    """The points of each paragraph. Only the essential ones may need more than one card."""
    if detail == "full":
        return {paragraph: _points_of(paragraph, OPENING_LENGTHS[0]) for paragraph in paragraphs}
    lengths = OPENING_LENGTHS[-1:] if detail == "brief" else OPENING_LENGTHS
    for length in lengths:
        points = {paragraph: _points_of(paragraph, length) for paragraph in paragraphs}
        if _fits(chain(*points.values())):
            break
    selected = set(filter(is_essential, paragraphs))
    for before, after in pairwise(paragraphs):
        if lesson.ITEM.match(after) and after in selected:  # a list needs its introduction
            points[before] = _points_of(before, OPENING_LENGTHS[0])
            selected.add(before)
    for paragraph in points:  # stop at the first that is too long, so as to leave no gap
        if selected and not _fits(chain(*(points[one] for one in {*selected, paragraph}))):
            break
        selected.add(paragraph)
    return {paragraph: points[paragraph] if paragraph in selected else [] for paragraph in points}


def fill_cards(paragraphs: Sequence[str], detail: Detail) -> list[CardText]:
    """Distribute the paragraphs' points over cards. There is at least one, which may be empty."""
    cards = [CardText([], [])]
    for paragraph, points in select_points(paragraphs, detail).items():
        together = [*cards[-1].points, *points]
        # The outcome of an attempt makes sense only below what was attempted.
        has_room = len(together) <= MAX_POINTS if detail == "full" else _fits(together)
        if points and not cards[-1].is_sparse and not has_room:
            cards.append(CardText([], []))
        if not cards[-1].points and not is_essential(paragraph):
            points = list(dropwhile(REFERS_BACK.match, points))
        cards[-1].points.extend(points)
        cards[-1].paragraphs.append(paragraph)
    return cards


def _fits(points: Iterable[str]) -> bool:
    lengths = [len(point) for point in points]
    return len(lengths) <= MAX_POINTS and sum(lengths) <= MAX_CARD_LENGTH


def _points_of(paragraph: str, opening_length: int) -> list[str]:
    text = re.sub("^> ?", "", paragraph, flags=re.M)
    items = [item for item in lesson.ITEM.split(text) if item.strip()]
    if is_rule(paragraph):
        points = [plain_text(ASIDE.sub("", item)) for item in items]
        if text.startswith("1. "):
            return [f"{number}. {point}" for number, point in enumerate(points, 1)]
        return points
    return [point for item in items for point in _excerpts(_sentences(item), opening_length)]


def _excerpts(sentences: Sequence[str], opening_length: int) -> Iterator[str]:
    """A paragraph's beginning, and then each of its definitions, as points."""
    passages = _passages(sentences)
    if not passages:
        return
    first, *others = passages
    while others and len(plain_text(first)) < opening_length:
        is_too_long = len(plain_text(first + others[0])) > MAX_POINT_LENGTH
        if is_too_long and len(first) >= MIN_CARD_LENGTH:
            break
        first += f" {others.pop(0)}"
    yield _without_connective(plain_text(first))
    for passage in others:
        if defines_term(passage):
            yield plain_text(passage)


def _without_connective(text: str) -> str:
    connective = CONNECTIVE.match(text)
    return capitalized(text[connective.end() :]) if connective else text


def _passages(sentences: Sequence[str]) -> list[str]:
    """Join the sentences that need each other, such as a question and its answer."""
    passages: list[str] = []
    for sentence in sentences:
        last = passages[-1] if passages else ""
        continues = last.endswith("?") or REFERS_BACK.match(sentence)
        has_room = len(plain_text(last + sentence)) <= MAX_POINT_LENGTH
        if last and continues and (has_room or defines_term(sentence)):
            passages[-1] += f" {sentence}"
        else:
            passages.append(sentence)
    return passages


def only_definitions(paragraph: str) -> str:
    """Leave out what comments on something that the class does not see."""
    if is_rule(paragraph):
        return paragraph
    passages = _passages(_sentences(paragraph))
    return " ".join(one for one in passages if defines_term(one) and not REFERS_BACK.match(one))


def without_code(paragraph: str) -> str:
    """Leave out the sentences that explain the names in a cell or a command."""
    if is_rule(paragraph):
        return paragraph
    sentences = (CLAUSE_ON_CODE.sub(".", sentence) for sentence in _sentences(paragraph))
    return " ".join(one for one in sentences if "`" not in one or defines_term(one))


def find_example(paragraph: str) -> str:
    """A paragraph's last sentence as a point, if that sets up an example, or else ""."""
    text = ASIDE.sub("", " ".join(lesson.without_claims(paragraph).split()))
    match = EXAMPLE.fullmatch(SENTENCE_GAP.split(text)[-1])
    if match is None or READER_ONLY.search(match[1]):
        return ""
    return plain_text(CLAUSE_ON_CODE.sub(".", match[0].removesuffix(":") + "."))


def adapt_for_speech(paragraphs: Sequence[str], already_said: str = "") -> str:
    """As many of the paragraphs' new sentences as fit in a speaker's note."""
    speech = ""
    for paragraph in paragraphs:
        for sentence in map(plain_text, _sentences(paragraph)):
            if _without_connective(sentence).lower() in already_said.lower():
                continue
            if len(speech) + len(sentence) > MAX_NOTE_LENGTH:
                return speech
            speech = f"{speech} {sentence}".lstrip()
    return speech


def _sentences(paragraph: str) -> list[str]:
    """The sentences that make sense in a lecture hall, with their markup."""
    if paragraph.startswith(("#", ">", "|", "```")) or lesson.ITEM.match(paragraph):
        return []
    text = ASIDE.sub("", " ".join(lesson.without_claims(paragraph).split()))
    sentences = []
    is_omitted = False
    for sentence in SENTENCE_GAP.split(text):
        lacks_context = is_omitted and REFERS_BACK.match(sentence)
        introduces_block = sentence.endswith(":") and ANNOUNCES.search(sentence)
        needs_page = (introduces_block and not defines_term(sentence)) or POINTS_AT_PAGE.match(
            sentence
        )
        is_omitted = bool(lacks_context or needs_page or READER_ONLY.search(sentence))
        if not is_omitted:
            sentences.append(re.sub(":$", ".", sentence))
    return sentences


def plain_text(markdown: str) -> str:
    """One line, without markup."""
    text = LINK.sub(r"\1", " ".join(markdown.split()))
    text = SHORT_NAME.sub(r"“\1”", text)
    return lesson.format_for_terminal(text).replace("`", "")


def capitalized(text: str) -> str:
    """Begin with a capital letter, unless the first word is a name that has none."""
    return text if text.startswith(("etcd", "bbolt")) else text[:1].upper() + text[1:]
