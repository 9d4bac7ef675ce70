"""The progress line: it shows how far a long check is, on a terminal only.

Output to a file or a pipe has no such line.
"""

from __future__ import annotations

import sys


class ProgressLine:
    """A line on a terminal, written anew twice a second."""

    def __init__(self) -> None:
        """Begin without a line."""
        self._shown = 0.0

    def show(self, elapsed: float, line: str) -> None:
        """Replace the line, unless the last one is younger than half a second."""
        if sys.stderr.isatty() and elapsed - self._shown > 0.5:
            self._shown = elapsed
            print(f"\r{line} ", end="", file=sys.stderr, flush=True)

    def end(self) -> None:
        """Remove the line."""
        if self._shown:
            print("\r\x1b[K", end="", file=sys.stderr)
