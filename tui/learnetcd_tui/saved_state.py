"""What the TUI remembers between runs: the prediction score, and whether the tour was shown.

Each is a JSON file. A missing, corrupt or read-only file is not an error.

Left out: a command to reset them. Delete the file instead.
"""

import json
import os
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from platformdirs import user_state_path

from learnetcd.errors import UserError
from learnetcd.util.input_limits import parse_nested
from learnetcd.util.platforms import replace_file
from learnetcd.util.text import read_text
from learnetcd.views.controller.score import Score


class Preferences:
    """Flags that are False until they are set."""

    def __init__(self, path: Path | None = None) -> None:
        """Read the flags from a file; without a path, nothing is stored."""
        self._path = path
        self._flags = _read(path) if path else {}

    def get(self, name: str) -> bool:
        """Return a flag."""
        return self._flags.get(name) is True

    def set(self, name: str, value: bool) -> None:
        """Change a flag and store it, along with any that another TUI has stored meanwhile."""
        self._flags[name] = value
        if self._path is not None:
            _write(self._path, _read(self._path) | {name: value})


class SavedScore(Score):
    """A score that continues the one in a file."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self._path = path
        self._load()

    def record(self, is_right: bool) -> None:
        """Add an answer. The file is read again first, because two TUIs may be open at once."""
        self._load()
        super().record(is_right)
        _write(self._path, {"right": self.right, "answered": self.answered})

    def _load(self) -> None:
        match _read(self._path):
            case {"right": int(right), "answered": int(answered)} if 0 <= right <= answered:
                self.right = right
                self.answered = answered


def _read(path: Path) -> dict[str, object]:
    with suppress(OSError, ValueError, TypeError, UserError):
        return dict(parse_nested(json.loads, read_text(path, "settings file"), path))
    return {}


def _write(path: Path, values: Mapping[str, object]) -> None:
    new = path.with_name(f"{path.name}.{os.getpid()}")
    with suppress(OSError):
        path.parent.mkdir(parents=True, exist_ok=True)
        new.write_text(f"{json.dumps(values)}\n", "utf-8")
        replace_file(new, path)


def user_preferences() -> Preferences:
    """The preferences in the user's state directory."""
    return Preferences(user_state_path("learnetcd") / "tui.json")
