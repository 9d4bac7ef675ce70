"""A line of text with a cursor, and the editing keys of a shell (GNU Readline).

`prompt` explains why this is not Textual's `Input`.
"""

from __future__ import annotations

import re

CURSOR = "▏"


class LineEditor:
    """The text on both sides of the cursor."""

    def __init__(self) -> None:
        self.before = ""
        self.after = ""

    @property
    def text(self) -> str:
        """The whole line."""
        return self.before + self.after

    @property
    def with_cursor(self) -> str:
        """The line as it is drawn."""
        return f"{self.before}{CURSOR}{self.after}"

    def handle_key(self, pressed: str, character: str | None) -> None:
        """Move the cursor, delete, or insert the character."""
        cursor = len(self.before)
        match pressed:
            case "left" | "ctrl+b":
                self.move_to(max(0, cursor - 1))
            case "right" | "ctrl+f":
                self.move_to(cursor + 1)
            case "ctrl+left" | "alt+left" | "alt+b":
                self.move_to(len(without_last_word(self.before)))
            case "ctrl+right" | "alt+right" | "alt+f":
                self.move_to(len(self.text) - len(without_first_word(self.after)))
            case "home" | "ctrl+a":
                self.move_to(0)
            case "end" | "ctrl+e":
                self.move_to(len(self.text))
            case "backspace" | "ctrl+h":
                self.before = self.before[:-1]
            case "delete" | "ctrl+d":
                self.after = self.after[1:]
            case "ctrl+w" | "alt+backspace" | "ctrl+backspace":
                self.before = without_last_word(self.before)
            case "alt+d" | "ctrl+delete":
                self.after = without_first_word(self.after)
            case "ctrl+u":
                self.before = ""
            case "ctrl+k":
                self.after = ""
            case _ if character and character.isprintable():
                self.before += character

    def move_to(self, position: int) -> None:
        """Put the cursor after this many characters."""
        text = self.text
        self.before = text[:position]
        self.after = text[position:]


def without_last_word(text: str) -> str:
    """`x=1 ttl:5` becomes `x=1 `."""
    return text[: text.rstrip(" ").rfind(" ") + 1]


def without_first_word(text: str) -> str:
    """`x=1 ttl:5` becomes ` ttl:5`."""
    return re.sub(r"^ *[^ ]*", "", text)
