"""The lecture's terminal: the TUI, which passes a lecture's keys to the presenter.

All other input goes to the TUI, so the lecturer can leave the script at any moment. The presenter
then follows, and with it the projector and the phones.
"""

from string import ascii_uppercase
from typing import NamedTuple

from textual.binding import Binding
from textual.widget import Widget

from learnetcd.errors import UserError
from learnetcd.view_model.target import Target
from learnetcd.views.controller.keys import Key
from learnetcd_lectures.lecturer import keys
from learnetcd_lectures.lecturer.cues import hands_example
from learnetcd_lectures.lecturer.notes_mode import NotesMode
from learnetcd_lectures.lecturer.presenter import FILM_NOTICE, Presenter
from learnetcd_lectures.lecturer.projector_window import ProjectorWindow
from learnetcd_lectures.page_commands import Action, PageCommand
from learnetcd_lectures.presentation import NO_VOTE_NOTICE
from learnetcd_lectures.terminal.view import LectureView
from learnetcd_tui.app.application import Application
from learnetcd_tui.app.layout import Parts
from learnetcd_tui.painters.state import StageState

POLL_S = 1.0

QUIT_NOTICE = "Press q again to end the lecture."
STRAY_NOTICE = "That key does nothing here. / lists the keys."


class _Seen(NamedTuple):
    """What the pages must follow if the TUI changes it."""

    cluster: object
    picture: str
    shows_why: bool
    explanation: object


class LectureApp(Application):
    """Shows a lecture, or its notes while the projector page shows the lecture."""

    BINDINGS = [Binding("pagedown,pageup", "click_through", show=False, priority=True)]

    def __init__(
        self,
        presenter: Presenter,
        window: ProjectorWindow,
        *,
        shows_notes: bool = False,
        light: bool = False,
        ascii_only: bool = False,
        animates: bool = True,
    ) -> None:
        """Keep the presenter's notice, which may say that the class was resumed."""
        notice = presenter.controller.notice
        super().__init__(
            presenter.controller, light=light, ascii_only=ascii_only, animates=animates
        )
        self.controller.notice = notice
        self.player.shows_races = False
        self.presenter = presenter
        self.presentation = presenter.presentation
        self.presentation.show = self._show_effect_of_key
        self.window = window
        self.notes = NotesMode(window, self.controller, is_on=shows_notes)
        self.view = LectureView(presenter, self.notes)
        self._ascii_only = ascii_only
        self._seen: _Seen | None = None
        self._is_after_digit = False
        self._counts_field: Widget | None = None
        self._follow_what_if()

    def on_mount(self) -> None:
        """Take input from the pages, and start polling for votes."""
        room = self.presentation.room
        room.on_key = lambda action: self.call_later(self.act, action)
        room.on_command = lambda command: self.call_later(self.execute, command)
        self.set_interval(POLL_S, self.poll)

    # --- drawing --------------------------------------------------------------------------------

    @property
    def is_guided(self) -> bool:
        """The lecture gives the instructions."""
        return True

    def redraw(self) -> None:
        """Let the presenter follow what the TUI has done, and then draw."""
        if self.pane.tab in ("why", "code") and self.presentation.is_voting:
            self.pane.close()
            self.controller.notice = self.presentation.voting_notice
        shows_why = (
            self.presenter.shows_why if self.presentation.is_recorded else self.pane.tab == "why"
        )
        if self._observe(shows_why) != self._seen:
            self.presenter.follow_terminal(shows_why=shows_why)
            self._seen = self._observe(shows_why)
        self.main_screen.title_bar.display = not self.view.hides_picture
        self.main_screen.footer.display = not (self.view.is_covered or self.question)
        super().redraw()

    def _observe(self, shows_why: bool) -> _Seen:
        controller = self.controller
        picture = controller.stage.chosen_picture
        what_if = self.presentation.what_if
        cluster = (what_if.run.number, what_if.run.moment) if what_if else controller.session.view()
        return _Seen(cluster, picture, shows_why, controller.explanation)

    def screen_state(self) -> StageState:
        """The picture as the class may see it."""
        state = super().screen_state()
        return state if self.incident else self.view.adapt(state, is_typing=self.is_console_open)

    def screen_parts(self) -> Parts:
        """The TUI's parts, unless a slide or the notes hide them."""
        page = self.view.full_page(
            self.size.height, light=self.is_light, ascii_only=self._ascii_only
        )
        if page:
            return Parts(cover=page)
        if self.presentation.is_recorded:  # a pane would describe the cluster behind it
            return Parts(page=self.view.question_page())
        return super().screen_parts()

    def page_widget(self) -> Widget | None:
        """A question or its answer."""
        return self.view.question_page() or super().page_widget()

    def _show_effect_of_key(self, key: Key) -> None:
        """Open what a key in the lecture's file would open."""
        if key.action in ("why", "compare_reads"):
            self.show_explanation()
        elif key.action == "show":
            self.pane.open(key.argument)

    # --- keys -----------------------------------------------------------------------------------

    def press(self, name: str) -> None:
        """Handle the terminal's own keys, and look up all others."""
        if self.presenter.playback.is_playing and name in ("q", "f1"):
            self.presenter.act("pause")  # the next beat would remove the response
        was_warned = self.controller.notice == QUIT_NOTICE
        if not self.view.takes_tui_keys or was_warned or self.guest:
            self.controller.notice = self.shown_player.notice = ""
        is_between_counts = self._is_after_digit and name in keys.COUNT_SEPARATORS
        self._is_after_digit = name.isdecimal() or (is_between_counts and name != "enter")
        if is_between_counts and self.presentation.is_on_script:
            self.controller.notice = NO_VOTE_NOTICE  # these keys would advance
        elif name == "q":
            self._quit_if_meant(was_warned=was_warned)
        elif name == "f1" or (name == "slash" and not self.view.takes_tui_keys):
            self._show_help()
        elif name == "t":
            self.toggle_theme()
        elif name == "J":
            self.notes.open_page()
        elif name == "v":
            self.notes.toggle()
        elif name == "escape" and self._escape_moves_slide:
            self.view.is_slide_aside = not self.view.is_slide_aside
        elif name == "enter" and self.shown_player.has_selected_message:
            super().press(name)
        else:
            self._press_lecture_key(name)

    def _press_lecture_key(self, name: str) -> None:
        if name in keys.SCROLL_KEYS and self.view.scroll_slide(keys.SCROLL_KEYS[name]):
            return
        meaning = keys.meaning(name, self.presentation, self.view.shown)
        if meaning == "tui":
            if name in keys.STEP_KEYS and not self.shown_player.is_playing:
                self.presentation.prepare_step()
            super().press(name)
        elif meaning != "counts" and meaning != "stray":
            self.act(meaning)
        elif self.view.is_covered:
            self.act("close")
        elif meaning == "counts":
            self._is_after_digit = False
            self._ask_for_counts(name)
        elif self.presentation.is_voting:
            self.controller.notice = self.presentation.voting_notice
        else:
            self.controller.notice = STRAY_NOTICE

    @property
    def _escape_moves_slide(self) -> bool:
        view = self.view
        is_taken = (
            view.shows_notes or view.is_covered or self.pane.tab or self.shown_player.selected
        )
        return view.has_slide and not is_taken

    def click(self, target: Target) -> None:
        """A click in the picture sets a question aside, so that the TUI's keys work."""
        if target.kind != "press" and self.presentation.is_recorded:
            self.controller.notice = FILM_NOTICE
            self.redraw()
            return
        if target.kind != "press":
            self.view.is_slide_aside = True
        super().click(target)

    def _ask_for_counts(self, typed: str, error: str = "") -> None:
        def record(text: str) -> None:
            try:
                self.presenter.enter_counts(text)
            except UserError as error:
                self._ask_for_counts(text, str(error))

        question = self.presentation.counted_question
        assert question is not None, "digits are counts only after a question"
        option_count = len(question.options)
        letters = ", ".join(ascii_uppercase[:option_count])
        prompt = f"Hands for {letters}: Type each count, as in {hands_example(option_count)}."
        self.ask(prompt, record, typed, note=error or question.text, verb="record")
        self._counts_field = self.question

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool:
        """A clicker has only its page keys with which to leave a dialog or a field."""
        if action == "click_through":
            return self.is_typing or self.screen is not self.main_screen
        return super().check_action(action, parameters)

    def action_click_through(self) -> None:
        """Record the counts that have been typed, or close whatever else is open."""
        if self.question and self.question is self._counts_field:
            self.submit_question()
        else:
            self._close_dialogs()
            self.view.is_slide_aside = False
            self.redraw()

    def _close_dialogs(self) -> None:
        while self.screen is not self.main_screen:
            self.pop_screen()
        self.action_close_question()
        self.close_console()

    def _show_help(self) -> None:
        from learnetcd_tui.dialogs.help import show_help  # lazy: the first frame has no dialog

        if self.view.shows_notes:
            show_help(self, keys=keys.NOTES_HELP, extra=keys.HELP)
        else:
            show_help(self, extra=keys.HELP + keys.LECTURE_HELP)

    def _quit_if_meant(self, *, was_warned: bool) -> None:
        record = self.presentation.record
        if was_warned or record.is_over or record.place == 0:
            self.quit()
        else:
            self.controller.notice = QUIT_NOTICE

    def quit(self) -> None:
        """Quit without an offer to save, because the class is saved anyway."""
        self.exit(0)

    # --- the presenter --------------------------------------------------------------------------

    def act(self, action: Action) -> None:
        """Perform an action from the keyboard or from a page."""
        self._close_dialogs()
        if action not in ("switch", "blank", "address"):
            self._stop_exploring()
        self.presenter.act(action)
        self._follow_presenter()

    def execute(self, command: PageCommand) -> None:
        """Execute a command from a page. Play waits while the lecturer is typing here."""
        if command.action == "raced":  # it changes nothing here
            self.presenter.execute(command)
            return
        if command.action == "played" and (self.is_typing or self.screen is not self.main_screen):
            return
        self._close_dialogs()
        self._stop_exploring()
        self.presenter.execute(command)
        self._follow_presenter()

    def _stop_exploring(self) -> None:
        self.pane.close()
        self.player.skip_replay()
        self.shown_player.pause()
        self.shown_player.selected = None
        self.view.is_slide_aside = False

    def _follow_what_if(self) -> None:
        """A scene of the tiny edition is shown by a guest, which moves the presenter's own run."""
        what_if = self.presentation.what_if
        if what_if is None or self.presentation.is_recorded:
            self.guest = None
            return
        guest = self.guest
        if guest is None or guest.player.run is not what_if.run:
            guest = self.host(what_if.run)
        guest.player.notice = ""
        guest.player.controller.history = what_if.history
        guest.player.controller.catch_up(what_if.picture)

    def _follow_presenter(self) -> None:
        self._follow_what_if()
        if self.presenter.shows_why and not self.presentation.is_recorded:
            self.show_explanation()
        if self.presentation.is_on_script:  # a detour may have opened a lesson, or predictions
            self.guide = None
            self.controller.predictions_enabled = False
            self.controller.card = None
        self._seen = self._observe(self.presenter.shows_why)
        self.redraw()

    def poll(self) -> None:
        """Show new votes, the time, and what has become of the projector page."""
        has_news = self.notes.follow_page()
        has_news |= self.presenter.poll()
        if has_news or self.notes.is_on or self.presentation.room.server_failure:
            self.redraw()
