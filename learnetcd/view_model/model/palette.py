"""The stage's colors, for the browser, the terminal and the figures. Each has one meaning.

>>> PALETTE["commit"].light, PALETTE["commit-receded"].light
('#1a7f37', '#dfebde')

A message or a link that is not a subject of the beat recedes: it has the receded form of its color,
and `dim` text. Members and entries never recede, because their color is their role or their status.
A subject among them gets an outline.
"""

from typing import NamedTuple


class Color(NamedTuple):
    """One color in both themes."""

    light: str
    dark: str


PALETTE = {
    "ground": Color("#fbfaf6", "#10151c"),  # behind the picture
    "surface": Color("#ffffff", "#19202a"),  # a card, or the inside of an outline
    "ink": Color("#1f2733", "#e4e9f1"),  # text, a remark, or a correct refusal
    "dim": Color("#566070", "#a0abbb"),  # secondary or receded text
    "rule": Color("#dcdcd6", "#323c4b"),  # an empty slot, or a receded outline
    "wire": Color("#7a8494", "#77849a"),  # a link, a timer or a heartbeat
    "follower": Color("#dde3ea", "#2d3848"),
    "leader": Color("#f2b134", "#f2b134"),
    "vote": Color("#6b3fd4", "#b39bfa"),  # a candidate or a vote
    "entry": Color("#1d5fbf", "#7db1f7"),  # in progress: a request, or an uncommitted entry
    "commit": Color("#1a7f37", "#6fd08c"),  # committed
    "fault": Color("#b3261e", "#f58f84"),  # a fault or a loss, and nothing else
    # The fills behind an entry's command, by its status. `ink` is readable on them.
    "tile-disk": Color("#bfdcfd", "#1f4678"),
    "tile-committed": Color("#b9efc0", "#17562b"),
    "tile-doomed": Color("#fbd3cf", "#702420"),
    "on-color": Color("#ffffff", "#10151c"),  # text on `vote`, `entry`, `commit` or `fault`
    "on-leader": Color("#1f2733", "#1f2733"),
}

TERM_COLORS = (
    Color("#c2eef2", "#1b5566"),
    Color("#e3e6ea", "#39424f"),
    Color("#ffdfae", "#774712"),
    Color("#f0c8f5", "#763a76"),
    Color("#f6f0a6", "#57520f"),
    Color("#dad1fb", "#4a3787"),
    Color("#fbbcd6", "#7a2a55"),
    Color("#a9e3d6", "#0f7a6e"),
)
"""The fills behind a term's number. Later terms repeat them.

`ink` is readable on all of them, and they still differ in a terminal with 256 colors.
"""


def term_color(term: int) -> str:
    """The name of a term's color in the palette."""
    return f"term-{term % len(TERM_COLORS)}"


PALETTE |= {term_color(term): color for term, color in enumerate(TERM_COLORS)}


def recede(color: Color, strength: float) -> Color:
    """The opaque color that looks like `color` on the ground, at an opacity of `strength`."""

    def mix(front: str, back: str) -> str:
        channels = zip(bytes.fromhex(front[1:]), bytes.fromhex(back[1:]), strict=True)
        mixed = [round(below + (above - below) * strength) for above, below in channels]
        return "#" + bytes(mixed).hex()

    ground = PALETTE["ground"]
    return Color(mix(color.light, ground.light), mix(color.dark, ground.dark))


STRENGTHS = {"follower": 0.35, "leader": 0.22, "wire": 0.35}
"""The opacity of each receded color that does not have the default."""
_DEFAULT_STRENGTH = 0.125

PALETTE |= {
    f"{name}-receded": recede(PALETTE[name], STRENGTHS.get(name, _DEFAULT_STRENGTH))
    for name in ("wire", "follower", "leader", "vote", "entry", "commit", "fault")
}
