"""Stores the prediction score in a file, so that it carries over between runs.

    SavedScore(path)                     2 of 3 correct: from the previous run

Because two TUIs may be open at once, the file is read again before each answer is added.

Left out: a command to reset the score. Delete the file instead.
"""

from __future__ import annotations

import json
import os
from contextlib import suppress
from pathlib import Path

from learnetcd.controller.score import Score
from learnetcd.platforms import replace_file


class SavedScore(Score):
    """A score that is read from its file, and written after each answer."""

    def __init__(self, path: Path) -> None:
        """Continue with the score in this file, if it exists."""
        super().__init__()
        self.path = path
        self.read()

    def record(self, is_right: bool) -> None:
        """Record an answer in memory and in the file."""
        self.read()
        super().record(is_right)
        self.write()

    def read(self) -> None:
        """Load the score, ignoring a missing or corrupt file."""
        with suppress(OSError, ValueError, TypeError, KeyError):
            data = json.loads(self.path.read_text("utf-8"))
            right = int(data["right"])
            answered = int(data["answered"])
            if 0 <= right <= answered:
                self.right = right
                self.answered = answered

    def write(self) -> None:
        """Write the file atomically; if it can't be written, the score isn't saved."""
        numbers = {"right": self.right, "answered": self.answered}
        new = self.path.with_name(f"{self.path.name}.{os.getpid()}")
        with suppress(OSError):
            self.path.parent.mkdir(parents=True, exist_ok=True)
            new.write_text(f"{json.dumps(numbers)}\n", "utf-8")
            replace_file(new, self.path)
