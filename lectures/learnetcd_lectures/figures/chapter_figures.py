"""The pictures that a chapter's cells draw.

    find_figure(chapter_figures(chapter).values(), "first sync")

A lecture names a figure by words from its caption, because positions change whenever a chapter
gains a cell. Most of the words are enough, so that a caption can be reworded too.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import cache
from html import escape
from typing import NamedTuple
from xml.etree import ElementTree

from learnetcd.views.figures.figure import Figure
from learnetcd_lectures.figures.image import SVG, Image, svg_text
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.lesson import Cell
from learnetcd_lessons.search.words import stems
from learnetcd_lessons.terminal.output import outputs


class ChapterFigure(NamedTuple):
    """A picture, and the sentence that names it."""

    caption: str
    image: Image

    @property
    def shows_caption(self) -> bool:
        """Whether the caption is drawn in the picture."""
        lines = ElementTree.fromstring(self.image.data).iterfind(".//{*}text")
        drawn = "".join(text for line in lines for text in line.itertext())
        return "".join(self.caption.split()) in "".join(drawn.split())


@cache
def chapter_figures(chapter: Chapter) -> dict[Cell, ChapterFigure]:
    """The figure of each cell that draws one."""
    return {
        cell: _with_caption(output.value)
        for cell, output in outputs(chapter).items()
        if isinstance(output.value, Figure) and output.value.svg
    }


def _with_caption(figure: Figure) -> ChapterFigure:
    description = figure.text.strip()
    first_sentence, *_ = re.split(r"(?<=\.) |\n", description)
    caption = svg_text(ElementTree.fromstring(figure.svg), "title") or first_sentence
    # With `desc`, a copy of the file can still describe itself in a terminal.
    content, end_tag, _ = figure.svg.rpartition("</svg>")
    svg = f"{content}<desc>{escape(description)}</desc>{end_tag}"
    return ChapterFigure(" ".join(caption.split()), Image(SVG, svg.encode(), description))


def find_figure(figures: Iterable[ChapterFigure], words: str) -> ChapterFigure | None:
    """The figure whose caption has the most of these words, if that is more than half."""
    wanted = set(stems(words))
    best = None
    best_count = len(wanted) // 2
    for figure in figures:
        if figure.caption == words:
            return figure
        shared = len(wanted.intersection(stems(figure.caption)))
        if shared > best_count:
            best = figure
            best_count = shared
    return best
