"""The Textual screen: it lays out the panes, and draws the picture in those that are visible."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from textual.screen import Screen

from learnetcd_tui.app.state import UiState
from learnetcd_tui.contents import CONTENTS
from learnetcd_tui.layout import Rect, lay_out, lay_out_stage
from learnetcd_tui.pane import Pane
from learnetcd_tui.panes.members import preferred_heights
from learnetcd_tui.panes.status import extra_notice_rows
from learnetcd_tui.terminal import is_output_blocked


class PaneScreen(Screen[None]):
    """All panes, including the hidden ones."""

    def __init__(self, ui: UiState, redraw: Callable[[], None], *, ascii_only: bool) -> None:
        """Create the panes. `redraw` is called when the terminal is resized."""
        super().__init__()
        self.ui = ui
        self.redraw = redraw
        self.panes = [Pane(content, CONTENTS) for content in CONTENTS.values()]
        for pane in self.panes:
            pane.ascii = ascii_only
        self.needs_redraw = False
        """Whether the display is out of date because the terminal isn't accepting output."""

    def on_resize(self) -> None:
        """Recompute the layout."""
        self.redraw()

    def draw(self) -> None:
        """Build a new picture and show it in every pane."""
        ui = self.ui
        width, height = self.app.size
        picture = ui.update_picture()
        if picture.stage is not None:
            plan = lay_out_stage(width, height, ui.side_pane)
        else:
            members = preferred_heights(len(picture.view.members), picture.view.proxy is not None)
            plan = lay_out(width, height, members, ui.focus_state.recent, ui.guide is not None)
            plan = plan.for_api(picture.view.api)
        ui.focus_state.plan = plan
        self.needs_redraw = is_output_blocked(is_web=self.app.is_web)
        if self.needs_redraw:
            return
        rects = dict(plan.rects)
        if "status" in rects and (extra_rows := extra_notice_rows(picture, width)):
            # A long notice grows upward, over the other panes.
            rects["status"] = Rect(0, height - 2 - extra_rows, width, 1 + extra_rows)
        is_covered = ui.overlay is not None and "slide" not in rects
        if is_covered:
            rects["over"] = Rect(0, 0, width, height)
        uncovered = ("over",) if is_covered else tuple(rects)
        for pane in self.panes:
            pane.move(rects.get(pane.content.name))
            if pane.content.name in uncovered:
                pane.show(picture, plan, ui.light)

    def animate_stage(self) -> None:
        """Draw the next frame of a running animation. Only the stage's pane changes."""
        ui = self.ui
        picture = ui.picture
        if picture is None or picture.stage is None or picture.stage.elapsed_s is None:
            return
        if "stage" in ui.focus_state.plan.rects and not is_output_blocked(is_web=self.app.is_web):
            ui.picture = replace(picture, stage=ui.player.animated_state(picture.stage))
            pane = next(pane for pane in self.panes if pane.content.name == "stage")
            pane.show(ui.picture, ui.focus_state.plan, ui.light)
