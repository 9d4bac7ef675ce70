"""The prediction question and, once it has been answered, the run's verdict.

There is no leader. Which member leads next?
  A  S1     B  S2     C  S3     D  none of them within 10 s
a letter answers   Esc skips   A ends the questions              2 of 3 right
"""

from __future__ import annotations

from string import ascii_uppercase

from learnetcd_tui.canvas import Line, Target, paragraph, visible_lines
from learnetcd_tui.picture import Picture

NO_QUESTION = "Press A to predict what happens next. The run then shows whether you were right."
OPEN_KEYS = "press a letter to answer   Esc skip"
DONE_KEYS = "n, . or space continue   ? why   A stop asking"


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Question, options, and then the verdict."""
    card = picture.card
    if card is None:
        return paragraph(NO_QUESTION, width, "dim")
    lines = paragraph(card.question, width, "strong")
    for index, option in enumerate(card.options):
        target = Target("answer", name=ascii_uppercase[index])
        symbol = "▸" if index == card.answer else " "
        line = Line(f" {symbol} ", "key", target).add(f"{ascii_uppercase[index]}  ", "key", target)
        lines.append(line.add(option, "", target))
    style = "good" if card.is_correct else "wall"
    verdict = paragraph(card.verdict, width, style)
    keys = DONE_KEYS if card.verdict else OPEN_KEYS
    foot = Line(f" {keys}", "dim")
    foot.right(f"{card.score} ", width, "strong")
    room = height - len(verdict) - 1
    return [*visible_lines(lines, picture.scroll.get("quiz", 0), room), *verdict, foot]
