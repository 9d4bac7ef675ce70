r"""The `fields` format: a response as name-value lines that are easy for programs to parse.

    "ClusterID" : 14841639068965178418
    "Revision" : 5
    "Key" : "a"
    "Value" : "two\nlines"

Source: etcd 3.4 etcdctl/ctlv3/command/printer_fields.go; Go's strconv, quote.go.
"""

from collections.abc import Iterable, Iterator
from enum import IntEnum

from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.auth import (
    AuthRoleGetResponse,
    AuthRoleListResponse,
    AuthStatusResponse,
)
from learnetcd.etcd.wire.rpcpb.cluster import (
    MemberAddResponse,
    MemberListResponse,
    MemberPromoteResponse,
    MemberRemoveResponse,
    MemberUpdateResponse,
)
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeResponse,
    PutResponse,
    RangeResponse,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantResponse,
    LeaseKeepAliveResponse,
    LeaseLeasesResponse,
    LeaseTimeToLiveResponse,
)
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue, ResponseHeader
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.util.text import bytes_to_text, go_quote

Field = tuple[str, object]
"""A name and its value. For the value None, only the name is printed."""
EMPTY_LINE: Field = ("", None)


class Unquoted(str):
    """A string that is printed without quotes."""

    __slots__ = ()


def format_fields(fields: Iterable[Field]) -> Iterator[str]:
    """Return a line for each field."""
    for name, value in fields:
        if not name:
            yield ""
        elif value is None:
            yield f'"{name}" :'
        else:
            yield f'"{name}" : {format_value(value)}'


def fields_of(response: Message) -> Iterator[Field]:
    """Yield a response's field names and values."""
    yield from header_fields(getattr(response, "header", None) or ResponseHeader())
    match response:
        case PutResponse():
            if response.prev_kv:
                yield from key_value_fields("Prev", response.prev_kv)
        case RangeResponse():
            for kv in response.kvs:
                yield from key_value_fields("", kv)
            yield "More", response.more
            yield "Count", response.count
        case DeleteRangeResponse():
            yield "Deleted", response.deleted
            for kv in response.prev_kvs:
                yield from key_value_fields("Prev", kv)
        case TxnResponse():
            yield "Succeeded", response.succeeded
            for op_response in response.responses:
                if op_response.response:
                    yield from fields_of(op_response.response)
        case WatchResponse():
            for event in response.events:
                yield "Type", event.type
                if event.prev_kv:
                    yield from key_value_fields("Prev", event.prev_kv)
                yield from key_value_fields("", event.kv or KeyValue())
        case LeaseGrantResponse() | LeaseKeepAliveResponse():
            yield "ID", response.ID
            yield "TTL", response.TTL
        case LeaseTimeToLiveResponse():
            yield "ID", response.ID
            yield "TTL", response.TTL
            yield "GrantedTTL", response.grantedTTL
            yield from (("Key", key) for key in response.keys)
        case LeaseLeasesResponse():
            yield from (("ID", lease.ID) for lease in response.leases)
        case AuthStatusResponse():
            yield "Enabled", response.enabled
            yield "AuthRevision", response.authRevision
        case AuthRoleListResponse():
            yield "Roles", Unquoted(" ".join(map(go_quote, response.roles))) or None
        case AuthRoleGetResponse():
            for permission in response.perm:
                # etcdctl prints two spaces here. An unknown type is printed as a number.
                kind = getattr(permission.permType, "name", permission.permType)
                yield "PermType", Unquoted(f" {kind}")
                yield "Key", permission.key
                yield "RangeEnd", permission.range_end
        case AlarmResponse():
            for alarm in response.alarms:
                yield "MemberID", alarm.memberID
                yield "AlarmType", alarm.alarm
                yield EMPTY_LINE
        case (
            MemberListResponse()
            | MemberAddResponse()
            | MemberRemoveResponse()
            | MemberUpdateResponse()
            | MemberPromoteResponse()
        ):
            for member in response.members:
                yield "ID", member.ID
                yield "Name", member.name
                yield from (("PeerURL", url) for url in member.peerURLs)
                yield from (("ClientURL", url) for url in member.clientURLs)
                yield "IsLearner", member.isLearner
                yield EMPTY_LINE


def header_fields(response_header: ResponseHeader) -> Iterator[Field]:
    """Yield the fields common to all responses."""
    yield "ClusterID", response_header.cluster_id
    yield "MemberID", response_header.member_id
    yield "Revision", response_header.revision
    yield "RaftTerm", response_header.raft_term


def key_value_fields(prefix: str, kv: KeyValue) -> Iterator[Field]:
    """Return the fields of a key."""
    yield f"{prefix}Key", kv.key
    yield f"{prefix}CreateRevision", kv.create_revision
    yield f"{prefix}ModRevision", kv.mod_revision
    yield f"{prefix}Version", kv.version
    yield f"{prefix}Value", kv.value
    yield f"{prefix}Lease", kv.lease


# --- values as Go prints them -------------------------------------------------------------------


def format_value(value: object) -> str:
    """Format a value, quoting only strings and bytes."""
    match value:
        case Unquoted():
            return value
        case bytes():
            return go_quote(bytes_to_text(value))
        case str():
            return go_quote(value)
        case bool():
            return "true" if value else "false"
        case IntEnum():
            return value.name
        case tuple():
            return f"[{' '.join(value)}]"
    return str(value)
