"""The text box that `vi`, `vim` and `nano` open at the prompt. It also ends as they do."""

from __future__ import annotations

from typing import TYPE_CHECKING

from learnetcd_tui.canvas import Line
from learnetcd_tui.line_editor import CURSOR, LineEditor
from learnetcd_tui.stage.grid import clip_text

if TYPE_CHECKING:
    from learnetcd.prompt.kubeadm.editing import OpenFile

KEYS = "Just type · Ctrl+S saves and closes · Ctrl+W finds · Ctrl+C discards"
COMMAND = "Type :wq to save, :q! to discard, /TEXT to find, or i to type: "
LINE_KEYS = ("home", "end", "ctrl+a", "ctrl+e", "ctrl+k", "ctrl+u")
MOVES = {"up": -1, "down": 1, "pageup": -15, "pagedown": 15}


class FileEditor:
    """A file's text, with a cursor."""

    def __init__(self, file: OpenFile) -> None:
        self.file, self.is_open = file, True
        self._text = LineEditor()
        self._text.after = file.text
        self._command: str | None = None
        """What has been typed after Esc."""

    def handle_key(self, pressed: str, character: str | None) -> str | None:
        """Handle a key. If it saves a change, return the line that makes it."""
        text = self._text
        if pressed in ("ctrl+s", "ctrl+o", "ctrl+x", "ctrl+c"):
            return self._execute("q!" if pressed == "ctrl+c" else "wq")
        if pressed in ("escape", "ctrl+w"):
            self._command = "" if pressed == "escape" else "/"
        elif pressed in MOVES:
            self._move(MOVES[pressed])
        elif self._command is None and pressed == "enter":
            text.before += "\n"
        elif self._command is None and pressed in LINE_KEYS:
            line = LineEditor()
            line.before, line.after = text.before.rpartition("\n")[2], text.after.partition("\n")[0]
            above, below = (
                text.before.removesuffix(line.before),
                text.after.removeprefix(line.after),
            )
            line.handle_key(pressed, None)
            text.before, text.after = above + line.before, line.after + below
        elif self._command is None or pressed in ("left", "right"):
            text.handle_key(pressed, character)
        elif pressed == "enter" or (not self._command and character == "i"):
            return self._execute(self._command.removeprefix(":"))
        elif pressed == "backspace":
            self._command = self._command[:-1]
        elif character and character.isprintable():
            self._command += character
        return None

    def _execute(self, command: str) -> str | None:
        text, self._command = self._text, None
        is_saved = command in ("wq", "wq!", "x", "w")
        line = self.file.command(text.text)
        self.is_open = not (is_saved or command == "q!" or (command == "q" and not line))
        if command.startswith("/") and command[1:] in text.text:
            found = (text.text * 2).find(command[1:], len(text.before) + 1)
            text.move_to(found % max(1, len(text.text)))
        return line if is_saved and line else None

    def _move(self, rows: int) -> None:
        lines, before = self._text.text.split("\n"), self._text.before
        row = max(0, min(len(lines) - 1, before.count("\n") + rows))
        column = min(len(before.rpartition("\n")[2]), len(lines[row]))
        self._text.move_to(sum(len(line) + 1 for line in lines[:row]) + column)

    def draw(self, width: int, height: int) -> list[Line]:
        """The file's name, the lines around the cursor, and the keys."""
        before, room = self._text.before, height - 2
        lines, row = self._text.text.split("\n"), before.count("\n")
        column = len(before.rpartition("\n")[2])
        left, top = max(0, column - width + 8), max(0, min(row - room // 2, len(lines) - room))
        rows = []
        for number, text in list(enumerate(lines))[top : top + room]:
            rows.append(line := Line(f"{number + 1:4} ", "dim"))
            if number == row:
                line.add(text[left:column], "strong").add(CURSOR, "focus")
                line.add(clip_text(text[column:], width - line.width), "strong")
            else:
                line.add(clip_text(text, width - line.width))
        keys = KEYS if self._command is None else COMMAND + self._command
        title = Line(clip_text(f" {self.file.path}", width), "strong")
        return [title, *rows, *[Line()] * (room - len(rows)), Line(f" {keys[1 - width :]}", "key")]
