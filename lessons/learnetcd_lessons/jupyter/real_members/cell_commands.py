r"""Split a terminal cell's text into whole commands.

    $ etcdctl put x 1        a command for bash; the `$` is optional
    > put x 1                a line of input for that command
    $ ^C                     ends that command, such as a watch, soon after its first output
    m1$ ^\                   a key in a member's terminal: ^C, ^\, ^Z or fg
    m1$ etcd                 a command in that terminal, which here starts the member again

As in a terminal, a command goes on until bash considers it complete, so a loop, a quoted value or
a here-document may have several lines.
"""

import subprocess
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass, field

from learnetcd.errors import UserError
from learnetcd.view_model.transcript_format import COMMAND, INPUT, MEMBER_TERMINAL, OWN_TERMINAL
from learnetcd_lessons.checks.servers import environment
from learnetcd_lessons.jupyter.real_members.members import KEYS


@dataclass(slots=True)
class Command:
    """A command, and what is typed while it runs."""

    terminal: str
    text: str
    inputs: list[str] = field(default_factory=list)
    is_interrupted: bool = False
    """Whether Ctrl+C ends it."""

    @property
    def is_for_member(self) -> bool:
        """Whether it is typed into a member's terminal."""
        return bool(MEMBER_TERMINAL.fullmatch(self.terminal))

    @property
    def prompt(self) -> str:
        """The prompt of its terminal."""
        return "$" if self.terminal == OWN_TERMINAL else f"{self.terminal}$"


def parse_cell(text: str) -> list[Command]:
    """Return a cell's commands. Raise `UserError` if bash can't read one of them."""
    commands: list[Command] = []
    lines = iter(textwrap.dedent(text).split("\n"))
    for line in map(str.lstrip, lines):
        if not line or line.startswith("#"):
            continue
        if line.startswith(">"):
            if not commands:
                raise UserError(f"This line of input needs a command before it: {line}")
            commands[-1].inputs.append(_without_input_prompt(line).rstrip())
            continue
        command = _read_command(line, lines)
        if commands and _interrupts(command, commands[-1]):
            commands[-1].is_interrupted = True
        else:
            commands.append(command)
    return commands


def _read_command(first_line: str, later_lines: Iterator[str]) -> Command:
    prompted = COMMAND.match(first_line)
    terminal, text = prompted.groups(OWN_TERMINAL) if prompted else (OWN_TERMINAL, first_line)
    if text.strip() in KEYS:
        return Command(terminal, text.strip())
    while problem := _why_incomplete(text):
        line = next(later_lines, None)
        if line is None:
            raise UserError(f"Nothing was run, because of this command:\n{first_line}\n{problem}")
        # A transcript shows bash's second prompt. After a backslash, `>` is a redirection.
        if prompted and not _is_continued(text):
            line = _without_input_prompt(line)
        text += f"\n{line}"
    return Command(terminal, text)


def _why_incomplete(text: str) -> str:
    """Return why bash can't run some lines as they are, or "" if it can."""
    if error := _syntax_error(text):
        return error
    # Bash accepts a here-document that has no end. It is still open if it swallows an invalid line.
    if "<<" in text and not _syntax_error(f"{text}\n;;"):
        return "Its here-document has no closing line."
    return "Its last line ends with a backslash." if _is_continued(text) else ""


def _syntax_error(text: str) -> str:
    checked = subprocess.run(
        ["bash", "-n"], input=text.encode(), env=environment(), capture_output=True, check=False
    )
    return checked.stderr.decode(errors="replace").strip() if checked.returncode else ""


def _is_continued(text: str) -> bool:
    backslashes = len(text) - len(text.rstrip("\\"))
    return backslashes % 2 == 1


def _without_input_prompt(line: str) -> str:
    return line.removeprefix(INPUT if line.startswith(INPUT) else ">")


def _interrupts(command: Command, earlier: Command) -> bool:
    """Whether a command is Ctrl+C in the terminal of a client that may still be running."""
    is_running = earlier.terminal == command.terminal and not earlier.is_interrupted
    return command.text == "^C" and is_running and not command.is_for_member
