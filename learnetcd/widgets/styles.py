"""The page's style sheet, including the colors used by all figures.

The colors have the same names and values as in figures (`learnetcd.figures.svg`). A
standalone figure follows the browser's light or dark setting, but notebooks and the book have their
own theme switch, so their pages set the theme with `data-ground`.
"""

from __future__ import annotations

from learnetcd.figures.svg import COLOURS, FONT
from learnetcd.stage.palette import PALETTE
from learnetcd.widgets.scripts import source_of


def style_sheet() -> str:
    """The colors, then the style sheets of Inspect and of the stage."""
    themes = (
        f'.learnetcd[data-ground="{ground}"]{{'
        + "".join(f"--{name}:{colours[index]};" for name, colours in COLOURS.items())
        + f"--font:{FONT};}}"
        for index, ground in enumerate(("light", "dark"))
    )
    color_rules = "".join(
        f".learnetcd .{name},.learnetcd .learnetcd-figure .{name},"
        f".learnetcd .learnetcd-figure.{name}{{color:var(--{name})}}"
        for name in COLOURS
    )
    stage = stage_style_sheet("goals", "code", "prompt", "raft_editor", "client_graph", "on_call")
    return "\n".join([*themes, color_rules, source_of("cluster.css"), stage])


def stage_style_sheet(*panes: str) -> str:
    """The palette as variables, then the style sheets of the stage and of some of its panes."""
    colors = "".join(f"--{name}:light-dark({c.light},{c.dark});" for name, c in PALETTE.items())
    sheets = (source_of(f"stage/{name}.css") for name in ("stage", *panes))
    return "\n".join([f".le-stage{{{colors}}}", *sheets])
