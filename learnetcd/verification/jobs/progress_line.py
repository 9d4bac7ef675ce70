"""A progress line for long checks, shown only on a terminal.

It is omitted when output goes to a file or a pipe.
"""

from __future__ import annotations

import sys


class ProgressLine:
    """A terminal line that is redrawn twice per second."""

    def __init__(self) -> None:
        """Start with nothing displayed."""
        self._shown = 0.0

    def show(self, elapsed: float, line: str) -> None:
        """Redraw the line, at most once every half second."""
        if sys.stderr.isatty() and elapsed - self._shown > 0.5:
            self._shown = elapsed
            print(f"\r{line} ", end="", file=sys.stderr, flush=True)

    def end(self) -> None:
        """Remove the line."""
        if self._shown:
            print("\r\x1b[K", end="", file=sys.stderr)
