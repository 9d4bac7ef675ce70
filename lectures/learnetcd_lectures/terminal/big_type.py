"""Large type: letters four rows high that are legible from the back of the room.

    ▌ ▌▌          ▜          ▌  ▞▀▖
    ▌▖▌▛▀▖▞▀▖     ▐ ▞▀▖▝▀▖▞▀▌▞▀▘▗▘
    ▙▚▌▌ ▌▌ ▌     ▐ ▛▀ ▞▀▌▌ ▌▝▀▖▘
    ▘ ▘▘ ▘▝▀       ▘▝▀▘▝▀▘▝▀▘▀▀ ▘

The letters come from FIGlet fonts. Left out: text with characters that the font lacks, and long
text, which is easier to read at normal size.
"""

from __future__ import annotations

from functools import cache
from itertools import chain

from pyfiglet import FigletFont

# The names of the fonts.
BLOCKS = "smblock"
ASCII = "small"

WORD_GAP = "   "


@cache
def font(name: str) -> FigletFont:
    """The letters of a font."""
    return FigletFont(font=name)


def render_large(
    text: str, width: int, max_lines: int = 2, *, ascii_only: bool = False
) -> list[str]:
    """Render text in large type; return [] if it does not fit or has unsupported characters."""
    letters = font(ASCII) if ascii_only else font(BLOCKS)
    if any(ord(letter) not in letters.chars for letter in text):
        return []
    lines: list[list[str]] = []  # each line of large type takes several rows of the terminal
    for word in text.split():
        rows = render_word(letters, word)
        word_width = len(rows[0])
        if word_width > width:
            return []
        if lines and len(lines[-1][0]) + len(WORD_GAP) + word_width <= width:
            lines[-1] = [WORD_GAP.join(pair) for pair in zip(lines[-1], rows, strict=True)]
        else:
            lines.append(rows)
    if len(lines) > max_lines:
        return []
    return list(chain.from_iterable(lines))


def render_word(letters: FigletFont, word: str) -> list[str]:
    """Render one word by joining its glyphs."""
    glyphs = [letters.chars[ord(letter)] for letter in word]
    rows = ["".join(row) for row in zip(*glyphs, strict=True)]
    # A FIGlet font writes the spaces that belong to a glyph as a special "hard blank".
    return [row.replace(letters.hardBlank, " ") for row in rows]
