"""Split a learner's text into commands, tolerating the habits of shells and word processors.

    $ export ETCDCTL_API=3
    $ etcdctl defrag && etcdctl alarm disarm   # two commands, both with that variable

Prompts, comments, code fences, typographic quotes and dashes are cleaned up. Whatever only matters
in a real shell is dropped: `&`, redirections of the output, `sudo`, `sleep` and `set -e`.

Left out: expansion of variables, and command substitution.
"""

import re
import shlex
from collections.abc import Iterator
from dataclasses import dataclass

from learnetcd.errors import UserError

TYPOGRAPHY = str.maketrans(
    dict.fromkeys("\u2018\u2019", "'")  # curly quotes
    | dict.fromkeys("\u201c\u201d\u201e", '"')
    | dict.fromkeys("\u00a0\u202f", " ")  # no-break spaces
    | dict.fromkeys("\u200b\ufeff", "")  # zero-width spaces
    | {"\u2011": "-"}  # a no-break hyphen
)
LONG_DASH = re.compile(r"(?<!\S)-?[\u2013\u2014]-?(\w[\w-]*)")
"""A flag whose hyphens have been turned into a dash."""
PROMPT = re.compile(r"^\s*(?:\(\S+\) )?(?:\S+@\S+?)?[$%>](?:\s+|$)")
"""`$ `, `% `, `> ` or `(.venv) ann@laptop:~$ `."""
TOKEN = re.compile(
    r"""(?P<comment>\#.*)
      | (?P<redirection>[12&]?>>?\s*(?:&[12]|[^\s;&]+))
      | (?P<separator>&&?|;)
      | (?P<continuation>\\\s*(?:\s\#.*)?$)
      | (?:                         # a word, which consists of:
            '[^']*'                 #   text in single quotes
          | "(?:\\.|[^"\\])*"       #   text in double quotes
          | \\\S                    #   an escaped character
          | \\\s(?=\s*[^\s\#])      #   an escaped space, unless it ends the line's command
          | [^\s;&\\]               #   an ordinary character
          | &(?=\w+=)               #   the & between the parameters of a URL
        )+
    """,
    re.VERBOSE,
)
ASSIGNMENT = re.compile(r"[A-Za-z_]\w*=.*")
WRAPPERS = ("sudo", "env", "nohup")
"""Programs that only run the rest of the command."""
IGNORED = re.compile(r"sleep \S+|set [-+].*")
"""The check waits for the servers by itself, and always stops at the first failure."""


@dataclass(frozen=True, slots=True)
class ShellCommand:
    """One command, with the variables that are set for it."""

    args: list[str]
    variables: dict[str, str]


def parse(text: str) -> Iterator[ShellCommand]:
    """Yield the commands in a text; raise `UserError` if a line cannot be parsed."""
    exported: dict[str, str] = {}
    for args in _split(text):
        assigned: dict[str, str] = {}
        while args and (args[0] in (*WRAPPERS, "export") or ASSIGNMENT.fullmatch(args[0])):
            name, equals, value = args.pop(0).partition("=")
            if equals:
                assigned[name] = value
        if not args:
            exported |= assigned
        elif args[0] == "unset":
            exported = {name: value for name, value in exported.items() if name not in args}
        elif not IGNORED.fullmatch(" ".join(args)):
            yield ShellCommand([args[0].removeprefix("./"), *args[1:]], exported | assigned)


def _split(text: str) -> Iterator[list[str]]:
    """Yield the words of each command."""
    args: list[str] = []
    for line in text.translate(TYPOGRAPHY).splitlines():
        if line.lstrip().startswith("```"):
            continue
        is_continued = False
        cleaned = LONG_DASH.sub(_restore_hyphens, PROMPT.sub("", line))
        for token in TOKEN.finditer(cleaned):
            if token.lastgroup is None:  # a word
                args.append(_unquote(token[0], line))
            elif token.lastgroup == "separator":
                yield args
                args = []
            is_continued = token.lastgroup == "continuation"
        if not is_continued:
            yield args
            args = []
    yield args


def _restore_hyphens(flag: re.Match[str]) -> str:
    return f"-{flag[1]}" if len(flag[1]) == 1 else f"--{flag[1]}"


def _unquote(word: str, line: str) -> str:
    if "$(" in word or "`" in word:
        raise UserError(
            f"Cannot run {line.strip()!r}: there is no shell to substitute a command's output. Run "
            "that command on its own line, and type in the value that the feedback shows."
        )
    try:
        unquoted = "".join(shlex.split(word))
    except ValueError as error:
        raise UserError(f"Cannot parse {line!r}: {error}.") from None
    return re.sub(r"\$\{(\w+)\}", r"$\1", unquoted)  # ${m3} becomes $m3
