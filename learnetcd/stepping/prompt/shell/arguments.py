"""The arguments of a built-in command: its options, numbers and input file.

    parse_options("grep", ["-iA2", "leader"])      {"i": [""], "A": ["2"]}, ["leader"]

Any option that `OPTIONS` does not list is refused.
"""

import getopt
import re
from collections.abc import Sequence

from learnetcd.stepping.prompt.shell import hints
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.file_system import FileError
from learnetcd.stepping.prompt.shell.streams import Pipe, Reader
from learnetcd.util.shell.syntax import UnsupportedError

OPTIONS = {
    "awk": "F:",
    "base64": "d,decode",
    "chmod": "R,recursive",
    "chown": "R,recursive",
    "cp": "a,archive f,force p r,R,recursive v,verbose",
    "crictl logs": "tail:",
    "crictl ps": "a,all name: q,quiet",
    "curl": "L,location S,show-error X,request: f,fail i,include k,insecure m,max-time: s,silent "
    "v,verbose",
    "cut": "d: f:",
    "date": "u",
    "df": "h",
    "du": "h s",
    "export": "f",
    "grep": "A: B: C: E F c e: i m: o q v w",
    "head": "n:",
    "journalctl": "S,since: b e f,follow l n,lines,tail: no-pager p,priority: r,reverse u,unit: x",
    "jq": "c r",
    "ls": "1 R a d h l r t",
    "mkdir": "m,mode: p,parents v,verbose",
    "mv": "f,force v,verbose",
    "read": "r",
    "rm": "f,force r,R,recursive v,verbose",
    "sed": "E,r e: i n",
    "sort": "n r u",
    "tail": "n:",
    "uniq": "c",
    "unset": "f",
    "wc": "c l w",
}
"""Each option's spellings, with a colon if it takes a value.

The tests read this table. They fail unless each option changes the outcome of some line, as it does
for the real program.
"""
Options = dict[str, list[str]]
"""The values of each option that was given, by its first spelling."""


class UsageError(Exception):
    """A command fails as the real one would. Later commands of the line still run."""

    def __init__(self, message: str, exit_code: int = 2) -> None:
        """The message follows the command's name."""
        super().__init__(message)
        self.exit_code = exit_code


def parse_options(name: str, arguments: list[str], advice: str = "") -> tuple[Options, list[str]]:
    """Split a command's arguments into its options, and the rest."""
    table = _OptionTable(name)
    try:
        pairs, rest = getopt.gnu_getopt(arguments, table.short_options, table.long_options)
    except getopt.GetoptError as error:
        if "requires argument" in error.msg:
            exit_code = 2 if name == "grep" else 1  # to grep, 1 means that nothing matched
            raise UsageError(error.msg, exit_code) from None
        known = " ".join(map(_with_dashes, dict.fromkeys(table.names.values())))
        advice = advice or f"Its options here: {known or 'none'}."
        raise UnsupportedError(f"`{name} {_with_dashes(error.opt)}`", advice) from None
    options: Options = {}
    for spelling, value in pairs:
        option = table.names[spelling.lstrip("-")]
        options.setdefault(option, []).append(value)
    return options, rest


class _OptionTable:
    """A command's row of `OPTIONS`, in the form that `getopt` takes."""

    def __init__(self, command: str) -> None:
        self.short_options = ""
        self.long_options: list[str] = []
        self.names: dict[str, str] = {}
        """The first spelling of each option, by any of its spellings."""
        for option in OPTIONS.get(command, "").split():
            listed, colon, _ = option.partition(":")
            spellings = listed.split(",")
            for spelling in spellings:
                self.names[spelling] = spellings[0]
                if len(spelling) == 1:
                    self.short_options += spelling + colon
                elif colon:
                    self.long_options.append(f"{spelling}=")
                else:
                    self.long_options.append(spelling)


def _with_dashes(option: str) -> str:
    return f"-{option}" if len(option) == 1 else f"--{option}"


def parse_number(name: str, text: str, pattern: str = "-?[0-9]{1,18}") -> int:
    """Parse an argument of the command `name` as an integer, which must match `pattern`."""
    if not re.fullmatch(pattern, text):
        raise UnsupportedError(f"{text!r} as a number for `{name}`")
    return int(text)


def open_input(context: Context, name: str, files: Sequence[str]) -> Reader:
    """Open the input of the command `name`: its one file, or else stdin."""
    if len(files) > 1 or "-" in files:
        raise UnsupportedError(f"`{name}` with the files {' '.join(files)}", "Name one file.")
    if not files:
        if context.stdin.is_terminal:
            context.hint(hints.READS_INPUT)
        return context.stdin
    try:
        return Reader(Pipe(context.tree().read(files[0]), is_closed=True))
    except FileError as error:
        # The hint is about files that only a kubeadm node has.
        if not context.scheduler.node:
            context.hint(hints.missing_file_hint(files[0]))
        exit_code = 2 if name in ("grep", "sort") else 1  # as the real programs do
        raise UsageError(f"{files[0]}: {error}", exit_code) from None
