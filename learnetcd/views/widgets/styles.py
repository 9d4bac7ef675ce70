"""The player's style sheet, with its colors.

Notebooks and the book have their own theme switch, which the style sheet follows through the
attribute `data-theme`. Without one, it follows the browser's light or dark setting.
"""

from collections.abc import Mapping

from learnetcd.view_model.model.palette import PALETTE, Color
from learnetcd.views.widgets.scripts import source_of

STAGE_COLORS = PALETTE | {
    "leader-outline": Color("#1f2733", "#ffe2a3"),
    "decisive": Color("#8a5300", "#f2c879"),  # the line of code that decided a step
    "prompt-ground": Color("#1a202a", "#080b10"),
    "amber": Color("#9a5b00", "#f0b35a"),  # a slow disk that no write waits for
}


def style_sheet() -> str:
    """Return the widget's CSS."""
    pane = ("pane", "code", "goals", "diagram")
    controls = ("picker", "what_if", "prompt", "raft_editor")
    return stage_style_sheet(*pane, *controls, "client_graph", "on_call")


def page_style_sheet(colors: Mapping[str, tuple[str, str]] = PALETTE) -> str:
    """Return the widget's CSS for a whole page, in which every element can use these colors."""
    return "\n".join([_theme_rules("body", colors), style_sheet()])


def stage_style_sheet(*parts: str) -> str:
    """The palette as variables, then the style sheets of the stage and of some of its parts."""
    sheets = (source_of(f"player/{name}.css") for name in ("stage", "log_grid", *parts))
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
