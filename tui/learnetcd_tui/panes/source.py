"""The code pane: the call that produced the most recent event, updated as the run advances."""

from __future__ import annotations

from learnetcd_tui.canvas import Line
from learnetcd_tui.picture import Picture
from learnetcd_tui.stage.code import draw_code


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the path and the citation, followed by the code."""
    source = picture.source
    if source is None:
        return [Line(" shows the code that ran for each event", "dim")]
    view = source.code()
    heading = Line(f" {view.path}:{view.lines[0].number}", "title")
    heading.add(f"   {source.citation}", "key")
    return [heading, *draw_code(view, width, height - 1, picture.scroll.get("source", 0))]
