r"""What the user types after `$`: any number of commands, each checked, and each with its API.

    >>> [line.api for line in parse_input("set /a 1; lock db; get db --prefix").lines]
    [2, 3, 3]

A transaction's three parts follow on further lines, each up to an empty one, as on stdin.

This loads a part of the full edition, so import it only when a command has been typed.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from textwrap import shorten
from typing import NamedTuple

from learnetcd.errors import UserError, did_you_mean
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from learnetcd.etcd.etcdctl.v3.settings import variable_of
from learnetcd.tiny_stepper.runs.prompt import transactions
from learnetcd.tiny_stepper.simulator.etcdctl.invocation import (
    KEY_VERBS,
    NO_ACCOUNTS,
    RESTORE_VERBS,
    VERBS,
    Invocation,
    find_verb,
    parse_line,
)
from learnetcd.tiny_stepper.simulator.etcdctl.requests import describe
from learnetcd.tiny_stepper.simulator.etcdctl.shell import Shell, not_at_this_prompt
from learnetcd.tiny_stepper.simulator.etcdctl.verbs import first_request
from learnetcd.tiny_stepper.simulator.jobs import CommandLine
from learnetcd.tiny_stepper.simulator.loading.sources import IDS
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.util.shell.pasted import Unwrapped
from learnetcd.util.shell.syntax import ShellError
from learnetcd.util.text import join_with_and

EXPECTED = "Expected a command of etcdctl, such as put, get, lease, lock, set, ls or member"
HELP = (
    "In v3: put x 1, get x --rev=2, del x, txn, watch x, lease grant 5, lock db, elect boss ann.\n"
    "In v2: set /a/x 1 --ttl 5, mk --in-order /jobs mail, ls -r, exec-watch /a/x -- env.\n"
    "Also: member list, endpoint status, snapshot save NAME, snapshot restore NAME."
)
EXAMPLES = {
    (2, "member add"): "member add m4 http://m4:2380",
    (3, "member add"): "member add m4 --peer-urls=http://m4:2380",
    (2, "member update"): "member update S2 http://m2:2380",
    (3, "member update"): "member update S2 --peer-urls=http://m2:2380",
}
"""By API and verb, for the commands whose errors do not show how to give a URL."""
MAX_QUOTED_LENGTH = 100
PUT_SYNTAX = "Real etcdctl needs a space between the key and the value: put x 1"


@dataclass
class Input:
    """All that has been typed or pasted."""

    lines: list[CommandLine] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    """Which parts have no effect."""
    open_txn: list[str] | None = None
    """The lines so far of a final `txn`, if it lacks a part."""


class _Reading(NamedTuple):
    """A command as one API reads it."""

    line: CommandLine
    invocation: Invocation
    notes: list[str]


def parse_input(text: str, *, prefers_v2: bool = False, state: State | None = None) -> Input:
    """Parse any number of commands, or raise `UserError` if one of them cannot run.

    Both APIs have `get`, `watch` and `member`. If the flags fit both, the neighboring commands
    decide, or else the store in `state` that has the key, or else the preference.
    """
    shell = Shell(text)
    result = Input(notes=shell.notes)
    commands: list[dict[int, _Reading]] = []
    api = 2 if prefers_v2 else 3
    try:
        for command in shell.commands():
            words = _without_program(command.words)
            is_txn = find_verb(CommandLine(words, 3))[0] == "txn"
            parts = transactions.read_parts(shell.lines) if is_txn else []
            stdin = transactions.as_stdin(parts) if is_txn else ""
            commands.append(_readings(command, stdin, shell, api))
            if is_txn and parts.count("") < len(transactions.PARTS):
                result.open_txn = parts
    except (UserError, ShellError) as error:
        problem = str(error) if isinstance(error, UserError) else f"Error: {error}"
        if not text.startswith(shell.line):
            line = shorten(shell.line, MAX_QUOTED_LENGTH, placeholder=" …")
            problem += f"\nNothing was sent, because of: {line}"
        raise UserError(problem) from None
    if not commands:
        raise UserError("There is no command to send. A variable lasts only for its own input.")
    neighbor = next((min(readings) for readings in commands if len(readings) == 1), 0)
    for readings in commands:
        if len(readings) == 1:
            (neighbor,) = readings
        chosen = readings[neighbor or _api_with_key(readings[2].invocation, state) or api]
        result.lines.append(chosen.line)
        result.notes += chosen.notes
    return result


def parse_one(text: str, *, prefers_v2: bool = False, state: State | None = None) -> CommandLine:
    """Parse one command, for a caller that cannot show notes."""
    result = parse_input(text, prefers_v2=prefers_v2, state=state)
    if len(result.lines) > 1 or result.notes:
        raise UserError(" ".join(["Expected one command, all of which applies.", *result.notes]))
    return result.lines[0]


def _without_program(words: list[str]) -> tuple[str, ...]:
    for program in ("learnetcd", "etcdctl", "etcdutl", "ctl"):
        if words[:1] == [program]:
            words = words[1:]
    if words[:1] in (["help"], ["?"], ["-h"]) or "--help" in words:
        raise UserError(HELP)
    return tuple(words)


def _readings(command: Unwrapped, stdin: str, shell: Shell, preferred: int) -> dict[int, _Reading]:
    """The readings that fit, by API. If none does, raise the error of the likeliest."""
    words = _without_program(command.words)
    apis = [api for api in VERBS if find_verb(CommandLine(words, api))[0] in VERBS[api]]
    if not apis:
        raise _unknown_command(words, shell.line)
    if version := command.variables.get("ETCDCTL_API"):
        if version not in map(str, apis):
            name, _ = find_verb(CommandLine(words, apis[0]))
            have = join_with_and([f"v{api}" for api in apis])
            raise UserError(
                f"Here, `{name}` has only the {have} API, but ETCDCTL_API is {version}."
            )
        apis = [int(version)]
    readings, errors = {}, {}
    for api in apis:
        try:
            readings[api] = _read(CommandLine(words, api, stdin), command, shell)
        except UserError as error:
            errors[api] = error
    if not readings:
        api = preferred if preferred in errors else apis[0]
        if example := EXAMPLES.get((api, find_verb(CommandLine(words, api))[0])):
            raise UserError(f"{errors[api]}\nFor example: {example}")
        raise errors[api]
    return readings


def _unknown_command(words: tuple[str, ...], typed: str) -> UserError:
    name, rest = find_verb(CommandLine(words, 3))
    if name.partition(" ")[0] in ("user", "role", "auth"):
        return UserError(NO_ACCOUNTS)
    if ETCDCTL.find(name):
        from learnetcd.stepping.prompt.cluster import etcdctl_lines  # lazy: it loads the simulator

        if reason := etcdctl_lines.reason_for_real_machine([*name.split(), *rest]):
            return UserError(f"{reason}. {etcdctl_lines.REAL_MACHINE}")
        return not_at_this_prompt(f"`{name}`")
    hint = did_you_mean(name, [*VERBS[3], *VERBS[2]])
    return UserError(f"{EXPECTED}, but got {name or typed.strip()!r}. {hint}".strip())


def _read(line: CommandLine, command: Unwrapped, shell: Shell) -> _Reading:
    notes = []
    if line.api == 3:
        line = replace(line, words=(*_flags_from_variables(command), *line.words))
    invocation = parse_line(line)
    name, arguments = invocation.verb.name, invocation.arguments
    if name == "put" and len(arguments) == 1 and "=" in arguments[0]:
        position = line.words.index(arguments[0])  # Differs: as the captions write it
        pair = arguments[0].split("=", 1)
        line = replace(line, words=(*line.words[:position], *pair, *line.words[position + 1 :]))
        notes.append(PUT_SYNTAX)
    elif name in ("member remove", "member update"):  # a member's name stands for its ID
        machine = f"S{arguments[0].upper().removeprefix('S')}"
        line = replace(line, subject=machine if machine in IDS else "")
    invocation = parse_line(line)
    shell.check_set([*invocation.arguments, *map(str, invocation.flags.values())])
    _check_arguments(invocation, line)
    return _Reading(line, invocation, [*notes, *_notes(invocation, command.container_tool)])


def _flags_from_variables(command: Unwrapped) -> Iterator[str]:
    """A flag that is typed comes later, and so wins."""
    for flag in ETCDCTL.flags:
        if value := command.variables.get(variable_of(flag.name)):
            yield f"--{flag.name}={value}"


def _check_arguments(invocation: Invocation, line: CommandLine) -> None:
    name, arguments = invocation.verb.name, invocation.arguments
    if line.api == 3 and name in ("get", "del", "watch") and not arguments:
        raise UserError(f"Expected a key, as in `{name} x` or `{name} pods/ --prefix`.")
    if name in ("put", "get", "del"):
        transactions.check_count(name, arguments)
    if line.subject:
        invocation = invocation._replace(arguments=["1", *arguments[1:]])  # any valid ID
    if request := first_request(invocation, line.stdin):
        describe(request, invocation)  # it rejects what no member would take


def _notes(invocation: Invocation, container_tool: str) -> Iterator[str]:
    if ignored := [f"--{flag}" for flag in invocation.ignored]:
        reason = "the selected member gets each request"
        if invocation.verb.name in RESTORE_VERBS:
            reason = "all members are restored"
        yield f"Ignored {join_with_and(ignored)}: {reason}."
    if container_tool:
        yield f"Ignored `{container_tool} exec`: there are no containers here."


def _api_with_key(invocation: Invocation, state: State | None) -> int:
    """The API whose store alone has a command's key, or 0."""
    if not (state and state.keyspace and invocation.verb.name in KEY_VERBS):
        return 0
    key = invocation.arguments[0]
    is_in_v2 = key.strip("/") in (*state.store, *(state.directories or ()))
    if is_in_v2 == (key in state.keyspace.current):
        return 0
    return 2 if is_in_v2 else 3
