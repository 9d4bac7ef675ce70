r"""What the user types after `$`. `shell` and etcdctl read it, and `tiny_grpc` translates that.

    >>> parse_command("get x --rev=2").revision
    2

A transaction's three parts follow on further lines, each up to an empty one, as on stdin:

    >>> parse_command('txn\nmod("x") = "2"\n\nput x 3\n\nget x').success
    [Put(key='x', value='3', lease=0)]

This loads a part of the full edition, so import it only when a command has been typed.
"""

from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from textwrap import shorten
from typing import Any, NamedTuple

from learnetcd.errors import UserError, did_you_mean
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import CommandEnded
from learnetcd.etcd.etcdctl.flags import UsageError, move_flags_first
from learnetcd.etcd.etcdctl.flags import parse as parse_v2
from learnetcd.etcd.etcdctl.host import CURRENT_HOST, host
from learnetcd.etcd.etcdctl.host.real import RealHost
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS
from learnetcd.etcd.etcdctl.v3.commands import keys, txn, watch_command
from learnetcd.etcd.etcdctl.v3.flags import parse
from learnetcd.etcd.etcdctl.v3.lookup import split_verb
from learnetcd.etcd.etcdctl.v3.numbers import InvalidNumberError, parse_int64, parse_lease_id
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from learnetcd.etcd.etcdctl.v3.settings import fill_flags_from_environment, settings
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import kv, lease
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.tiny.v3 import api
from learnetcd.tiny_grpc.translation import to_request
from learnetcd.tiny_stepper.drawing.frames.v3_labels import lease_name
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.prompt.membership import ARGUMENTS, parse_member_command
from learnetcd.tiny_stepper.runs.prompt.shell import Shell, not_at_this_prompt
from learnetcd.tiny_stepper.runs.prompt.tree import REFUSALS, parse_key_command, verb_first
from learnetcd.tiny_stepper.simulator import etcdctl
from learnetcd.util.shell.pasted import Unwrapped
from learnetcd.util.shell.syntax import ShellError
from learnetcd.util.text import join_with_and

VERBS = (
    "put", "get", "del", "txn", "watch", "compaction",
    "lease grant", "lease keep-alive", "lease revoke", "lease timetolive",
)  # fmt: skip
EXPECTED = (
    "Expected put, get, del, txn, watch, compact, or lease grant, keep-alive, timetolive or "
    "revoke, or one of v2's commands, such as set, mkdir or ls"
)
HELP = (
    "Examples: put x 1, get x --rev=2, get pods/ --prefix, del x, txn, watch x,\n"
    "compact 3, lease grant 5, put y 1 --lease=ID, lease keep-alive ID.\n"
    "In v2: set /a/x 1 --ttl 5, mk --in-order /jobs mail, ls -r, rm -r /a"
)
TXN_PARTS = ("compares", "success requests", "failure requests")
OPTIONS = ("keys-only", "count-only", "keys")
"""The flags that select a part of a response. The tiny store always returns all of it."""
OUTPUT_FLAGS = ("write-out", "hex", "print-value-only", "decode", "prev-kv", "debug", "explain")
MAX_QUOTED_LENGTH = 100
NO_ACCOUNTS = "The tiny edition has no users, roles or authentication. `learnetcd cluster` does."
PUT_SYNTAX = "Real etcdctl needs a space between the key and the value: put x 1"
RENEWS_ONCE = "Here, keep-alive renews only once."


class Parsed(NamedTuple):
    """One etcdctl command."""

    request: Any
    """A v3 request, or the `Command` of a v2 request."""
    options: dict[str, str]


@dataclass
class Input:
    """All that has been typed or pasted."""

    commands: list[Parsed] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    """Which parts have no effect."""
    open_txn: list[str] | None = None
    """The lines so far of a final `txn`, if it lacks a part."""

    @property
    def is_v2(self) -> bool:
        """Whether it has v2's commands, such as `mkdir`."""
        return isinstance(self.commands[0].request, Command)


class _OtherApiError(Exception):
    """A command is not one of the API that is being tried."""


def parse_input(text: str, *, prefers_v2: bool = False) -> Input:
    """Parse any number of commands, or raise `UserError` if one of them cannot run.

    Both APIs have `get` and `watch`. The preference decides if no flag or other command does.
    """
    for is_v2 in prefers_v2, not prefers_v2:
        with suppress(_OtherApiError):
            return _parse_as(text, is_v2=is_v2)
    raise UserError("Expected commands of one API, but got both v2's and v3's.")


def _parse_as(text: str, *, is_v2: bool) -> Input:
    shell = Shell(text)
    result = Input(notes=shell.notes)
    try:
        with _as_user_errors():
            for command in shell.commands():
                name, rest = _split_verb(command.words)
                if _needs_v2(command, name, rest) not in (None, is_v2):
                    raise _OtherApiError
                if is_v2:
                    result.commands.append(Parsed(_parse_v2(name, rest, command, shell), {}))
                    continue
                call = _parse_call(name, rest, command, shell)
                lines = _txn_lines(shell) if name == "txn" else []
                options = {flag: "true" for flag in OPTIONS if call.flags.get(flag)}
                result.commands.append(Parsed(_request(name, call, lines), options))
                if name == "txn" and lines.count("") < len(TXN_PARTS):
                    result.open_txn = lines
    except UserError as error:
        if text.startswith(shell.line):
            raise
        line = shorten(shell.line, MAX_QUOTED_LENGTH, placeholder=" …")
        raise UserError(f"{error}\nNothing was sent, because of: {line}") from None
    if not result.commands:
        raise UserError("There is no command to send. A variable lasts only for its own input.")
    return result


def parse_one(text: str, *, prefers_v2: bool = False) -> Parsed:
    """Parse one command, for a caller that cannot show notes."""
    result = parse_input(text, prefers_v2=prefers_v2)
    if PUT_SYNTAX in result.notes:
        raise UserError(PUT_SYNTAX)
    if len(result.commands) > 1 or set(result.notes) - {RENEWS_ONCE}:
        raise UserError("Expected one command, with no output and no flag such as --endpoints.")
    return result.commands[0]


def parse_command(text: str, leases: Collection[int] = ()) -> Any:  # noqa: ANN401 (a request or a watch)
    """The request of one command. The start of an ID is enough for one of `leases`."""
    return with_whole_ids(parse_one(text).request, leases)


class _WithoutInput(RealHost):
    """`put x` would otherwise wait for its value on the TUI's stdin."""

    def read_all(self) -> bytes:
        raise UserError("Expected a key and a value, as in: put x 1")


@contextmanager
def _as_user_errors() -> Iterator[None]:
    token = CURRENT_HOST.set(_WithoutInput())
    try:
        yield
    except CommandEnded as error:
        raise UserError(error.text.strip().partition("\n")[0]) from None
    except (ShellError, UsageError, InvalidNumberError, RpcError, api.RequestError) as error:
        raise UserError(f"Error: {error}") from None
    finally:
        CURRENT_HOST.reset(token)


def _without_program(words: list[str]) -> list[str]:
    for program in ("learnetcd", "etcdctl", "ctl"):
        if words[:1] == [program]:
            words = words[1:]
    return words


def _needs_v2(command: Unwrapped, name: str, rest: list[str]) -> bool | None:
    """Whether a command is only v2's or only v3's. None if it fits both equally well."""
    words = verb_first(_without_program(command.words))
    if not (name in ARGUMENTS or (words and words[0] in (*etcdctl.VERBS, *REFUSALS))):
        return False
    if version := command.variables.get("ETCDCTL_API"):
        return version == "2"
    if name in ARGUMENTS or words[0] not in VERBS:
        return True
    fits_v2 = fits_v3 = False
    with suppress(UserError):
        fits_v2 = bool(etcdctl.parse_words(words))
    if verb := ETCDCTL.find(name):
        with suppress(UsageError):
            fits_v3 = bool(parse((*ETCDCTL.flags, *verb.flags), rest))
    return None if fits_v2 == fits_v3 else fits_v2


def _parse_v2(name: str, rest: list[str], command: Unwrapped, shell: Shell) -> Command:
    if name in ARGUMENTS:
        flags, arguments = parse_v2(GLOBAL_FLAGS, move_flags_first(GLOBAL_FLAGS, rest))
        parsed = parse_member_command(name, arguments)
        assert parsed
    else:
        words = verb_first(_without_program(command.words))
        parsed = parse_key_command(words)
        _, flags, arguments = etcdctl.parse_words(words)
    if "username" in flags:
        raise UserError(NO_ACCOUNTS)
    ignored = {flag.name for flag in GLOBAL_FLAGS} - {"output"}
    values = [str(value) for flag, value in flags.items() if flag not in ignored]
    shell.check_set([*arguments, *values])
    shell.notes += _notes("", [flag for flag in flags if flag in ignored], command.container_tool)
    return parsed


def _split_verb(words: list[str]) -> tuple[str, list[str]]:
    words = _without_program(words)
    if words[:1] in (["help"], ["?"], ["-h"]) or "--help" in words:
        raise UserError(HELP)
    return split_verb(ETCDCTL, words)


def _parse_call(name: str, rest: list[str], command: Unwrapped, shell: Shell) -> Call:
    verb = ETCDCTL.find(name)
    if name.partition(" ")[0] in ("user", "role", "auth"):
        raise UserError(NO_ACCOUNTS)
    if verb and name not in VERBS:
        from learnetcd.stepping.prompt.cluster import etcdctl_lines  # lazy: it loads the simulator

        if reason := etcdctl_lines.reason_for_real_machine([*name.split(), *rest]):
            raise UserError(f"{reason}. {etcdctl_lines.REAL_MACHINE}")
        raise not_at_this_prompt(f"`{name}`")
    if verb is None:
        hint = did_you_mean(name, [*VERBS, *etcdctl.VERBS])
        raise UserError(f"{EXPECTED}, but got {name or shell.line.strip()!r}. {hint}".strip())
    if (version := command.variables.get("ETCDCTL_API") or "3") != "3":
        raise UserError(f"Here, `{name}` has only the v3 API, but ETCDCTL_API is {version}.")
    flags, arguments = parse((*ETCDCTL.flags, *verb.flags), rest)
    flags = fill_flags_from_environment(flags, command.variables, ETCDCTL.flags)
    if verb.argument_count not in (None, len(arguments)):
        raise UserError(f"Expected: {name} {verb.arguments}")
    if name == "watch" and (flags.get("interactive") or "--" in rest):
        raise UserError(
            "A watch takes neither -i nor a command here. Type `watch KEY` for each key."
        )
    if name in ("get", "del", "watch") and not arguments:
        raise UserError(f"Expected a key, as in `{name} x` or `{name} pods/ --prefix`.")
    if name == "put" and len(arguments) == 1 and "ignore-value" not in flags:
        arguments = arguments[0].split("=", 1)  # Differs: as the captions write it
        shell.notes.append(PUT_SYNTAX)
    _check_count(name, arguments)
    if "snapshot" in flags:
        raise not_at_this_prompt("--snapshot")
    if "user" in flags or "password" in flags:
        raise UserError(NO_ACCOUNTS)
    shell.check_set(arguments)
    shell.notes += _notes(name, flags, command.container_tool)
    defaults = settings({})
    return Call(defaults, flags, arguments, host().connect(defaults), flags, ETCDCTL.name)


def _check_count(name: str, arguments: Sequence[str]) -> None:
    """Differs: etcdctl ignores further words, so `put x a b` stores only `a`."""
    if len(arguments) > 2:
        extra = " ".join(arguments[2:])
        raise UserError(f"`{name}` has no use for {extra!r}. Put quotes around words with spaces.")


def _notes(name: str, flags: Collection[str], container_tool: str) -> Iterator[str]:
    connection = {flag.name for flag in (*ETCDCTL.flags, *GLOBAL_FLAGS)} - set(OUTPUT_FLAGS)
    reasons = {
        "the selected member gets each request": connection,
        "the picture shows the result": OUTPUT_FLAGS,
    }
    for reason, names in reasons.items():
        if ignored := [f"--{flag}" for flag in flags if flag in names]:
            yield f"Ignored {join_with_and(ignored)}: {reason}."
    if container_tool:
        yield f"Ignored `{container_tool} exec`: there are no containers here."
    if name == "lease keep-alive" and "once" not in flags:
        yield RENEWS_ONCE


def _txn_lines(shell: Shell) -> list[str]:
    lines: list[str] = []
    while lines.count("") < len(TXN_PARTS) and (line := next(shell.lines, None)) is not None:
        lines.append(line.strip())
    return lines


def _request(name: str, call: Call, lines: Sequence[str]) -> Any:  # noqa: ANN401
    if name == "lease timetolive":  # gRPC's layer answers it without a translation
        return api.TimeLeft(parse_lease_id(call.arguments[0]))
    return to_request(api, _message(name, call, lines))


def _message(name: str, call: Call, lines: Sequence[str]) -> Message:
    match name:
        case "put":
            return keys.put_request(call)
        case "get":
            return keys.get_request(call)
        case "del":
            return keys.delete_request(call)
        case "txn":
            return _transaction(call, lines)
        case "watch":
            return watch_command.create_request(call, call.arguments)
        case "compaction":
            return kv.CompactionRequest(parse_int64(call.arguments[0]))
        case "lease grant":
            return lease.LeaseGrantRequest(parse_int64(call.arguments[0]))
        case "lease keep-alive":
            return lease.LeaseKeepAliveRequest(parse_lease_id(call.arguments[0]))
    return lease.LeaseRevokeRequest(parse_lease_id(call.arguments[0]))


def _transaction(call: Call, lines: Sequence[str]) -> kv.TxnRequest:
    if call.arguments:
        raise UserError("Expected just txn, which then asks for its three parts.")
    rest = iter(lines)
    compares, success, failure = (list(iter(lambda: next(rest, ""), "")) for _ in TXN_PARTS)
    return kv.TxnRequest(
        tuple(map(_condition, compares)),
        tuple(_operation(call, line) for line in success),
        tuple(_operation(call, line) for line in failure),
    )


def _operation(call: Call, line: str) -> kv.RequestOp:
    """No shell reads these lines, so etcdctl would take a comment for the end of a range."""
    operation = txn.parse_operation(call, line)
    words = list(txn.WORD.finditer(line))
    if any(word[0].startswith("#") for word in words):
        raise UserError(f"A transaction's lines take no comments, but got {line}")
    name, *rest = map(txn.unquote_word, words)
    verb = ETCDCTL.find(name)
    assert verb
    _check_count(name, parse(verb.flags, rest)[1])
    return operation


def _condition(line: str) -> kv.Compare:
    if not txn.CONDITION.fullmatch(line):
        raise UserError(f'Expected a condition with quotes, such as mod("x") = "2", but got {line}')
    return txn.parse_condition(line)


def with_whole_ids(request: Any, leases: Collection[int]) -> Any:  # noqa: ANN401
    """The picture shows only the start of a lease's ID."""

    def whole(id_: int) -> int:
        found = [known for known in leases if lease_name(known) == f"lease {id_:04x}"]
        return found[0] if id_ and len(found) == 1 else id_

    match request:
        case api.Put():
            return replace(request, lease=whole(request.lease))
        case api.Renew() | api.Revoke() | api.TimeLeft():
            return replace(request, id=whole(request.id))
        case api.Compare(target="lease", operand=int(id_)):
            return replace(request, operand=whole(id_))
        case api.Txn():
            parts = request.compares, request.success, request.failure
            return api.Txn(*([with_whole_ids(item, leases) for item in part] for part in parts))
    return request
