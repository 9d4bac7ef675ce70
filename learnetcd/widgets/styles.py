"""The page's style sheet, including the colors used by all figures.

The colors have the same names and values as in figures (`learnetcd.figures.svg`). A
standalone figure follows the browser's light or dark setting, but notebooks and the book have their
own theme switch, which the style sheets follow with `color-scheme`.
"""

from __future__ import annotations

from collections.abc import Mapping

from learnetcd.figures.svg import COLOURS, FONT
from learnetcd.stage.palette import PALETTE
from learnetcd.widgets.scripts import source_of


def style_sheet() -> str:
    """Return the widget's CSS: the colors, then the rules of the Inspect view and of the stage."""
    color_rules = "".join(
        f".learnetcd .{name},.learnetcd .learnetcd-figure .{name},"
        f".learnetcd .learnetcd-figure.{name}{{color:var(--{name})}}"
        for name in COLOURS
    )
    stage = stage_style_sheet("goals", "code", "prompt", "raft_editor", "client_graph", "on_call")
    root = f".learnetcd{{{_variables(COLOURS)}--font:{FONT};}}"
    return "\n".join([root, color_rules, source_of("cluster.css"), stage])


def page_style_sheet(colors: Mapping[str, tuple[str, str]] = PALETTE) -> str:
    """Return the widget's CSS for a whole page, in which every element can use these colors."""
    return f":root{{{_variables(colors)}}}\n{style_sheet()}"


def stage_style_sheet(*panes: str) -> str:
    """The palette as variables, then the style sheets of the stage and of some of its panes."""
    sheets = (source_of(f"stage/{name}.css") for name in ("stage", "log_grid", *panes))
    return "\n".join([f".le-stage{{{_variables(PALETTE)}}}", *sheets])


def _variables(colors: Mapping[str, tuple[str, str]]) -> str:
    """Declare a CSS variable for each color, with its values in the light and dark themes."""
    return "".join(
        f"--{name}:light-dark({light},{dark});" for name, (light, dark) in colors.items()
    )
