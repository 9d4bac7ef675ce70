"""The caption below a picture. Each noun is a chip in the colors of the object that it names."""

from collections.abc import Sequence

from learnetcd.util.text import split_at_spaces
from learnetcd.view_model.labels import fit_label
from learnetcd.view_model.labels.wrapping import break_lines
from learnetcd.view_model.model.sentence import Noun, Sentence
from learnetcd.views.figures.images import colors
from learnetcd.views.figures.images.board_layout import SvgBoardLayout
from learnetcd.views.figures.images.log_sprites import LogLayout
from learnetcd.views.figures.images.stage_layout import PixelBox, RingLayout, prose_width
from learnetcd.views.figures.images.stage_sprites import draw_rectangle, fitted_text, text
from learnetcd.views.figures.svg import Markup, element

Layout = RingLayout | SvgBoardLayout | LogLayout
"""That of any picture."""

LINE_SPACING = 1.45
AVERAGE_LETTER_EM = 0.56
PADDING = 4
MARK_HEIGHT = 20
CHIPS = {
    "plain": (colors.WHITE, colors.INK),
    "member": (colors.FOLLOWER, colors.INK),
    "leader": (colors.LEADER, colors.ON_LEADER),
    "vote": (colors.VOTE, colors.WHITE),
    "entry": (colors.ENTRY, colors.WHITE),
    "committed": (colors.COMMITTED, colors.WHITE),
    "fault": (colors.WHITE, colors.FAULT),
}
"""The fill and text colors of a chip, the rounded box around a noun, for each `Noun.look`."""


def caption(
    sentence: str, layout: Layout, size: int, marks: Sequence[str] = ()
) -> tuple[Markup, float]:
    """Draw a sentence and a frame's marks below the picture, and return the height of it all."""
    columns = int((layout.width - 24) / (AVERAGE_LETTER_EM * size))
    lines = break_lines(" ".join(split_at_spaces(sentence)), columns)
    rows = []
    for number, parts in enumerate(Sentence(sentence).split_into(lines)):
        y = layout.height + size * (1.1 + LINE_SPACING * number)
        rows.append(_draw_row(parts, layout.width / 2, y, size))
    height = layout.height + size * (0.9 + LINE_SPACING * len(lines))
    for mark in marks:
        y = height + MARK_HEIGHT / 4
        rows.append(text(layout.width / 2, y, fit_label(mark, columns), colors.FAULT))
        height += MARK_HEIGHT
    return Markup("".join(rows)), height


def _draw_row(parts: list[str | Noun], middle: float, y: float, size: int) -> Markup:
    if len(parts) == 1 and isinstance(parts[0], str):
        return text(middle, y, parts[0], font_size=size)
    widths = [_part_width(part, size) for part in parts]
    left = middle - sum(widths) / 2
    shapes = []
    for part, width in zip(parts, widths, strict=True):
        if isinstance(part, Noun):
            fill, ink = CHIPS[part.look]
            outline = ink if fill == colors.WHITE else ""
            chip = PixelBox(left + width / 2, y, width, 1.3 * size)
            shapes.append(draw_rectangle(chip, 5, fill, outline, at=chip))
            shapes.append(fitted_text(left + PADDING, y, part.text, ink, size, is_bold=True))
        else:
            shapes.append(fitted_text(left, y, part, colors.INK, size))
        left += width
    return element("g", *shapes, stroke_width=1)


def _part_width(part: str | Noun, size: int) -> float:
    if isinstance(part, Noun):
        return prose_width(part.text, size, is_bold=True) + 2 * PADDING
    return prose_width(part, size)
