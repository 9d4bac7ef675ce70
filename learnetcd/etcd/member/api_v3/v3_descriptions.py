"""Short, human-readable descriptions of v3 requests and responses.

    PutRequest(b"a", b"1", lease=7)            put a=1 (lease 7)
    TxnRequest(...)                            if version(a)=0 then put a=1 else get a
    RangeResponse(...)                         a=1 at revision 9

These descriptions are used in trace sentences. They are never parsed.
"""

from collections.abc import Iterator

from learnetcd.etcd.kubernetes import objects, writes
from learnetcd.etcd.store_v3.key_range import OPEN_END, end_of_prefix
from learnetcd.etcd.store_v3.rules import TARGETS, format_bytes
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import auth
from learnetcd.etcd.wire.rpcpb.auth import Permission
from learnetcd.etcd.wire.rpcpb.internal import InternalAuthenticateRequest
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    CompareResult,
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    RangeRequest,
    RangeResponse,
    RequestOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseCheckpointRequest,
    LeaseGrantRequest,
    LeaseGrantResponse,
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseLeasesResponse,
    LeaseRevokeRequest,
    LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
)
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest
from learnetcd.etcd.wire.rpcpb.values import Event, EventType, KeyValue
from learnetcd.etcd.wire.rpcpb.watch import (
    WatchCreateRequest,
    WatchProgressRequest,
    WatchResponse,
)
from learnetcd.util.text import format_lease_id, join_truncated, printable

MAX_LISTED = 1000
"""The most keys or events that the description of a response lists."""

COMPARE_SYMBOLS = {
    CompareResult.EQUAL: "=",
    CompareResult.NOT_EQUAL: "!=",
    CompareResult.GREATER: ">",
    CompareResult.LESS: "<",
}

# --- requests -----------------------------------------------------------------------------------


def describe_request(message: Message) -> str:
    """Describe a request in a few words."""
    match message:
        case PutRequest():
            value = "" if message.ignore_value else f"={describe_value(message.key, message.value)}"
            lease = f" (lease {format_lease_id(message.lease)})" if message.lease else ""
            return f"put {format_bytes(message.key)}{value}{lease}"
        case RangeRequest():
            at = f" at revision {message.revision}" if message.revision else ""
            return f"get {describe_key_range(message.key, message.range_end)}{at}"
        case DeleteRangeRequest():
            return f"delete {describe_key_range(message.key, message.range_end)}"
        case TxnRequest():
            if kubernetes_write := writes.parse_write(message):
                return str(kubernetes_write)
            return " ".join(describe_txn(message))
        case CompactionRequest():
            return f"compact revision {message.revision}"
        case WatchCreateRequest():
            since = f" from revision {message.start_revision}" if message.start_revision else ""
            return f"watch {describe_key_range(message.key, message.range_end)}{since}"
        case WatchProgressRequest():
            return "request watch progress"
        case AlarmRequest():
            return describe_alarm_request(message)
        case auth.AuthRoleGrantPermissionRequest(name, perm):
            return f"let the role {printable(name)} {describe_permission(perm or Permission())}"
        case auth.AuthRoleRevokePermissionRequest(role, key, end):
            return f"revoke {describe_key_range(key, end)} from the role {printable(role)}"
        case _ if type(message) in ACCOUNT_TEMPLATES:
            return printable(ACCOUNT_TEMPLATES[type(message)].format(message))
        case _:
            return describe_lease_request(message)


def describe_permission(permission: Permission) -> str:
    """Describe what a role may do: `write a to c`."""
    kind = getattr(permission.permType, "name", "nothing")  # an unknown type grants nothing
    return f"{kind.lower()} {describe_key_range(permission.key, permission.range_end)}"


def describe_key_range(key: bytes, end: bytes) -> str:
    """Describe a key, or a range of keys: `a`, `a*`, `a to c`."""
    if not end:
        return format_bytes(key)
    if end == end_of_prefix(key):
        return f"{format_bytes(key)}*"
    if end == OPEN_END:
        return f"all keys from {format_bytes(key)}"
    return f"{format_bytes(key)} to {format_bytes(end)}"


def describe_txn(request: TxnRequest) -> Iterator[str]:
    """Yield the parts of a transaction's description: `if value(a)=1`, `then put a=2`."""
    success = ", ".join(map(describe_operation, request.success)) or "nothing"
    if request.compare:
        yield "if " + " and ".join(map(describe_compare, request.compare))
        yield f"then {success}"
    else:
        yield f"atomically {success}"
    if request.failure:
        yield "else " + ", ".join(map(describe_operation, request.failure))


def describe_compare(compare: Compare) -> str:
    """Describe a condition, as `etcdctl txn` has it: `version(a)=0`."""
    field = TARGETS[compare.target].field if compare.target in TARGETS else "version"
    if field == "value":
        operand = format_bytes(compare.value or b"")
    else:
        operand = str(getattr(compare, field) or 0)
    keys = describe_key_range(compare.key, compare.range_end)
    target = field.removesuffix("_revision")
    symbol = COMPARE_SYMBOLS.get(compare.result, "?")
    return f"{target}({keys}){symbol}{operand}"


def describe_operation(operation: RequestOp) -> str:
    """Describe one operation of a transaction, putting a nested transaction in parentheses."""
    if operation.request_txn is not None:
        return f"({describe_request(operation.request_txn)})"
    return "nothing" if operation.request is None else describe_request(operation.request)


def describe_alarm_request(request: AlarmRequest) -> str:
    """Describe a request to list, raise or disarm alarms."""
    if request.action == AlarmAction.GET:
        return "list alarms"
    kind = getattr(request.alarm, "name", request.alarm)  # show an unknown type as a number
    verb = "raise" if request.action == AlarmAction.ACTIVATE else "disarm"
    return f"{verb} the alarm {kind}"


def describe_lease_request(message: Message) -> str:
    """Describe a lease request from a client or the leader."""
    match message:
        case LeaseGrantRequest():
            lease = f"lease {format_lease_id(message.ID)}" if message.ID else "a lease"
            return f"grant {lease} for {message.TTL} s"
        case LeaseRevokeRequest():
            return f"revoke lease {format_lease_id(message.ID)}"
        case LeaseKeepAliveRequest():
            return f"keep lease {format_lease_id(message.ID)} alive"
        case LeaseTimeToLiveRequest():
            return f"get the TTL of lease {format_lease_id(message.ID)}"
        case LeaseCheckpointRequest():
            descriptions = (
                f"lease {format_lease_id(checkpoint.ID)} for {checkpoint.remaining_TTL} s"
                for checkpoint in message.checkpoints
            )
            return f"checkpoint {', '.join(descriptions)}"
        case _:
            return "list leases"


ACCOUNT_TEMPLATES = {
    auth.AuthEnableRequest: "enable authentication",
    auth.AuthDisableRequest: "disable authentication",
    InternalAuthenticateRequest: "authenticate the user {0.name}",
    auth.AuthUserAddRequest: "add the user {0.name}",
    auth.AuthUserDeleteRequest: "delete the user {0.name}",
    auth.AuthUserGetRequest: "show the user {0.name}",
    auth.AuthUserChangePasswordRequest: "change the password of the user {0.name}",
    auth.AuthUserGrantRoleRequest: "grant the user {0.user} the role {0.role}",
    auth.AuthUserRevokeRoleRequest: "revoke the role {0.role} from the user {0.name}",
    auth.AuthUserListRequest: "list users",
    auth.AuthRoleAddRequest: "add the role {0.name}",
    auth.AuthRoleDeleteRequest: "delete the role {0.role}",
    auth.AuthRoleGetRequest: "show the role {0.role}",
    auth.AuthRoleListRequest: "list roles",
}
"""Templates for user and role requests. They never show passwords or tokens."""


# --- responses ----------------------------------------------------------------------------------


def describe_response(message: Message | None) -> str:
    """Describe a response in a few words: `a=1 at revision 9`."""
    header = getattr(message, "header", None)
    at = f" at revision {header.revision}" if header is not None and header.revision else ""
    return f"{describe_response_body(message)}{at}"


def describe_response_body(message: Message | None) -> str:
    """Describe a response without its header."""
    match message:
        case RangeResponse():
            kvs = join_truncated(message.kvs, MAX_LISTED, describe_key_value)
            return kvs or f"{message.count} keys"
        case DeleteRangeResponse():
            return f"{message.deleted} deleted"
        case TxnResponse():
            branch = "then" if message.succeeded else "else"
            results = "; ".join(describe_response_body(part.response) for part in message.responses)
            return f"{branch}: {results or 'nothing'}"
        case LeaseGrantResponse() | LeaseKeepAliveResponse() | LeaseTimeToLiveResponse():
            return f"lease {format_lease_id(message.ID)} has {message.TTL} s"
        case LeaseLeasesResponse():
            ids = ", ".join(format_lease_id(status.ID) for status in message.leases)
            return f"leases: {ids or 'none'}"
        case auth.AuthUserGetResponse():
            return f"roles: {printable(', '.join(message.roles)) or 'none'}"
        case WatchResponse(canceled=True):
            return f"compacted at revision {message.compact_revision}"
        case WatchResponse():
            return join_truncated(message.events, MAX_LISTED, describe_event) or "ok"
        case _:
            return "ok"


def describe_key_value(kv: KeyValue) -> str:
    """Describe a key and its value."""
    if name := objects.format_object_name(kv.key, kv.value):
        return f"{name} (resourceVersion {kv.mod_revision})"
    return f"{format_bytes(kv.key)}={describe_value(kv.key, kv.value)}"


def describe_value(key: bytes, value: bytes) -> str:
    """Describe a value. A Kubernetes object is named, because its bytes are unreadable."""
    name = objects.format_object_name(key, value) or objects.describe_contents(value)
    return f"<{name}>" if name else format_bytes(value)


def describe_event(event: Event) -> str:
    """Describe an event: `put a=1`, `delete a`."""
    if object_text := writes.describe_watch_event(event):
        return object_text
    if event.type == EventType.DELETE:
        key = format_bytes(event.kv.key) if event.kv else ""
        return f"delete {key}"
    pair = describe_key_value(event.kv) if event.kv else ""
    return f"put {pair}"
