"""Where text goes: the transcript, pipes and files."""

import re
from bisect import bisect_right
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal, NamedTuple

from learnetcd.stepping.prompt.shell.scheduler import Steps, Wait
from learnetcd.util.shell.syntax import ShellError
from learnetcd.util.text import printable
from learnetcd.view_model.transcript_format import NAME, OWN_TERMINAL

MAX_CHARACTERS = 2_000_000
"""The size limit of a file, a pipe and a word."""

LineKind = Literal["command", "output", "error", "hint"]


class PromptLine(NamedTuple):
    """One line of the transcript. Its text contains no control characters."""

    kind: LineKind
    text: str
    ps1: str = ""
    """What precedes the text: `$ ` or `Ann$ ` for a command, `Ann: ` for another's output."""

    @property
    def label(self) -> str:
        """The start of `ps1` that names a terminal, or ""."""
        found = re.match(rf"{NAME}[$:]? ", self.ps1)
        return found[0] if found else ""


class _OpenLine(NamedTuple):
    """A line that lacks its newline. Output continues it only if all these fields still match."""

    step: int
    line_count: int
    kind: LineKind
    terminal: str


class Transcript:
    """The lines of the prompt, each with the step at which it appeared."""

    def __init__(self) -> None:
        self.step = 0
        self.lines: list[PromptLine] = []
        self._steps: list[int] = []
        self._open_line: _OpenLine | None = None
        self._cleared: list[tuple[int, int]] = [(0, 0)]
        """The step of each `clear`, and the number of lines that it hides."""
        self.unlabeled: str | None = ""
        """The terminal of the latest command, until another one prints something."""

    def add(self, kind: LineKind, text: str, ps1: str = "") -> None:
        """Add the lines of a text."""
        for line in text.removesuffix("\n").split("\n"):
            self.lines.append(PromptLine(kind, printable(line.expandtabs()), ps1))
            self._steps.append(self.step)

    def add_output(self, kind: LineKind, text: str, terminal: str) -> None:
        """Add what a terminal prints, with its name unless it directly follows its command."""
        if terminal != self.unlabeled:
            self.unlabeled = None
        if self._open_line == _OpenLine(self.step, len(self.lines), kind, terminal):
            text = check_size(self.lines.pop().text + text)
            self._steps.pop()
        label = ""
        if self.unlabeled is None:
            label = f"{terminal or OWN_TERMINAL}: "
        self.add(kind, text, label)
        self._open_line = None
        if not text.endswith("\n"):
            self._open_line = _OpenLine(self.step, len(self.lines), kind, terminal)

    def clear(self) -> None:
        """Hide the lines so far."""
        self._cleared.append((self.step, len(self.lines)))

    def up_to(self, step: int, *, with_cleared: bool = False) -> tuple[PromptLine, ...]:
        """The lines that are visible at a step, and optionally those that `clear` has hidden."""
        first = 0
        if not with_cleared:
            first = next(hidden for at, hidden in reversed(self._cleared) if at <= step)
        return tuple(self.lines[first : bisect_right(self._steps, step)])


@dataclass(frozen=True, slots=True)
class Terminal:
    """Writes to the transcript."""

    transcript: Transcript
    kind: LineKind
    name: str = ""

    def write(self, text: str) -> None:
        """Add lines to the transcript."""
        if text:
            self.transcript.add_output(self.kind, text, self.name)


class Pipe:
    """A pipe or a file. A reader waits at its end until it is closed."""

    def __init__(self, text: str = "", *, is_closed: bool = False) -> None:
        self.is_closed = is_closed
        self._chunks = [text]
        """Joined only for a reader, because joining at each write takes quadratic time."""
        self._length = len(text)

    @property
    def text(self) -> str:
        """Everything that has been written."""
        self._chunks = ["".join(self._chunks)]
        return self._chunks[0]

    def write(self, text: str) -> None:
        """Append text."""
        check_length(self._length + len(text))
        self._chunks.append(text)
        self._length += len(text)

    def truncate(self) -> None:
        """Discard the text."""
        self._chunks = []
        self._length = 0


Writer = Terminal | Pipe


@dataclass(slots=True)
class Reader:
    """A position in a pipe."""

    pipe: Pipe
    is_terminal: bool = False
    position: int = 0
    is_waiting: bool = False
    label: str = ""
    """What the command asks for, if it reads from the terminal."""

    def read_line(self) -> Steps[str]:
        """Read a line with its newline, or "" at the end."""
        pipe = self.pipe

        def has_line() -> bool:
            return pipe.is_closed or pipe.text.find("\n", self.position) >= 0

        if not has_line():
            self.is_waiting = True
            try:
                yield Wait(has_line, is_idle=True)
            finally:
                self.is_waiting = False
        start = self.position
        newline = pipe.text.find("\n", start)
        self.position = newline + 1 if newline >= 0 else len(pipe.text)
        return pipe.text[start : self.position]

    def read_all(self) -> Steps[str]:
        """Read to the end."""
        lines = []
        while line := (yield from self.read_line()):
            lines.append(line)
        return "".join(lines)


def check_size(text: str) -> str:
    """Return a text, unless it is too large for the prompt."""
    check_length(len(text))
    return text


def check_length(length: int) -> None:
    """Raise `ShellError` if a text of this length is too large for the prompt."""
    if length > MAX_CHARACTERS:
        raise ShellError(f"the prompt handles at most {MAX_CHARACTERS:,} characters at a time")


def split_lines(text: str) -> list[str]:
    """The lines of a text, without their newlines. No other character ends a line."""
    if not text:
        return []
    return text.removesuffix("\n").split("\n")


def join_lines(lines: Iterable[str]) -> str:
    """The text of some lines, each with a newline."""
    return "".join(f"{line}\n" for line in lines)


def last_lines(lines: list[str], count: int) -> list[str]:
    """At most `count` lines from the end. `lines[-0:]` would be all of them."""
    return lines[max(0, len(lines) - count) :]
