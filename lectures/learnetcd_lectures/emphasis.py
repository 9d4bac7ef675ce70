"""Markdown's `code` and **bold** in a lecture's text, and the numbers of a numbered list.

A card's points are styled on the projector and on slides. All other text only loses the marks.

>>> plain_text("Call `fsync` **first**, 2**10 or 2**20 times")
'Call fsync first, 2**10 or 2**20 times'
"""

import re
from typing import Literal, NamedTuple

MARKED = re.compile(
    r"`(?P<code>[^`]+)`|(?<![\w*/])\*\*(?P<bold>[^\s*](?:[^*]*[^\s*])?)\*\*(?![\w*])", re.ASCII
)
NUMBER = re.compile(r"(\d{1,2}[.)])\s+")


class Span(NamedTuple):
    """Some text in one style, which is named after its HTML element."""

    text: str
    style: Literal["span", "code", "strong"] = "span"


def split_spans(text: str) -> list[Span]:
    """Divide text at its marks, and remove them. A mark without a partner is text."""
    spans = []
    start = 0
    for match in MARKED.finditer(text):
        spans.append(Span(text[start : match.start()]))
        if match["code"]:
            spans.append(Span(match["code"], "code"))
        else:
            spans.append(Span(plain_text(match["bold"]), "strong"))
        start = match.end()
    spans.append(Span(text[start:]))
    return [span for span in spans if span.text]


def plain_text(text: str) -> str:
    """Remove the marks."""
    return "".join(span.text for span in split_spans(text))


def split_label(point: str) -> tuple[str, str]:
    """Return a point's number, or else a bullet, and the rest of the point."""
    if number := NUMBER.match(point):
        return number[1], point[number.end() :]
    return "•", point
