"""The layout of a slide's words: paragraphs below each other, in the largest type that fits.

    draw_text_block([Paragraph("Who leads?", size=1.5), Paragraph("S1", label="A")], area, 36)

SVG does not wrap text, so each line is an element of its own.
"""

import math
from collections.abc import Iterator, Sequence
from html import escape
from itertools import groupby
from typing import NamedTuple

from learnetcd.util.text import printable
from learnetcd.view_model.labels import width_in_cells
from learnetcd.view_model.labels.wrapping import break_lines
from learnetcd.views.figures.images.colors import INK, VOTE
from learnetcd.views.figures.images.stage_layout import PixelBox, prose_width
from learnetcd.views.figures.images.stage_sprites import BOLD, MONO, text
from learnetcd.views.figures.svg import Markup, element
from learnetcd_lectures.emphasis import Span, plain_text, split_spans

# In units of the block's font size.
INDENT = 1.5
LINE_HEIGHT = 1.25
NARROW_LETTER = 0.4
CODE_LETTER = 0.61

SHRINK_FACTOR = 0.95


class Paragraph(NamedTuple):
    """A title, a point, an option or an explanation."""

    words: str
    """They may have the marks of `emphasis`."""
    label: str | None = None
    """A bullet or a letter. Even an empty one indents the paragraph."""
    size: float = 1
    space_above: float = 0.6
    """Both are relative to the block's font size."""
    color: str = INK
    is_bold: bool = False


def draw_text_block(paragraphs: Sequence[Paragraph], area: PixelBox, font_size: float) -> Markup:
    """Draw paragraphs in the middle of an area's height, at `font_size` or as large as fits."""
    while True:
        lines, height = _draw_paragraphs(paragraphs, area.width, font_size)
        if height <= area.height:
            break
        # Smaller type makes the lines both lower and fewer, hence the root.
        font_size *= min(SHRINK_FACTOR, math.sqrt(area.height / height))
    corner = f"translate({area.x - area.width / 2:.1f} {area.y - height / 2:.1f})"
    return element("g", *lines, transform=corner, text_anchor="start")


def _draw_paragraphs(
    paragraphs: Sequence[Paragraph], width: float, font_size: float
) -> tuple[list[Markup], float]:
    """Return the lines, which start at the origin, and their height."""
    shapes: list[Markup] = []
    top = 0.0
    for paragraph in paragraphs:
        if shapes:
            top += paragraph.space_above * font_size
        size = paragraph.size * font_size
        pitch = LINE_HEIGHT * size
        left = 0 if paragraph.label is None else INDENT * font_size
        if paragraph.label:
            color = VOTE if paragraph.color == INK else paragraph.color
            font = {"font_size": size, "font_weight": BOLD}
            shapes.append(text(0, top + pitch / 2, paragraph.label, color, **font))
        weight = BOLD if paragraph.is_bold else None
        for spans in _wrap(paragraph, width - left, size):
            line = Markup("".join(map(_draw_span, spans)))
            y = top + pitch / 2
            shapes.append(text(left, y, line, paragraph.color, font_size=size, font_weight=weight))
            top += pitch
    return shapes, top


def _wrap(paragraph: Paragraph, width: float, size: float) -> list[list[Span]]:
    """Break a paragraph after as many letters as its widest line allows."""
    columns = int(width / (NARROW_LETTER * size))
    while True:
        lines = list(_styled_lines(paragraph.words, columns))
        widths = (sum(_width(span, paragraph, size) for span in line) for line in lines)
        widest = max(widths, default=0)
        if widest <= width:
            return lines
        columns = int(columns * width / widest)


def _styled_lines(words: str, columns: int) -> Iterator[list[Span]]:
    plain = plain_text(words)
    letters = [Span(letter, span.style) for span in split_spans(words) for letter in span.text]
    end = 0
    for line in break_lines(plain, columns):
        start = plain.index(line, end)
        end = start + len(line)
        runs = groupby(letters[start:end], key=lambda letter: letter.style)
        yield [Span("".join(letter.text for letter in run), style) for style, run in runs]


def _width(span: Span, paragraph: Paragraph, size: float) -> float:
    if span.style == "code":
        return width_in_cells(span.text) * CODE_LETTER * size
    return prose_width(span.text, size, is_bold=paragraph.is_bold or span.style == "strong")


def _draw_span(span: Span) -> str:
    if span.style == "code":
        return element("tspan", span.text, font_family=MONO)
    if span.style == "strong":
        return element("tspan", span.text, font_weight=BOLD)
    return escape(printable(span.text), quote=False)
