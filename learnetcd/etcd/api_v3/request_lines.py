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

import re
import shlex

from learnetcd.etcd.api_v2 import curl
from learnetcd.etcd.api_v3.message_json import to_json
from learnetcd.etcd.api_v3.services import METHODS, Method
from learnetcd.etcd.member.api_v3.v3_descriptions import COMPARE_SYMBOLS
from learnetcd.etcd.store_v3.key_range import OPEN_END, end_of_prefix
from learnetcd.etcd.store_v3.rules import TARGETS
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseLeasesRequest,
    LeaseRevokeRequest,
    LeaseTimeToLiveRequest,
)
from learnetcd.etcd.wire.rpcpb.watch import (
    WatchCreateRequest,
    WatchProgressRequest,
    WatchRequest,
)
from learnetcd.util.text import text_to_bytes


def rpc_for_request(message: Message) -> tuple[Method, Message] | None:
    """Return the RPC for a request and the message to send, or None if there is no such RPC."""
    if isinstance(message, WatchCreateRequest):
        message = WatchRequest(create_request=message)
    elif isinstance(message, WatchProgressRequest):
        message = WatchRequest(progress_request=message)
    for method in METHODS.values():
        if method.request is type(message):
            return method, message
    return None


def curl_command(method: Method, sent: Message, url: str) -> str:
    """Build the curl command for the gateway, or return "" if it has no such endpoint."""
    if not method.gateway:
        return ""
    # Without -N, curl buffers watch events instead of printing them immediately.
    options = " -N" if method.streaming else ""
    return curl.format_command(
        "POST", f"{url}/v3/{method.gateway[0]}", to_json(sent), options=options
    )


def etcdctl_command(message: Message, url: str, *flags: str) -> str:
    """Build the etcdctl command for a request, or return "" if there is none."""
    args = [to_text(arg) for arg in etcdctl_args(message)]
    if not all(map(curl.is_shell_safe, args)):
        return ""
    command = shlex.join(["etcdctl", "--endpoints", url, *flags, *args])
    command = f"ETCDCTL_API=3 {command}"
    if isinstance(message, TxnRequest):
        if not etcdctl_supports(message):
            return ""
        return f"printf {shlex.quote(format_txn(message))} | {command}"
    return command if args else ""


def to_text(arg: str | bytes) -> str:
    """Convert a key or value to a command-line argument."""
    return arg.decode("utf-8", "surrogateescape") if isinstance(arg, bytes) else arg


def etcdctl_args(message: Message) -> list[str | bytes]:
    """Return the etcdctl subcommand and its arguments."""
    match message:
        case PutRequest():
            lease = [f"--lease={message.lease:x}"] if message.lease else []
            return ["put", *lease, *positional_args(message.key, message.value)]
        case RangeRequest():
            revision_flag = [f"--rev={message.revision}"] if message.revision else []
            consistency_flag = ["--consistency=s"] if message.serializable else []
            return [
                "get",
                *revision_flag,
                *consistency_flag,
                *key_range_args(message.key, message.range_end),
            ]
        case DeleteRangeRequest():
            return ["del", *key_range_args(message.key, message.range_end)]
        case TxnRequest():
            return ["txn"]
        case CompactionRequest():
            return ["compaction", str(message.revision)]
        case WatchCreateRequest():
            since = [f"--rev={message.start_revision}"] if message.start_revision else []
            return ["watch", *since, *key_range_args(message.key, message.range_end)]
        case LeaseGrantRequest():
            return ["lease", "grant", str(message.TTL)]
        case LeaseRevokeRequest():
            return ["lease", "revoke", f"{message.ID:x}"]
        case LeaseKeepAliveRequest():
            return ["lease", "keep-alive", "--once", f"{message.ID:x}"]
        case LeaseTimeToLiveRequest():
            keys_flag = ["--keys"] if message.keys else []
            return ["lease", "timetolive", f"{message.ID:x}", *keys_flag]
        case LeaseLeasesRequest():
            return ["lease", "list"]
        case _:
            return []


def key_range_args(key: bytes, range_end: bytes) -> list[str | bytes]:
    """Return the arguments that select a single key, a prefix or a range."""
    if range_end == OPEN_END:
        return ["--from-key", *positional_args(key)]
    if range_end and range_end == end_of_prefix(key):
        return ["--prefix", *positional_args(key)]
    return positional_args(key, range_end) if range_end else positional_args(key)


def positional_args(*args: bytes) -> list[str | bytes]:
    """Keys and values, after `--` if etcdctl would take one of them for a flag."""
    return ["--", *args] if any(arg.startswith(b"-") for arg in args) else [*args]


# --- transactions -------------------------------------------------------------------------------


def etcdctl_supports(request: TxnRequest) -> bool:
    """Whether etcdctl can express it: only single-key comparisons, and no nesting."""
    operations = (*request.success, *request.failure)
    if any(operation.request_txn is not None for operation in operations):
        return False
    return all(
        compare.target in TARGETS and compare.result in COMPARE_SYMBOLS and not compare.range_end
        for compare in request.compare
    )


def format_txn(request: TxnRequest) -> str:
    r"""What `etcdctl txn` reads, for printf: `version("x") = "0"\n\nput x 1\n\nget x\n\n`."""
    lines = [*map(format_comparison, request.compare), ""]
    lines += [*map(format_operation, request.success), ""]
    lines += [*map(format_operation, request.failure), ""]
    return "".join(_escape_for_printf(line) + r"\n" for line in lines)


def _escape_for_printf(text: str) -> str:
    return text.replace("\\", "\\\\").replace("%", "%%")


def format_comparison(compare: Compare) -> str:
    """Format a transaction's condition, such as `version("x") = "0"`."""
    name = CompareTarget(compare.target).name.lower()
    _, field = TARGETS[compare.target]
    if name == "value":
        text = to_text(compare.value or b"")
    else:
        number = getattr(compare, field) or 0
        text = f"{number:x}" if name == "lease" else f"{number:d}"
    key = go_string(to_text(compare.key))
    return f"{name}({key}) {COMPARE_SYMBOLS[compare.result]} {go_string(text)}"


def format_operation(operation: RequestOp) -> str:
    """Format a transaction's operation, such as `put x 1`."""
    message = operation.request_put or operation.request_range or operation.request_delete_range
    return "" if message is None else " ".join(map(quote_arg, etcdctl_args(message)))


def quote_arg(arg: str | bytes) -> str:
    """Quote an argument for `etcdctl txn`, which understands only double quotes."""
    text = to_text(arg)
    return text if re.fullmatch(r"[\w./:@%+=-]+", text) else go_string(text)


def go_string(text: str) -> str:
    r"""Build a Go string literal with the same bytes: `"a\x00\xba"`."""
    escaped = "".join(map(escape_character, text))
    return f'"{escaped}"'


def escape_character(character: str) -> str:
    """Escape one character for a Go string literal."""
    if character in '"\\':
        return f"\\{character}"
    if character.isprintable():
        return character
    return "".join(f"\\x{byte:02x}" for byte in text_to_bytes(character))
