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

DARK = {
    "": "#d8dee9 on #10151c",
    "dim": "#7b8698",
    "strong": "bold #ffffff",
    "title": "bold #8fb8de",
    "rule": "#3a4656",
    "focus": "bold #10151c on #8fb8de",
    "key": "bold #f2c879",
    "leader": "bold #f2c879",
    "candidate": "bold #7fd1e6",
    "follower": "#b9c4d4",
    "down": "#6b7280 strike",
    "timer": "#7fd1e6",
    "stored": "#9aa5b5",
    "durable": "#8fb8de",
    "committed": "bold #8ccf8f",
    "applied": "bold #8ccf8f",
    "conflict": "#f08a7c on #3a1f1f",
    "changed": "bold #ffd75f",
    "chosen": "reverse",
    "wall": "bold #f08a7c",
    "good": "#8ccf8f",
    "bad": "bold #ffffff on #b3261e",
    "warn": "#f2a65a",
    "comment": "italic #7b8698",
    "word": "bold #c9a0dc",
    "here": "bold #ffffff on #2f3d52",
    "link": "#8a94a6",
    "cut": "#8f4a44",
    "vote": "bold #b79cff",
    "leader-edge": "bold #f2b134",
    "entry": "bold #7fb2ff",
    **FILLS,
}

LIGHT = {
    "": "#1f2733 on #fbfaf6",
    "dim": "#6a7280",
    "strong": "bold #000000",
    "title": "bold #1d4f82",
    "rule": "#b9bfc8",
    "focus": "bold #fbfaf6 on #1d4f82",
    "key": "bold #8a5300",
    "leader": "bold #8a5300",
    "candidate": "bold #0b6b80",
    "follower": "#39424f",
    "down": "#8b919b strike",
    "timer": "#0b6b80",
    "stored": "#6a7280",
    "durable": "#1d4f82",
    "committed": "bold #1c6b2a",
    "applied": "bold #1c6b2a",
    "conflict": "#8f1d14 on #f6dcd8",
    "changed": "bold #a03d00",
    "chosen": "reverse",
    "wall": "bold #b3261e",
    "good": "#1c6b2a",
    "bad": "bold #ffffff on #b3261e",
    "warn": "#8a4b00",
    "comment": "italic #6a7280",
    "word": "bold #6b2f8a",
    "here": "bold #000000 on #dfe6ee",
    "link": "#7a8494",
    "cut": "#d58f89",
    "vote": "bold #6b3fd4",
    "leader-edge": "bold #9a6400",
    "entry": "bold #1d5fbf",
    **FILLS,
}


@cache
def style_of(names: str, light: bool) -> Style:
    """Combine the styles for one or more names, with later names taking precedence."""
    table = LIGHT if light else DARK
    style = Style.parse(table[""])
    for name in names.split():
        style += Style.parse(table[name])
    return style
