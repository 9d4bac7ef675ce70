"""The line in which words are typed after a key: `C`, then `1|23` and Enter. Esc closes it.

    C → 1|23▏   cut into groups: 1|23, or one way: 1>3

It takes the place of the keys at the bottom.

Textual's `Input` is fast enough, but mixes up keys that are typed ahead of the screen: it takes all
letters first, and Backspace and Enter when they come back to it through two queues. So `a`, `b`,
Backspace, `c`, Enter, `n` end as the words `abc`, and no `n` reaches the cluster. Here the
application is done with each key before it looks at the next one.
"""

from __future__ import annotations

from learnetcd.session.controller.keys import Key
from learnetcd_tui.line_editor import LineEditor


class Prompt:
    """The key that asks, and what was typed so far."""

    def __init__(self) -> None:
        """Begin closed."""
        self.key: Key | None = None
        self.editor = LineEditor()

    @property
    def typed(self) -> str:
        """The text of the line."""
        return self.editor.text

    def open(self, key: Key) -> None:
        """Ask for what a key needs."""
        self.key, self.editor = key, LineEditor()

    def close(self) -> None:
        """Ask no more."""
        self.key = None

    def take(self, pressed: str, character: str | None) -> bool:
        """One more key; True when it was Enter, and the words are complete."""
        match pressed:
            case "enter":
                return True
            case "escape":
                self.close()
            case _:
                self.editor.take(pressed, character)
        return False
