"""The storage layer of kube-apiserver: each verb of the Kubernetes API, as requests to etcd.

    get       a linearizable Range
    list      a Range of a prefix, page by page at one revision
    create    Txn: if mod(key)=0 then put
    update    Txn: if mod(key)=R then put else get
    delete    Txn: if mod(key)=R then delete else get
    watch     a Watch of a prefix, from R + 1

These are the requests of a real apiserver that runs with `--watch-cache=false`. With its cache, it
saves most of the reads.

Source: k8s.io/apiserver pkg/storage/etcd3/store.go, watcher.go, errors.go and compact.go.

Left out: HTTP, authentication, validation, admission, and the status subresource.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from learnetcd.etcd.kubernetes.writes import build_transaction
from learnetcd.etcd.store_v3.key_range import end_of_prefix
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    CompactionResponse,
    Compare,
    CompareResult,
    CompareTarget,
    PutRequest,
    RangeRequest,
    RangeResponse,
    RequestOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.values import EventType
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchResponse
from learnetcd.stepping.simulator.kubernetes.connection import Connection
from learnetcd.stepping.simulator.kubernetes.errors import (
    AlreadyExists,
    ApiError,
    Conflict,
    Gone,
    NotFound,
)
from learnetcd.stepping.simulator.kubernetes.objects import ApiObject, decode, encode, key_of

PAGE_SIZE = 500
COMPACT_KEY = b"compact_rev_key"
COMPACTED = "The resourceVersion for the provided watch is too old."
"""The better-known "too old resource version" comes from the watch cache, not from etcd."""
SUFFIX_LETTERS = "bcdfghjklmnpqrstvwxz2456789"


class ObjectList(NamedTuple):
    """All objects of a kind, as they were at one revision."""

    items: list[ApiObject]
    resource_version: int


class WatchEvent(NamedTuple):
    """One change. The object's `resource_version` is the revision of that change."""

    type: str
    """`ADDED`, `MODIFIED` or `DELETED`."""
    object: ApiObject


class ApiServer:
    """An apiserver. It is stateless: everything it knows is in etcd."""

    def __init__(self, etcd: Connection) -> None:
        """Use this connection for all requests."""
        self.etcd = etcd

    def get(self, kind: str, name: str) -> ApiObject:
        """Return an object, or raise `NotFound`."""
        response = self.etcd.call(RangeRequest(key_of(kind, name), limit=1), RangeResponse)
        return decode_object(response, kind, name)

    def list(self, kind: str, page_size: int = PAGE_SIZE) -> ObjectList:
        """Return all objects of a kind. Later pages are read at the first page's revision."""
        prefix = key_of(kind)
        request = RangeRequest(prefix, end_of_prefix(prefix), limit=page_size)
        page = self.etcd.call(request, RangeResponse)
        revision = revision_of(page)
        kvs = [*page.kvs]
        while page.more:
            next_key = kvs[-1].key + b"\0"  # the smallest key after the last one read
            request = replace(request, key=next_key, revision=revision)
            page = self.etcd.call(request, RangeResponse)
            kvs += page.kvs
        return ObjectList([decode(kv) for kv in kvs], revision)

    def watch(self, kind: str, resource_version: int) -> Iterator[WatchEvent]:
        """Return the changes after a resourceVersion. The stream may close at any time."""
        prefix = key_of(kind)
        watch_id = self.etcd.send(
            WatchCreateRequest(prefix, end_of_prefix(prefix), resource_version + 1, prev_kv=True)
        )
        return (
            event
            for response in self.etcd.responses(watch_id)
            for event in translate_events(response)
        )

    def create(self, item: ApiObject) -> ApiObject:
        """Store a new object. A name that ends with `-` gets a unique suffix."""
        if item.name.endswith("-"):
            item = replace(item, name=item.name + name_suffix(self.etcd.world.clients.last_id))
        request = build_transaction(key_of(item.kind, item.name), revision=0, value=encode(item))
        response = self.etcd.call(request, TxnResponse)
        if not response.succeeded:
            with suppress(ApiError):
                self.get(item.kind, item.name)  # the real one checks if it is being deleted
            raise AlreadyExists(f"{item.kind} {item.name} already exists")
        return replace(item, resource_version=revision_of(response))

    def update(self, item: ApiObject) -> ApiObject:
        """Replace a whole object, unless it has changed since `item.resource_version`."""

        def check(current: ApiObject) -> ApiObject:
            # An item without a resourceVersion replaces any version.
            if item.resource_version not in (0, current.resource_version):
                raise Conflict(f"{item.kind} {item.name} has been modified")
            return item

        return self._write(item.kind, item.name, check)

    def patch(self, kind: str, name: str, **fields: int | str) -> ApiObject:
        """Set some fields of an object, whatever its version is."""
        return self._write(kind, name, lambda current: replace(current, **fields))  # type: ignore[arg-type]  # each field has its type

    def delete(self, kind: str, name: str) -> ApiObject:
        """Delete an object, and return its last state."""
        return self._write(kind, name, lambda current: None)

    def _write(
        self, kind: str, name: str, change: Callable[[ApiObject], ApiObject | None]
    ) -> ApiObject:
        """Read, modify and write an object, and start over if another write came in between."""
        current = self.get(kind, name)
        while True:
            changed = change(current)
            value = encode(changed) if changed else None
            if value == encode(current):
                return current
            request = build_transaction(key_of(kind, name), current.resource_version, value)
            response = self.etcd.call(request, TxnResponse)
            if response.succeeded:
                return replace(changed or current, resource_version=revision_of(response))
            current = decode_object(response.responses[0].response_range, kind, name)

    def compact(self, version: int, revision: int) -> None:
        """Run one round of compaction, as an apiserver does every five minutes.

        The arguments are the version and the mod revision of `COMPACT_KEY` after the last round.
        Of several apiservers, only the one whose put succeeds compacts the history.
        """
        unchanged = Compare(
            CompareResult.EQUAL, CompareTarget.VERSION, COMPACT_KEY, version=version
        )
        put = RequestOp(request_put=PutRequest(COMPACT_KEY, str(revision).encode()))
        get = RequestOp(request_range=RangeRequest(COMPACT_KEY))
        request = TxnRequest(compare=(unchanged,), success=(put,), failure=(get,))
        response = self.etcd.call(request, TxnResponse)
        if response.succeeded and revision:  # the first round has no revision to compact to
            self.etcd.call(CompactionRequest(revision), CompactionResponse)


def decode_object(response: RangeResponse | None, kind: str, name: str) -> ApiObject:
    """Return the object that a read found, or raise `NotFound`."""
    if response is None or not response.kvs:
        raise NotFound(f"{kind} {name} not found")
    return decode(response.kvs[0])


def revision_of(response: RangeResponse | TxnResponse) -> int:
    """Return the store's revision at the time of a response."""
    assert response.header is not None, "every response has a header"
    return response.header.revision


def translate_events(response: WatchResponse) -> Iterator[WatchEvent]:
    """Translate etcd's events, or raise `Gone` if the watch needs compacted history."""
    if response.canceled:
        raise Gone(COMPACTED)
    for event in response.events:
        assert event.kv is not None, "every event has a key"
        if event.type == EventType.PUT:
            event_type = "ADDED" if event.kv.version == 1 else "MODIFIED"
            yield WatchEvent(event_type, decode(event.kv))
        elif event.prev_kv is None:
            raise Gone(COMPACTED)
        else:
            # A deletion carries the object's last state, with the revision of the deletion.
            last = replace(event.prev_kv, mod_revision=event.kv.mod_revision)
            yield WatchEvent("DELETED", decode(last))


def name_suffix(number: int) -> str:
    """Turn a number into two letters that look as random as those of `generateName`."""
    base = len(SUFFIX_LETTERS)
    stride = 487  # coprime to the number of suffixes, so all are used before one repeats
    first, second = divmod(number * stride % base**2, base)
    return SUFFIX_LETTERS[first] + SUFFIX_LETTERS[second]
