"""An animated SVG of the screen: one picture for each key, in a row that moves on step by step.

    | before any key | after . | after . | ...    the viewer sees one of them at a time

The SVG has no script and no font in it, so it also moves as an `<img>` on a web page. Below the
screen it shows the key that was pressed and what it did.
"""

from dataclasses import dataclass
from html import escape

from rich.color import Color
from rich.segment import Segment
from textual.strip import Strip

from learnetcd_tui.app.stage_app import StageApp
from tests.tui.terminal_user import User

KEY_NAMES = {"→": "right", "↑": "up", "↵": "enter", "Tab": "tab"}

COLUMNS, ROWS = 120, 36
"""Enough for the panels, while the words can still be read at 800 pixels."""

CELL_WIDTH, CELL_HEIGHT = 9.6, 19
MARGIN = 12
CAPTION_HEIGHT = 58
WIDTH = COLUMNS * CELL_WIDTH + 2 * MARGIN
BACKGROUND = "#10151c"

STYLE = """
text { font: 16px "DejaVu Sans Mono", Menlo, Consolas, monospace; white-space: pre; }
.film rect { shape-rendering: crispEdges; }
.key { font-size: 28px; font-weight: bold; text-anchor: middle; }
.caption { font: 19px "DejaVu Sans", Verdana, sans-serif; }
"""


@dataclass(frozen=True)
class AnimationFrame:
    """A key, and how long the screen stands after it."""

    key: str
    """As the application's help names it; empty for the screen before any key."""
    caption: str
    seconds: float = 4.0
    presses: int = 1


async def animate(
    application: StageApp, scenes: list[AnimationFrame], still_frame: int, rows: int = ROWS
) -> str:
    """Press the keys, one after the other, and draw the screen after each.

    A viewer that asks for less motion sees the scene with the number `still_frame`, and no other.
    """
    elements = []
    caption_top = rows * CELL_HEIGHT + 2 * MARGIN
    height = caption_top + CAPTION_HEIGHT
    async with application.run_test(size=(COLUMNS, rows)) as pilot:
        for number, scene in enumerate(scenes):
            if scene.key:
                await User(pilot).type(*[KEY_NAMES.get(scene.key, scene.key)] * scene.presses)
            await User(pilot).wait()
            strips = application.screen._compositor.render_strips()
            elements.append(f'<g transform="translate({number * WIDTH:g})">')
            elements += [line for y, row in enumerate(strips) for line in draw_row(row, y)]
            elements += [*draw_caption(scene, caption_top), "</g>"]
    return "\n".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH:g} {height:g}">',
            f"<style>{STYLE}"
            f"{animation_css([scene.seconds for scene in scenes], still_frame)}</style>",
            f'<rect width="100%" height="100%" rx="8" fill="{BACKGROUND}"/>',
            '<g class="film">',
            *elements,
            "</g>",
            "</svg>\n",
        ]
    )


def animation_css(seconds: list[float], still_frame: int) -> str:
    """The rule that moves the row of pictures on, and back to the first after the last."""
    total = sum(seconds)
    moves = "\n".join(
        f"  {100 * sum(seconds[:number]) / total:.2f}% {{ transform: {frame_transform(number)}; }}"
        for number in range(len(seconds))
    )
    return f""".film {{ animation: film {total:g}s step-end infinite; }}
@keyframes film {{
{moves}
}}
@media (prefers-reduced-motion: reduce) {{
  .film {{ animation: none; transform: {frame_transform(still_frame)}; }}
}}
"""


def frame_transform(number: int) -> str:
    """Where the row of pictures stands while this one is seen."""
    return f"translateX({-number * WIDTH:g}px)"


def draw_row(row: Strip, y: int) -> list[str]:
    """One row of the screen: a text for each run of characters in one style."""
    elements = []
    column = 0
    for segment in row:
        elements += draw_segment(segment, column, y)
        column += segment.cell_length
    return elements


def draw_segment(segment: Segment, column: int, row: int) -> list[str]:
    """Its ground, if it has one of its own, and its words.

    The length of the text is given, so that columns are straight in each font.
    """
    style = segment.style
    assert style is not None
    colour = hex_of(style.color or style.bgcolor)  # padding has no color of its own
    background = hex_of(style.bgcolor)
    if style.reverse:
        colour, background = background, colour
    x, y = MARGIN + column * CELL_WIDTH, MARGIN + row * CELL_HEIGHT
    width = segment.cell_length * CELL_WIDTH
    if set(segment.text) in ({"█"}, {"▀"}):  # as glyphs, blocks would have seams
        height = CELL_HEIGHT if "█" in segment.text else CELL_HEIGHT / 2
        top, fill = (y + height, background) if style.reverse else (y, colour)
        return [f'<rect x="{x:g}" y="{top}" width="{width:g}" height="{height}" fill="{fill}"/>']
    elements = []
    if background != BACKGROUND:
        elements.append(
            f'<rect x="{x:g}" y="{y}" width="{width:g}" height="{CELL_HEIGHT}" '
            f'fill="{background}"/>'
        )
    if segment.text.strip():
        weight = ' font-weight="bold"' if style.bold else ""
        elements.append(
            f'<text x="{x:g}" y="{y + 15}" textLength="{width:g}" fill="{colour}"{weight}>'
            f"{escape(segment.text, quote=False)}</text>"
        )
    return elements


def hex_of(color: Color | None) -> str:
    """A colour as SVG writes it."""
    assert color is not None
    return color.get_truecolor().hex


def draw_caption(scene: AnimationFrame, top: int) -> list[str]:
    """The key as a cap, and what it did."""
    baseline = top + 36
    width = 20 + 18 * len(scene.key)
    cap = [
        f'<rect x="{MARGIN}" y="{top + 10}" width="{width}" height="38" rx="6" fill="#f2c879"/>',
        f'<text class="key" x="{MARGIN + width // 2}" y="{baseline + 2}" fill="{BACKGROUND}">'
        f"{escape(scene.key)}</text>",
    ]
    return [
        f'<rect y="{top}" width="{WIDTH:g}" height="{CAPTION_HEIGHT}" fill="#2f3d52"/>',
        *(cap if scene.key else []),
        f'<text class="caption" x="{MARGIN + (width + 14 if scene.key else 0)}" y="{baseline}"'
        f' fill="#ffffff">{escape(scene.caption, quote=False)}</text>',
    ]
