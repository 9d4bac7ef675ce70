"""What the terminal can display. Nothing here imports Textual, which takes a while."""

import locale
import os
import select
import sys

from learnetcd.util.platforms import IS_WINDOWS

TERMINAL = 2
BROWSER = 1
"""The file descriptors that Textual draws on: stderr for a terminal, stdout for a browser."""

FULL_HEIGHT = 16
"""A terminal with fewer rows, such as an editor's panel, gets a layout of its own."""


def has_screen() -> bool:
    """Whether there is a terminal, or a program that displays the TUI elsewhere.

    `textual-serve` displays it in a browser, and names its driver in an environment variable.
    """
    # The TUI draws on stderr, so that must be a terminal too.
    is_terminal = all(stream.isatty() for stream in (sys.stdin, sys.stdout, sys.stderr))
    can_draw = os.environ.get("TERM") not in ("dumb", "unknown")  # these cannot move the cursor
    return (is_terminal and can_draw) or "TEXTUAL_DRIVER" in os.environ


def is_ascii_only() -> bool:
    """Whether the locale limits the terminal to ASCII, or the user has set `LEARNETCD_ASCII`."""
    if os.environ.get("LEARNETCD_ASCII"):
        return True
    if IS_WINDOWS:  # its console takes Unicode, whatever the locale's code page
        return False
    # Not the preferred encoding: with LC_ALL=C, Python switches that to UTF-8 (PEP 540).
    return "utf" not in locale.getencoding().lower()


def is_animation_enabled() -> bool:
    """Whether to animate. Textual's `TEXTUAL_ANIMATIONS=none` turns off our animations too."""
    return os.environ.get("TEXTUAL_ANIMATIONS", "").lower() != "none"


def is_output_blocked(*, is_web: bool) -> bool:
    """Whether the terminal is currently not accepting output.

    Textual blocks once thirty frames are queued, which would stall the cluster too.
    """
    if IS_WINDOWS:  # it can poll only sockets
        return False
    descriptor = BROWSER if is_web else TERMINAL
    _, writable, _ = select.select([], [descriptor], [], 0)
    return not writable
