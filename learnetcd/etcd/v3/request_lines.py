"""Formatting a v3 request as a gRPC call, a curl command or an etcdctl command.

    PutRequest(b"msg", b"hello")

    /etcdserverpb.KV/Put                                                            its call
    curl -X POST http://127.0.0.1:2379/v3/kv/put -d '{"key":"bXNn","value":"aGVsbG8="}'
    ETCDCTL_API=3 etcdctl --endpoints http://127.0.0.1:2379 put msg hello

The gateway takes keys and values in base64. `etcdctl txn` reads its transaction from a pipe.

Source: etcd 3.4 etcdctl/ctlv3/command.

Left out: requests that etcdctl cannot express, such as a lease with a client-chosen ID or arguments
that are not text. A transaction, however, can contain arbitrary bytes.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator

from learnetcd.core.member.api_v3.v3_words import SIGNS
from learnetcd.core.mvcc.key_range import TO_THE_END, end_of_prefix
from learnetcd.core.mvcc.rules import TARGETS
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.core.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseLeasesRequest,
    LeaseRevokeRequest,
    LeaseTimeToLiveRequest,
)
from learnetcd.core.wire.rpcpb.watch import (
    WatchCreateRequest,
    WatchProgressRequest,
    WatchRequest,
)
from learnetcd.etcd.api import curl
from learnetcd.etcd.v3.message_json import to_json
from learnetcd.etcd.v3.services import METHODS, Method
from learnetcd.text import text_to_bytes


def call_of(message: Message) -> tuple[Method, Message] | None:
    """Return the RPC for a request and the message to send, or None if there is no such RPC."""
    if isinstance(message, WatchCreateRequest):
        message = WatchRequest(create_request=message)
    elif isinstance(message, WatchProgressRequest):
        message = WatchRequest(progress_request=message)
    method = next((one for one in METHODS.values() if one.request is type(message)), None)
    return None if method is None else (method, message)


def curl_of(method: Method, sent: Message, url: str) -> str:
    """Build the curl command for the gateway, or return "" if it has no such endpoint."""
    if not method.gateway:
        return ""
    # Without -N, curl buffers watch events instead of printing them immediately.
    options = " -N" if method.many else ""
    return curl.line("POST", f"{url}/v3/{method.gateway[0]}", to_json(sent), options=options)


def etcdctl_of(message: Message, url: str, *flags: str) -> str:
    """Build the etcdctl command for a request, or return "" if there is none."""
    args = [in_text(word) for word in words_of(message)]
    if not all(map(curl.is_argument, args)):
        return ""
    typed = shlex.join(["etcdctl", "--endpoints", url, *flags, *args])
    typed = f"ETCDCTL_API=3 {typed}"
    if isinstance(message, TxnRequest):
        return f"printf {shlex.quote(typed_txn(message))} | {typed}" if is_typable(message) else ""
    return typed if args else ""


def in_text(word: str | bytes) -> str:
    """Convert a key or value to a command-line argument."""
    return word.decode("utf-8", "surrogateescape") if isinstance(word, bytes) else word


def words_of(message: Message) -> list[str | bytes]:
    """Return the etcdctl subcommand and its arguments."""
    match message:
        case PutRequest():
            lease = [f"--lease={message.lease:x}"] if message.lease else []
            return ["put", *lease, *operands(message.key, message.value)]
        case RangeRequest():
            old = [f"--rev={message.revision}"] if message.revision else []
            own = ["--consistency=s"] if message.serializable else []
            return ["get", *old, *own, *keys_of(message.key, message.range_end)]
        case DeleteRangeRequest():
            return ["del", *keys_of(message.key, message.range_end)]
        case TxnRequest():
            return ["txn"]
        case CompactionRequest():
            return ["compaction", str(message.revision)]
        case WatchCreateRequest():
            since = [f"--rev={message.start_revision}"] if message.start_revision else []
            return ["watch", *since, *keys_of(message.key, message.range_end)]
        case LeaseGrantRequest():
            return ["lease", "grant", str(message.TTL)]
        case LeaseRevokeRequest():
            return ["lease", "revoke", f"{message.ID:x}"]
        case LeaseKeepAliveRequest():
            return ["lease", "keep-alive", "--once", f"{message.ID:x}"]
        case LeaseTimeToLiveRequest():
            return ["lease", "timetolive", f"{message.ID:x}", *(["--keys"] if message.keys else [])]
        case LeaseLeasesRequest():
            return ["lease", "list"]
        case _:
            return []


def keys_of(key: bytes, range_end: bytes) -> list[str | bytes]:
    """Return the arguments that select a single key, a prefix or a range."""
    if range_end == TO_THE_END:
        return ["--from-key", *operands(key)]
    if range_end and range_end == end_of_prefix(key):
        return ["--prefix", *operands(key)]
    return operands(key, range_end) if range_end else operands(key)


def operands(*args: bytes) -> list[str | bytes]:
    """Keys and values, after `--` if etcdctl would take one of them for a flag."""
    return ["--", *args] if any(word.startswith(b"-") for word in args) else [*args]


# --- transactions -------------------------------------------------------------------------------


def is_typable(request: TxnRequest) -> bool:
    """Whether etcdctl can express it: only single-key comparisons, and no nesting."""
    operations = (*request.success, *request.failure)
    return all(one.request_txn is None for one in operations) and all(
        one.target in TARGETS and one.result in SIGNS and not one.range_end
        for one in request.compare
    )


def typed_txn(request: TxnRequest) -> str:
    r"""What `etcdctl txn` reads, for printf: `version("x") = "0"\n\nput x 1\n\nget x\n\n`."""
    parts = (
        map(typed_comparison, request.compare),
        *(map(typed_operation, branch) for branch in (request.success, request.failure)),
    )
    lines = [line for part in parts for line in (*part, "")]
    return "".join(line.replace("\\", "\\\\").replace("%", "%%") + "\\n" for line in lines)


def typed_comparison(compare: Compare) -> str:
    """`version("x") = "0"`."""
    name = CompareTarget(compare.target).name.lower()
    _, field = TARGETS[compare.target]
    if name == "value":
        text = in_text(compare.value or b"")
    else:
        text = format(getattr(compare, field) or 0, "x" if name == "lease" else "d")
    return f"{name}({go_string(in_text(compare.key))}) {SIGNS[compare.result]} {go_string(text)}"


def typed_operation(operation: RequestOp) -> str:
    """`put x 1`."""
    parts: Iterator[Message | None] = iter(
        (operation.request_put, operation.request_range, operation.request_delete_range)
    )
    message = next((one for one in parts if one is not None), None)
    return "" if message is None else " ".join(map(quoted, words_of(message)))


def quoted(word: str | bytes) -> str:
    """Quote an argument for `etcdctl txn`, which understands only double quotes."""
    text = in_text(word)
    return text if re.fullmatch(r"[\w./:@%+=-]+", text) else go_string(text)


def go_string(text: str) -> str:
    r"""Build a Go string literal with the same bytes: `"a\x00\xba"`."""
    return f'"{"".join(map(escaped, text))}"'


def escaped(character: str) -> str:
    """Escape one character for a Go string literal."""
    if character in '"\\':
        return f"\\{character}"
    if character.isprintable():
        return character
    return "".join(f"\\x{byte:02x}" for byte in text_to_bytes(character))
