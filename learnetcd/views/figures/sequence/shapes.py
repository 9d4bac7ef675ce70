"""Text, lines and boxes at the sizes of print."""

import re
from functools import lru_cache

from learnetcd.util.graphemes import graphemes
from learnetcd.views.figures.images.colors import FAULT, INK
from learnetcd.views.figures.images.stage_layout import PixelBox, prose_width
from learnetcd.views.figures.svg import Markup, Point, element

LABEL_SIZE = 7.5
SMALL_SIZE = 7

PATH_BREAK = re.compile("(?<=[/=-])")
LEADING_SYMBOL = re.compile("[✓✗✕★‖] ")
UNBREAKABLE_SPACE = re.compile(r" (?=\w{1,2}\.)|(?<=term) (?=\d)")


@lru_cache(maxsize=4096)  # a player lays out nearly the same figure at each press
def width_of(words: str, size: float = LABEL_SIZE, *, bold: bool = False) -> float:
    """Estimate the width of a line."""
    return prose_width(words.replace("\N{NO-BREAK SPACE}", " "), size, is_bold=bold)


def wrap(words: str, room: float, size: float, *, bold: bool = False) -> list[str]:
    """Break text into lines."""
    lines: list[str] = []
    for word in UNBREAKABLE_SPACE.sub("\N{NO-BREAK SPACE}", words).split(" "):
        if lines and width_of(f"{lines[-1]} {word}", size, bold=bold) <= room:
            lines[-1] += f" {word}"
        else:
            lines += _break_word(word, room, size, bold=bold)
    return [line for line in lines if line]


def _break_word(word: str, room: float, size: float, *, bold: bool) -> list[str]:
    """Break a long key, or text without spaces. A path breaks after a slash if it can."""
    if width_of(word, size, bold=bold) <= room:
        return [word]
    lines = [""]
    for segment in PATH_BREAK.split(word):
        fits = width_of(segment, size, bold=bold) <= room
        for piece in [segment] if fits else graphemes(segment):
            if width_of(lines[-1] + piece, size, bold=bold) > room:
                lines.append("")
            lines[-1] += piece
    return lines


def without_symbol(words: str) -> str:
    """Remove the symbol with which a label begins in the terminal. Paper has no help for it."""
    return words[2:] if LEADING_SYMBOL.match(words) else words


@lru_cache(maxsize=1024)
def text(
    at: Point,
    words: str,
    ink: str = INK,
    *,
    size: float = LABEL_SIZE,
    anchor: str = "middle",
    bold: bool = False,
    italic: bool = False,
) -> Markup:
    """One line, centered vertically on a point."""
    x, y = at
    font = {"font_weight": "700" if bold else None, "font_style": "italic" if italic else None}
    baseline = y + 0.34 * size
    return element(
        "text", words, x=x, y=baseline, fill=ink, font_size=size, text_anchor=anchor, **font
    )


def line(start: Point, end: Point, ink: str, width: float, dashes: str | None = None) -> Markup:
    """A straight line."""
    ends = {"x1": start[0], "y1": start[1], "x2": end[0], "y2": end[1]}
    return element("line", stroke=ink, stroke_width=width, stroke_dasharray=dashes, **ends)


@lru_cache(maxsize=1024)
def rectangle(
    box: PixelBox, fill: str, edge: str | None = None, **style: str | float | None
) -> Markup:
    """A rectangle, which has an outline if `edge` gives its color."""
    corner = {"x": box.x - box.width / 2, "y": box.y - box.height / 2}
    paint = {"fill": fill, "stroke": edge, "stroke_width": 0.6, **style}
    return element("rect", width=box.width, height=box.height, **corner, **paint)


def cross(at: Point) -> Markup:
    """The end of a lost message."""
    path = f"M{at[0] - 2.3:.1f},{at[1] - 2.3:.1f}l4.6,4.6m0,-4.6l-4.6,4.6"
    return element("path", d=path, stroke=FAULT, stroke_width=1.2)


def disk(at: Point, ink: str = INK) -> Markup:
    """The cylinder that stands for an fsync."""
    outline = "a2.8,1.2 0 0 1 5.6,0v4a2.8,1.2 0 0 1 -5.6,0z"
    path = f"M{at[0] - 2.8:.1f},{at[1] - 2:.1f}{outline}a2.8,1.2 0 0 0 5.6,0"
    return element("path", d=path, fill="none", stroke=ink, stroke_width=0.6)
