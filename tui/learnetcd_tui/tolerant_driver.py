"""A terminal driver that survives malformed input.

Textual's driver raises an exception for a byte that is not UTF-8, which a Latin-1 terminal sends
for é, and for an escape sequence with an impossible number in it.
"""

import os
from codecs import getincrementaldecoder
from select import select
from typing import Any

from textual._xterm_parser import XTermParser
from textual.app import App
from textual.drivers.linux_driver import LinuxDriver
from textual.events import Key
from textual.message import Message

from learnetcd_tui.composed_text import TextSplitter


class TolerantDriver(LinuxDriver):
    """Replaces invalid bytes with U+FFFD, and drops malformed escape sequences."""

    def __init__(self, app: App[Any], **options: Any) -> None:  # noqa: ANN401  # those of Textual
        super().__init__(app, **options)
        self._application = app
        self._is_suspended = False

    def suspend_application_mode(self) -> None:
        """Give the terminal back to the shell, as after Ctrl+Z."""
        self._is_suspended = True
        super().suspend_application_mode()

    def resume_application_mode(self) -> None:
        """Ignore a SIGCONT that ends no suspension: a second input thread would block the exit."""
        if self._is_suspended:
            self._is_suspended = False
            super().resume_application_mode()

    def process_message(self, message: Message) -> None:
        """Let Esc or Ctrl+C cancel long work, during which the event loop takes no keys."""
        long_work = getattr(self._application, "long_work", None)
        is_cancel = isinstance(message, Key) and message.key in ("escape", "ctrl+c")
        if not (is_cancel and long_work and long_work.cancel()):
            super().process_message(message)

    def run_input_thread(self) -> None:
        """Turn the terminal's input into events, until the application ends."""
        try:
            self._read_tolerantly()
        except AttributeError, TypeError:  # a later Textual has changed its private parser
            super().run_input_thread()

    def _read_tolerantly(self) -> None:
        decoder = getincrementaldecoder("utf-8")(errors="replace")
        parser = XTermParser()
        splitter = TextSplitter()
        while not self.exit_event.is_set():
            readable, _, _ = select([self.fileno], [], [], 0.1)
            text = decoder.decode(os.read(self.fileno, 4096)) if readable else ""
            for character in splitter.feed(text):
                try:
                    for event in parser.feed(character):
                        self.process_message(event)
                except ValueError, ArithmeticError:
                    parser = XTermParser()
            for event in parser.tick():  # a lone Esc is a key only after a delay
                self.process_message(event)
