"""SVG: builds an image as text, element by element.

    element("circle", cx=20, cy=30, r=8, class_="leader")
    <circle cx="20" cy="30" r="8" class="leader"/>

All user-supplied text (keys, values, scene names) is escaped, because a plain `str` inside an
element is always treated as text. Only `Markup` is inserted verbatim, and all markup originates in
this module.

**Colors** have the same names as in the TUI: `leader`, `commit`, `fault`. The name becomes the
element's class, and the table below defines its light and dark variants. Functions take such a name
as `look`. Each image has its own background, so it is readable on any page. Color is never the only
cue; there is always a letter, shape, dash pattern or word as well.

**Widths** can be computed without a browser, because all text is monospaced and a character is
three fifths as wide as it is tall.

Every image begins with a title and a description for screen readers.

Source: W3C, Scalable Vector Graphics 2, §5.8 (title and desc) and §13.2 (currentColor).
"""

from collections.abc import Iterable
from functools import cache, lru_cache
from html import escape
from math import hypot

from learnetcd.util.text import printable_lines
from learnetcd.view_model.labels import fit_label, width_in_cells
from learnetcd.view_model.model.palette import PALETTE, Color

COLOURS = {
    "paper": PALETTE["ground"],
    **{name: PALETTE[name] for name in ("ink", "dim", "commit", "fault")},
    "candidate": PALETTE["vote"],
    "durable": PALETTE["entry"],
    "down": PALETTE["wire"],
    # The stage fills areas with these three. As text or a thin line, they need more contrast.
    "rule": Color("#c3c8d0", "#364152"),
    "leader": Color("#8a5300", "#f2c879"),
    "follower": Color("#39424f", "#b9c4d4"),
}
"""Each color's variants for light and dark backgrounds, with enough contrast to be readable."""

SIZE = 15
"""The default font size, in SVG units."""

FONT = "ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace"

HEAD = 9
"""The length of an arrowhead."""

Point = tuple[float, float]


class Markup(str):
    """SVG markup whose text has already been escaped."""

    __slots__ = ()


def element(name: str, /, *inside: str, **attributes: str | float | None) -> Markup:
    """One element; `class_` and `stroke_width` become `class` and `stroke-width`, None is left out.

    >>> print(element("text", "1 < 2", x=3.0, class_="dim", font_weight=None))
    <text x="3" class="dim">1 &lt; 2</text>
    """
    attribute_text = "".join(
        [
            f' {attribute_name(key)}="{value_text(value)}"'
            for key, value in attributes.items()
            if value is not None
        ]
    )
    body = "".join(map(_escape_unless_markup, inside))
    if not body:
        return Markup(f"<{name}{attribute_text}/>")
    return Markup(f"<{name}{attribute_text}>{body}</{name}>")


def _escape_unless_markup(child: str) -> str:
    return child if isinstance(child, Markup) else escape_text(child)


@cache
def attribute_name(key: str) -> str:
    """Convert a Python identifier to an attribute name."""
    return key.rstrip("_").replace("_", "-")


@lru_cache(maxsize=10_000)  # figures reuse the same few thousand values
def value_text(value: str | float) -> str:
    """Format an attribute value: escape strings, and round numbers to one decimal place."""
    if isinstance(value, str):
        return escape_text(value)
    rounded = round(value, 1) + 0.0  # adding zero turns -0.0 into 0.0
    return f"{rounded:.1f}".removesuffix(".0")


@lru_cache(maxsize=10_000)
def escape_text(words: str) -> str:
    """Escape text for use in an element or attribute."""
    return escape(printable_lines(words))  # XML forbids control characters even when escaped


def width_of(words: str, size: float = SIZE) -> float:
    """Return the rendered width of some text."""
    return 0.602 * size * width_in_cells(words)


def truncate_to_width(
    words: str, width: float, size: float = SIZE, neighbors: Iterable[str] = ()
) -> str:
    """`fit_label`, for a width in pixels."""
    return fit_label(words, max(1, int(width / width_of("x", size))), neighbors)


def interpolate(start: Point, end: Point, part: float) -> Point:
    """Return the point that is a part of the way from `start` to `end`."""
    x1, y1 = start
    x2, y2 = end
    return (x1 + part * (x2 - x1), y1 + part * (y2 - y1))


# --- the elements of a picture --------------------------------------------------------------------


def draw_text(
    x: float, y: float, said: str, look: str = "ink", *, at: str = "start", size: float = SIZE
) -> Markup:
    """Draw text vertically centered on `y`; `at` selects which part of it is anchored at `x`."""
    anchor = None if at == "start" else at
    font_size = None if size == SIZE else size
    return element(
        "text", said, x=x, y=y + 0.35 * size, class_=look, text_anchor=anchor, font_size=font_size
    )


def filled(shape: str, look: str, **attributes: str | float | None) -> Markup:
    """Draw a solid shape."""
    return element(shape, class_=look, fill="currentColor", **attributes)


def outlined(shape: str, look: str, tint: float = 0, **attributes: str | float | None) -> Markup:
    """Draw an outline, whose inside has the same color at an opacity of `tint`."""
    if not tint:
        return element(shape, class_=look, stroke="currentColor", fill="none", **attributes)
    return element(
        shape,
        class_=look,
        fill_opacity=tint,
        stroke="currentColor",
        fill="currentColor",
        **attributes,
    )


def line(start: Point, end: Point, look: str = "rule", width: float = 1, dash: str = "") -> Markup:
    """Draw a line, optionally dashed."""
    ends = {"x1": start[0], "y1": start[1], "x2": end[0], "y2": end[1]}
    return outlined("line", look, stroke_width=width, stroke_dasharray=dash or None, **ends)


def arrow(
    start: Point, end: Point, look: str = "ink", width: float = 1.6, dash: str = ""
) -> Markup:
    """Draw a line with an arrowhead at its end."""
    neck, head = arrowhead(start, end, look)
    return Markup(line(start, neck, look, width, dash) + head)


def arrowhead(start: Point, end: Point, look: str) -> tuple[Point, Markup]:
    """Return the point at which an arrow's shaft ends, and its head."""
    x1, y1 = start
    x2, y2 = end
    length = hypot(x2 - x1, y2 - y1) or 1
    dx = HEAD * (x2 - x1) / length
    dy = HEAD * (y2 - y1) / length
    x, y = x2 - dx, y2 - dy
    corners = [end, (x - dy / 2, y + dx / 2), (x + dy / 2, y - dx / 2)]
    return (x, y), polygon(corners, look)


def opaque_box(look: str, edge: float | None = None, **bounds: float) -> Markup:
    """Draw an outlined rectangle that hides whatever is behind it."""
    outline = outlined("rect", look, stroke_width=edge, **bounds)
    return Markup(filled("rect", "paper", **bounds) + outline)


def polygon(corners: Iterable[Point], look: str = "ink") -> Markup:
    """A filled shape."""
    return filled("polygon", look, points=points_text(*corners))


def points_text(*points: Point) -> str:
    """Format points for an attribute: `1,2 3,4`."""
    return " ".join(f"{value_text(x)},{value_text(y)}" for x, y in points)


def draw_backed_text(
    x: float, y: float, said: str, look: str = "ink", at: str = "start", size: float = SIZE
) -> Markup:
    """Draw text on a background strip, so that lines don't run through it."""
    width = width_of(said, size)
    left = {"start": x, "middle": x - width / 2, "end": x - width}[at]
    bounds = {"x": left - 2, "y": y - size / 2 - 1, "width": width + 4, "height": size + 2}
    background = filled("rect", "paper", fill_opacity="0.85", **bounds)
    return Markup(background + draw_text(x, y, said, look, at=at, size=size))


def group(*inside: str, tip: str = "", **attributes: str | float | None) -> Markup:
    """Group elements, with an optional tooltip."""
    title = element("title", tip) if tip else Markup()
    return element("g", title, *inside, **attributes)


def shift_down(part: Markup, down: float) -> Markup:
    """Translate `part` downward."""
    return group(part, transform=f"translate(0,{value_text(down)})")


# --- a whole picture ------------------------------------------------------------------------------


def picture(width: float, height: float, title: str, description: str, *inside: str) -> str:
    """Build a complete image with a background, and a title and description for screen readers."""
    background = filled("rect", "paper", width=width, height=height, rx=8)
    return element(
        "svg",
        element("title", title),
        element("desc", description),
        STYLE,
        background,
        *inside,
        xmlns="http://www.w3.org/2000/svg",
        viewBox=f"0 0 {value_text(width)} {value_text(height)}",
        width=width,
        height=height,
        role="img",
        class_="learnetcd-figure ink",
        font_family=FONT,
        font_size=SIZE,
    )


def style_sheet() -> str:
    """Return the CSS for the named colors, scoped to the image by a class prefix."""
    light = "".join(_color_rule(name, color.light) for name, color in COLOURS.items())
    dark = "".join(_color_rule(name, color.dark) for name, color in COLOURS.items())
    shape = ".learnetcd-figure{max-width:100%;height:auto}.learnetcd-figure text{fill:currentColor}"
    return f"{shape}{light}@media (prefers-color-scheme:dark){{{dark}}}"


def _color_rule(name: str, color: str) -> str:
    return f".learnetcd-figure .{name},.learnetcd-figure.{name}{{color:{color}}}"


STYLE = element("style", Markup(style_sheet()))
