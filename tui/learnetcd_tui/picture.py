"""The picture: the controller's view state plus the TUI's focus, scroll positions and overlay.

Pictures are immutable, and each action produces a new one, so every pane is a pure function of the
picture.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field, fields

from learnetcd.controller.view_state import ViewState
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd_tui.guide import Guide
from learnetcd_tui.overlays.overlay import Overlay
from learnetcd_tui.stage.state import StageState


@fast_dataclass(frozen=True, slots=True)
class Picture(ViewState):
    """Everything that the TUI displays, independent of the terminal's size."""

    prompt: tuple[str, str, str] | None = None
    """The open prompt: its key, the text typed so far, and a hint."""
    overlay: Overlay | None = None
    """The open list or text over the panes."""
    focus: str = "next"
    jumping: bool = False
    """Whether each pane shows its jump letter."""
    guide: Guide | None = None
    """The lesson displayed next to the cluster."""
    scroll: Mapping[str, int] = field(default_factory=dict)
    """How far each pane has been scrolled from its default position."""
    stage: StageState | None = None
    """The stage, unless Inspect is shown."""

    @staticmethod
    def of(state: ViewState) -> Picture:
        """The view state, with the TUI's own state at its defaults."""
        names = [attribute.name for attribute in fields(ViewState)]
        return Picture(**{name: getattr(state, name) for name in names})
