"""Flags, parsed the way etcdctl parses them for the v3 API.

    get --limit 5 /k      get /k --limit=5       a flag may appear anywhere
    get /k -w json        get /k -wjson          a short name has one dash, a long one has two
    put -- -k -v                                 nothing after `--` is a flag

Source: spf13/pflag 1.0, flag.go.
"""

from collections.abc import Sequence

from learnetcd.etcd.duration import parse_duration
from learnetcd.etcd.etcdctl.flags import (
    Flag,
    FlagKind,
    UsageError,
    Value,
    go_quote,
    parse_bool,
    parse_int,
    with_dashes,
)
from learnetcd.etcd.etcdctl.v3.hints import flag_hint


def parse(flags: Sequence[Flag], args: Sequence[str]) -> tuple[dict[str, Value], list[str]]:
    """Parse flags, and return them with the remaining words."""
    by_name = {name: flag for flag in flags for name in flag.names}
    values: dict[str, Value] = {}
    others: list[str] = []
    rest = list(args)
    while rest:
        arg = rest.pop(0)
        if arg == "--":
            break
        if arg == "-" or not arg.startswith("-"):
            others.append(arg)
            continue
        spelling, has_value, text = split(arg)
        flag = by_name.get(spelling.lstrip("-"))
        if flag is None:
            raise UsageError(unknown_flag_message(spelling, arg))
        if not has_value and flag.kind is FlagKind.SWITCH:
            text = "true"
        elif not has_value:
            if not rest:
                raise UsageError(f"flag needs an argument: {spelling}")
            text = rest.pop(0)
        if flag.name == "endpoints" and flag.name in values:  # a list: each use extends it
            text = f"{values[flag.name]},{text}"
        values[flag.name] = parse_value(flag, text)
    return values, others + rest


def split(arg: str) -> tuple[str, bool, str]:
    """Split `--limit=5`, `-w=json` or `-wjson` into `(spelling, has_value, value)`."""
    short_flag, attached = arg[:2], arg[2:]
    if arg.startswith("--") or not attached or attached.startswith("="):
        name, equals, text = arg.partition("=")
        return name, bool(equals), text
    return short_flag, True, attached


def unknown_flag_message(spelling: str, arg: str) -> str:
    """Return the error message for an unknown flag."""
    if spelling.startswith("--"):
        return f"unknown flag: {spelling}{flag_hint(spelling)}"
    return f"unknown shorthand flag: '{spelling[1]}' in {arg}"


def parse_value(flag: Flag, text: str) -> Value:
    """Parse a flag's value; raise `UsageError` if it is invalid."""
    value: Value | None
    match flag.kind:
        case FlagKind.TEXT:
            return text
        case FlagKind.SWITCH:
            value = parse_bool(text)
            reason = f"strconv.ParseBool: parsing {go_quote(text)}: invalid syntax"
        case FlagKind.NUMBER:
            value = parse_int(text)
            reason = f"strconv.ParseInt: parsing {go_quote(text)}: invalid syntax"
        case FlagKind.DURATION:
            value = parse_duration(text)
            reason = f"time: invalid duration {go_quote(text)}"
    if value is None:
        names = ", ".join(with_dashes(name) for name in reversed(flag.names))
        raise UsageError(f"invalid argument {go_quote(text)} for {go_quote(names)} flag: {reason}")
    return value
