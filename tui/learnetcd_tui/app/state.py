"""The state of the user interface. The cluster's state is in the controller's session.

There are two views: the *stage*, with one picture and a caption, and *Inspect*, with all the panes.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace

from learnetcd.controller.controller import Controller
from learnetcd.controller.view_state import ViewState
from learnetcd_tui.focus import FocusState
from learnetcd_tui.guide import Guide
from learnetcd_tui.overlays.overlay import Overlay
from learnetcd_tui.picture import Picture
from learnetcd_tui.preferences import Preferences
from learnetcd_tui.prompt import Prompt
from learnetcd_tui.stage.player import Player

BACK_TO_STAGE = "Esc or I returns to the stage."

STAGE_FOCUS = ("next", "guide", "quiz", "explain")
"""The stage shows these itself. Any other pane opens in Inspect."""


@dataclass
class UiState:
    """Which view is shown, and what the user has opened in it."""

    controller: Controller
    player: Player
    preferences: Preferences
    guide: Guide | None
    light: bool
    prefers_stage: bool
    is_peeking: bool = False
    """Whether a key for one of Inspect's panes has temporarily left the stage, until Esc."""
    is_lecture: bool = False
    """Whether this is the presenter view, which has slides and can be resumed."""
    is_slide_beside_stage: Callable[[], bool] = lambda: False
    """Whether the overlay is a lecture's question, which does not cover the stage."""
    focus_state: FocusState = field(default_factory=FocusState)
    prompt: Prompt = field(default_factory=Prompt)
    overlay: Overlay | None = None
    """The open overlay, which receives all keys."""
    picture: Picture | None = None
    """What was last drawn."""

    @property
    def is_stage_shown(self) -> bool:
        """Whether the stage is shown, and not Inspect."""
        if (on_call := self.controller.on_call) and not on_call.is_revealed:
            return True  # Inspect would give the cause away
        return self.prefers_stage and not self.is_peeking

    @property
    def is_console_shown(self) -> bool:
        """Whether keys go to the etcdctl prompt."""
        return self.is_stage_shown and self.overlay is None and bool(self.player.open_console)

    @property
    def is_guided(self) -> bool:
        """Whether a lesson or a lecture is guiding the user."""
        return self.guide is not None or self.is_lecture

    @property
    def home_pane(self) -> str:
        """The pane to focus when a view opens; empty for the initial layout."""
        return "guide" if self.guide else ""

    @property
    def side_pane(self) -> str:
        """The name of the pane displayed next to the stage, if any."""
        if self.is_slide_beside_stage():
            return "slide"
        if self.controller.on_call and self.player.open_console:
            return ""  # the terminal needs the room
        return "guide" if self.guide is not None else ""

    def switch_view(self) -> None:
        """Switch between the stage and Inspect, and remember the choice."""
        self.prefers_stage = not self.is_stage_shown
        self.preferences.set("inspect", not self.prefers_stage)
        self.player.is_playing = False
        self.is_peeking = False
        self.controller.notice = "" if self.prefers_stage else BACK_TO_STAGE
        self.focus_state.focus_pane(self.home_pane)

    def check_goal(self) -> None:
        """Let the lesson's page check the run, which may have changed."""
        if self.guide is not None:
            self.guide.check_run(self.controller.session.full())

    def tick_stage(self, seconds: float) -> bool:
        """Advance the stage's time while it is visible; return whether it played a beat."""
        is_visible = self.is_stage_shown and (self.overlay is None or self.side_pane == "slide")
        has_moved = is_visible and self.player.tick(seconds)
        if has_moved:
            self.check_goal()
        return has_moved

    def update_picture(self) -> Picture:
        """Catch up with the controller, and return everything that the panes draw."""
        focus_state = self.focus_state
        prompt = None
        if key := self.prompt.key:
            prompt = (key.label, self.prompt.editor.with_cursor, key.prompt)
        self._peek_if_pane_is_focused()
        stage = self.player.state(is_guided=self.is_guided) if self.is_stage_shown else None
        state = self.controller.view_state()
        self._update_focus(state)
        self.picture = replace(
            Picture.of(state),
            focus=focus_state.focus,
            jumping=focus_state.jumping,
            scroll=dict(focus_state.scroll),
            overlay=self.overlay,
            prompt=prompt,
            guide=self.guide,
            stage=stage,
        )
        return self.picture

    def _peek_if_pane_is_focused(self) -> None:
        """Leave the stage for now if the user has asked for a pane that only Inspect has."""
        needs_inspect = self.focus_state.jumping or self.focus_state.focus not in STAGE_FOCUS
        if self.is_stage_shown and needs_inspect:
            self.is_peeking = True
            self.player.is_playing = False
            self.controller.notice = self.controller.notice or "Esc returns to the stage."

    def _update_focus(self, state: ViewState) -> None:
        """Follow a question as it opens or closes, and hide the start pane once the run moves."""
        previous_card = self.picture.card if self.picture else None
        if state.card != previous_card:
            pane = "quiz" if state.card else ""
            self.focus_state.focus_pane(pane)
        if self.picture is not None and state.view != self.picture.view:
            self.focus_state.send_to_back("start")
