"""The page's style sheet, including the colors used by all figures.

The colors have the same names and values as in figures (`learnetcd.figures.svg`). A
standalone figure follows the browser's light or dark setting, but notebooks and the book have their
own theme switch, which the style sheets follow through the attribute `data-theme`.
"""

from __future__ import annotations

from collections.abc import Mapping

from learnetcd.figures.svg import COLOURS, FONT
from learnetcd.stage.palette import PALETTE, Color
from learnetcd.widgets.scripts import source_of

STAGE_COLORS = PALETTE | {
    "leader-outline": Color("#1f2733", "#ffe2a3"),
    "decisive": Color("#8a5300", "#f2c879"),  # the line of code that decided a step
    "prompt-ground": Color("#1a202a", "#080b10"),
    "amber": Color("#9a5b00", "#f0b35a"),  # a slow disk that no write waits for
}


def style_sheet() -> str:
    """Return the widget's CSS: the colors, then the rules of the Inspect view and of the stage."""
    color_rules = "".join(
        f".learnetcd .{name},.learnetcd .learnetcd-figure .{name},"
        f".learnetcd .learnetcd-figure.{name}{{color:var(--{name})}}"
        for name in COLOURS
    )
    panes = ("goals", "code", "details", "prompt", "raft_editor", "client_graph", "on_call")
    stage = stage_style_sheet(*panes)
    root = _theme_rules(".learnetcd", COLOURS) + f".learnetcd{{--font:{FONT};}}"
    return "\n".join([root, color_rules, source_of("cluster.css"), stage])


def page_style_sheet(colors: Mapping[str, tuple[str, str]] = PALETTE) -> str:
    """Return the widget's CSS for a whole page, in which every element can use these colors."""
    return "\n".join([_theme_rules("body", colors), style_sheet()])


def stage_style_sheet(*panes: str) -> str:
    """The palette as variables, then the style sheets of the stage and of some of its panes."""
    sheets = (source_of(f"stage/{name}.css") for name in ("stage", "log_grid", *panes))
    return "\n".join([_theme_rules(".le-stage", STAGE_COLORS), *sheets])


def _theme_rules(selector: str, colors: Mapping[str, tuple[str, str]]) -> str:
    """Declare a CSS variable for each color, in the page's theme or else in the system's.

    `light-dark()` would be shorter, but Safari before 17.5 would then draw black on black.
    """
    light = "color-scheme:light;"
    dark = "color-scheme:dark;"
    for name, (light_color, dark_color) in colors.items():
        light += f"--{name}:{light_color};"
        dark += f"--{name}:{dark_color};"
    on_light_page = f"{selector}:is([data-theme=light],[data-theme=light] *)"
    on_dark_page = f"{selector}:is([data-theme=dark],[data-theme=dark] *)"
    return (
        f"{selector},{on_light_page}{{{light}}}"
        f"@media (prefers-color-scheme:dark){{{selector}{{{dark}}}}}"
        f"{on_dark_page}{{{dark}}}"
    )
