"""Slides for title cards, questions and answers, in the largest type that fits.

    Who starts an election?              in letters of four rows, if there is room
    A  S1
    B  S2

Like the TUI's lists, a slide is an overlay on top of the panes. Left out: meaning conveyed by color
alone. The correct answer is also marked with a symbol and a word.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from string import ascii_uppercase
from typing import NamedTuple

from learnetcd_lectures.parts import AnswerPart, Card, Part, QuestionPart
from learnetcd_lectures.qr_code import qr_code
from learnetcd_lectures.terminal.big_type import render_large
from learnetcd_tui.canvas import Line, wrap
from learnetcd_tui.overlays.overlay import Overlay, OverlayClosed

MARGIN = 2
OPTION_INDENT = 5
"""The width of an option's marker and letter."""
BAR_MARGIN = 20
"""The columns that the longest bar leaves for its indent and its count."""
CORRECT_LABEL = "   correct"

NO_PHONES_TITLE = "Phones cannot connect"
NO_PHONES_ADVICE = (
    "To vote by phone, restart the lecture with --host and this computer's network address.",
    "Or ask for a show of hands, and type the counts.",
    "Press Q to return to the lecture.",
)


class _Row(NamedTuple):
    """A slide's heading, a bullet point or an option."""

    style: str = ""
    symbol: str = ""
    """The bullet or the letter before the text."""
    text: str = ""


@dataclass(slots=True)
class Slide:
    """One slide. Keys are handled by the application."""

    draw_body: Callable[[int, int], list[Line]]
    """Draws the lines above the footer for a given width and height."""
    footer: Callable[[], str] = lambda: ""
    is_cover: bool = False
    """Whether the slide is outside the lecture, in which case any key dismisses it."""

    def handle_key(self, pressed: str, character: str | None) -> OverlayClosed | None:
        """Ignore the key; a slide handles none itself."""
        return None

    def handle_selection(self, picked: str) -> Overlay | None:
        """Nothing is picked on a slide."""
        return None

    def draw(self, width: int, height: int) -> list[Line]:
        """The whole screen."""
        body_height = height - 1  # the last row is the footer
        lines = self.draw_body(width - 2 * MARGIN, body_height)[:body_height]
        rows = [Line(" " * MARGIN).append(line) for line in lines]
        rows += [Line()] * (body_height - len(rows))
        return [*rows, Line(" " * MARGIN).add(self.footer(), "dim")]


def blank_slide() -> Slide:
    """Return a blank slide, which directs attention to the lecturer."""
    return Slide(lambda width, height: [], is_cover=True)


def invitation_slide(address: str, is_light: Callable[[], bool]) -> Slide:
    """Return the slide that shows students how to open their pages."""

    def draw_body(width: int, height: int) -> list[Line]:
        rows = [address[start : start + width] for start in range(0, len(address), width)]
        text_lines = [Line("Answer with your phone:", "strong"), *style_rows(rows, "key")]
        code = [Line(row) for row in qr_code(address, is_dark=not is_light())]
        if lines := center_blocks([code, text_lines], height):
            return lines
        advice = [Line("Enlarge the terminal to show the QR code.", "dim")]
        return center_blocks([text_lines, advice], height, force=True)

    return Slide(draw_body, is_cover=True)


def no_phones_slide() -> Slide:
    """Return the slide that replaces the invitation if only this machine can connect."""

    def draw_body(width: int, height: int) -> list[Line]:
        advice = []
        for point in NO_PHONES_ADVICE:
            advice += [Line(row) for row in wrap(point, width)]
        return center_blocks([[Line(NO_PHONES_TITLE, "strong")], advice], height, force=True)

    return Slide(draw_body, is_cover=True)


def build_slide(
    part: Part, counts: Sequence[int], footer: Callable[[], str], *, ascii_only: bool
) -> Slide | None:
    """The slide of a part; None for a part that the cluster itself shows."""
    match part:
        case Card(title=title, points=points):
            rows = [_Row(style="strong", text=title)]
            rows += [_Row(symbol="- ", text=point) for point in points]
        case QuestionPart():
            rows = [_Row(style="strong", text=part.text)]
            for index, option in enumerate(part.question.options):
                rows.append(_Row(style="key", symbol=f"{ascii_uppercase[index]}  ", text=option))
        case AnswerPart():
            return Slide(
                lambda width, height: draw_answer(part, counts, width, height, ascii_only), footer
            )
        case _:
            return None
    return Slide(lambda width, height: lay_out_rows(rows, width, height, ascii_only), footer)


def lay_out_rows(
    rows: Sequence[tuple[str, str, str]], width: int, height: int, ascii_only: bool
) -> list[Line]:
    """Lay out a heading and its lines, using large type for all, the heading, or neither."""
    small = []
    large = []
    for index, (style, symbol, text) in enumerate(rows):
        small_rows = wrap_with_hanging_indent(symbol + text, len(symbol), width)
        small.append(style_rows(small_rows, style))
        max_lines = 2 if index == 0 else 1  # only the heading may wrap
        without_bullet = symbol.lstrip("- ") + text
        large_rows = render_large(without_bullet, width, max_lines, ascii_only=ascii_only)
        large.append(style_rows(large_rows, style))
    layouts = []
    if all(large):
        layouts.append(large)
    if large[0]:
        layouts.append([large[0], *small[1:]])
    for blocks in layouts:
        if lines := center_blocks(blocks, height):
            return lines
    return center_blocks(small, height, force=True)


def draw_answer(
    part: AnswerPart, counts: Sequence[int], width: int, height: int, ascii_only: bool
) -> list[Line]:
    """Draw a bar for each option, mark the correct one, and explain why it is correct."""
    blocks = []
    for index, (option, count) in enumerate(zip(part.question.options, counts, strict=True)):
        text = f"{ascii_uppercase[index]}  {option}"
        blocks.append(_draw_option(text, count, counts, width, is_correct=index == part.right))
    blocks.append(style_rows(wrap(part.explanation, width), "good"))
    if misconception := part.misconception(counts):
        blocks[-1] += style_rows(wrap(misconception, width), "")
    large = style_rows(render_large(part.question.text, width, ascii_only=ascii_only), "strong")
    if large and (lines := center_blocks([large, *blocks], height)):
        return lines
    small = style_rows(wrap(part.question.text, width), "strong")
    return center_blocks([small, *blocks], height, force=True)


def _draw_option(
    text: str, count: int, counts: Sequence[int], width: int, *, is_correct: bool
) -> list[Line]:
    """Draw an option and, if anyone has voted, a bar for its share of the votes."""
    style = "good" if is_correct else ""
    symbol = "▸" if is_correct else " "
    rows = wrap_with_hanging_indent(f"{symbol} {text}", OPTION_INDENT, width - len(CORRECT_LABEL))
    lines = style_rows(rows, style)
    if is_correct:
        lines[0].add(CORRECT_LABEL, style)
    if total := sum(counts):
        bar = "█" * round((width - BAR_MARGIN) * count / max(counts))
        if bar:
            bar += " "
        percent = 100 * count / total
        share = f"{count} ({percent:.0f}%)"
        lines.append(Line(" " * OPTION_INDENT + bar, style).add(share, style))
    return lines


def style_rows(rows: Iterable[str], style: str) -> list[Line]:
    """Rows of text in one style."""
    return [Line(row, style) for row in rows]


def center_blocks(blocks: Sequence[list[Line]], height: int, *, force: bool = False) -> list[Line]:
    """Center blocks vertically with blank lines between them; return [] if they do not fit.

    With `force`, blocks that do not fit are returned anyway, without the blank lines.
    """
    blocks = [block for block in blocks if block]
    needed = sum(map(len, blocks)) + len(blocks) - 1
    if needed > height and not force:
        return []
    if needed + len(blocks) <= height:
        gap = 2
    elif needed <= height:
        gap = 1
    else:
        gap = 0
    lines: list[Line] = []
    for block in blocks:
        if lines:
            lines += [Line()] * gap
        lines += block
    top_margin = max(0, (height - len(lines)) // 2)
    return [Line()] * top_margin + lines


def wrap_with_hanging_indent(text: str, indent: int, width: int) -> list[str]:
    """Wrap a text with a hanging indent of `indent` characters."""
    first, *others = wrap(text[indent:], width - indent) or [""]
    return [text[:indent] + first, *(" " * indent + line for line in others)]
