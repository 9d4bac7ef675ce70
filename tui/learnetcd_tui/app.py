"""The application: it routes keys, clicks and pasted text to whatever should receive them.

app (input) -> stage_commands, commands (what it does) -> shell (drawing)
"""

from __future__ import annotations

import os
import re
import signal

from textual import events
from textual.app import SuspendNotSupported

from learnetcd.controller.keys import KEYS_BY_NAME, SAVE_PROMPT_KEY
from learnetcd_tui.canvas import Target
from learnetcd_tui.guide import GUIDE_KEYS
from learnetcd_tui.overlays.overlay import OverlayClosed
from learnetcd_tui.pane import Pane
from learnetcd_tui.recovery import save_recovery_file
from learnetcd_tui.shell import (
    BROWSER,
    FIGURES_MODULE,
    FRAMES_PER_SECOND,
    MAX_RUN_S,
    SCREENCAST_STEPS,
    TERMINAL,
    Board,
)
from learnetcd_tui.stage_commands import StageCommands

__all__ = [
    "BROWSER",
    "FIGURES_MODULE",
    "FRAMES_PER_SECOND",
    "MAX_RUN_S",
    "QUIT_KEYS",
    "SCREENCAST_STEPS",
    "TERMINAL",
    "Application",
    "Board",
]

QUIT_KEYS = ("ctrl+c", "ctrl+q")
"""These keys quit, even from within a list or prompt."""


class Application(StageCommands):
    """The TUI."""

    async def on_event(self, event: events.Event) -> None:
        """Handle keys immediately and in order, and leave all other events to Textual."""
        if not isinstance(event, events.Key):
            await super().on_event(event)
        elif event.key == "ctrl+z" and not self.is_console_shown:
            self.suspend_job()
        else:
            self.handle_key(event.key, event.character)

    def suspend_job(self) -> None:
        """Return to the shell until `fg`.

        Like a terminal, this signals the whole process group. Textual's own action stops only this
        process, which hangs under `make tui` and where no shell has job control.
        """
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

    def handle_key(self, pressed: str, character: str | None) -> None:
        """Route a key to the open overlay, prompt or jump mode, or else treat it as an action."""
        self.player.skip_replay()
        is_typing = self.is_console_shown and pressed not in ("ctrl+q", "f1")
        if pressed in QUIT_KEYS and not is_typing:
            if self.player.console:
                self.player.console.is_open = False
            if self.prompt.key is SAVE_PROMPT_KEY:  # pressed again at the save prompt
                self.recovery_file = save_recovery_file(self.controller.session)
                self.exit(0)
                return
            self.overlay = None
            self.prompt.close()
        if is_typing:
            self.handle_console_key(pressed, character)
        elif self.overlay is not None:
            if ended := self.overlay.handle_key(pressed, character):
                self.close_overlay(ended)
        elif self.prompt.key is not None:
            if self.prompt.handle_key(pressed, character):
                self.submit_prompt()
        elif self.focus_state.jumping:
            self.focus_state.jump(pressed)
        elif self.is_answer(pressed):
            self.controller.do("predict", pressed)
        elif self.guide is not None and pressed in GUIDE_KEYS:
            self.turn_page(GUIDE_KEYS[pressed])
        elif self.is_stage_shown and pressed not in QUIT_KEYS:
            self.handle_stage_key(pressed)
        elif pressed == "I" or (pressed == "escape" and self.has_nothing_to_close):
            self.switch_view()
        elif key := KEYS_BY_NAME.get(pressed):
            if key.action:
                self.press_key(key)
            else:
                self.move(pressed)
        elif character and character.isprintable():
            self.controller.notice = f"{character!r} does nothing here. F1 lists all keys."
        if self.guide is not None:
            self.guide.check_run(self.controller.session.full())
        self.draw()

    @property
    def is_console_shown(self) -> bool:
        """Whether keys go to the etcdctl prompt."""
        return self.is_stage_shown and self.overlay is None and bool(self.player.open_console)

    @property
    def has_nothing_to_close(self) -> bool:
        """Whether Inspect shows no question or opened pane, so that Esc leaves it."""
        is_home = self.focus_state.focus in ("next", "guide")
        return is_home and self.controller.card is None and not self.is_peeking

    def is_answer(self, pressed: str) -> bool:
        """Whether a key answers the open question, whose letters override other keys."""
        assert self.picture is not None
        card = self.picture.card
        return card is not None and pressed.upper() in card.answer_keys

    def on_paste(self, event: events.Paste) -> None:
        """Send pasted text to the open overlay or prompt."""
        text = " ".join(event.text.split())
        if self.is_console_shown:
            for number, line in enumerate(re.split(r"\r\n?|\n", event.text)):
                if number:
                    self.handle_console_key("enter", None)
                self.handle_console_key("", line.replace("\t", " "))
        elif self.overlay is not None:
            self.overlay.handle_key("", text)
        elif self.prompt.key is not None:
            self.prompt.handle_key("", text)
        self.draw()

    def on_pane_clicked(self, event: Pane.Clicked) -> None:
        """Pick the clicked row of an overlay, or select the clicked target in a pane."""
        target = event.target
        self.player.skip_replay()
        if event.pane.content.letter:
            self.focus_state.focus = event.pane.content.name
        if target is not None:
            if self.overlay is not None:
                self.close_overlay(OverlayClosed(target.name if target.kind == "row" else None))
            elif event.pane.content.name == "stage":
                self.click_on_stage(target)
            else:
                self.click(target)
        self.draw()

    def click(self, target: Target) -> None:
        """Select a target, or activate it if it is already selected."""
        assert self.picture is not None
        again = target in (self.picture.selected, Target("choice", index=self.picture.cursor))
        self.select_target(target)
        if again:
            self.do_enter()

    def on_pane_scrolled(self, event: Pane.Scrolled) -> None:
        """Handle the mouse wheel, which acts as an arrow key in an overlay."""
        if self.overlay is not None:
            self.overlay.handle_key("down" if event.lines > 0 else "up", None)
        elif self.is_console_shown and event.pane.content.name == "stage":
            self.handle_console_key("pagedown" if event.lines > 0 else "pageup", None)
        else:
            self.focus_state.scroll_pane(event.pane.content.name, event.lines)
        self.draw()
