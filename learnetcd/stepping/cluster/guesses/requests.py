"""The rules for guesses about requests, which mostly come from etcdctl's words and flags."""

from __future__ import annotations

import re
import shlex
from dataclasses import replace

from learnetcd.stepping.cluster.guesses.call import UNKNOWN, Argument, Call, literal

STRING_COUNTS = {"put": 2, "get": 1, "delete": 1, "watch": 1, "compare_and_swap": 3}
"""How many keys and values each request takes."""
MEMBER_OPTIONS = ("endpoints", "endpoint", "member", "node", "server", "at", "via", "on", "to")
ETCDCTL_FLAGS = ("command_timeout", "prev_kv", "keys_only", "from_key", "limit", "write_out")
"""The options that only etcdctl has."""
OPTION_SYNONYMS = {
    "revision": ("rev", "start_revision", "start_rev", "from_revision", "from_rev", "since"),
    "serializable": ("local", "stale"),
    "command_timeout": ("timeout",),
    "write_out": ("w",),
    "ttl_s": ("ttl", "seconds"),
    "when": ("compare", "compares", "if_", "conditions"),
    "then": ("success",),
    "otherwise": ("failure", "else_", "orelse"),
}


def key_request(call: Call) -> list[Call]:
    """`put("x", 1)`, `put("x=1")`, `get("S2", "x")` and `get("x", consistency="s", rev=2)`."""
    call = _with_member(_with_flags_as_options(call))
    options = dict(_option(call, name, value) for name, value in call.options.items())
    arguments = call.arguments
    if call.name == "put" and len(arguments) == 1 and "value" not in options:
        text = arguments[0].value
        if isinstance(text, str):
            arguments = tuple(map(literal, re.split("[= ]", text, maxsplit=1)))
    if call.name == "watch":
        options.pop("wait", None)  # a watch never waits
    call = replace(call, arguments=tuple(map(_string, arguments)), options=options)
    if any(name in ETCDCTL_FLAGS for name in options):
        return _as_etcdctl(call)
    return [call]


def numeric_request(call: Call) -> list[Call]:
    """`compaction(rev=5)` and `lease_grant(ttl=5)`."""
    return [replace(call, options=_renamed_options(call))]


def transaction(call: Call) -> list[Call]:
    """`txn(compare=[...], success=[...])`, and the same lists without names."""
    if any(isinstance(argument.value, str) for argument in call.arguments):
        return []
    lists = dict(zip(("when", "then", "otherwise"), call.arguments, strict=False))
    return [replace(call, arguments=(), options=lists | _renamed_options(call))]


def subcommand(call: Call) -> list[Call]:
    """`member_list()` and `snapshot_save("backup.db")`."""
    words = ["etcdctl", *call.name.split("_"), *map(_shell_word, call.arguments)]
    if call.name == "snapshot_save" and not call.arguments:
        words.append("backup.db")
    if call.member:
        words.append(f"--endpoints={call.given[0].word}")
    elif call.name.startswith("endpoint"):
        words.append("--cluster")
    return [call.as_command(" ".join(words))]


def typed_line(call: Call) -> list[Call]:
    """`etcdctl("put", "x", "1")`, `member.etcdctl("get x")` and `act("isolate S1")`."""
    words = [argument.word for argument in call.arguments]
    if isolation := re.fullmatch(r"isolate (S\d)", " ".join(words)):
        return [call.on_cluster("isolate", literal(isolation[1]))]
    if call.options or (len(call.arguments) == 1 and not call.member):
        return [call]
    if not words or (call.member and call.name == "act"):
        return []
    if call.member:
        words.append(f"--endpoints={call.given[0].word}")
    return [replace(call.as_command(" ".join(words)), name=call.name)]


def _with_flags_as_options(call: Call) -> Call:
    """Read `get("x", "--rev=2")` as `get("x", rev=2)`."""
    count = STRING_COUNTS[call.name]
    arguments = list(call.arguments[:count])
    options = _renamed_options(call)
    for argument in call.arguments[count:]:
        if flag := re.fullmatch(r"--([\w-]+)(?:=(.+))?", argument.word):
            name, value = flag.groups("")
            option = literal(int(value) if value.isdecimal() else value or True)
            options[_option_name(name.replace("-", "_"))] = option
        elif call.name in ("get", "watch") and type(argument.value) is int:
            options["revision"] = argument
        else:
            arguments.append(argument)
    return replace(call, arguments=tuple(arguments), options=options)


def _with_member(call: Call) -> Call:
    """Send the request to the member that an option or an extra argument names."""
    for name in MEMBER_OPTIONS:
        if name in call.options:
            options = dict(call.options)
            member = options.pop(name)
            if isinstance(member.value, list) and member.value:
                member = literal(member.value[0])
            return replace(call, options=options).on_member(member)
    if len(call.arguments) > STRING_COUNTS[call.name]:
        for member in call.arguments:
            if re.fullmatch(r"S\d", str(member.value)):
                others = tuple(other for other in call.arguments if other is not member)
                return replace(call, arguments=others).on_member(member)
    return call


def _renamed_options(call: Call) -> dict[str, Argument]:
    return {_option_name(name): value for name, value in call.options.items()}


def _option_name(word: str) -> str:
    return next((name for name, words in OPTION_SYNONYMS.items() if word in words), word)


def _option(call: Call, name: str, option: Argument) -> tuple[str, Argument]:
    """Translate an option whose value changes with its name."""
    match name:
        case "consistency" if option.is_literal:
            return "serializable", literal(option.word.startswith(("s", "local")))
        case "consistency":
            return "serializable", Argument(f'{option.text}.startswith("s")')
        case "linearizable" | "quorum" if option.is_literal:
            return "serializable", literal(not option.value)
        case "linearizable" | "quorum":
            return "serializable", Argument(f"not {option.text}")
        case "ttl_s":
            return "lease", Argument(f"{call.cluster}.grant_lease({option.text})")
        case "key" | "value":
            return name, _string(option)
    return name, option


def _string(argument: Argument) -> Argument:
    if argument.value is UNKNOWN or isinstance(argument.value, str | None):
        return argument
    if isinstance(argument.value, bytes):
        return Argument(f"{argument.text}.decode()")
    if argument.is_literal:
        return literal(argument.word)
    return Argument(f"str({argument.text})")


def _as_etcdctl(call: Call) -> list[Call]:
    if call.name == "compare_and_swap" or {"wait", "lease"} & call.options.keys():
        return []
    verb = "del" if call.name == "delete" else call.name
    words = ["etcdctl", verb, *map(_shell_word, call.arguments)]
    if call.member:
        words.append(f"--endpoints={call.given[0].word}")
    words += [_flag(name, value) for name, value in call.options.items() if value.text != "False"]
    return [call.as_command(" ".join(words))]


def _flag(name: str, option: Argument) -> str:
    flag = "--" + name.replace("_", "-")
    match name:
        case "serializable":
            return "--consistency=s"
        case "revision":
            return f"--rev={option.word}"
        case "command_timeout" if not isinstance(option.value, str):
            return f"{flag}={option.word}s"
    return flag if option.value is True else f"{flag}={option.word}"


def _shell_word(argument: Argument) -> str:
    return shlex.quote(argument.word) if argument.is_literal else argument.word
