"""Flags, parsed the way etcdctl parses them.

    set --ttl 5 /k v      set -ttl=5 /k v      set /k v --ttl 5      all equivalent
    get /k --quorum       a verb's flag may follow its arguments
    get /k -o json        any other flag in that position is left among the arguments
    set -- -k -v          nothing after `--` is a flag
    ls -r --recursive     using two names for one flag is an error, even with the same value

Two rules explain this behavior. Go's `flag` package stops parsing at the first word that is not a
flag. To allow flags after the arguments, etcdctl first moves each of the verb's flags to the front,
together with the word after it and any `--`. Because this step does not check whether the flag
takes a value, both `ls --sort /a /b` and `ls /b --sort /a` list `/a`.

Source: Go's flag package; urfave/cli 1.22, command.go.
"""

import json
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import Enum

from learnetcd.etcd.duration import parse_duration

DECLARED_NAMES: set[str] = set()
"""The name of every `Flag` that has been created, so that `Call` can detect a misspelled one.

There is one set for all verbs, because their shared code reads flags that only some of them have.
"""


class FlagKind(Enum):
    """The type of a flag's value."""

    SWITCH = "switch"
    TEXT = "text"
    NUMBER = "number"
    DURATION = "duration"


@dataclass(frozen=True, slots=True)
class Flag:
    """One flag of a verb or of the program."""

    names: tuple[str, ...]
    """All its names; the code uses the first one."""
    kind: FlagKind
    usage: str
    """Its text in the help; a word in backquotes names its value."""
    default: str = ""
    """Its default, as the help shows it."""

    def __post_init__(self) -> None:
        DECLARED_NAMES.add(self.name)

    @property
    def name(self) -> str:
        """The name that the code uses."""
        return self.names[0]


def switch(names: str, usage: str, default: str = "") -> Flag:
    """Return a flag without a value: `switch("recursive, r", ...)`."""
    return Flag(tuple(names.split(", ")), FlagKind.SWITCH, usage, default)


def text(names: str, usage: str, default: str = "") -> Flag:
    """Return a flag with a string value."""
    return Flag(tuple(names.split(", ")), FlagKind.TEXT, usage, default)


def integer(name: str, usage: str, default: str = "") -> Flag:
    """Return a flag with an integer value."""
    return Flag((name,), FlagKind.NUMBER, usage, default)


def duration(name: str, usage: str, default: str) -> Flag:
    """Return a flag with a value such as `5s`."""
    return Flag((name,), FlagKind.DURATION, usage, default)


Value = bool | str | int | float
"""A flag's parsed value. A duration is a number of seconds."""


class UsageError(Exception):
    """A flag is unknown, incomplete or invalid."""


def with_dashes(name: str) -> str:
    """Return a flag's name as it is typed: `-q` or `--quorum`."""
    return f"-{name}" if len(name) == 1 else f"--{name}"


def parse(flags: Sequence[Flag], args: Sequence[str]) -> tuple[dict[str, Value], list[str]]:
    """Parse flags up to the first other word; return the flags and the remaining words."""
    by_name = {name: flag for flag in flags for name in flag.names}
    values: dict[str, Value] = {}
    used: set[str] = set()
    rest = list(args)
    while rest and rest[0].startswith("-") and rest[0] != "-":
        arg = rest.pop(0)
        if arg == "--":
            break
        name, equals, raw_value = arg.removeprefix("-").removeprefix("-").partition("=")
        if not name or name.startswith("-"):
            raise UsageError(f"bad flag syntax: {arg}")
        if name not in by_name:
            raise UsageError(f"flag provided but not defined: -{name}")
        flag = by_name[name]
        if not equals and flag.kind is FlagKind.SWITCH:
            raw_value = "true"
        elif not equals:
            if not rest:
                raise UsageError(f"flag needs an argument: -{name}")
            raw_value = rest.pop(0)
        values[flag.name] = parse_value(flag, name, raw_value)
        used.add(name)
    for flag in flags:
        if used.issuperset(flag.names) and len(flag.names) > 1:
            both = " ".join(reversed(flag.names))
            raise UsageError(f"Cannot use two forms of the same flag: {both}")
    return values, rest


def move_flags_first(flags: Sequence[Flag], args: Iterable[str]) -> list[str]:
    """Put the flags of a verb, each with the word after it, before its arguments."""
    names = {name for flag in flags for name in flag.names}
    front: list[str] = []
    back: list[str] = []
    rest = list(args)
    may_be_value = False
    while rest:
        arg = rest.pop(0)
        is_flag = matches_flag(arg, names)
        if may_be_value and not is_flag:
            front.append(arg)
            may_be_value = False
        elif arg == "--":
            return [*front, "--", *back, *rest]
        elif is_flag:
            front.append(arg)
            may_be_value = "=" not in arg
        else:
            back.append(arg)
    return front + back


def matches_flag(arg: str, names: Iterable[str]) -> bool:
    """Whether a word is one of these flags: `--ttl`, `-ttl`, `--ttl=5`."""
    if not arg.startswith("-"):
        return False
    name, _, _ = arg.removeprefix("-").removeprefix("-").partition("=")
    return name in names


# --- values -------------------------------------------------------------------------------------

_YES = {"1", "t", "T", "TRUE", "true", "True"}
_NO = {"0", "f", "F", "FALSE", "false", "False"}
_NUMBER = re.compile(r"([+-]?)(?:0[xX]([\da-fA-F]+)|0[bB]([01]+)|0[oO]?([0-7]+)|(0|[1-9]\d*))")
"""A sign, then hexadecimal, binary, octal or decimal digits, each kind in its own group."""
_INT64_LIMIT = 2**63


def parse_value(flag: Flag, name: str, text: str) -> Value:
    """Parse a flag's value; raise `UsageError` if it is invalid."""
    value: Value | None
    match flag.kind:
        case FlagKind.TEXT:
            return text
        case FlagKind.SWITCH:
            value = parse_bool(text)
            if value is None:
                raise UsageError(f"invalid boolean value {go_quote(text)} for -{name}: parse error")
        case FlagKind.NUMBER:
            value = parse_int(text)
            if value is not None and not -_INT64_LIMIT <= value < _INT64_LIMIT:
                raise UsageError(
                    f"invalid value {go_quote(text)} for flag -{name}: value out of range"
                )
        case FlagKind.DURATION:
            value = parse_duration(text)
    if value is None:
        raise UsageError(f"invalid value {go_quote(text)} for flag -{name}: parse error")
    return value


def parse_bool(text: str) -> bool | None:
    """Parse a switch as Go does: true, T, 1, false ..."""
    if text in _YES:
        return True
    if text in _NO:
        return False
    return None


def parse_int(text: str) -> int | None:
    """Parse an integer as Go does: 10, 0x0a, 0b1010, 012."""
    if not (match := _NUMBER.fullmatch(text)):
        return None
    sign, hexadecimal, binary, octal, decimal = match.groups()
    if hexadecimal:
        return int(sign + hexadecimal, 16)
    if binary:
        return int(sign + binary, 2)
    if octal:
        return int(sign + octal, 8)
    return int(sign + decimal)


def go_quote(text: str) -> str:
    """Quote a string as Go does."""
    return json.dumps(text, ensure_ascii=False)
