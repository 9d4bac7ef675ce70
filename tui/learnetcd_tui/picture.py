"""The picture: the controller's view state with what the screen adds: focus, scrolling, overlay.

A new picture is made after each act, and none ever changes. So each pane is a plain function of it.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, fields

from learnetcd.session.controller.view_state import ViewState
from learnetcd_tui.guide import Guide
from learnetcd_tui.overlays.overlay import Overlay
from learnetcd_tui.stage.state import StageState


@dataclass(frozen=True, slots=True)
class Picture(ViewState):
    """The contents of the screen, for any size of the terminal."""

    prompt: tuple[str, str, str] | None = None
    """What is being typed: the key, the words so far, what to type."""
    overlay: Overlay | None = None
    """The open list or text over the panes."""
    focus: str = "next"
    jumping: bool = False
    """Each pane shows the letter that leads to it."""
    guide: Guide | None = None
    """The lesson beside the cluster."""
    scroll: Mapping[str, int] = field(default_factory=dict)
    """How far each pane has been scrolled from where it would stand by itself."""
    stage: StageState | None = None
    """The stage, unless Inspect is shown."""

    @staticmethod
    def of(
        state: ViewState,
        *,
        focus: str,
        jumping: bool,
        scroll: Mapping[str, int],
        overlay: Overlay | None,
        prompt: tuple[str, str, str] | None,
        guide: Guide | None,
        stage: StageState | None = None,
    ) -> Picture:
        """Add the state of the screen to the view state."""
        seen = {one.name: getattr(state, one.name) for one in fields(ViewState)}
        return Picture(
            **seen,
            focus=focus,
            jumping=jumping,
            scroll=scroll,
            overlay=overlay,
            prompt=prompt,
            guide=guide,
            stage=stage,
        )
