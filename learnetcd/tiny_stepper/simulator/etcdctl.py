"""etcdctl's v2 commands for keys, without a connection.

    >>> run(["set", "/a", "1", "--ttl", "5"], responses=[]).request.body
    'ttl=5&value=1'

A command runs from its start with the responses that it has had so far, until it needs another.
This loads a part of the full edition, so import it only when a command has been typed.
"""

from collections.abc import Sequence
from typing import NamedTuple, cast

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.exchange import Request, Response
from learnetcd.etcd.etcdctl.failures import CommandEnded
from learnetcd.etcd.etcdctl.flags import (
    Flag,
    FlagKind,
    UsageError,
    Value,
    matches_flag,
    move_flags_first,
    parse,
)
from learnetcd.etcd.etcdctl.host import CURRENT_HOST
from learnetcd.etcd.etcdctl.host.real import RealHost
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS, settings
from learnetcd.etcd.etcdctl.verbs import HINTS, Verb, find
from learnetcd.tiny_stepper.simulator.client import RawResponse
from learnetcd.util.shell.pasted import end_of_flags

VERBS = (
    "set", "mk", "update", "get", "ls", "watch", "mkdir", "setdir", "updatedir", "rm", "rmdir",
)  # fmt: skip
FORMATS = ("simple", "extended", "json")


class Progress(NamedTuple):
    """How far a command has come."""

    output: str
    request: Request | None = None
    """What it sends next, unless it has ended."""
    has_failed: bool = False


def run(words: Sequence[str], responses: Sequence[RawResponse]) -> Progress:
    """Run a command, whose first word is one of `VERBS`."""
    verb, flags, arguments = parse_words(words)
    terminal = _Terminal(responses)
    options = settings({"output": flags.get("output", "simple")}, {})
    token = CURRENT_HOST.set(terminal)
    try:
        verb.load_handler()(Call(options, flags, arguments, cast(EndpointClient, terminal), flags))
    except _WaitingError as waiting:
        return Progress(terminal.output, waiting.request)
    except CommandEnded as error:
        return Progress(terminal.output + error.text, has_failed=True)
    finally:
        CURRENT_HOST.reset(token)
    return Progress(terminal.output)


def parse_words(words: Sequence[str]) -> tuple[Verb, dict[str, Value], list[str]]:
    """Return the verb, the flags and the arguments, or raise `UserError`.

    Differs: etcdctl takes a global flag only before the verb, and ignores further words. After a
    switch and a key, as in `mk --in-order /jobs mail --ttl 5`, it takes `--ttl` for the value.
    """
    name, *rest = words
    verb = find(name)
    assert verb
    accepted = (*GLOBAL_FLAGS, *verb.flags)
    for word in rest:
        if word.startswith("--") and (hint := HINTS.get((name, word.removeprefix("--")))):
            raise UserError(hint)
    try:
        flags, arguments = parse(accepted, move_flags_first(accepted, _with_values(accepted, rest)))
    except UsageError as error:
        raise UserError(f"Error: {error}") from None
    if extra := " ".join(arguments[len(verb.arguments.split()) :]):
        raise UserError(f"`{name}` has no use for {extra!r}. Expected: {name} {verb.arguments}")
    if (output := flags.get("output", "simple")) not in FORMATS:
        raise UserError(f"Expected -o simple, extended or json, but got {output!r}.")
    return verb, flags, arguments


def _with_values(flags: Sequence[Flag], words: list[str]) -> list[str]:
    """Spell each switch as `--dir=true`, so that the next word is not taken for its value."""
    switches = {name for flag in flags if flag.kind is FlagKind.SWITCH for name in flag.names}
    end = end_of_flags(words)
    spelled = (
        f"{word}=true" if matches_flag(word, switches) and "=" not in word else word
        for word in words[:end]
    )
    return [*spelled, *words[end:]]


class _WaitingError(Exception):
    def __init__(self, request: Request) -> None:
        self.request = request


class _Terminal(RealHost):
    """It keeps a command's output, and stands in for its client."""

    def __init__(self, responses: Sequence[RawResponse]) -> None:
        self.output = ""
        self._responses = iter(responses)

    def read_all(self) -> bytes:
        raise UserError("Expected a key and a value, as in: set x 1")

    def write_line(self, text: str) -> None:
        self.output += f"{text}\n"

    def send_request(self, request: Request) -> Response:
        if response := next(self._responses, None):
            return Response(*response, endpoint=settings({}, {}).endpoints[0])
        raise _WaitingError(request)
