"""What a log entry requests. The log has no outcomes, such as the branch of a transaction."""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from learnetcd.etcd.kubernetes.values import iter_fields
from learnetcd.etcd.member.api_v3.v3_descriptions import describe_request
from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.member.command import Command, Expiry, UnknownCommand, decode_uncached
from learnetcd.etcd.member.request import AuthRequest, ClusterRequest, KeyRequest, Method
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.storage.mapping import from_entry
from learnetcd.etcd.store_v3.rules import format_bytes
from learnetcd.etcd.wire import raftpb
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, TxnRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest
from learnetcd.stepping.labels.requests import v3_label
from learnetcd.stepping.stage.pictures.keys.versions import value_text
from learnetcd.util.text import text_to_bytes
from learnetcd.view_model.labels import Label, key_label
from learnetcd.view_model.labels.entries import message_label
from learnetcd.views.data_files.membership import is_forced, parse_member
from learnetcd.views.data_files.redaction import Redaction, without_credentials


class Description(NamedTuple):
    """An entry in words."""

    label: str
    """A word or two, for the entry's tile in the disk picture."""
    text: str


NEWER_REQUESTS = {
    1013: Description("auth", "show the authentication status"),
    1300: Description("version", "set the cluster version"),
    1301: Description("member", "publish a member's name and client URLs"),
    1302: Description("downgrade", "change the downgrade status"),
}
"""The requests that etcd 3.5 added, by their field number in `InternalRaftRequest`."""

V2_METHOD_FIELD = 2

UNKNOWN = Description("?", "a request that this version cannot decode")


def decode_request(entry: raftpb.Entry) -> object:
    """The v2 request or v3 message in an entry, or None if it has neither."""
    if entry.type != raftpb.EntryType.NORMAL or not entry.data:
        return None
    try:
        command = decode_uncached(entry.data)
    except MalformedMessageError, KeyError:
        return None
    if isinstance(command, V3Command):
        return command.request.message
    return command.request if isinstance(command, Command) else command


def is_v3_write(entry: raftpb.Entry) -> bool:
    """Whether an entry may change the v3 keys."""
    kinds = PutRequest | DeleteRangeRequest | TxnRequest | LeaseRevokeRequest
    return isinstance(decode_request(entry), kinds)


def is_decodable(entry: raftpb.Entry) -> bool:
    """Whether an entry holds something that we know."""
    if not isinstance(decode_request(entry), UnknownCommand | None):
        return True
    # We also know empty entries, membership changes, and a few requests by their field numbers.
    return describe_entry(entry, name_of=str, redaction=Redaction()) != UNKNOWN


def requested_writes(request: object) -> Iterator[tuple[bytes, bytes | None]]:
    """Yield each key that a request writes, with its value or, for a deletion, None.

    A transaction counts as if it succeeded.
    """
    match request:
        case PutRequest():
            yield request.key, request.value
        case DeleteRangeRequest():
            yield request.key, None
        case TxnRequest():
            for op in request.success:
                yield from requested_writes(op.request)
        case KeyRequest() if request.method is not Method.GET:
            value = None if request.method is Method.DELETE else text_to_bytes(request.value)
            yield text_to_bytes(request.path), value


def describe_entry(
    entry: raftpb.Entry | None, name_of: Callable[[int], str], redaction: Redaction
) -> Description:
    """Describe an entry. Requests about users never show a password or a token."""
    if entry is None:
        return Description("gone", "its WAL file has been deleted since it was read")
    if entry.type != raftpb.EntryType.NORMAL:
        return describe_membership_change(entry, name_of)
    if not entry.data:
        return Description("no-op", "an empty entry, which a leader appends when it is elected")
    request = decode_request(entry)
    match request:
        case KeyRequest():
            return _describe_key_request(request, redaction)
        case AuthRequest():
            return Description("auth", "a request about v2 users or roles")
        case ClusterRequest() if request.path.endswith("/version"):
            return Description("version", f"set the cluster version to {request.value}")
        case ClusterRequest():
            member = parse_member(NO_MEMBER, text_to_bytes(request.value))
            name = member.name or "a member"
            return Description("member", f"publish the name and client URLs of {name}")
        case Expiry():
            return Description("TTL check", "delete the v2 keys that have expired")
    # `request` has lost its envelope, which tells whether it is from the v3 API.
    command = decode_uncached(entry.data) if request is not None else None
    if isinstance(command, V3Command):
        message = redaction.request(command.request.message)
        label = message_label(v3_label(message))
        if isinstance(message, TxnRequest):
            return Description(label.abbreviated, describe_request(message))
        verb = label.verb or label.split()[0]
        return Description(_label(request, verb, redaction), describe_request(message))
    return _describe_raw_fields(entry.data)


def _describe_key_request(request: KeyRequest, redaction: Redaction) -> Description:
    path = redaction.key(text_to_bytes(request.path))
    verb = request.method.value.lower()
    text = f"{verb} {format_bytes(path)}"
    for key, value in requested_writes(request):
        if value:
            text += f"={format_bytes(redaction.value(key, value))}"
    return Description(_label(request, verb, redaction), f"{text} (v2)")


def _describe_raw_fields(data: bytes) -> Description:
    """Recognize a request that we have no message type for."""
    try:
        fields = dict(iter_fields(data))
    except ValueError:
        return UNKNOWN
    if fields.get(V2_METHOD_FIELD) == b"QGET":
        return Description("health", "a health check, which reads through the log")
    for number in fields:
        if number in NEWER_REQUESTS:
            return NEWER_REQUESTS[number]
    return UNKNOWN


def describe_membership_change(entry: raftpb.Entry, name_of: Callable[[int], str]) -> Description:
    """Describe a configuration change: `add the learner c (http://10.0.0.3:2380)`."""
    try:
        if entry.type == raftpb.EntryType.CONF_CHANGE_V2:
            return Description(
                "members", f"change the configuration: {from_entry(entry).payload!s}"
            )
        change = raftpb.ConfChange.decode(entry.data or b"")
    except MalformedMessageError:
        return UNKNOWN
    name = name_of(change.node_id)
    context = change.context or b""
    # etcd logs a promotion as an addition, with this flag in its JSON context.
    if b'"isPromote":true' in context:
        return Description("promote", f"promote the learner {name}")
    symbol, verb = {
        raftpb.ConfChangeType.ADD_NODE: ("+", "add the member"),
        raftpb.ConfChangeType.ADD_LEARNER_NODE: ("+", "add the learner"),
        raftpb.ConfChangeType.REMOVE_NODE: ("-", "remove the member"),
        raftpb.ConfChangeType.UPDATE_NODE: ("~", "update the peer URLs of"),
    }[change.type]
    urls = ", ".join(map(without_credentials, parse_member(change.node_id, context).peer_urls))
    text = f"{verb} {name}"
    if is_forced(entry):
        text += " (--force-new-cluster)"
    elif urls:
        text += f" ({urls})"
    return Description(f"{symbol}{name}", text)


def _label(request: object, verb: str, redaction: Redaction) -> str:
    """`counter=4` for a put, and otherwise the verb."""
    if verb == "put":
        for key, value in requested_writes(request):
            shown_value = redaction.value(key, value or b"")
            return Label(key_label(redaction.key(key)), "=", value_text(shown_value))
    return verb
