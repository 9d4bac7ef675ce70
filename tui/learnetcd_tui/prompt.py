"""The prompt for a key's argument: `C`, then `1|23` and Enter. Esc closes it.

    C → 1|23▏   cut into groups: 1|23, or one way: 1>3

While open, it replaces the keys in the footer.

Textual's `Input` is fast enough, but it reorders keys that are typed ahead: it handles letters
immediately, but handles Backspace and Enter only after they have passed through two queues. Typing
`a`, `b`, Backspace, `c`, Enter, `n` therefore submits `abc`, and the `n` never reaches the cluster.
Here, the application finishes handling each key before it reads the next.
"""

from __future__ import annotations

from collections.abc import Callable

from learnetcd.controller.keys import Key
from learnetcd_tui.line_editor import LineEditor


class Prompt:
    """The key that opened the prompt, and the text typed so far."""

    def __init__(self) -> None:
        """Start with the prompt closed."""
        self.key: Key | None = None
        self.editor = LineEditor()
        self.on_submit: Callable[[str], None] = lambda text: None

    def open(self, key: Key, on_submit: Callable[[str], None]) -> None:
        """Prompt for a key's argument, which `on_submit` receives."""
        self.key = key
        self.editor = LineEditor()
        self.on_submit = on_submit

    def submit(self) -> None:
        """Close the prompt, and act on its text."""
        self.close()
        self.on_submit(self.editor.text)

    def close(self) -> None:
        """Close the prompt."""
        self.key = None

    def handle_key(self, pressed: str, character: str | None) -> None:
        """Handle a key or pasted text."""
        match pressed:
            case "enter":
                self.submit()
            case "escape":
                self.close()
            case _:
                self.editor.handle_key(pressed, character)
