"""The labels of requests, made from their fields: `put x=1 (lease 7)`, `add S4`, `list Pods`."""

from collections.abc import Collection, Iterable
from itertools import groupby

from learnetcd.etcd.kubernetes import objects
from learnetcd.etcd.kubernetes.keys import RESOURCES, parse_key
from learnetcd.etcd.kubernetes.writes import object_name_from_key, parse_write
from learnetcd.etcd.member.api_v3.v3_descriptions import describe_compare, describe_request
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import (
    KeyRequest,
    MembershipRequest,
    Method,
    ReadKind,
    Request,
    WatchRequest,
)
from learnetcd.etcd.raft.configuration import ChangeKind, ConfigChange
from learnetcd.etcd.store_v3.key_range import OPEN_END, end_of_prefix
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import kv, lease
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.view_model.labels.entries import brief_label
from learnetcd.view_model.labels.label import (
    Label,
    abbreviation,
    join_labels,
    key_label,
    lease_label,
    option,
    value_label,
)

OBJECT_SYMBOLS = {"get": "?", "create": "+", "update": "~", "delete": "-"}
"""What a request does to a Kubernetes object, in a narrow space: `+Pod web`."""

CHANGE_VERBS = {
    ChangeKind.ADD_VOTER: "add",
    ChangeKind.ADD_LEARNER: "add",
    ChangeKind.REMOVE: "remove",
    ChangeKind.UPDATE: "update",
}


def request_label(request: Request, learners: Collection[int] = ()) -> Label:
    """A request with its options. Adding one of the `learners` as a voter is a promotion."""
    match request:
        case V3Request(message, caller):
            label = _object_read_label(message) or v3_label(message)
            return Label(label, option(caller.name, " as {}"))
        case KeyRequest():
            verb = request.method.value.lower()
            options = ", ".join(f"{name} {value}" for name, value in request.options.items())
            is_confirmed = request.method is Method.GET and request.read is not ReadKind.LOCAL
            read = request.read.value if is_confirmed else ""
            return Label(f"{verb} ", v2_operand(request), option(read), option(options), verb=verb)
        case WatchRequest():
            return _v2_watch_label(request)
        case MembershipRequest(change):
            return change_label(change, learners)
        case _:
            return value_label(str(request))


def is_local_read(request: Request) -> bool:
    """Whether a request is a get that its member serves without asking any other."""
    match request:
        case V3Request(kv.RangeRequest() as message):
            return message.serializable
        case KeyRequest():
            return request.method is Method.GET and request.read is ReadKind.LOCAL
        case _:
            return False


def with_locality(label: str, request: Request) -> Label:
    """`local get x` in a picture, which would otherwise teach that every get skips Raft."""
    label = Label(label)
    return Label("local ", label, verb=label.verb) if is_local_read(request) else label


def v2_operand(request: KeyRequest) -> Label:
    """The key of a v2 request without its leading slash, and any value."""
    key = key_label(request.path.lstrip("/") or "/")
    if request.method is Method.POST:
        return Label(key, "/+=", value_label(request.value))
    if request.method is Method.PUT and request.value:
        return Label(key, "=", value_label(request.value))
    return key


def v3_label(message: Message) -> Label:
    """A v3 request."""
    match message:
        case kv.PutRequest():
            attached = f"lease {lease_label(message.lease)}" if message.lease else ""
            return Label("put ", put_operand(message), option(attached), verb="put")
        case kv.RangeRequest():
            at = option(str(message.revision or ""), " at revision {}")
            return Label("get ", range_label(message.key, message.range_end), at, verb="get")
        case kv.DeleteRangeRequest():
            return Label("delete ", range_label(message.key, message.range_end), verb="delete")
        case WatchCreateRequest():
            since = option(str(message.start_revision or ""), " from revision {}")
            return Label("watch ", range_label(message.key, message.range_end), since, verb="watch")
        case kv.TxnRequest():
            return _transaction_label(message)
        case kv.CompactionRequest():
            return Label(describe_request(message), verb="compact")
        case _:
            return _lease_request_label(message) or value_label(describe_request(message))


def put_operand(put: kv.PutRequest) -> Label:
    """`x=1`, or only the key if there is no value."""
    if put.ignore_value or not put.value:
        return key_label(put.key)
    return stored_pair_label(put.key, put.value)


def stored_pair_label(key: bytes, value: bytes) -> Label:
    """`x=1`. A Kubernetes object is named, because its bytes are unreadable."""
    name = objects.format_object_name(key, value) or objects.describe_contents(value)
    return Label(key_label(key), "=", value_label(f"<{name}>" if name else value))


def range_label(key: bytes, end: bytes) -> Label:
    """A key, or a range of keys: `a`, `a*`, `a to c`."""
    if not end:
        return key_label(key)
    if end == end_of_prefix(key):
        return Label(key_label(key), "*")
    if end != OPEN_END:
        return Label(key_label(key), " to ", key_label(end))
    return Label("all keys from ", key_label(key)) if key.strip(b"\0") else Label("all keys")


def change_label(change: ConfigChange, learners: Collection[int] = ()) -> Label:
    """A membership change: `add S4 learner`, `promote S4`, `add S4, S5; remove S1`."""
    if change.leaves_joint:
        return Label("leave joint", verb="leave joint")
    steps = []
    for step in change.changes:
        # Raft promotes a learner by adding it again.
        is_promotion = step.kind is ChangeKind.ADD_VOTER and step.member in learners
        verb = "promote" if is_promotion else CHANGE_VERBS[step.kind]
        role = " learner" if step.kind is ChangeKind.ADD_LEARNER else ""
        steps.append((verb, member_name(step.member) + role))
    phrases = [
        Label(f"{verb} ", value_label(", ".join(name for _, name in group)))
        for verb, group in groupby(steps, key=lambda step: step[0])
    ]
    return Label(join_labels(phrases, "; "), verb="change" if len(steps) == 1 else "joint change")


def object_label(verb: str, name: str, value: bytes = b"") -> Label:
    """A request for a Kubernetes object, whose name is `KIND NAME` or `KIND NAMESPACE/NAME`."""
    # A Deployment's count says more than a symbol does: `web ×4`.
    symbol = "" if objects.deployment_replicas(value) else OBJECT_SYMBOLS[verb]
    return Label(
        abbreviation(f"{verb} ", symbol), stored_object_label(name, value), verb=f"{verb} object"
    )


def stored_object_label(name: str, value: bytes) -> Label:
    """A Kubernetes object: `Pod default/web-1`, `Deployment default/web ×4`."""
    kind, _, path = name.partition(" ")
    namespace, slash, own_name = path.rpartition("/")
    named = Label(abbreviation(namespace + slash, ""), key_label(own_name))
    if replicas := objects.deployment_replicas(value):
        return Label(abbreviation(f"{kind} ", ""), named, f" ×{replicas}")
    return Label(value_label(kind), " ", named)


def _v2_watch_label(request: WatchRequest) -> Label:
    settings = {
        "recursive": request.recursive,
        "stream": request.stream,
        f"since {request.since_index}": request.since_index,
    }
    options = ", ".join(name for name, is_set in settings.items() if is_set)
    return Label("watch ", key_label(request.key), option(options), verb="watch")


def short_request_label(request: Request) -> Label:
    """A request without its details. A transaction goes by its first write: `txn x=1`."""
    label = brief_label(request_label(request))
    match request:
        case V3Request(kv.TxnRequest() as txn) if label.verb == "txn":
            for operation in (*txn.success, *txn.failure):
                if put := operation.request_put:
                    return Label(label, " ", put_operand(put))
                if delete := operation.request_delete_range:
                    return Label(label, " -", range_label(delete.key, delete.range_end))
    return label


def _transaction_label(request: kv.TxnRequest) -> Label:
    if write := parse_write(request):
        condition = option(str(write.resource_version or ""), " (if resourceVersion is {})")
        return Label(object_label(write.verb, write.name, write.value), condition)
    start = Label("atomically ")
    if request.compare:
        compares = map(describe_compare, request.compare)
        start = Label("if ", join_labels(compares, " and "), " then ")
    otherwise = Label(" else ", _branch_label(request.failure)) if request.failure else ""
    return Label(start, _branch_label(request.success), otherwise, verb="txn")


def _branch_label(operations: Iterable[kv.RequestOp]) -> Label:
    labels = []
    for operation in operations:
        if operation.request_txn:
            labels.append(Label("(", v3_label(operation.request_txn), ")"))
        elif operation.request:
            labels.append(v3_label(operation.request))
    return join_labels(labels) or Label("nothing")


def _object_read_label(request: Message) -> Label | None:
    """A read of Kubernetes objects: `get Pod default/web`, `list Pods`, `watch Pods`."""
    if not isinstance(request, kv.RangeRequest | WatchCreateRequest):
        return None
    is_watch = isinstance(request, WatchCreateRequest)
    if not request.range_end:
        name = object_name_from_key(request.key)
        return object_label("get", name) if name and not is_watch else None
    key = parse_key(request.key + b"any")  # a made-up name turns the prefix into an object's key
    if key is None or key.kind not in RESOURCES:
        return None
    verb = "watch" if is_watch else "list"
    return Label(f"{verb} {key.kind}s", verb=verb)


def _lease_request_label(request: Message) -> Label | None:
    def named(lease_id: int) -> Label:
        return Label("lease ", key_label(lease_label(lease_id)))

    match request:
        case lease.LeaseGrantRequest():
            name = named(request.ID) if request.ID else "a lease"
            return Label("grant ", name, option(str(request.TTL), " for {} s"), verb="grant")
        case lease.LeaseRevokeRequest():
            return Label("revoke ", named(request.ID), verb="revoke")
        case lease.LeaseKeepAliveRequest():
            return Label("keep ", named(request.ID), " alive", verb="keep alive")
        case lease.LeaseTimeToLiveRequest():
            return Label("get the TTL of ", named(request.ID), verb="get TTL")
        case lease.LeaseCheckpointRequest():
            return Label("checkpoint ", join_labels(named(one.ID) for one in request.checkpoints))
        case _:
            return None
