"""What the TUI remembers between runs: whether the tour was shown."""

from __future__ import annotations

import json
from contextlib import suppress
from pathlib import Path

from platformdirs import user_state_path


class Preferences:
    """Flags in a JSON file. A missing, corrupt or read-only file is not an error."""

    def __init__(self, path: Path | None = None) -> None:
        """Read the flags from a file; without a path, nothing is stored."""
        self._path = path
        self._flags: dict[str, object] = {}
        with suppress(OSError, ValueError, TypeError):
            self._flags = dict(json.loads(path.read_text("utf-8"))) if path else {}

    def get(self, name: str) -> bool:
        """A flag; False if it was never set."""
        return self._flags.get(name) is True

    def set(self, name: str, value: bool) -> None:
        """Change a flag and store it."""
        self._flags[name] = value
        if self._path is not None:
            with suppress(OSError):
                self._path.parent.mkdir(parents=True, exist_ok=True)
                self._path.write_text(json.dumps(self._flags) + "\n", "utf-8")


def load_preferences() -> Preferences:
    """Load the preferences saved by earlier runs."""
    return Preferences(user_state_path("learnetcd") / "tui.json")
