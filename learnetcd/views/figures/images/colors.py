"""The palette as SVG attributes, which any program can display, and how a shape recedes.

An image is drawn in the light colors at full strength. Messages and links that the caption is not
about *recede*: they get paler colors. Receding and the dark theme both replace one value of `fill`
or `stroke` with another.
"""

import re
from collections.abc import Collection

from learnetcd.view_model.model import palette
from learnetcd.view_model.model.palette import PALETTE
from learnetcd.views.figures.svg import Markup

LIGHT = {name: color.light for name, color in PALETTE.items()}
GROUND = LIGHT["ground"]
WHITE = LIGHT["surface"]
INK = LIGHT["ink"]
DIM = LIGHT["dim"]
RULE = LIGHT["rule"]
WIRE = LIGHT["wire"]
FOLLOWER = LIGHT["follower"]
LEADER = LIGHT["leader"]
VOTE = LIGHT["vote"]
ENTRY = LIGHT["entry"]
COMMITTED = LIGHT["commit"]
FAULT = LIGHT["fault"]
BAND = LIGHT["follower-receded"]
ON_LEADER = LIGHT["on-leader"].upper()
"""Spelled differently from `INK`, so that the dark theme does not replace it."""

TONES = {"plain": INK, "muted": DIM, "good": COMMITTED, "active": ENTRY, "bad": FAULT}
"""The colors of a board."""

ENTRY_FILLS = {"memory": WHITE, "disk": LIGHT["tile-disk"], "committed": LIGHT["tile-committed"]}
"""The color behind an entry's command, by its state."""

SIDES = ("#0e9aa7", "#a08a3c", WIRE)
"""The tints of the sides of a partition."""

OUTLINES = {
    color.light: palette.recede(color, 0.35)
    for name, color in PALETTE.items()
    if name in ("ink", "dim", "leader", "vote", "entry", "commit", "fault")
}
"""The receded form of each color in a line, which needs more strength than an area."""
OUTLINES[WIRE] = palette.recede(PALETTE["wire"], 0.92)  # links keep a contrast of 3:1
AREAS = OUTLINES | {
    LIGHT[name]: PALETTE[f"{name}-receded"] for name in LIGHT if f"{name}-receded" in LIGHT
}
"""The receded form of each color in a filled shape."""
AREAS[INK] = PALETTE["follower-receded"]  # so that text on it stays readable
DARK = dict([*PALETTE.values(), *OUTLINES.values(), PALETTE["ink"], PALETTE["surface"]])
"""Maps light colors to dark ones. Each `Color` is such a pair, and later pairs take precedence."""


def term_fill(term: int) -> str:
    """The color behind a term's number."""
    return LIGHT[palette.term_color(term)]


def dark_theme(drawing: Markup, css_class: str, *extra: palette.Color) -> Markup:
    """Return the style that darkens a drawing of this class, if the reader prefers that."""
    rules = "".join(
        f'.{css_class} [{part}="{light}"]{{{part}:{dark}}}'
        for light, dark in (*DARK.items(), *extra)
        for part in ("fill", "stroke")
        if f'{part}="{light}"' in drawing
    )
    return Markup(f"<style>@media(prefers-color-scheme:dark){{{rules}}}</style>")


def in_focus(markup: Markup, element: str, subjects: Collection[str]) -> Markup:
    """Return the markup, receded if there are `subjects` and the ID `element` is not among them."""
    if not subjects or element in subjects:
        return markup
    return Markup(re.sub(r"<(\w+) [^>]*>", _recede_tag, markup))  # user text has no `<` or `"`


def _recede_tag(tag: re.Match[str]) -> str:
    """Give an opening tag paler colors and a regular font weight."""

    def recede_color(paint: re.Match[str]) -> str:
        attribute, color = paint.groups()
        return f'{attribute}="{_receded_color(tag[1], attribute, color)}"'

    receded = re.sub(r'(fill|stroke)="(#\w+)"', recede_color, tag[0])
    return receded.replace(' font-weight="700"', "")


def _receded_color(shape: str, attribute: str, color: str) -> str:
    if shape == "text":
        return DIM
    is_area = attribute == "fill" and shape in ("rect", "circle")
    table = AREAS if is_area else OUTLINES
    return table[color].light if color in table else color
