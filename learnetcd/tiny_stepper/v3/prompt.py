r"""What the user types after `$`. etcdctl's own parser reads it, and `tiny_grpc` translates that.

    >>> parse_command("get x --rev=2").revision
    2

A transaction's three parts follow on further lines, each up to an empty one, as on stdin:

    >>> parse_command('txn\nmod("x") = "2"\n\nput x 3\n\nget x').success
    [Put(key='x', value='3', lease=0)]

This loads a part of the full edition, so import it only when a command has been typed.
"""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import CommandEnded
from learnetcd.etcd.etcdctl.flags import UsageError
from learnetcd.etcd.etcdctl.host import CURRENT_HOST, host
from learnetcd.etcd.etcdctl.host.real import RealHost
from learnetcd.etcd.etcdctl.v3.commands import keys, txn, watch_command
from learnetcd.etcd.etcdctl.v3.flags import parse
from learnetcd.etcd.etcdctl.v3.lookup import split_verb
from learnetcd.etcd.etcdctl.v3.numbers import InvalidNumberError, parse_int64, parse_lease_id
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from learnetcd.etcd.etcdctl.v3.settings import settings
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import kv, lease
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.tiny.v3 import api
from learnetcd.tiny_grpc.translation import to_request
from learnetcd.tiny_stepper.frames.v3_labels import lease_name

VERBS = (
    "put", "get", "del", "txn", "watch", "compaction",
    "lease grant", "lease keep-alive", "lease revoke",
)  # fmt: skip
EXPECTED = "Expected put, get, del, txn, watch, compact, or lease grant, keep-alive or revoke"
HELP = (
    "Examples: put x 1, get x --rev=2, get pods/ --prefix, del x, txn, watch x,\n"
    "compact 3, lease grant 5, put y 1 --lease=ID, lease keep-alive ID"
)
TXN_PARTS = ("compares", "success requests", "failure requests")


def parse_command(text: str, leases: Collection[int] = ()) -> Any:  # noqa: ANN401 (a request or a watch)
    """Parse a command, or raise `UserError`. The start of an ID is enough for one of `leases`."""
    line, *lines = text.split("\n")
    with _as_user_errors():
        name, call = _parse_call(line)
        request = to_request(api, _message(name, call, lines))
        return _with_whole_ids(request, leases)


def is_txn(line: str) -> bool:
    """Whether a valid command needs further lines."""
    return isinstance(parse_command(line), api.Txn)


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
    except (UsageError, InvalidNumberError, RpcError, api.RequestError) as error:
        raise UserError(f"Error: {error}") from None
    finally:
        CURRENT_HOST.reset(token)


def _parse_call(line: str) -> tuple[str, Call]:
    try:
        words = shlex.split(line)
    except ValueError as error:
        raise UserError(f"{error} in {line!r}.") from None
    words = words[1:] if words[:1] == ["etcdctl"] else words
    if words[:1] in (["help"], ["?"], ["-h"]) or "--help" in words:
        raise UserError(HELP)
    name, rest = split_verb(ETCDCTL, words)
    verb = ETCDCTL.find(name)
    if verb and name not in VERBS:
        raise UserError(f"Only the full edition, which * opens, has `{name}`. {EXPECTED}.")
    if verb is None:
        raise UserError(f"{EXPECTED}, but got {name or line.strip()!r}.")
    flags, arguments = parse(verb.flags, rest)
    if verb.argument_count not in (None, len(arguments)):
        raise UserError(f"Expected: {name} {verb.arguments}")
    if name in ("get", "del", "watch") and not arguments:
        raise UserError(f"Expected a key, as in `{name} x` or `{name} pods/ --prefix`.")
    if "snapshot" in flags:
        raise UserError("Only the full edition, which * opens, has --snapshot.")
    defaults = settings({})
    return name, Call(defaults, flags, arguments, host().connect(defaults), flags, ETCDCTL.name)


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
    rest = iter(line.strip() for line in lines)
    compares, success, failure = (list(iter(lambda: next(rest, ""), "")) for _ in TXN_PARTS)
    return kv.TxnRequest(
        tuple(map(_condition, compares)),
        tuple(txn.parse_operation(call, line) for line in success),
        tuple(txn.parse_operation(call, line) for line in failure),
    )


def _condition(line: str) -> kv.Compare:
    if not txn.CONDITION.fullmatch(line):
        raise UserError(f'Expected a condition with quotes, such as mod("x") = "2", but got {line}')
    return txn.parse_condition(line)


def _with_whole_ids(request: Any, leases: Collection[int]) -> Any:  # noqa: ANN401
    """The picture shows only the start of a lease's ID."""

    def whole(id_: int) -> int:
        found = [known for known in leases if lease_name(known) == f"lease {id_:04x}"]
        return found[0] if id_ and len(found) == 1 else id_

    match request:
        case api.Put():
            return replace(request, lease=whole(request.lease))
        case api.Renew() | api.Revoke():
            return replace(request, id=whole(request.id))
        case api.Compare(target="lease", operand=int(id_)):
            return replace(request, operand=whole(id_))
        case api.Txn():
            parts = request.compares, request.success, request.failure
            return api.Txn(*([_with_whole_ids(item, leases) for item in part] for part in parts))
    return request
