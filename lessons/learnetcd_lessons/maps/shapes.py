"""The boxes, notes and arrows that the maps are made of."""

from collections.abc import Iterable, Sequence
from math import dist
from typing import NamedTuple

from learnetcd.view_model.model.palette import Color
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.images.colors import BAND, DIM, INK, WHITE, WIRE, dark_theme
from learnetcd.views.figures.images.stage_sprites import SANS
from learnetcd.views.figures.sequence.shapes import text
from learnetcd.views.figures.svg import Markup, Point, element, points_text

WIDTH = 1020
HEIGHT = 630
MARGIN = 10
PIXELS_PER_UNIT = 0.78

NOTE_SIZE = 17
"""In the book, this is 7 points."""
HEADING_SIZE = 21
LEADING = 21
CORNER_RADIUS = 12
THIN = 2
"""The width of an arrow that branches off a request's path."""
PART_FILL = Color(BAND, "#283140")
"""The palette's dark form of this color is too close to the background."""


class Box(NamedTuple):
    """A rectangle, given by its edges."""

    left: float
    top: float
    right: float
    bottom: float

    @property
    def x(self) -> float:
        """The horizontal center."""
        return (self.left + self.right) / 2

    @property
    def y(self) -> float:
        """The vertical center."""
        return (self.top + self.bottom) / 2


def panel(box: Box, fill: str, edge: str | None = None, radius: float = 9) -> Markup:
    """A rounded rectangle."""
    size = {"width": box.right - box.left, "height": box.bottom - box.top}
    return element("rect", x=box.left, y=box.top, rx=radius, fill=fill, stroke=edge, **size)


def heading(x: float, y: float, name: str, chapters: str = "", ink: str = INK) -> Markup:
    """A part's name, followed by the chapters that explain it."""
    spans = [element("tspan", name, font_weight="700")]
    if chapters:
        spans.append(element("tspan", f"ch. {chapters}", dx=9, font_size=NOTE_SIZE, fill=DIM))
    return element("text", *spans, x=x, y=y + 7, font_size=HEADING_SIZE, fill=ink)


def note(
    x: float, y: float, words: str, ink: str = DIM, anchor: str = "start", *, bold: bool = False
) -> Markup:
    """One or more lines of small text."""
    lines = (
        text((x, y + LEADING * row), line, ink, size=NOTE_SIZE, anchor=anchor, bold=bold)
        for row, line in enumerate(words.split("\n"))
    )
    return Markup("".join(lines))


def arrow(ink: str, *points: Point, width: float = 3, dashes: str | None = None) -> Markup:
    """An arrow through some points."""
    *rest, tip = points
    x, y = _toward(tip, rest[-1], length=5 + 2 * width)  # the base of the head
    dx = (tip[0] - x) / 2
    dy = (tip[1] - y) / 2
    path = rounded_path([*rest, (x, y)])
    shaft = element(
        "path", d=path, fill="none", stroke=ink, stroke_width=width, stroke_dasharray=dashes
    )
    head = element("polygon", points=points_text(tip, (x - dy, y + dx), (x + dy, y - dx)), fill=ink)
    return Markup(shaft + head)


def background_arrow(start: Point, end: Point) -> Markup:
    """An arrow for work that happens independently of the request."""
    return arrow(WIRE, start, end, width=THIN, dashes="5 4")


def rounded_path(points: Sequence[Point]) -> str:
    """The data of a path with rounded corners."""
    path = f"M{points_text(points[0])}"
    for before, corner, after in zip(points, points[1:], points[2:], strict=False):
        start = _toward(corner, before, CORNER_RADIUS)
        end = _toward(corner, after, CORNER_RADIUS)
        path += f"L{points_text(start)}Q{points_text(corner, end)}"
    return f"{path}L{points_text(points[-1])}"


def _toward(start: Point, end: Point, length: float) -> Point:
    share = min(length / dist(start, end), 1)
    return start[0] + (end[0] - start[0]) * share, start[1] + (end[1] - start[1]) * share


def figure(
    title: str,
    sentences: Sequence[str],
    shapes: Iterable[Markup],
    size: Point = (WIDTH, HEIGHT),
    zoom: float = PIXELS_PER_UNIT,
) -> Figure:
    """A map. The sentences replace it in a terminal, and for a screen reader."""
    width, height = size
    paper = panel(Box(0, 0, width, height), WHITE, radius=0)
    content = element("g", *shapes, transform=f"translate({MARGIN},{MARGIN})", stroke_width=1.2)
    drawing = element("g", paper, content, class_="member-map")
    svg = element(
        "svg",
        element("title", title),
        element("desc", " ".join(sentences)),
        dark_theme(drawing, "member-map", PART_FILL),
        drawing,
        xmlns="http://www.w3.org/2000/svg",
        viewBox=f"0 0 {width} {height}",
        width=width * zoom,
        height=height * zoom,
        font_family=SANS,
        role="img",
    )
    return Figure(svg, "\n".join([title, *sentences]))
