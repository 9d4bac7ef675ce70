"""What a picture shows, in sentences, for a reader who hears the PDF."""

import re
from html import unescape

from learnetcd.views.figures.canvas.figure import Figure


def describe_figure(figure: Figure) -> str:
    """Return an image's title, and its description, or else the figure's text or its labels."""
    title = title_of(figure)
    details = _text_of("desc", figure.svg) or figure.text
    if details.strip() in ("", title):  # a still of the stage has only its caption
        details = f"Its labels read: {', '.join(_labels(figure.svg))}"
    lines = details.splitlines() if title in details else [title, *details.splitlines()]
    return " ".join(_sentence(" ".join(line.split())) for line in lines if line.strip())


def title_of(figure: Figure) -> str:
    """Return a figure's title. A plot has none."""
    return _text_of("title", figure.svg)


def _text_of(tag: str, svg: str) -> str:
    found = re.search(f"<{tag}>(.*?)</{tag}>", svg, re.S)
    return unescape(found[1]) if found else ""


def _labels(svg: str) -> list[str]:
    labels = (unescape(label).strip() for label in re.findall("<text[^>]*>([^<]*)</text>", svg))
    return [label for label in labels if label]


def _sentence(text: str) -> str:
    return text if text.endswith((".", "?", "!", ":", "…")) else f"{text}."
