"""Whether the pane is on the screen, and at which tab. `tabs` draws it.

A pane that is not open may still fill the spare room of a large window. Keys then act as if it were
closed.
"""

from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple

from learnetcd_tui.app.layout import CODE_BELOW_HEIGHT, WIDE_WIDTH
from learnetcd_tui.painters.state import StageState

if TYPE_CHECKING:
    from learnetcd_tui.app.stage_app import StageApp
    from learnetcd_tui.tabs.pane import DetailsPane

SCROLL_ROWS = 4


class PaneState(NamedTuple):
    """What has been done with the pane. Only `Pane` changes it."""

    is_open: bool = False
    follows_why: bool = False
    """Whether its tab was opened from Why."""
    closed_up_to: int = WIDE_WIDTH
    """It fills spare room only in a wider window than this, and at `WIDE_WIDTH` in none."""
    drawn_tab: str | None = None
    """The tab that it last drew, as in `Pane.tab`; None if it was not on the screen."""


class Pane:
    """The pane of an application."""

    def __init__(self, app: StageApp[Any]) -> None:
        self._app = app
        self._state = PaneState()
        self._widget: DetailsPane | None = None

    @property
    def widget(self) -> DetailsPane:
        """The widget, whether it is on the screen or not."""
        if self._widget is None:
            from learnetcd_tui.tabs.pane import DetailsPane  # lazy: the first frame has no pane

            self._widget = DetailsPane()
        return self._widget

    @property
    def tab(self) -> str:
        """The name of the open tab; "" if the pane is closed."""
        return self.widget.current if self._state.is_open else ""

    @property
    def has_focus(self) -> bool:
        """Whether the arrow keys move within the pane."""
        focused = self._app.main_screen.focused
        return focused is not None and self._widget in focused.ancestors

    @property
    def fills_room(self) -> bool:
        """Whether the pane is on the screen without being open."""
        app = self._app
        hides_answers = app.state and (app.state.hides_future or app.state.view.beat.verdicts)
        is_tall = app.shown_player.shows_boxes and app.size.height >= CODE_BELOW_HEIGHT
        has_room = is_tall or app.size.width >= WIDE_WIDTH
        is_wanted = self._state.closed_up_to < min(app.size.width, WIDE_WIDTH)
        return is_wanted and has_room and not (hides_answers or self._state.is_open)

    def visible_widget(self) -> DetailsPane | None:
        """The widget, if it belongs on the screen."""
        if self.fills_room:
            self.widget.section = self._app.spare_tab
        return self.widget if self._state.is_open or self.fills_room else None

    def draw(self, state: StageState, *, is_visible: bool) -> None:
        """In flight, a pane keeps the page that it has, like the caption."""
        if is_visible and not (state.is_in_flight and self.tab == self._state.drawn_tab):
            with self._app.long_work.watch(can_cancel=False):
                self.widget.show(self._app.pane_subject(state))
        self._state = self._state._replace(drawn_tab=self.tab if is_visible else None)

    # --- opening and closing --------------------------------------------------------------------

    def use_spare_room(self, is_wanted: bool) -> None:
        """Let the pane fill the spare room of a large window, or stop it."""
        self._state = self._state._replace(closed_up_to=0 if is_wanted else WIDE_WIDTH)

    def set_open(self, is_open: bool) -> None:
        """Open or close the pane, and change nothing else."""
        self._state = self._state._replace(is_open=is_open)

    def open(self, name: str) -> None:
        """Open the pane at a tab, or at one of the sections of More."""
        if name != self.tab:
            self._state = self._state._replace(follows_why=self.tab == "why")
        self.set_open(True)
        self.widget.open(name)

    def close(self) -> None:
        """Close the pane, or return to the tab that fills spare room. Take the focus from it."""
        if self.tab in ("", self._app.spare_tab):
            width = max(self._state.closed_up_to, self._app.size.width)
            self._state = self._state._replace(closed_up_to=width)
        if self.has_focus:
            self._app.main_screen.set_focus(None)
        self.set_open(False)
        self._app.after_closing_pane()

    def toggle(self, name: str) -> None:
        """Open a tab or a section, or close the pane if it already shows that."""
        if self._state.is_open and self.widget.section == name:
            self.close()
        else:
            self.open(name)

    # --- keys -----------------------------------------------------------------------------------

    @property
    def next_explanation(self) -> str:
        """The tab that `?` opens: Why, then Code, and then none, or a request's stages again."""
        if self._app.shown_player.shows_boxes:
            return "why" if self.tab == "code" or self.fills_room else "code"
        if self.tab == "code" and self._state.follows_why:
            return ""
        return "code" if self.tab == "why" else "why"

    def cycle_explanation(self) -> None:
        """Pause, and open the next explanation, or close the pane after the last."""
        player = self._app.shown_player
        player.pause()
        if self.fills_room and not player.shows_boxes:
            result = "to enlarge" if self.widget.is_paired else "for"
            player.notice = f"The reason is on the right. Press ? again {result} the code."
        if tab := self.next_explanation:
            self.open(tab)
        else:
            self.close()

    def toggle_focus(self) -> None:
        """Move the focus into the pane, or out of it."""
        if self.has_focus:
            self._app.main_screen.set_focus(None)
            return
        if not self._state.is_open:
            self.open(self.widget.section)
            self._app.redraw()
        self._app.focus_when_mounted(self.widget, self._enter)

    def _enter(self) -> None:
        self.widget.focus_content()
        self._app.main_screen.is_pane_entered = True

    def move_selection(self, by: int) -> None:
        """Select the next member or message, or scroll a pane that has the focus or hides them."""
        app = self._app
        board = app.state.view.beat.board if app.state else None
        if self.tab == "why" and board and board.request:
            app.focus_when_mounted(self.widget, partial(self._select_stage, by))
        elif self._state.is_open and (self.has_focus or app.main_screen.is_picture_covered):
            self.widget.scroll_content(by * SCROLL_ROWS)
        else:
            app.shown_player.select_neighbor(by)

    def _select_stage(self, by: int) -> None:
        if stage := self.widget.move_highlight(by):
            self._app.shown_player.select(stage)
        self.widget.focus_content()
