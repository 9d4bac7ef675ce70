"""A sheet: numbered captions in the left margin, a drawing beside each, and a key at the foot."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from learnetcd.view_model.model.palette import PALETTE, recede
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.images.board_layout import between
from learnetcd.views.figures.images.colors import DIM, INK, RULE, WHITE, dark_theme
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.images.stage_sprites import SANS
from learnetcd.views.figures.images.stage_still import placed
from learnetcd.views.figures.sequence.glosses import Gloss
from learnetcd.views.figures.sequence.shapes import (
    LABEL_SIZE,
    SMALL_SIZE,
    line,
    rectangle,
    text,
    width_of,
    wrap,
)
from learnetcd.views.figures.sequence.steps import Step
from learnetcd.views.figures.svg import Markup, element

WIDTH = 425
MAX_HEIGHT = 660
"""With its question and its caption, a sheet of this height fills an A4 page."""
PIXELS_PER_POINT = 1.85

CAPTION_LEFT = 18
CAPTION_SIZE = 8.5
LEADING = 10.2
PADDING = 3
BULLET = element("circle", cx=-4, r=1, fill=DIM)
TINT = recede(PALETTE["entry"], 0.08)


class Sheet:
    """Is filled from the top down."""

    def __init__(self, margin: float, width: float = WIDTH) -> None:
        self.width = width
        self.margin = margin
        """Where the captions end and the drawings begin."""
        self.y = 0.0
        self.shows_numbers = True
        self.shapes: list[Markup] = []
        self.obstacles: list[PixelBox] = []
        """The texts that an arrow should not pass through."""
        self.key: dict[str, Markup] = {}
        """The symbols in use, by meaning. Each is drawn around the origin, or is empty."""
        self.glosses: set[Gloss] = set()
        self.sentences: list[str] = []
        """The same content for a reader who cannot see it."""
        self.extents: list[tuple[Step, float, float]] = []
        """Each step, with its top and its bottom."""
        self._background: list[Markup] = []
        self._captions: list[Markup] = []
        self._papers = [(0.0, WHITE)]

    @contextmanager
    def beside(self, step: Step, footnote: str = "") -> Iterator[None]:
        """Put a caption in the margin, beside whatever the block draws."""
        top = self.y
        paper = TINT.light if step.is_decisive else WHITE
        self._papers.append((top, paper))
        self.y = top + PADDING
        bottom = self._add_caption(step, self.y) + 1
        for words in wrap(footnote, self.margin - CAPTION_LEFT, LABEL_SIZE):
            at = (CAPTION_LEFT, bottom + 4)
            self.shapes.append(text(at, words, DIM, anchor="start", italic=True))
            bottom += LEADING
        yield
        self.y = max(self.y, bottom) + PADDING
        self.extents.append((step, top, self.y))
        self._background.append(rectangle(between(0, top, self.width, self.y), paper))
        self._background += (line((0, y), (self.width, y), RULE, 0.8) for y in (top, self.y))

    def _add_caption(self, step: Step, top: float) -> float:
        """Return the caption's bottom."""
        y, bold = top + LEADING / 2, step.is_decisive
        is_numbered = self.shows_numbers or step.is_current
        if bold and is_numbered:
            self._captions.append(element("circle", cx=8.5, cy=y, r=5.8, fill=INK))
        if step.number and is_numbered:
            ink = WHITE if bold else DIM
            self._captions.append(text((8.5, y), str(step.number), ink, size=8, bold=True))
        lines = wrap(step.caption, self.margin - CAPTION_LEFT - 5, CAPTION_SIZE, bold=bold)
        for row, words in enumerate(lines):
            at = (CAPTION_LEFT, y + row * LEADING)
            self._captions.append(text(at, words, size=CAPTION_SIZE, bold=bold, anchor="start"))
        self.sentences.append(
            f"Step {step.number}. {step.caption}" if step.number else f"{step.caption}:"
        )
        return top + len(lines) * LEADING

    def paper_at(self, y: float) -> str:
        """The color of the background."""
        return next(color for top, color in reversed(self._papers) if top <= y)

    def add_remark(self, words: str, x: float | None = None, ink: str = INK) -> None:
        """Write in italics, over any lines: centered on `x`, or else from the margin."""
        if words:
            self.sentences.append(f"{words.strip('·. ')}.")
        for part in wrap(words, self.width - self.margin - 10, LABEL_SIZE):
            box = self.inside(PixelBox(x or 0, self.y + 5, width_of(part) + 8, 10))
            self.shapes.append(rectangle(box, self.paper_at(box.y)))
            at, anchor = ((box.x, box.y), "middle") if x else ((self.margin + 3, box.y), "start")
            self.shapes.append(text(at, part, ink, anchor=anchor, italic=True))
            self.obstacles.append(box)
            self.y += box.height

    def inside(self, box: PixelBox) -> PixelBox:
        """Move a box sideways until it is between the captions and the right edge."""
        half = box.width / 2
        return box._replace(x=min(max(box.x, self.margin + half - 1), self.width - half - 1))

    def finish(self, underlay: Sequence[Markup] = ()) -> None:
        """Put some shapes behind all others, and add the key."""
        self.shapes[:0] = underlay
        self.key |= {gloss.value: Markup() for gloss in Gloss if gloss in self.glosses}
        self.shapes[:0] = self._captions
        x = float(self.width)
        for meaning, symbol in sorted(self.key.items(), key=lambda item: not item[1]):
            indent = 13 if symbol else 5
            width = indent + width_of(meaning, SMALL_SIZE)
            if x + width > self.width:
                x = 4
                self.y += LEADING
            y = self.y - 2
            self.shapes.append(placed(PixelBox(x + 5, y), symbol or BULLET))
            self.shapes.append(text((x + indent, y), meaning, DIM, size=SMALL_SIZE, anchor="start"))
            x += width + 10
        self.y += 4

    def figure(self, title: str) -> Figure:
        """Return the image and its text."""
        paper = rectangle(between(0, 0, self.width, self.y), WHITE)
        drawing = element("g", paper, *self._background, *self.shapes, class_="whole-scene")
        svg = element(
            "svg",
            element("title", title),
            element("desc", " ".join(self.sentences)),
            dark_theme(drawing, "whole-scene", TINT),
            drawing,
            xmlns="http://www.w3.org/2000/svg",
            viewBox=f"0 0 {self.width} {self.y:.1f}",
            width=self.width * PIXELS_PER_POINT,
            height=self.y * PIXELS_PER_POINT,
            font_family=SANS,
            role="img",
        )
        return Figure(svg, "\n".join(self.sentences))
