"""The syntax of the prompt's shell, which is a small part of `sh`.

    a; b && c || d &                   lists and jobs
    a | b > file 2>&1 < file <<EOF     pipes, redirections and here-documents
    x=1  "$x"  $(a)  $((x + 1))        variables and substitutions
    if  while  until  for  name() { }  compound commands and functions

Whatever else means something to bash is refused by name, and never taken literally.
"""

from dataclasses import dataclass, field
from typing import Literal, NamedTuple, TypeAlias

MAX_DEPTH = 20
"""How deeply commands may be nested."""


class ShellError(Exception):
    """A command line that the shell cannot parse or run."""


class IncompleteInputError(ShellError):
    """The command continues on the next line. The message is what it lacks."""


class UnsupportedError(ShellError):
    """Something that a real shell can do. It ends the whole command line."""

    def __init__(self, construct: str, advice: str = "") -> None:
        """Name the construct, and say what to type instead."""
        super().__init__(f"the prompt does not support {construct}. {advice}".strip())
        self.construct = construct


class Part(NamedTuple):
    """A piece of a word."""

    kind: Literal["text", "variable", "arithmetic", "command"]
    text: str
    is_quoted: bool
    script: Script = ()
    expression: Word = ()


Word: TypeAlias = tuple[Part, ...]


@dataclass(slots=True)
class Redirection:
    """An operator such as `2>`, and its file or the text of its here-document."""

    operator: str
    target: Word


@dataclass(slots=True)
class Command:
    """A simple command, or a compound one with its keyword."""

    keyword: Literal["", "{", "if", "while", "until", "for", "function"] = ""
    name: str = ""
    """Of a function or a loop variable."""
    assignments: list[tuple[str, Word]] = field(default_factory=list)
    words: list[Word] = field(default_factory=list)
    scripts: list[Script] = field(default_factory=list)
    """The conditions and bodies, in their written order."""
    redirections: list[Redirection] = field(default_factory=list)

    def parts(self) -> list[Part]:
        """The parts of its words, and of the values that it assigns."""
        values = [value for _, value in self.assignments]
        return [part for word in self.words + values for part in word]


class Pipeline(NamedTuple):
    """Commands that are joined by `|`."""

    operator: str
    """The `&&` or `||` before it, if any."""
    is_negated: bool
    commands: tuple[Command, ...]


class Statement(NamedTuple):
    """Pipelines that are joined by `&&` and `||`."""

    pipelines: tuple[Pipeline, ...]
    is_background: bool
    text: str


Script: TypeAlias = tuple[Statement, ...]

NAME = r"[A-Za-z_][A-Za-z0-9_]*"
ESCAPES = {"\\n": "\n", "\\t": "\t", "\\r": "\r", "\\\\": "\\"}


def unescape(name: str, escape: str) -> str:
    r"""The character for an escape such as `\n`. `name` is the command or the quotes around it."""
    if escape not in ESCAPES:
        raise UnsupportedError(f"the escape {escape} in `{name}`", r"It has \n, \t, \r and \\.")
    return ESCAPES[escape]


def literal(word: Word) -> str:
    """The text of a word, without its substitutions."""
    return "".join(part.text for part in word if part.kind == "text")


def commands_in(script: Script) -> list[Command]:
    """All commands of a script, including nested ones."""
    commands = []
    for statement in script:
        for pipeline in statement.pipelines:
            for command in pipeline.commands:
                commands += [command, *_nested_commands(command)]
    return commands


def _nested_commands(command: Command) -> list[Command]:
    scripts = list(command.scripts)
    for part in command.parts():
        scripts.append(part.script)
        scripts += [operand.script for operand in part.expression]
    return [nested for script in scripts for nested in commands_in(script)]
