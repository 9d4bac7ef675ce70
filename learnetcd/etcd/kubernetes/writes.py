"""The transactions with which kube-apiserver writes. It never sends a plain put or delete.

    create    if mod(key)=0 then put key
    update    if mod(key)=R then put key else get key
    delete    if mod(key)=R then delete key else get key

R is the object's resourceVersion, which is the revision of the key's last modification.

Source: k8s.io/apiserver pkg/storage/etcd3/store.go; etcd client/v3/kubernetes/client.go.
"""

from typing import NamedTuple

from learnetcd.etcd.kubernetes import objects
from learnetcd.etcd.kubernetes.keys import parse_key
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareResult,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.values import Event, EventType


class Write(NamedTuple):
    """A transaction that was recognized as a write of one object."""

    verb: str
    """`create`, `update` or `delete`."""
    name: str
    """`ConfigMap default/hello`."""
    resource_version: int
    """The version that the object must still have, or 0 for a create."""
    value: bytes

    def __str__(self) -> str:
        """`create ConfigMap default/hello`, `update Pod default/web (if resourceVersion is 7)`."""
        if not self.resource_version:
            return f"{self.verb} {self.name}"
        return f"{self.verb} {self.name} (if resourceVersion is {self.resource_version})"


def build_transaction(key: bytes, revision: int, value: bytes | None) -> TxnRequest:
    """Build a create (revision 0), an update, or a delete (value None)."""
    compare = Compare(CompareResult.EQUAL, CompareTarget.MOD, key, mod_revision=revision)
    if value is None:
        success = RequestOp(request_delete_range=DeleteRangeRequest(key))
    else:
        success = RequestOp(request_put=PutRequest(key, value))
    failure = (RequestOp(request_range=RangeRequest(key)),) if revision else ()
    return TxnRequest((compare,), (success,), failure)


def parse_write(request: TxnRequest) -> Write | None:
    """Recognize one of the three transactions."""
    if len(request.compare) != 1 or len(request.success) != 1:
        return None
    compare = request.compare[0]
    operation = request.success[0]
    if (compare.target, compare.result) != (CompareTarget.MOD, CompareResult.EQUAL):
        return None
    if compare.range_end or any(other.request_range is None for other in request.failure):
        return None
    revision = compare.mod_revision or 0
    put = operation.request_put
    delete = operation.request_delete_range
    if put is not None and put.key == compare.key:
        name = objects.format_object_name(put.key, put.value)
        verb = "update" if revision else "create"
        return Write(verb, name, revision, put.value) if name else None
    deletes_only_key = delete is not None and delete.key == compare.key and not delete.range_end
    if deletes_only_key and revision:
        name = object_name_from_key(compare.key)
        return Write("delete", name, revision, b"") if name else None
    return None


def describe_watch_event(event: Event) -> str:
    """Describe a watch event about an object. Empty for any other event."""
    if event.kv is None:
        return ""
    key, value = event.kv.key, event.kv.value
    before = event.prev_kv.value if event.prev_kv else b""
    if event.type == EventType.DELETE:
        name = objects.format_object_name(key, before) if before else object_name_from_key(key)
        return f"delete {name}" if name else ""
    name = objects.format_object_name(key, value)
    if not name:
        return ""
    changed = objects.describe_changes(before, value) if before else ""
    verb = "create" if event.kv.version == 1 else "update"
    return f"{verb} {name} ({changed})" if changed else f"{verb} {name}"


def object_name_from_key(key: bytes) -> str:
    """Name an object whose value is not at hand. Empty for a key outside `/registry`."""
    name = parse_key(key)
    return objects.shorten(str(name), objects.MAX_NAME_LENGTH) if name else ""
