"""The top layer: an overlay, or a one-sentence notice if the terminal is too small."""

from __future__ import annotations

from learnetcd_tui.canvas import Line, wrap
from learnetcd_tui.layout import MIN_SIZE, is_too_small
from learnetcd_tui.picture import Picture


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw over the whole terminal."""
    if is_too_small(width, height):
        min_width, min_height = MIN_SIZE
        sentence = (
            f"This terminal has {width} columns and {height} lines;"
            f" learnetcd needs {min_width} columns and {min_height} lines."
        )
        return [Line(), *(Line("  ").add(row) for row in wrap(sentence, width - 4))]
    return picture.overlay.draw(width, height) if picture.overlay else []


def draw_beside_stage(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw an overlay that shares the terminal with the stage."""
    return picture.overlay.draw(width, height) if picture.overlay else []
