"""The words of a slide: a title card, a question, its answer, or the address for phones.

    Who starts an election?
      A  S1      ████ 4 (16%)
    ✓ B  S2      ███████████████████ 19 (76%)

Left out: meaning conveyed by color alone. The correct answer also has a symbol and a word.
"""

from collections.abc import Sequence
from string import ascii_uppercase

from learnetcd.util.text import printable
from learnetcd_lectures.emphasis import plain_text, split_label
from learnetcd_lectures.parts import AnswerPart, Card, QuestionPart
from learnetcd_lectures.qr_code import qr_code
from learnetcd_tui.canvas import Line, code_lines, item, prose, split_to_width

MAX_BAR_WIDTH = 12
SHARE_WIDTH = 24
"""The columns of a bar with its count and percentage."""


def card_lines(card: Card, width: int) -> list[Line]:
    """A title, its points, and its listing or the description of its picture."""
    lines = prose(card.title, width, "key")
    lines.append(Line("━" * max((line.width for line in lines), default=0), "key"))
    for label, words in map(split_label, card.points):
        lines += [Line(), *item(f"{label} ", plain_text(words), width, "strong", label_style="key")]
    if card.image:
        lines.append(Line())
        for row in card.image.description.splitlines():
            lines += map(Line, code_lines(printable(row), width))
    return lines


def question_lines(part: QuestionPart, width: int) -> list[Line]:
    """A question, and its options."""
    lines = prose(part.text, width, "strong")
    for letter, option in zip(ascii_uppercase, part.question.options, strict=False):
        lines += item(f"  {letter}  ", option, width, "strong", label_style="vote")
    return lines


def answer_lines(part: AnswerPart, counts: Sequence[int], width: int) -> list[Line]:
    """A bar for each option, the correct one marked, and why it is correct."""
    lines = prose(part.question.text, width, "strong")
    options = [_option_lines(part, index, width) for index in range(len(counts))]
    column = max(line.width for rows in options for line in rows) + 2
    for index, rows in enumerate(options):
        if any(counts):
            if column + SHARE_WIDTH > width:
                rows.append(Line("     "))
            else:
                rows[-1].pad_to(column)
            rows[-1].add(_share(counts[index], counts), "good" if index == part.right else "")
        lines += rows
    lines += [Line(), *prose(part.explanation, width, "good")]
    return lines + prose(part.comment_on(counts), width)


def _option_lines(part: AnswerPart, index: int, width: int) -> list[Line]:
    letter = ascii_uppercase[index]
    option = part.question.options[index]
    if index == part.right:
        return item(f"✓ {letter}  ", f"{option} (correct)", width, "committed")
    return item(f"  {letter}  ", option, width)


def _share(count: int, counts: Sequence[int]) -> str:
    bar = "▇" * round(MAX_BAR_WIDTH * count / max(counts))
    return f"{bar} {count} ({100 * count / sum(counts):.0f}%)".lstrip()


def invitation_lines(
    address: str, width: int, height: int, *, can_draw: bool, light: bool
) -> list[Line]:
    """How students open their pages. Without block characters, there is no QR code."""
    lines = [Line("Answer with your phone:", "strong")]
    lines += [Line(row, "key") for row in split_to_width(address, width)]
    if not can_draw:
        return lines
    code = [Line(row) for row in qr_code(address, is_dark=not light)]
    if len(code) + len(lines) > height or code[0].width > width:
        return [*lines, Line(), Line("Enlarge the terminal to show the QR code.", "dim")]
    return [*code, *lines]
