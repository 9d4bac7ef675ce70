"""Applying a request to a `tiny.store.Store`. The keys and the store's index must end up equal.

A v3 store's revision becomes the tiny store's index, so the numbers are those of the picture.
"""

from collections.abc import Collection
from contextlib import suppress
from dataclasses import replace

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.tracing import storage
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest
from learnetcd.stepping.tiny_code.real_step import (
    READS_BY_LOG,
    CannotRepeatError,
    RealStep,
    differs,
    lacks,
)
from learnetcd.tiny import store as tiny
from learnetcd.tiny_stepper.drawing.excerpts.excerpt import MAX_LISTED, Note, excerpt
from learnetcd.util.text import (
    bytes_to_text,
    join_truncated,
    shorten,
    strictly_printable,
    text_to_bytes,
)
from learnetcd.view_model.code import CodeView, record

V2_PREFIX = "/1"
"""The directory of the v2 store that holds the clients' keys."""

MAX_TEXT_LENGTH = 32


def applied_requests(real: RealStep) -> list[storage.EntryApplied]:
    """The entries that a step has applied, except for no-ops."""
    if isinstance(real.event, storage.EntryApplied) and real.event.is_skipped:
        raise lacks("database")
    events = real.all(storage.EntryApplied)
    return [event for event in events if event.command is not None and not event.is_skipped]


def repeat(real: RealStep) -> CodeView:
    """Show how the store executes the caption's request."""
    store, event = store_before_request(real)
    request = _request_for(store, event)
    failure = ""
    with record([tiny.__file__], request.method.lower()) as calls:
        try:
            store.apply(request)
        except tiny.EtcdError as error:
            failure = f"fails: {error.message}"
    call = calls[0]
    if call.raised_at:
        line = call.source.lines[getattr(call.raised_at, "lineno", 0) - 1]
        return excerpt(call, real.name, Note(line.strip(), failure), arguments=describe(request))
    is_v3 = isinstance(event.command, V3Request)
    # A new tiny store would count from 1, so say where this number comes from.
    index = f"index {store.index}" + (" (v3's revision)" if is_v3 else "")
    contents = describe_key(store, request.key)
    update = (
        f"a put keeps the key's create revision, {_created_index(store, request)}" if is_v3 else ""
    )
    exists = "True: v3 treats any put on an existing key as an update"
    cases = [Note("elif request.previous_exists:", exists, is_decisive=False)]
    return excerpt(
        call,
        real.name,
        *(cases if is_v3 and request.previous_exists else ()),
        Note("key, index =", f"the next {index}", is_decisive=False),
        Note('action, created_index = "update"', update, is_decisive=False),
        Note("self.nodes[key] =", f"the store now has {contents}, at {index}"),
        Note("del self.nodes", f"at {index}"),
        Note('return Event("get"', contents),
        arguments=describe(request),
    )


def store_before_request(real: RealStep) -> tuple[tiny.Store, storage.EntryApplied]:
    """Compare all that a step has applied. Return the caption's entry, and the store before it."""
    events = applied_requests(real)
    if real.has(storage.DeadlineSet):
        raise lacks("TTLs")
    keys = {request_of(event.command).key for event in events}
    is_v3 = isinstance(events[-1].command, V3Request)
    store = copy_of(real.before, keys, is_v3=is_v3)
    chosen = next((event for event in events if _is_reported(real, event)), events[-1])
    before = tiny.Store()
    for event in events:
        if event is chosen:
            before.restore(store.snapshot())
        result = None
        with suppress(tiny.EtcdError):
            result = store.apply(_request_for(store, event))
        if (result is None) != isinstance(event.result, Exception):
            raise CannotRepeatError("would respond differently")
    if _contents(store) != _contents(copy_of(real.after, keys, is_v3=is_v3)):
        raise differs("store")
    return before, chosen


def _request_for(store: tiny.Store, event: storage.EntryApplied) -> tiny.Request:
    """A plain put creates a key anew in v2, as in the tiny store, but updates it in v3."""
    request = request_of(event.command)
    is_v3_put = isinstance(event.command, V3Request) and request.method == "PUT"
    if is_v3_put and request.key in store.nodes:
        return replace(request, previous_exists=True)
    return request


def _created_index(store: tiny.Store, request: tiny.Request) -> int:
    node = store.nodes.get(request.key)
    return node.created_index if node else 0


def _is_reported(real: RealStep, event: storage.EntryApplied) -> bool:
    if isinstance(real.event, storage.EntryApplied):
        return real.event.index == event.index
    return request_of(event.command) == request_of(getattr(real.event, "request", None))


def _contents(store: tiny.Store) -> object:
    return store.index, store.nodes


def copy_of(member: Member, keys: Collection[str] | None, *, is_v3: bool) -> tiny.Store:
    """A tiny store with some of a member's keys, or with all."""
    store = tiny.Store()
    if is_v3:
        store.index = member.v3.store.revision
        ranges = [RangeRequest(key=b"\0", range_end=b"\0")]
        if keys is not None:
            ranges = [RangeRequest(key=text_to_bytes(key)) for key in keys if key]
        for pair in (pair for request in ranges for pair in member.v3.store.range(request).kvs):
            key = bytes_to_text(pair.key)
            value = bytes_to_text(pair.value)
            store.nodes[key] = tiny.Node(key, value, pair.create_revision, pair.mod_revision)
        return store
    store.index = member.store.etcd_index
    for node in member.store.nodes():
        key = node.key.removeprefix(V2_PREFIX)
        if key != node.key and not node.is_dir and (keys is None or key in keys):
            store.nodes[key] = tiny.Node(key, node.value, node.created_index, node.modified_index)
    return store


def request_of(request: object) -> tiny.Request:
    """The same request for the tiny store."""
    match request:
        case V3Request(message=PutRequest(lease=0, ignore_value=False, ignore_lease=False) as put):
            return tiny.Request("PUT", bytes_to_text(put.key), bytes_to_text(put.value))
        case V3Request(message=DeleteRangeRequest(key=key, range_end=b"")):
            return tiny.Request("DELETE", bytes_to_text(key))
        case V3Request(message=RangeRequest(serializable=False)) | KeyRequest(read=ReadKind.INDEX):
            raise CannotRepeatError(READS_BY_LOG)
        case V3Request(message=RangeRequest() as get) if _is_plain_get(get):
            return tiny.Request("GET", bytes_to_text(get.key))
        case V3Request(message=PutRequest(ignore_value=False)):
            raise lacks("leases")
        case V3Request(message=TxnRequest()):
            raise lacks("transactions")
        case ConfigChange():
            raise lacks("membership changes")
        case KeyRequest(is_dir=False, recursive=False, ttl=None, refresh=False) if (
            request.method is not Method.POST
        ):
            conditions = request.prev_exist, request.prev_value or None, request.prev_index or None
            return tiny.Request(request.method.name, request.path, request.value, *conditions)
        case _:
            raise CannotRepeatError("serves only simple puts, gets and deletes")


def _is_plain_get(request: RangeRequest) -> bool:
    return request == RangeRequest(key=request.key, serializable=True)


def describe(request: tiny.Request) -> str:
    """Such as `PUT x=1`."""
    if request.method == "PUT":
        return f"PUT {_pair(request.key, request.value)}"
    return f"{request.method} {_brief(request.key)}"


def describe_key(store: tiny.Store, key: str) -> str:
    """Such as `x=1`."""
    node = store.nodes.get(key)
    return _pair(key, node.value or "") if node else f"no key {_brief(key)}"


def describe_keys(store: tiny.Store) -> str:
    """The first few keys, with their values."""
    keys = join_truncated(sorted(store.nodes), MAX_LISTED, lambda key: describe_key(store, key))
    return keys or "no keys"


def _pair(key: str, value: str) -> str:
    return f"{_brief(key)}={_brief(value)}"


def _brief(text: str) -> str:
    return strictly_printable(shorten(text, MAX_TEXT_LENGTH))
