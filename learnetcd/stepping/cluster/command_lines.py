"""Divides the text of `Cluster.act` into lines, and checks them before any of them runs.

    put S1 x={"a": 1,              one scene command, because its bracket is open
              "b": 2}
    crash S1; sleep 5              a line for the shell
    crash S3; put S1 x=1           refused, because the shell would write the key `S1`

A scene command continues on the next line only inside a quote or a bracket, or if that line begins
with `and`. A line that is itself a command is never joined, except in a value that is quoted as a
whole. The shell joins its own lines.
"""

import re
import sys

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language import scene_commands

SEPARATOR = re.compile(r"[;\n]|&&|\|\|")
QUOTED = re.compile(r"""(?<!\w)(?:"(?:\\.|[^"\\])*"|'[^']*')""")
"""An apostrophe within a word, as in `it's`, begins no quotation."""
OPENING_QUOTE = re.compile(r"""(?<!\w)["']""")
COMMENT = re.compile(r"\s#.*")
COMMAND = re.compile(rf"(?:^|{SEPARATOR.pattern})((?:{QUOTED.pattern}|(?!{SEPARATOR.pattern}).)*)")
REQUEST_AT_MEMBER = re.compile(r"(?:[\w -]+: )?(?:v[23] )?(?:put|post|get|delete|watch) +S\d ")
KEY_LIKE_A_MEMBER = re.compile(r"put +S\d +[^=]*$|(?:get|watch) +S\d +(?:-|S\d)")
"""These make more sense as etcdctl's: `put S1 up`, `get S1 --prefix`, or the range `get S1 S3`."""
QUOTED_VALUE = re.compile(rf"""\s*{REQUEST_AT_MEMBER.pattern} *[^\s=]+=(?:"[^"]*|'[^']*)""")
"""A request that ends inside a value which began with a quote."""


def split_lines(text: str) -> list[str]:
    """Split a text at its line breaks, except for those within a scene command."""
    rest = text.split("\n")
    lines = []
    while rest:
        length = _length_of_command(rest)
        lines.append("\n".join(rest[:length]))
        del rest[:length]
    return lines


def check_lines(lines: list[str]) -> None:
    """Raise `UserError` if a scene command is invalid, or if the shell would misread one."""
    for number, line in enumerate(lines):
        if not has_command(line):
            continue
        if not is_scene_command(line):
            _check_shell_line(line, lines[:number])
        elif not _is_unfinished(lines[:number]):
            scene_commands.parse(line)
            _warn_of_command_in_value(line)


def has_command(line: str) -> bool:
    """Whether a line is neither blank nor a comment."""
    return bool(line.strip()) and not line.lstrip().startswith("#")


def is_scene_command(line: str) -> bool:
    """Whether a line is a single scene command, possibly with a wrong argument."""
    try:
        return scene_commands.try_parse(line) is not None
    except UserError:
        return not SEPARATOR.search(QUOTED.sub("", line).replace("\n", " "))


def _length_of_command(lines: list[str]) -> int:
    """How many of these lines the first command takes."""
    for length in range(1, len(lines) + 1):
        text = "\n".join(lines[:length])
        is_continued = length < len(lines) and lines[length].split()[:1] == ["and"]
        if not is_continued and not _is_open(text):
            return length if length > 1 and is_scene_command(text) else 1
        if length < len(lines) and _is_command(lines[length]) and not QUOTED_VALUE.fullmatch(text):
            break
    return 1  # a quote or a bracket that is never closed is part of a value


def _is_command(text: str) -> bool:
    """Whether a text is a scene command, or one of the usual commands for the shell."""
    return text.lstrip().startswith(("sleep ", "etcdctl ")) or is_scene_command(text)


def _is_open(text: str) -> bool:
    """Whether a text ends inside a quote or a bracket."""
    bare = COMMENT.sub("", QUOTED.sub("", text))
    has_open_bracket = sum(map(bare.count, "([{")) > sum(map(bare.count, ")]}"))
    return has_open_bracket or OPENING_QUOTE.search(bare) is not None


def _check_shell_line(line: str, earlier: list[str]) -> None:
    """In the shell, `put` is etcdctl's, which would take a member's name for the key."""
    for command in map(str.strip, COMMAND.findall(line)):
        is_request = REQUEST_AT_MEMBER.match(command) and is_scene_command(command)
        if is_request and not KEY_LIKE_A_MEMBER.match(command) and not _is_unfinished(earlier):
            raise UserError(
                f"{command!r} is a scene command, but shares a line with other commands: "
                f"{line.strip()!r}. Give it a line of its own."
            )


def _warn_of_command_in_value(line: str) -> None:
    """`put S1 x=1; sleep 1` has a valid value, on which a program may rely, so it only warns."""
    if not REQUEST_AT_MEMBER.match(line.lstrip()):
        return
    _, *others = map(str.strip, COMMAND.findall(line.replace("\n", " ")))
    for other in others:
        if _is_command(other):
            note = f"{other!r} is part of the value. To run it, give it a line of its own."
            print(f"learnetcd: {note}", file=sys.stderr)


def _is_unfinished(lines: list[str]) -> bool:
    """Whether the next line continues a here-document, a loop or a quoted text."""
    # Lazy, because the shell takes longer to import than a hundred runs take.
    from learnetcd.util.shell import parser, syntax

    try:
        parser.parse("\n".join(lines) + "\n")
    except syntax.ShellError as error:
        return isinstance(error, syntax.IncompleteInputError)
    return False
