"""The presenter view: `learnetcd tui` with a lecture's slides overlaid on it.

    page down   the next part of the lecture        page up   the part before
    b           a blank screen, and back            digits    at a question: the counts of hands
    Q           the address of the students' pages
    J           open the projector page in a browser
    tab         Raft's picture of the same step, and back
    escape      the cluster under a slide, and back
    backspace   from a detour, return to the lecture

All other keys work as in the TUI, so the lecturer can leave the lecture at any moment to show
something that the class asks about. That is a *detour*.
"""

from __future__ import annotations

import webbrowser
from dataclasses import replace
from time import monotonic
from typing import NamedTuple

from learnetcd.controller.controller import NEW_BRANCH
from learnetcd.controller.keys import Key
from learnetcd.errors import UserError
from learnetcd.session.explain.subjects import Explanation
from learnetcd.stage import StageView
from learnetcd.text import count
from learnetcd.widgets.stage_bridge import StageBridge
from learnetcd_lectures.page_commands import PageCommand
from learnetcd_lectures.parts import AnswerPart, QuestionPart
from learnetcd_lectures.presentation import LEFT_LECTURE_NOTICE, Presentation
from learnetcd_lectures.projector import (
    build_screen,
    build_why,
    explain_beat,
    explain_rejected_logs,
    preview_next_screen,
    speaker_notes,
)
from learnetcd_lectures.terminal.slides import (
    Slide,
    blank_slide,
    build_slide,
    invitation_slide,
    no_phones_slide,
)
from learnetcd_tui.app import QUIT_KEYS, Application
from learnetcd_tui.app.commands import PANE_ACTIONS
from learnetcd_tui.pane import Pane
from learnetcd_tui.stage.player import Player
from learnetcd_tui.stage.state import StageState

FORWARD_KEYS = ("pagedown", "full_stop", "space", "enter", "right", "down")
BACK_KEYS = ("pageup", "comma", "left", "up")
"""The navigation keys on a slide. Some clickers send arrows or a period."""

PASS_THROUGH_KEYS = ("q", "t", *QUIT_KEYS)
"""TUI keys that do not dismiss a slide."""

STEP_KEYS = ("full_stop", "n", "N", "space", "e", "m")
"""Keys that advance the cluster. They stop at the lecture's questions."""

PAGE_KEYS = ("pagedown", "pageup")
"""Keys that every clicker has. They always move through the lecture, or through a detour."""

ARROWS = ("left", "right")
"""On the stage, these follow the lecture too."""

BLANK_KEY = "b"
ADDRESS_KEY = "Q"
COVER_KEYS = (BLANK_KEY, ADDRESS_KEY)
"""Keys that cover everything with a slide."""

PAGE_ACTIONS = ("switch", "advance", "why", "close", "return")
"""What a web page sends instead of a key whose meaning depends on the terminal's view."""

STRAY_KEYS = ("space", "enter", "advance", "why", "question_mark", "r", "end", "Y")
"""Keys that do nothing while the class votes, because they would reveal the answer."""

VOTING_NOTICE = "The vote is open. Press → to close it."

COUNTS = Key(
    keys="",
    label="#",
    action="counts",
    group="ask",
    help="type the counts",
    prompt="counts for A, B, C, such as 4 19 2",
)
"""The prompt for vote counts, which is not part of the key table."""

PROJECTOR_HINT = "Press J to open the projector page in a browser."

MAX_COUNT_DIGITS = 9


class _Preview(NamedTuple):
    """What the next key press will show, and the place in the lecture for which it was built."""

    position: int
    is_away: bool
    screen: object


class LecturePlayer(Player):
    """The terminal's stage, without the spoilers."""

    def __init__(self, presentation: Presentation, *, animates: bool) -> None:
        super().__init__(presentation.controller, animates=animates)
        self.presentation = presentation

    def state(self, *, is_guided: bool = False) -> StageState:
        """The stage as the class may see it."""
        state = super().state(is_guided=is_guided)
        is_away = self.presentation.record.is_away
        view = self.presentation.spoilers.remove_from_view(state.view)
        return replace(state, view=view, can_play=is_away, is_detour=is_away)

    def _left_scene_hint(self, view: StageView) -> str:
        return LEFT_LECTURE_NOTICE if self.presentation.record.is_away else ""


class Presenter(Application):
    """The TUI that is shown on the projector."""

    def __init__(
        self,
        presentation: Presentation,
        *,
        address: str = "",
        projector: str = "",
        light: bool = False,
        ascii_only: bool = False,
        stage: bool = False,
        animates: bool = True,
    ) -> None:
        """Show the address of the students' pages, then the current position in the lecture."""
        super().__init__(
            presentation.controller,
            light=light,
            ascii_only=ascii_only,
            stage=stage,
            animates=animates,
        )
        self.presentation = presentation
        self.bridge = StageBridge(presentation.controller)
        """Executes the clicks on a page's stage."""
        self.page_notice = ""
        """The response to the last input from a page."""
        self.ascii_only = ascii_only
        self.ui.is_lecture = True
        self.ui.is_slide_beside_stage = self.is_question_shown
        self.ui.player = LecturePlayer(presentation, animates=animates)
        self.began = monotonic() - presentation.record.seconds
        """The time on the monotonic clock from which the class's duration is counted."""
        self.address = address
        """The URL of the students' pages; empty if they cannot connect."""
        self.projector = projector
        """The address of the projector page."""
        self.cover_key = ""
        """The key of the slide that most recently covered the lecture."""
        self.preview: _Preview | None = None
        self.has_warned = False
        """Whether the lecturer knows that the record cannot be written."""
        self.show_slide()
        if address:
            self.show_cover(ADDRESS_KEY)
        presentation.show = self.apply_display_effects

    def is_question_shown(self) -> bool:
        """Whether a question is beside the stage, so that the class can still see the cluster."""
        if not isinstance(self.ui.overlay, Slide) or self.is_covered:
            return False
        return isinstance(self.presentation.part, QuestionPart) and not self.presentation.is_at_quiz

    def on_mount(self) -> None:
        """Start polling the room's votes once per second."""
        super().on_mount()
        room = self.presentation.room
        room.on_key = lambda key: self.call_later(self.handle_key, key, None)
        room.on_command = lambda command: self.call_later(self.handle_command, command)
        self.save_record()
        self.set_interval(1.0, self.poll_votes)

    def draw(self) -> None:
        """Redraw, and show the class the same cluster, even while it is running."""
        super().draw()
        self.presentation.show_cluster()

    # --- keys -----------------------------------------------------------------------------------

    def handle_key(self, pressed: str, character: str | None) -> None:
        """Handle the lecture's keys, and pass all others to the TUI."""
        ui = self.ui
        is_typing = ui.prompt.key is not None or ui.focus_state.jumping or ui.is_console_shown
        is_cluster_in_front = ui.overlay is None and not is_typing
        self.page_notice = ""
        if self.would_reveal_answer(pressed, is_typing):
            self.controller.notice = VOTING_NOTICE
            self.page_notice = VOTING_NOTICE
        elif pressed in PAGE_ACTIONS:
            self.handle_page_action(pressed)
        elif is_cluster_in_front and pressed == "backspace":
            self.end_detour()
        elif pressed == "J" and self.projector and not is_typing:
            self.open_projector()
        elif pressed == "tab" and ui.side_pane and ui.is_stage_shown:
            self.presentation.switch_picture()
        elif pressed in PAGE_KEYS and (is_typing or self._has_tui_overlay):
            self.dismiss_overlay()
        elif isinstance(ui.overlay, Slide) and pressed not in PASS_THROUGH_KEYS:
            self.handle_slide_key(pressed, character)
        elif is_cluster_in_front:
            self._handle_cluster_key(pressed, character)
        else:
            self.forward_key(pressed, character)
        self.update_displays()

    def _handle_cluster_key(self, pressed: str, character: str | None) -> None:
        """Handle a key while no slide, list or prompt covers the cluster."""
        is_on_stage = self.ui.is_stage_shown
        if pressed in PAGE_KEYS:
            self.navigate(forward=pressed == "pagedown")
        elif pressed == "enter" and self.ui.player.has_selected_message:
            self.forward_key(pressed, character)
        elif is_on_stage and pressed in (*ARROWS, "enter"):
            self.navigate(forward=pressed != "left")
        elif is_on_stage and pressed in ("space", "full_stop") and self.presentation.is_on_script:
            self.navigate(forward=True)  # playing would run past the next question
        elif pressed in STEP_KEYS and self.presentation.is_question_pending:
            self.navigate(forward=True)
        elif pressed in COVER_KEYS:
            self.show_cover(pressed)
        else:
            self.forward_key(pressed, character)
            if pressed == "escape":
                self.show_slide()

    def would_reveal_answer(self, pressed: str, is_typing: bool) -> bool:
        """Whether a key that may have been pressed by accident would give away an open question."""
        has_other_use = is_typing or self.is_covered or self._has_tui_overlay
        if has_other_use and pressed not in PAGE_ACTIONS:
            return False
        bypasses_lecture = pressed in STEP_KEYS and pressed not in FORWARD_KEYS
        steps_stage = self.ui.is_stage_shown and bypasses_lecture
        return (pressed in STRAY_KEYS or steps_stage) and self.presentation.is_voting

    @property
    def _has_tui_overlay(self) -> bool:
        """Whether one of the TUI's own overlays, such as a list, is open instead of a slide."""
        return self.ui.overlay is not None and not isinstance(self.ui.overlay, Slide)

    @property
    def is_covered(self) -> bool:
        """Whether a blank slide or the address covers the lecture."""
        return isinstance(self.ui.overlay, Slide) and self.ui.overlay.is_cover

    def on_pane_clicked(self, event: Pane.Clicked) -> None:
        """Treat a click on a key in the footer like that key. Other clicks may begin a detour."""
        event.prevent_default()  # Textual would also call the base class's handler
        if event.target and event.target.kind == "press" and not self.ui.is_console_shown:
            self.handle_key(event.target.name, None)
            return
        super().on_pane_clicked(event)
        self.presentation.follow_manual_steps()
        self.update_displays()

    def handle_slide_key(self, pressed: str, character: str | None) -> None:
        """Handle a key while a slide is shown."""
        slide = self.ui.overlay
        assert isinstance(slide, Slide)
        if self.ui.prompt.key is COUNTS:
            self.ui.prompt.handle_key(pressed, character)
        elif slide.is_cover:
            self.show_slide()
        elif pressed in COVER_KEYS:
            self.show_cover(pressed)
        elif pressed in FORWARD_KEYS or pressed in BACK_KEYS:
            self.navigate(forward=pressed in FORWARD_KEYS)
        elif isinstance(self.presentation.part, QuestionPart) and character and character.isdigit():
            self.ui.prompt.open(COUNTS, self.submit_counts)
            self.ui.prompt.handle_key(pressed, character)
        else:
            self.forward_key(pressed, character)

    def dismiss_overlay(self) -> None:
        """Close any open list or prompt, submitting counts that have been typed."""
        if self.ui.prompt.key is COUNTS:
            self.ui.prompt.submit()
            return
        self.ui.prompt.close()
        if self.ui.player.console:
            self.ui.player.console.is_open = False
        self.ui.focus_state.jumping = False
        self.show_slide()

    def forward_key(self, pressed: str, character: str | None) -> None:
        """Pass a key to the TUI, dismissing the slide so that its effect is visible."""
        slide = self.ui.overlay if isinstance(self.ui.overlay, Slide) else None
        if slide is not None:
            self.ui.overlay = None
        super().handle_key(pressed, character)
        if slide is not None and pressed in PASS_THROUGH_KEYS:
            self.ui.overlay = slide
        self.presentation.follow_manual_steps()

    def submit_counts(self, text: str) -> None:
        """Record the counts of hands that the lecturer has typed."""
        try:
            self.presentation.enter_counts(_parse_counts(text))
        except UserError as error:
            self.controller.notice = str(error)
        else:
            self.controller.notice = ""

    def open_projector(self) -> None:
        """Open the projector page in this machine's browser."""
        if webbrowser.open(self.projector):
            notice = "In the browser, press p for the presenter page, and f for full screen."
        else:
            notice = "No browser. For the URL, run `learnetcd class --notes` in a second terminal."
        self.controller.notice = notice

    def show_cover(self, pressed: str) -> None:
        """Cover everything with a blank slide or with the address of the students' pages."""
        self.cover_key = pressed
        if pressed == BLANK_KEY:
            self.ui.overlay = blank_slide()
        elif self.address:
            self.ui.overlay = invitation_slide(self.address, lambda: self.ui.light)
        else:
            self.ui.overlay = no_phones_slide()

    # --- the lecturer's pages -------------------------------------------------------------------

    def handle_page_action(self, action: str) -> None:
        """Handle one of `PAGE_ACTIONS`."""
        if action == "switch":
            self.presentation.switch_picture()
        elif action == "advance":
            self.handle_key("pagedown", None)
        elif action == "return":
            self.end_detour()
        elif action == "why" and self.explanation() is None:
            self.ui.player.shows_why = True
        else:
            self.close_panes()

    def handle_command(self, command: PageCommand) -> None:
        """Handle a click or some text from one of the lecturer's pages."""
        controller = self.controller
        presentation = self.presentation
        if command.action == "counts":
            self.submit_counts(command.words)
        elif command.action in ("why", "outlook", "show_loss") and presentation.is_voting:
            controller.notice = VOTING_NOTICE
        else:
            self.act_on_cluster(command)
        self.page_notice = "" if controller.notice == NEW_BRANCH else controller.notice
        presentation.follow_manual_steps()
        self.update_displays()

    def act_on_cluster(self, command: PageCommand) -> None:
        """Execute a command, and uncover the cluster if it has changed."""
        self.close_panes()
        self._execute_command(command)
        if self.controller.explanation:
            self.ui.focus_state.focus_pane("explain")
        self.dismiss_overlay()

    def _execute_command(self, command: PageCommand) -> None:
        controller = self.controller
        controller.explanation = None
        controller.explained_target = None
        if command.target:
            self.bridge.execute(
                {"do": command.action, "target": command.target, "words": command.words}
            )
        else:
            controller.do(command.action, command.words)
        if command.action == "logs":
            if controller.was_rejected:  # why these logs cannot happen is the lesson
                controller.explanation = explain_rejected_logs(command.words, controller.notice)
            controller.notice = ""
        elif command.action == "show_loss" and not controller.was_rejected:
            controller.do("next_beat")  # recording the run alone does not begin a detour

    def explanation(self) -> Explanation | None:
        """The answer to "Why?" that is open, in the terminal and on the pages."""
        if self.ui.focus_state.focus == "explain":
            return self.controller.explanation
        if self.ui.player.shows_why:
            return explain_beat(self.controller.stage.view().beat)
        return None

    # --- the lecture ----------------------------------------------------------------------------

    def navigate(self, forward: bool) -> None:
        """Move forward or back in the lecture or in a detour."""
        self.close_panes()
        if self.presentation.position == 0:
            self.began = monotonic()  # the clock starts after the title card
        if forward:
            self.presentation.go_forward()
        else:
            self.presentation.go_back()
        self.show_slide()

    def end_detour(self) -> None:
        """Return to the lecture, if the lecturer has left it."""
        if not self.presentation.is_on_script:
            self.close_panes()
            self.presentation.return_to_lecture()
            self.dismiss_overlay()

    def close_panes(self) -> None:
        """Stop playing, and close any explanation or pane."""
        self.ui.focus_state.focus_pane("")
        self.ui.is_peeking = False
        self.ui.player.is_playing = False
        self.ui.player.shows_why = False

    def show_slide(self) -> None:
        """Show the slide of this part, if it has one. A detour has none."""
        if not self.presentation.is_on_script:
            self.ui.overlay = None
            return
        part = self.presentation.part
        counts = self.presentation.vote_counts(part) if isinstance(part, AnswerPart) else ()
        self.ui.overlay = build_slide(part, counts, self.footer_text, ascii_only=self.ascii_only)

    def footer_text(self) -> str:
        """The last line of a slide: what is typed, a notice, or how many have answered."""
        if self.ui.prompt.key is COUNTS:
            return f"{COUNTS.prompt} → {self.ui.prompt.editor.with_cursor}"
        if self.controller.notice:
            return self.controller.notice
        if self.projector and self.presentation.position == 0:
            return PROJECTOR_HINT
        if not isinstance(self.presentation.part, QuestionPart):
            return ""
        answers = sum(self.presentation.room.counts())
        return count(answers, "answer") if answers else ""

    def apply_display_effects(self, key: Key) -> None:
        """Perform the display-only effects of one of the lecture's keys."""
        if key.action == "show":
            self.commands.show(key.argument)
        elif key.action in ("why", "compare_reads"):
            self.ui.focus_state.focus_pane("explain")
        elif key.action in ("safety", "space_time"):
            self.commands.show(PANE_ACTIONS[key.action])

    # --- the record -----------------------------------------------------------------------------

    def poll_votes(self) -> None:
        """Show and record any new votes, and update the remaining time."""
        is_away = not self.presentation.is_on_script
        if self.presentation.record_counts() or is_away != self.presentation.record.is_away:
            self.save_record()
            self.draw()
        else:
            self.publish_notes()

    def update_displays(self) -> None:
        """Show the result of some input everywhere."""
        self.save_record()
        showed_why = self.ui.player.shows_why
        self.draw()
        if showed_why:  # drawing another beat closes it
            self.update_projector()

    def save_record(self) -> None:
        """Write the record, which the notes and a restart read, and update all web pages."""
        record = self.presentation.record
        if record.place == 0:
            self.began = monotonic()
        record.seconds = monotonic() - self.began
        record.is_away = not self.presentation.is_on_script
        self.presentation.publish()
        self._write_record()
        self.publish_notes()
        self.update_projector()

    def _write_record(self) -> None:
        """Write the record's file. If that fails, warn once and let the class continue."""
        try:
            self.presentation.record.write()
        except OSError as error:
            if not self.has_warned:
                self.controller.notice = f"This class is not being saved: {error.strerror}."
            self.has_warned = True

    def update_projector(self) -> None:
        """Show the current slide on the projector page too."""
        presentation = self.presentation
        next_screen = self._cached_next_screen()
        cover_key = self.cover_key if self.is_covered else ""
        screen = build_screen(presentation, self.address, cover_key)
        screen["notice"] = self.page_notice
        if not self.is_covered and (explanation := self.explanation()):
            screen |= {"kind": "stage", "why": build_why(explanation)}
        switch = self.controller.stage.view().switch
        screen["next"] = next_screen
        screen["switch"] = switch.label if switch else ""
        presentation.room.set_screen(screen)

    def _cached_next_screen(self) -> object:
        """Preview the next key press, only once for each move, since it may replay a scene."""
        position = self.presentation.position
        is_away = self.presentation.record.is_away
        preview = self.preview
        if preview is None or preview.position != position or preview.is_away != is_away:
            preview = _Preview(position, is_away, preview_next_screen(self.presentation))
            self.preview = preview
        return preview.screen

    def publish_notes(self) -> None:
        """Show the notes on the lecturer's own page, too."""
        elapsed = monotonic() - self.began if self.presentation.position else 0
        self.presentation.room.set_notes(speaker_notes(self.presentation, elapsed))


def _parse_counts(text: str) -> list[int]:
    """Parse numbers that are separated by spaces or commas, or raise `UserError`."""
    words = text.replace(",", " ").split()
    if not all(word.isdecimal() and len(word) <= MAX_COUNT_DIGITS for word in words):
        typed = " ".join(words)
        raise UserError(f"Type a number for each option, such as 4 19 2; found {typed!r}.")
    return [int(word) for word in words]
