"""A small `sed`. It prints what GNU's does, or refuses the script before it changes any file.

Texts are built in a `Pipe`, which refuses to grow beyond the size limit of a file.

Left out: several commands in one script, ranges of patterns, the hold space, and changes of case.
"""

import re
from typing import TYPE_CHECKING, NamedTuple

from learnetcd.stepping.prompt.shell.arguments import UsageError, open_input, parse_options
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.file_system import MISSING
from learnetcd.stepping.prompt.shell.patterns import Match, Pattern
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.prompt.shell.streams import Pipe, split_lines
from learnetcd.util.shell.syntax import UnsupportedError

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.kubeadm.node import Node

ADVICE = "It has s/OLD/NEW/, d, p, a, i and c, after a line number or a /PATTERN/, one in each -e."
COMMAND = re.compile(
    r"""
    \s* (?: (?P<first>[1-9]\d{0,8}) (?: , (?P<last>\d{1,9}) )?       # 3 or 3,5
          | (?P<end>\$)
          | / (?P<where>(?:\\.|[^/\\])+) / )?
    \s* (?: (?P<verb>[dp])
          | (?P<adds>[aic]) (?: [ \t]*\\ | [ \t]+(?=\S) ) (?P<text>.*)
          | s (?P<mark>[^\w\s\\])                                    # the delimiter
              (?P<old>(?:\\.|(?!(?P=mark))[^\\])+) (?P=mark)
              (?P<new>(?:\\.|(?!(?P=mark))[^\\])*) (?P=mark) (?P<all>g?) )
    """,
    re.VERBOSE,
)
TEXT_TOKEN = re.compile(r"\\.|[^\\&]+|.", re.DOTALL)
"""Splits a replacement into escapes, runs of plain text, and each `&`."""
ESCAPES = {r"\n": "\n", r"\t": "\t"}
UNSUPPORTED_ESCAPE = re.compile(r"\\[ELUacdflortuvx]?")


class _OutputLine(NamedTuple):
    text: str
    is_input: bool
    """Whether it comes from the input, as opposed to the text of `a`, `i` or `c`."""


class Command:
    """One script: an optional address, a verb, and its arguments."""

    def __init__(self, script: str, *, is_extended: bool) -> None:
        """Parse a script, or refuse it."""
        parts = COMMAND.fullmatch(script)
        if parts is None:
            raise UnsupportedError("this script for `sed`", ADVICE)
        self.verb = parts["verb"] or parts["adds"] or "s"
        self.first = int(parts["first"] or 0)
        self.last = max(self.first, int(parts["last"] or 0))
        self._is_for_last_line = bool(parts["end"])
        self._is_global = bool(parts["all"])
        self._where = _compile(parts["where"], "/", is_extended)
        self._old = _compile(parts["old"], parts["mark"], is_extended)
        self._tokens: list[str] = TEXT_TOKEN.findall(parts["new"] or parts["text"] or "")
        for token in self._tokens:
            if token not in ESCAPES and UNSUPPORTED_ESCAPE.fullmatch(token):
                raise UnsupportedError(f"the escape {token} in `sed`", r"It has \n, \t, \1 and &.")
            if self._old and (_group_number(token) or 0) > self._old.group_count:
                raise UsageError(f"invalid reference {token} on `s' command's RHS", exit_code=1)

    def selects(self, line: str, number: int, *, is_last: bool) -> bool:
        """Whether the address includes a line."""
        if self.first:
            return self.first <= number <= self.last
        if self._where:
            return self._where.search(line) is not None
        return is_last or not self._is_for_last_line

    def substitute(self, line: str) -> str:
        """Run an `s` command."""
        assert self._old is not None
        result = Pipe()
        position = 0
        for match in self._old.find_all(line):
            result.write(line[position : match.start] + self.text(match))
            position = match.end
            if not self._is_global:
                break
        result.write(line[position:])
        return result.text

    def text(self, match: Match | None = None) -> str:
        """The text to add, or the replacement for a match."""
        result = Pipe()
        for token in self._tokens:
            group = _group_number(token)
            if match and group is not None:
                result.write(match.group(group))
            else:
                result.write(ESCAPES.get(token, token.removeprefix("\\")))
        return result.text


def _compile(expression: str | None, delimiter: str, is_extended: bool) -> Pattern | None:
    if expression is None:
        return None
    escaped = f"\\{delimiter}"
    tokens = re.findall(r"(?s)\\.|.", expression)
    plain = "".join(token.replace(escaped, delimiter) for token in tokens)
    return Pattern([plain], is_extended=is_extended)


def _group_number(token: str) -> int | None:
    if token == "&":
        return 0
    if re.fullmatch(r"\\[0-9]", token):
        return int(token[1])
    return None


def run(node: Node, context: Context, arguments: list[str]) -> Steps[int]:
    """Edit files in place, or print an edited text."""
    suffix = _take_backup_suffix(arguments)
    options, names = parse_options("sed", arguments, ADVICE)
    if not (names or "e" in options):
        raise UnsupportedError("`sed` without a script", ADVICE)
    scripts = options.get("e") or [names.pop(0)]
    commands = [Command(script, is_extended="E" in options) for script in scripts]
    if "i" in options and not names:
        raise UsageError("no input files", exit_code=1)
    inputs = [[name] for name in names] if "i" in options else [names]
    exit_code = 0
    for files in inputs:
        if files and node.read(context, files[0]) is None:
            context.stderr.write(f"sed: can't read {files[0]}: {MISSING}\n")
            exit_code = 2
            continue
        text = yield from open_input(context, "sed", files).read_all()
        edited = edit(text, commands, is_quiet="n" in options)
        if "i" in options:
            yield from _save(context, files[0], edited, suffix)
        else:
            context.stdout.write(edited)
    return exit_code


def _take_backup_suffix(arguments: list[str]) -> str:
    """Remove what directly follows `-i`, and return it. Even in `-ie`, that is a suffix."""
    suffix = ""
    for index, word in enumerate(arguments):
        if found := re.fullmatch("(-[Enr]*i)(.+)", word):
            arguments[index], suffix = found.groups()
    if "/" in suffix or "*" in suffix:
        raise UnsupportedError(f"the suffix {suffix} for `sed -i`", "Use one such as -i.bak.")
    return suffix


def _save(context: Context, name: str, text: str, backup_suffix: str) -> Steps[None]:
    tree = context.tree()
    old = tree.read(name)
    if backup_suffix:
        tree.open(name + backup_suffix).write(old)
    tree.open(name).write(text)
    yield from tree.commit()
    if text == old:
        context.hint(f"That changed nothing in {name}.")


def edit(text: str, commands: list[Command], *, is_quiet: bool = False) -> str:
    """Return an edited text, or raise `ShellError` if it is too large for a file."""
    lines = split_lines(text)
    output = Pipe()
    ends_with_last_line = False
    for number, line in enumerate(lines, 1):
        is_last = number == len(lines)
        for printed, is_input in _edit_line(line, number, commands, is_last, is_quiet):
            output.write(f"{printed}\n")
            ends_with_last_line = is_last and is_input
    if ends_with_last_line and not text.endswith("\n"):
        return output.text.removesuffix("\n")
    return output.text


def _edit_line(
    line: str, number: int, commands: list[Command], is_last: bool, is_quiet: bool
) -> list[_OutputLine]:
    """Run the commands on one line, and return what is printed for it."""
    printed: list[_OutputLine] = []
    appended: list[_OutputLine] = []
    for command in commands:
        if not command.selects(line, number, is_last=is_last):
            continue
        match command.verb:
            case "s":
                line = command.substitute(line)
            case "p":
                printed.append(_OutputLine(line, is_input=True))
            case "a":
                appended.append(_OutputLine(command.text(), is_input=False))
            case "i":
                printed.append(_OutputLine(command.text(), is_input=False))
            case "c" if number >= command.last:
                printed.append(_OutputLine(command.text(), is_input=False))
        if command.verb in ("c", "d"):
            return printed + appended
    if not is_quiet:
        printed.append(_OutputLine(line, is_input=True))
    return printed + appended
