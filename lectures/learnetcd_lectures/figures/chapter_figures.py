"""The pictures that a chapter's cells draw.

    find_figure(chapter_figures(chapter).values(), "first sync")

A lecture names a figure by words from its caption, because positions change whenever a chapter
gains a cell. Most of the words are enough, so that a caption can be reworded too.
"""

import re
from collections.abc import Iterable
from dataclasses import replace
from functools import cache
from html import escape
from typing import NamedTuple
from xml.etree import ElementTree

from learnetcd.views.figures.canvas.figure import Figure
from learnetcd_lectures.figures.image import SVG, Image, svg_text
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.lesson import Cell
from learnetcd_lessons.search.words import stems
from learnetcd_lessons.terminal.output import outputs

EARLIER_CAPTIONS = {
    "After the defragmentation, the same records need 5 pages instead of 9.": (
        "Meta page 0 leads to revisions 2, 11. The file has 5 pages, with 1 free.",
    ),
}
"""The released wordings of each caption that has been rewritten. Users' lectures quote them."""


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
    """The figure whose caption has the most of these words, if that is more than half.

    Its image has a warning if the words might mean another figure.
    """
    wanted = set(stems(words))
    counts: dict[ChapterFigure, int] = {}
    for figure in figures:
        captions = (figure.caption, *EARLIER_CAPTIONS.get(figure.caption, ()))
        if words in captions:
            return figure
        shared = max(len(wanted.intersection(stems(caption))) for caption in captions)
        if shared > len(wanted) // 2:
            counts[figure] = shared
    if not counts:
        return None
    best, *others = sorted(counts, key=lambda figure: -counts[figure])
    # Each word that the best caption lacks may have been in another, before that was reworded.
    missing = len(wanted) - counts[best]
    if not others or counts[others[0]] + missing < counts[best]:
        return best
    warning = (
        f"the card shows the figure {best.caption!r}, but its words also fit "
        f"{others[0].caption!r}. To choose one, give its whole caption."
    )
    return ChapterFigure(best.caption, replace(best.image, warning=warning))
