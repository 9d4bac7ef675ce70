"""Exchanges: what a client asked and what it was told, in the same terms for both APIs."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import Literal

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, V3MemberResponse, WatchRequest
from learnetcd.etcd.store_v2.errors import EVENT_INDEX_CLEARED, KEY_NOT_FOUND
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v3.key_range import KeyRange, end_of_prefix, key_range
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import kv
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchResponse
from learnetcd.stepping.labels.requests import request_label, v3_label
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.stage.pictures.keys.versions import (
    SCAN_LIMIT,
    Version,
    key_of_path,
    key_text,
    value_text,
    version_of_event,
    version_of_kv,
    version_of_node,
)
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import text_to_bytes
from learnetcd.view_model.labels import Label


@fast_dataclass(frozen=True, slots=True)
class Exchange:
    """One request and everything that its client has received for it."""

    record: ClientRecord
    kind: Literal["read", "write", "transaction", "watch", "other"]
    text: str
    """The request: `put x=1`."""
    message: Message | None = None
    response: Message | None = None
    """The v3 request and its response. Both are None for a v2 request."""
    keys: KeyRange | None = None
    """What a read, a watch or a v2 write covers."""
    seen: tuple[Version, ...] = ()
    """What was read, or the latest events of a watch."""
    written: tuple[Version, ...] = ()
    revision: int = 0
    """The revision of the responding member."""
    requested_revision: int = 0
    """The revision to read at or to watch from; 0 for the present."""
    error: str = ""
    is_compacted: bool = False
    """Whether the requested revision was gone."""

    @property
    def is_done(self) -> bool:
        """Whether the request was executed."""
        return self.record.outcome == "done"

    @property
    def first_watched_revision(self) -> int:
        """The first revision that a watch covers."""
        return self.requested_revision or self.revision + 1

    def absent_keys(self, keys: Collection[bytes]) -> Iterator[bytes]:
        """Those of the keys that a complete v3 listing left out, or that a v3 delete covered."""
        for operation in _executed_operations(self.message, self.response):
            match operation:
                case kv.RangeRequest(revision=0) as get, kv.RangeResponse() as result if (
                    result.count == len(result.kvs) <= SCAN_LIMIT
                ):
                    covered = key_range(get.key, get.range_end)
                    listed = {pair.key for pair in result.kvs}
                    yield from (key for key in keys if key in covered and key not in listed)
                case kv.DeleteRangeRequest() as delete, kv.DeleteRangeResponse():
                    covered = key_range(delete.key, delete.range_end)
                    yield from (key for key in keys if key in covered)


def range_text(keys: KeyRange | None) -> str:
    """Describe a range of keys: `x`, `jobs/*` or `a to c`."""
    if keys is None:
        return "all keys"
    if keys.high is None:
        has_lower_bound = bool(keys.low.strip(b"\0"))
        return Label("keys from ", key_text(keys.low)) if has_lower_bound else "all keys"
    if keys.high == keys.low + b"\0":
        return key_text(keys.low)
    if keys.high == end_of_prefix(keys.low):
        return Label(key_text(keys.low), "*")
    return Label(key_text(keys.low), " to ", key_text(keys.high))


def exchange_from_record(record: ClientRecord) -> Exchange:
    """Interpret a request and its responses."""
    if isinstance(record.request, V3Request):
        return _v3_exchange(record, record.request.message)
    answer = record.answer
    text = request_label(record.request)
    revision = answer.etcd_index if answer else 0
    error = answer.error.message.lower() if answer and answer.error else ""
    exchange = Exchange(record, "other", text, revision=revision, error=error)
    match record.request:
        case KeyRequest() as request:
            return _v2_key_exchange(exchange, request)
        case WatchRequest() as request:
            return _v2_watch_exchange(exchange, request)
        case _:
            return exchange


def _v2_watch_exchange(exchange: Exchange, request: WatchRequest) -> Exchange:
    key = key_of_path(request.key)
    keys = key_range(key, b"")
    if request.recursive:  # "0" is the character after "/"
        keys = KeyRange(key + b"/", key + b"0") if key else KeyRange(b"", None)
    notices = exchange.record.notices[-SCAN_LIMIT:]
    answer = exchange.record.answer
    return replace(
        exchange,
        kind="watch",
        text=Label("watch ", range_text(keys)),
        keys=keys,
        seen=tuple(version_of_event(event) for event in notices if isinstance(event, Event)),
        requested_revision=request.since_index,
        is_compacted=bool(answer and answer.error and answer.error.code == EVENT_INDEX_CLEARED),
    )


def _v2_key_exchange(exchange: Exchange, request: KeyRequest) -> Exchange:
    key = key_of_path(request.key)
    answer = exchange.record.answer
    event = answer.event if answer else None
    exchange = replace(exchange, keys=key_range(key, b""))
    if request.method is not Method.GET:
        text = Label(f"{request.method.value.lower()} ", key_text(key))
        if request.refresh:
            text = Label("refresh ", key_text(key))
        elif request.is_dir:
            text = Label(text, "/")
        elif request.method is not Method.DELETE:
            text = Label(text, "=", value_text(text_to_bytes(request.value)))
        written = (version_of_event(event),) if event else ()
        return replace(exchange, kind="write", text=text, written=written)
    read = replace(exchange, kind="read", text=Label("get ", key_text(key)))
    if answer and answer.error and answer.error.code == KEY_NOT_FOUND:
        return replace(read, seen=(Version(key, read.revision, None),), error="")
    if not event:
        return read
    nodes = event.node.nodes[:SCAN_LIMIT] or (event.node,)
    return replace(read, seen=tuple(map(version_of_node, nodes)))


def _v3_exchange(record: ClientRecord, message: Message) -> Exchange:
    answer = record.answer if isinstance(record.answer, V3MemberResponse) else None
    response = answer.response if answer else None
    header = getattr(response, "header", None)
    revision = header.revision if header else 0
    error = str(answer.refused) if answer and answer.refused else ""
    seen, written = _read_and_written_versions(message, response, revision)
    exchange = Exchange(
        record,
        "other",
        request_text(message),
        message,
        response,
        seen=tuple(seen),
        written=tuple(written),
        revision=revision,
        error=error.rpartition(": ")[2],  # without prefixes such as "etcdserver: mvcc: "
        is_compacted="compacted" in error,
    )
    match message:
        case kv.RangeRequest():
            keys = key_range(message.key, message.range_end)
            at = max(0, message.revision)
            return replace(exchange, kind="read", keys=keys, requested_revision=at)
        case kv.PutRequest() | kv.DeleteRangeRequest():
            return replace(exchange, kind="write")
        case kv.TxnRequest():
            return replace(exchange, kind="transaction")
        case WatchCreateRequest():
            return _v3_watch_exchange(exchange, message)
        case _:
            return exchange


def _v3_watch_exchange(exchange: Exchange, request: WatchCreateRequest) -> Exchange:
    notices = exchange.record.notices[-SCAN_LIMIT:]
    responses = [notice for notice in notices if isinstance(notice, WatchResponse)]
    events = [event for response in responses for event in response.events[-SCAN_LIMIT:]]
    return replace(
        exchange,
        kind="watch",
        keys=key_range(request.key, request.range_end),
        seen=tuple(version_of_kv(event.kv) for event in events[-SCAN_LIMIT:] if event.kv),
        requested_revision=max(0, request.start_revision),
        is_compacted=any(response.canceled for response in responses),
    )


def request_text(message: Message | None) -> str:
    """A v3 request in a few characters."""
    match message:
        case None:
            return "nothing"
        case kv.PutRequest():
            return Label("put ", key_text(message.key), "=", value_text(message.value))
        case kv.RangeRequest():
            return Label("get ", range_text(key_range(message.key, message.range_end)))
        case kv.TxnRequest():
            return "transaction"
        case _:
            return v3_label(message)


def _read_and_written_versions(
    message: Message | None, response: Message | None, revision: int
) -> tuple[list[Version], list[Version]]:
    """What a response says was read, and what it says was written."""
    seen: list[Version] = []
    written: list[Version] = []
    for operation in _executed_operations(message, response):
        match operation:
            case kv.RangeRequest() as get, kv.RangeResponse() as result:
                if not (get.keys_only or get.count_only):
                    seen += map(version_of_kv, result.kvs[:SCAN_LIMIT])
                if not (result.count or get.range_end):
                    seen.append(Version(get.key, get.revision or revision, None))
            case kv.PutRequest() as put, kv.PutResponse():
                written.append(Version(put.key, revision, put.value, lease=put.lease))
            case kv.DeleteRangeRequest() as delete, kv.DeleteRangeResponse() as deletion:
                if deletion.deleted and not delete.range_end:
                    written.append(Version(delete.key, revision, None))
    return seen, written


def _executed_operations(
    message: Message | None, response: Message | None
) -> Iterator[tuple[Message | None, Message | None]]:
    """A request with its response or, for a transaction, those of the branch that it took."""
    if isinstance(message, kv.TxnRequest) and isinstance(response, kv.TxnResponse):
        branch = message.success if response.succeeded else message.failure
        # Not strict: a branch that is cut short has more responses than operations.
        for op, part in zip(branch[:SCAN_LIMIT], response.responses, strict=False):
            inner = part.response_put or part.response_range or part.response_delete_range
            yield from _executed_operations(op.request, inner or part.response_txn)
    else:
        yield message, response
