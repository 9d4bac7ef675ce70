"""The theme: the colors for each style name, and ASCII replacements for the glyphs.

Panes draw with style names ("leader", "conflict chosen") rather than colors, and use a single set
of glyphs. This module maps the names to styles for dark and light backgrounds. On an ASCII-only
terminal, each glyph is replaced by a character of the same width, so the layout doesn't change:

    x=1· stored    x=1▪ durable    x=1▣ committed    x=1█ applied
    x=1s           x=1d            x=1c              x=1a

Color is never the only cue: roles have a letter and a shape, marks have a glyph, changes have a
star, and violated invariants are labeled VIOLATED.
"""

from functools import cache

from rich.style import Style

ASCII = str.maketrans(
    {
        "·": "s", "▪": "d", "▣": "c", "█": "a", "░": "%",
        "●": "o", "◆": "#", "◇": "?", "◈": "+", "✕": "x",
        "─": "-", "━": "=", "╌": ".", "│": "|", "┃": "|", "├": "|", "┤": "|", "┬": "Y", "╋": "+",
        "┌": ".", "┐": ".", "┘": "'", "└": "`", "┼": "+", "┴": "+", "╪": "+", "═": "=",
        "▶": ">", "▸": ">", "›": ">", "▼": "v", "↓": "v", "▲": "^", "↑": "^", "▏": "_",
        "→": ">", "←": "<", "⇏": "!", "…": "~", "✓": "+", "✗": "x", "≡": "=", "‖": "H",
        "–": "-", "§": "S", "•": "-", "▒": ":", "▓": "#", "↩": "<", "×": "x", "≠": "!",
        "╭": ".", "╮": ".", "╰": "`", "╯": "'", "╎": ":", "║": "H", "◀": "<", "◂": "<",
        "┏": "#", "┓": "#", "┗": "#", "┛": "#", "╔": "+", "╗": "+", "╚": "+", "╝": "+",
        "▇": "#", "▁": "_", "★": "*", "♥": "*", "○": "o", "◉": "@", "◌": "o", "┫": "|",
        "▂": ".", "▃": "-", "▄": "-", "▅": "=", "▆": "=",
        **{chr(braille): "." for braille in range(0x2800, 0x2900)},
    }
)  # fmt: skip
"""The ASCII replacement for each glyph."""

FILLS = {
    "leader-fill": "bold #10151c on #f2b134",
    "vote-fill": "bold #ffffff on #6b3fd4",
    "entry-fill": "bold #ffffff on #1d5fbf",
    "commit-fill": "bold #ffffff on #1a7f37",
}
"""The solid colors of the stage, which are the same in both themes."""

STYLES = {
    "": ("#d8dee9 on #10151c", "#1f2733 on #fbfaf6"),
    "dim": ("#7b8698", "#6a7280"),
    "strong": ("bold #ffffff", "bold #000000"),
    "title": ("bold #8fb8de", "bold #1d4f82"),
    "rule": ("#3a4656", "#b9bfc8"),
    "focus": ("bold #10151c on #8fb8de", "bold #fbfaf6 on #1d4f82"),
    "key": ("bold #f2c879", "bold #8a5300"),
    "leader": ("bold #f2c879", "bold #8a5300"),
    "candidate": ("bold #7fd1e6", "bold #0b6b80"),
    "follower": ("#b9c4d4", "#39424f"),
    "down": ("#6b7280 strike", "#8b919b strike"),
    "timer": ("#7fd1e6", "#0b6b80"),
    "stored": ("#9aa5b5", "#6a7280"),
    "durable": ("#8fb8de", "#1d4f82"),
    "committed": ("bold #8ccf8f", "bold #1c6b2a"),
    "applied": ("bold #8ccf8f", "bold #1c6b2a"),
    "conflict": ("#f08a7c on #3a1f1f", "#8f1d14 on #f6dcd8"),
    "changed": ("bold #ffd75f", "bold #a03d00"),
    "chosen": ("reverse", "reverse"),
    "wall": ("bold #f08a7c", "bold #b3261e"),
    "good": ("#8ccf8f", "#1c6b2a"),
    "bad": ("bold #ffffff on #b3261e", "bold #ffffff on #b3261e"),
    "warn": ("#f2a65a", "#8a4b00"),
    "comment": ("italic #7b8698", "italic #6a7280"),
    "word": ("bold #c9a0dc", "bold #6b2f8a"),
    "here": ("bold #ffffff on #2f3d52", "bold #000000 on #dfe6ee"),
    "link": ("#8a94a6", "#7a8494"),
    "cut": ("#8f4a44", "#d58f89"),
    "vote": ("bold #b79cff", "bold #6b3fd4"),
    "leader-edge": ("bold #f2b134", "bold #9a6400"),
    "entry": ("bold #7fb2ff", "bold #1d5fbf"),
    **{name: (fill, fill) for name, fill in FILLS.items()},
}
"""Each style on a dark and on a light background."""


@cache
def style_of(names: str, light: bool) -> Style:
    """Combine the styles for one or more names, with later names taking precedence."""
    style = Style()
    for name in ("", *names.split()):
        on_dark, on_light = STYLES[name]
        style += Style.parse(on_light if light else on_dark)
    return style
