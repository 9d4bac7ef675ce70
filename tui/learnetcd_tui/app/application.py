"""The application: it routes input to its parts, runs the timers, and exits on a signal.

While the cluster runs, a timer advances it by some milliseconds and then draws once.
"""

from __future__ import annotations

import asyncio
import gc
import os
import re
import signal
import subprocess
import sys
from collections.abc import Callable, Sequence
from functools import cache
from importlib import import_module
from pathlib import Path
from time import monotonic

from textual import events
from textual.app import ComposeResult, SuspendNotSupported

from learnetcd import garbage_collection
from learnetcd.controller.controller import Controller
from learnetcd.controller.keys import KEYS_BY_NAME, SAVE_PROMPT_KEY
from learnetcd.platforms import IS_WINDOWS
from learnetcd.session.session import Session
from learnetcd.simulator.log_tables.table import is_table
from learnetcd_tui.app.commands import Commands
from learnetcd_tui.app.pane_screen import PaneScreen
from learnetcd_tui.app.stage_input import ON_CALL_KEYS, StageInput
from learnetcd_tui.app.state import UiState
from learnetcd_tui.guide import GUIDE_KEYS, CourseSearch, Guide, Lesson
from learnetcd_tui.pane import Pane
from learnetcd_tui.preferences import Preferences
from learnetcd_tui.recovery import EXIT_CODES, save_recovery_file
from learnetcd_tui.stage.player import Player
from learnetcd_tui.terminal_app import TerminalApp

QUIT_KEYS = ("ctrl+c", "ctrl+q")
"""These keys quit, even from within a list or prompt."""

FIGURES_MODULE = "learnetcd.figures.exports"
CONSOLE_MODULE = "learnetcd_tui.stage.console"

FRAMES_PER_SECOND = 20
"""The frame rate while the cluster is running."""

MAX_FRAME_S = 0.25
"""The most time that one frame covers, so that the run does not jump ahead after a stall."""

MAX_RUN_S = 0.03
"""The seconds per frame spent on the cluster when it runs as fast as possible."""

SCREENCAST_STEPS = 200
"""The steps in a screencast made by a key, which takes two seconds; `learnetcd export` allows more.
"""


class Application(TerminalApp[int]):
    """The TUI."""

    CSS = """
    PaneScreen { layers: panes over; overflow: hidden; }
    Pane { position: absolute; layer: panes; }
    #over { layer: over; }
    """

    def __init__(
        self,
        controller: Controller,
        *,
        light: bool = False,
        ascii_only: bool = False,
        guide: Guide | None = None,
        lessons: Callable[[], Sequence[Lesson]] = lambda: (),
        is_new: bool = False,
        stage: bool = False,
        animates: bool = True,
        preferences: Preferences | None = None,
        search: CourseSearch = lambda query: (),
    ) -> None:
        """Display a controller, with a lesson's guide next to it if there is one.

        If `is_new`, the user didn't request a particular cluster, so the TUI shows where to begin.
        If `stage`, it starts on the stage instead of in Inspect.
        """
        super().__init__()
        self.controller = controller
        controller.render_screencast = self.make_screencast
        controller.is_interactive = True
        if stage and not (controller.session.missing or controller.is_loading):
            controller.notice = ""  # the stage has its own title and hint
        player = Player(controller, animates=animates)
        preferences = preferences or Preferences()
        player.is_touring = stage and is_new and not preferences.get("has_seen_tour")
        self.ui = UiState(controller, player, preferences, guide, light, prefers_stage=stage)
        if guide is not None:
            self.ui.focus_state.focus_pane("guide")
        elif is_new and not stage:
            self.ui.focus_state.focus_pane("start")
        self.commands = Commands(self.ui, cache(lessons), search, self.exit)
        self.stage_input = StageInput(self.ui, self.commands)
        self.pane_screen = PaneScreen(self.ui, self.draw, ascii_only=ascii_only)
        self.last_frame = monotonic()
        self.restore_garbage_collection: Callable[[], None] = lambda: None
        self.loop: asyncio.AbstractEventLoop | None = None
        self.recovery_file: Path | None = None
        """The recovery file for an unsaved run, after a signal or a second Ctrl+C."""

    def compose(self) -> ComposeResult:
        """Every pane."""
        yield from self.pane_screen.panes

    def get_default_screen(self) -> PaneScreen:
        """The panes."""
        return self.pane_screen

    def on_mount(self) -> None:
        """Start the timers and draw the first frame."""
        self.set_interval(1 / FRAMES_PER_SECOND, self.on_frame)
        self.set_interval(garbage_collection.TUI_INTERVAL_S, garbage_collection.collect_and_freeze)
        self.restore_garbage_collection = garbage_collection.tune_for_tui()
        self.loop = asyncio.get_running_loop()
        self.draw()
        self.call_after_refresh(self.commands.lessons)  # preload them for F1
        self.call_after_refresh(Session.scenes)  # preload them for S
        self.call_after_refresh(import_module, FIGURES_MODULE)  # preload it for p
        self.call_after_refresh(import_module, CONSOLE_MODULE)  # preload it for $
        self.call_after_refresh(gc.freeze)  # everything so far is long-lived

    def on_unmount(self) -> None:
        """Restore the garbage collector's setting, since our timer has stopped."""
        self.restore_garbage_collection()

    def draw(self) -> None:
        """Show the current state."""
        self.pane_screen.draw()

    def on_frame(self) -> None:
        """Advance the cluster if it is running."""
        controller = self.controller
        screen = self.pane_screen
        now = monotonic()
        seconds = min(MAX_FRAME_S, now - self.last_frame)
        self.last_frame = now
        while controller.is_loading and monotonic() < now + MAX_RUN_S:
            controller.continue_loading()
            screen.needs_redraw = True  # the progress hasn't been drawn yet
        if controller.running:
            controller.pass_time(seconds)
            while controller.pace.is_unlimited and monotonic() < now + MAX_RUN_S:
                controller.pass_time(seconds)
            self.draw()
        elif self.ui.tick_stage(seconds) or screen.needs_redraw or controller.poll_updates():
            self.draw()
        else:
            screen.animate_stage()

    def make_screencast(self, session: Session, last: int) -> str:
        """Record the steps up to `last`, using a copy so that the session doesn't move."""
        from learnetcd_tui.screencast import record_screencast  # lazy, to keep startup fast

        copy = Session.load(session.share_code())
        first = max(1, last - SCREENCAST_STEPS + 1)
        return record_screencast(copy, first, last, light=self.ui.light)

    # --- input ----------------------------------------------------------------------------------

    async def on_event(self, event: events.Event) -> None:
        """Handle keys immediately and in order, and leave all other events to Textual."""
        if not isinstance(event, events.Key):
            await super().on_event(event)
        elif event.key == "ctrl+z" and not self.ui.is_console_shown:
            self.suspend_job()
        else:
            self.handle_key(event.key, event.character)

    def handle_key(self, pressed: str, character: str | None) -> None:
        """Route a key to the open overlay, prompt or jump mode, or else treat it as an action."""
        ui = self.ui
        ui.player.skip_replay()
        is_typing = ui.is_console_shown and pressed not in ("ctrl+q", "f1")
        if pressed in QUIT_KEYS and not is_typing:
            if ui.player.console:
                ui.player.console.is_open = False
            if ui.prompt.key is SAVE_PROMPT_KEY:  # pressed again at the save prompt
                self.recovery_file = save_recovery_file(self.controller.session)
                self.exit(0)
                return
            ui.overlay = None
            ui.prompt.close()
        self._route_key(pressed, character, is_typing=is_typing)
        ui.check_goal()
        self.draw()

    def _route_key(self, pressed: str, character: str | None, *, is_typing: bool) -> None:
        ui = self.ui
        if pressed in ON_CALL_KEYS and self.controller.on_call and ui.overlay is None:
            self.stage_input.handle_key(pressed)
        elif is_typing:
            self.stage_input.handle_console_key(pressed, character)
        elif ui.overlay is not None:
            if ended := ui.overlay.handle_key(pressed, character):
                self.commands.close_overlay(ended.picked)
        elif ui.prompt.key is not None:
            ui.prompt.handle_key(pressed, character)
        elif ui.focus_state.jumping:
            ui.focus_state.jump(pressed)
        elif self.is_answer(pressed):
            self.controller.do("predict", pressed)
        elif ui.guide is not None and pressed in GUIDE_KEYS:
            self.commands.turn_page(GUIDE_KEYS[pressed])
        elif ui.guide is not None and ui.guide.page.command and pressed in ("right", "n"):
            self.run_command(ui.guide.page.command)
        elif ui.is_stage_shown and pressed not in QUIT_KEYS:
            self.stage_input.handle_key(pressed)
        elif pressed == "I" or (pressed == "escape" and self.has_nothing_to_close):
            ui.switch_view()
        elif key := KEYS_BY_NAME.get(pressed):
            if key.action:
                self.commands.press_key(key)
            else:  # an arrow key
                self.commands.move(pressed)
        elif character and character.isprintable():
            self.controller.notice = f"{character!r} does nothing here. F1 lists all keys."

    @property
    def has_nothing_to_close(self) -> bool:
        """Whether Inspect shows no question or opened pane, so that Esc leaves it."""
        if self.ui.is_lecture:
            return False  # Esc returns to the slide instead
        is_home = self.ui.focus_state.focus in ("next", "guide")
        return is_home and self.controller.card is None and not self.ui.is_peeking

    def is_answer(self, pressed: str) -> bool:
        """Whether a key answers the open question, whose letters override other keys."""
        assert self.ui.picture is not None
        card = self.ui.picture.card
        return card is not None and pressed.upper() in card.answer_keys

    def on_paste(self, event: events.Paste) -> None:
        """Send pasted text to the open overlay or prompt. A table of logs opens its editor."""
        ui = self.ui
        text = " ".join(event.text.split())
        if ui.is_console_shown:
            self._paste_into_console(event.text)
        elif ui.overlay is self.commands.table_editor:
            self.commands.table_editor.paste(event.text)
        elif ui.overlay is not None:
            ui.overlay.handle_key(pressed="", character=text)
        elif ui.prompt.key is not None:
            ui.prompt.handle_key(pressed="", character=text)
        elif is_table(event.text):
            ui.overlay = self.commands.table_editor
            self.commands.table_editor.clear()
            self.commands.table_editor.paste(event.text)
        self.draw()

    def _paste_into_console(self, text: str) -> None:
        """Type each line at the prompt, and press Enter for each line break."""
        for number, line in enumerate(re.split(r"\r\n?|\n", text)):
            if number > 0:
                self.stage_input.handle_console_key("enter", None)
            self.stage_input.handle_console_key(pressed="", character=line.replace("\t", " "))

    def on_pane_clicked(self, event: Pane.Clicked) -> None:
        """Pick the clicked row of an overlay, or select the clicked target in a pane."""
        target = event.target
        self.ui.player.skip_replay()
        if event.pane.content.letter:
            self.ui.focus_state.focus = event.pane.content.name
        if target is not None:
            if self.ui.overlay is not None:
                picked = target.name if target.kind == "row" else None
                self.commands.close_overlay(picked)
            elif event.pane.content.name == "stage":
                self.stage_input.click(target)
            else:
                self.commands.click(target)
        self.draw()

    def on_pane_scrolled(self, event: Pane.Scrolled) -> None:
        """Handle the mouse wheel, which acts as an arrow key in an overlay."""
        direction = "down" if event.lines > 0 else "up"
        if self.ui.overlay is not None:
            self.ui.overlay.handle_key(direction, None)
        elif self.ui.is_console_shown and event.pane.content.name == "stage":
            self.stage_input.handle_console_key(f"page{direction}", None)
        else:
            self.ui.focus_state.scroll_pane(event.pane.content.name, event.lines)
        self.draw()

    # --- suspending and exiting -----------------------------------------------------------------

    def run_command(self, command: str) -> None:
        """Lend the terminal to another `learnetcd` command until it ends."""
        try:
            with self.suspend():
                options = ["--light"] if self.ui.light else []
                subprocess.run([sys.executable, "-m", *command.split(), *options], check=False)
        except SuspendNotSupported:
            self.controller.notice = f"Run `{command}` in a terminal."

    def suspend_job(self) -> None:
        """Return to the shell until `fg`.

        Like a terminal, this signals the whole process group. Textual's own action stops only this
        process, which hangs under `make tui` and where no shell has job control.
        """
        if IS_WINDOWS:
            self.controller.notice = "To undo, press z."
            self.draw()
            return
        try:
            with self.suspend():
                handler = signal.signal(signal.SIGTSTP, signal.SIG_DFL)
                os.killpg(os.getpgrp(), signal.SIGTSTP)
                signal.signal(signal.SIGTSTP, handler)
        except SuspendNotSupported:
            self.controller.notice = (
                "Ctrl+Z can only suspend the TUI in a terminal with a shell. To undo, press z."
            )
        self.draw()

    def exit_on_signal(self, number: int) -> None:
        """Save any unsaved run, restore the terminal, and exit with the conventional code."""
        self.recovery_file = save_recovery_file(self.controller.session)
        self.exit(EXIT_CODES[number])

    def schedule_exit(self, number: int) -> None:
        """Schedule `exit_on_signal` from a signal handler, so that it interrupts nothing."""
        if self.loop is not None:
            self.loop.call_soon_threadsafe(self.exit_on_signal, number)
