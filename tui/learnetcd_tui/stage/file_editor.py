"""The prompt's editor, a small nano. Saving also closes it, because that types a command.

The editor never writes the file. It returns a shell command that makes the change, which the prompt
then runs like any other. For those who expect vi, Esc accepts `:wq`, `:q!` and `/text`.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from learnetcd_tui.canvas import Line, fill
from learnetcd_tui.line_editor import CURSOR, LineEditor
from learnetcd_tui.stage.grid import clip_text

if TYPE_CHECKING:
    from learnetcd.prompt.kubeadm.editing import OpenFile

KEYS = "^O Save and exit   ^X Exit   ^W Search   ^K Cut line   ^U Paste   (^ is Ctrl)"
COMMAND = "This is nano. Enter returns to the text, :wq saves, :q! discards: "
QUESTION = "Save modified buffer?   Y Yes   N No   ^C Cancel"
NOT_VI = (
    "The editor on this node is nano, not vi.",
    "It has no modes: the arrows move, and what you type goes into the file.",
    "",
    "Press Enter to continue.",
)
MOVES = {"up": -1, "down": 1, "pageup": -15, "pagedown": 15}


class FileEditor:
    """A file's text, with a cursor."""

    def __init__(self, file: OpenFile) -> None:
        self.file = file
        self.is_open = True
        self._text = LineEditor()
        self._text.after = file.text
        self._shows_notice = file.program != "nano"
        """Until the user has read that this is not vi, vi's keys must not change the text."""
        self._asks_to_save = False
        self._command: str | None = None
        """What has been typed after Esc. A search starts with a slash."""
        self._cut_lines = ""
        self._last_key = ""

    def handle_key(self, pressed: str, character: str | None) -> str | None:
        """Handle a key. If it saves a change, return the line that makes it."""
        last_key = self._last_key
        self._last_key = pressed
        if self._asks_to_save:
            return self._answer(pressed, character)
        if self._shows_notice:
            self._shows_notice = pressed not in ("enter", *MOVES)
            self.is_open = pressed not in ("ctrl+c", "ctrl+x")
            self._move(MOVES.get(pressed, 0))
        elif pressed in ("ctrl+s", "ctrl+o"):
            return self._execute("wq")
        elif pressed == "ctrl+c" and self._command is not None:
            self._command = None
        elif pressed in ("ctrl+x", "ctrl+c"):
            self._execute("q")
            self._asks_to_save = self.is_open  # `q` does not close a modified file
        elif pressed == "escape":
            self._command = ""
        elif pressed == "ctrl+w":
            self._command = "/"
        elif pressed in MOVES:
            self._move(MOVES[pressed])
        elif self._command is not None:
            return self._edit_command(self._command, pressed, character)
        elif pressed == "ctrl+k":
            self._cut_line(appends=last_key == "ctrl+k")
        else:
            self._edit_text(pressed, character)
        return None

    def _answer(self, pressed: str, character: str | None) -> str | None:
        if character in ("y", "Y"):
            return self._execute("wq")
        if character in ("n", "N"):
            return self._execute("q!")
        self._asks_to_save = pressed not in ("ctrl+c", "escape")
        return None

    def _edit_text(self, pressed: str, character: str | None) -> None:
        text = self._text
        if pressed == "enter":
            text.before += "\n"
        elif pressed == "ctrl+u":
            text.before += self._cut_lines
        elif pressed in ("home", "ctrl+a"):
            text.move_to(text.before.rfind("\n") + 1)
        elif pressed in ("end", "ctrl+e"):
            text.move_to(len(text.before) + len(text.after.partition("\n")[0]))
        else:
            text.handle_key(pressed, character)

    def _cut_line(self, *, appends: bool) -> None:
        self._edit_text("home", None)
        line, newline, self._text.after = self._text.after.partition("\n")
        if not appends:
            self._cut_lines = ""
        self._cut_lines += line + newline

    def _edit_command(self, command: str, pressed: str, character: str | None) -> str | None:
        if pressed == "enter" or (not command and character == "i"):  # vi's `i` resumes typing
            return self._execute(command.removeprefix(":"))
        if pressed == "backspace":
            self._command = command[:-1]
        elif character and character.isprintable():
            self._command = command + character
        return None

    def _execute(self, command: str) -> str | None:
        """Run a vi command. If it saves a change, return the shell command that makes it."""
        self._command = None
        change = self.file.command(self._text.text)
        saves = command in ("wq", "wq!", "x", "w")
        quits = command == "q!" or (command == "q" and not change)
        self.is_open = not (saves or quits)
        if command.startswith("/"):
            self._search(command.removeprefix("/"))
        return change if saves and change else None

    def _search(self, query: str) -> None:
        """Move to the next occurrence. Searching the text twice over wraps around at its end."""
        text = self._text.text
        if query in text:
            position = (text * 2).find(query, len(self._text.before) + 1)
            self._text.move_to(position % max(1, len(text)))

    def _move(self, rows: int) -> None:
        lines = self._text.text.split("\n")
        before = self._text.before
        row = max(0, min(len(lines) - 1, before.count("\n") + rows))
        column = min(len(before.rpartition("\n")[2]), len(lines[row]))
        self._text.move_to(sum(len(line) + 1 for line in lines[:row]) + column)

    def draw(self, width: int, height: int) -> list[Line]:
        """The file's name, the lines around the cursor, and the keys."""
        title = Line(clip_text(f" nano  {self.file.path}", width), "strong")
        if self._shows_notice:
            rows = [Line(clip_text(f" {text}", width)) for text in ("", *NOT_VI)]
            return fill([title, *rows], height)
        before = self._text.before
        room = height - 2
        lines = self._text.text.split("\n")
        row = before.count("\n")
        column = len(before.rpartition("\n")[2])
        left = max(0, column - width + 8)
        top = max(0, min(row - room // 2, len(lines) - room))
        rows = []
        for number, text in enumerate(lines[top : top + room], top):
            line = Line(f"{number + 1:4} ", "dim")
            if number == row:
                line.add(text[left:column], "strong").add(CURSOR, "focus")
                line.add(clip_text(text[column:], width - line.width), "strong")
            else:
                line.add(clip_text(text, width - line.width))
            rows.append(line)
        status = self._status()[1 - width :]  # keep the end, where the user is typing
        return [title, *fill(rows, room), Line(f" {status}", "key")]

    def _status(self) -> str:
        if self._asks_to_save:
            return QUESTION
        if self._command is None:
            return KEYS
        if self._command.startswith("/"):
            return f"Search: {self._command[1:]}"
        return COMMAND + self._command
