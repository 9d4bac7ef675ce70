"""The full edition's requests and responses, as the exchanges of `view_model.store`."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from learnetcd.etcd.api_v3 import lock_queue
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, V3MemberResponse, WatchRequest
from learnetcd.etcd.store_v2.errors import EVENT_INDEX_CLEARED, KEY_NOT_FOUND
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.store_v3.rules import TARGETS
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import kv, lease
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchResponse
from learnetcd.stepping.labels.requests import is_local_read, request_label, v3_label
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.histories.v3_operation import leased_puts, parts_of
from learnetcd.stepping.stage.pictures.keys.versions import (
    key_of_path,
    value_text,
    version_of_event,
    version_of_kv,
    version_of_node,
)
from learnetcd.util.text import text_to_bytes
from learnetcd.view_model.labels import Label
from learnetcd.view_model.store.exchanges import Comparison, Exchange, LeaseFacts, Transaction
from learnetcd.view_model.store.versions import (
    SCAN_LIMIT,
    Keys,
    Version,
    key_text,
    range_text,
)

RELATIONS = {
    kv.CompareResult.GREATER: ">",
    kv.CompareResult.LESS: "<",
    kv.CompareResult.NOT_EQUAL: "!=",
}
MAX_PARTS = 5
"""A picture shows fewer of a transaction's operations than this."""


def exchange_from_record(record: ClientRecord) -> Exchange:
    """Interpret a request and its responses."""
    if isinstance(record.request, V3Request):
        return _v3_exchange(record, record.request.message)
    answer = record.answer
    text = request_label(record.request)
    revision = answer.etcd_index if answer else 0
    error = answer.error.message.lower() if answer and answer.error else ""
    exchange = Exchange(
        record.request_id,
        record.member,
        record.outcome,
        "other",
        text,
        revision=revision,
        error=error,
        is_local=is_local_read(record.request),
        is_v2=True,
    )
    match record.request:
        case KeyRequest() as request:
            return _v2_key_exchange(exchange, record, request)
        case WatchRequest() as request:
            return _v2_watch_exchange(exchange, record, request)
        case _:
            return exchange


def _v2_watch_exchange(exchange: Exchange, record: ClientRecord, request: WatchRequest) -> Exchange:
    key = key_of_path(request.key)
    keys = _keys(key, b"")
    if request.recursive:  # "0" is the character after "/"
        keys = Keys(key + b"/", key + b"0") if key else Keys(b"", None)
    notices = record.notices[-SCAN_LIMIT:]
    answer = record.answer
    return replace(
        exchange,
        kind="watch",
        text=Label("watch ", range_text(keys)),
        keys=keys,
        seen=tuple(version_of_event(event) for event in notices if isinstance(event, Event)),
        requested_revision=request.since_index,
        is_compacted=bool(answer and answer.error and answer.error.code == EVENT_INDEX_CLEARED),
    )


def _v2_key_exchange(exchange: Exchange, record: ClientRecord, request: KeyRequest) -> Exchange:
    key = key_of_path(request.key)
    answer = record.answer
    event = answer.event if answer else None
    exchange = replace(exchange, keys=_keys(key, b""))
    if request.method is not Method.GET:
        text = Label(f"{request.method.value.lower()} ", key_text(key))
        if request.refresh:
            text = Label("refresh ", key_text(key))
        elif request.is_dir:
            text = Label(text, "/")
        elif request.method is not Method.DELETE:
            text = Label(text, "=", value_text(text_to_bytes(request.value)))
        written = (version_of_event(event),) if event else ()
        exchange = replace(
            exchange,
            must_be_new=request.prev_exist is False,
            conditions=tuple(_v2_conditions(request)),
        )
        return replace(exchange, kind="write", text=text, written=written)
    read = replace(exchange, kind="read", text=Label("get ", key_text(key)))
    if answer and answer.error and answer.error.code == KEY_NOT_FOUND:
        return replace(read, seen=(Version(key, read.revision, None),), error="")
    if not event:
        return read
    nodes = event.node.nodes[:SCAN_LIMIT] or (event.node,)
    return replace(read, seen=tuple(map(version_of_node, nodes)))


def _v2_conditions(request: KeyRequest) -> list[str]:
    conditions: list[str] = []
    if request.prev_value:
        conditions.append(Label("value=", value_text(text_to_bytes(request.prev_value))))
    if request.prev_index:
        conditions.append(f"index={request.prev_index}")
    if request.prev_exist:
        conditions.append("it exists")
    elif request.prev_exist is not None:
        conditions.append("it is new")
    return conditions


def response_of(record: ClientRecord) -> Message | None:
    """The response to a v3 request, if there is one."""
    return record.answer.response if isinstance(record.answer, V3MemberResponse) else None


def _v3_exchange(record: ClientRecord, message: Message) -> Exchange:
    answer = record.answer if isinstance(record.answer, V3MemberResponse) else None
    response = response_of(record)
    header = getattr(response, "header", None)
    revision = header.revision if header else 0
    error = str(answer.refused) if answer and answer.refused else ""
    seen, written = _read_and_written_versions(message, response, revision)
    parts = list(parts_of(message))
    exchange = Exchange(
        record.request_id,
        record.member,
        record.outcome,
        "other",
        request_text(message),
        listed=tuple(_listed_ranges(message, response)),
        is_local=is_local_read(record.request),
        leases=_lease_facts(message, response),
        deletes=tuple(part.key for part in parts if isinstance(part, kv.DeleteRangeRequest)),
        queues=tuple(_queues(message, parts)),
        seen=tuple(seen),
        written=tuple(written),
        revision=revision,
        error=error.rpartition(": ")[2],  # without prefixes such as "etcdserver: mvcc: "
        is_compacted="compacted" in error,
    )
    match message:
        case kv.RangeRequest():
            keys = _keys(message.key, message.range_end)
            at = max(0, message.revision)
            return replace(exchange, kind="read", keys=keys, requested_revision=at)
        case kv.PutRequest() | kv.DeleteRangeRequest():
            return replace(exchange, kind="write", deleted=getattr(response, "deleted", None))
        case kv.CompactionRequest():
            return replace(exchange, compacts_at=message.revision)
        case kv.TxnRequest():
            txn = _transaction(message, response)
            return replace(exchange, kind="transaction", transaction=txn)
        case WatchCreateRequest():
            return _v3_watch_exchange(exchange, record, message)
        case _:
            return exchange


def _v3_watch_exchange(
    exchange: Exchange, record: ClientRecord, request: WatchCreateRequest
) -> Exchange:
    notices = record.notices[-SCAN_LIMIT:]
    responses = [notice for notice in notices if isinstance(notice, WatchResponse)]
    events = [event for response in responses for event in response.events[-SCAN_LIMIT:]]
    return replace(
        exchange,
        kind="watch",
        keys=_keys(request.key, request.range_end),
        seen=tuple(version_of_kv(event.kv) for event in events[-SCAN_LIMIT:] if event.kv),
        requested_revision=max(0, request.start_revision),
        is_compacted=any(response.canceled for response in responses),
    )


def _keys(key: bytes, range_end: bytes) -> Keys:
    return Keys(*key_range(key, range_end))


def _transaction(txn: kv.TxnRequest, response: Message | None) -> Transaction:
    return Transaction(
        tuple(map(_comparison, txn.compare[:SCAN_LIMIT])),
        tuple(request_text(operation.request) for operation in txn.success[:MAX_PARTS]),
        tuple(request_text(operation.request) for operation in txn.failure[:MAX_PARTS]),
        getattr(response, "succeeded", None),
    )


def _comparison(compare: kv.Compare) -> Comparison:
    """An unset field counts as empty or zero."""
    field = "version"
    if compare.target in TARGETS:  # a client can send any number
        _, field = TARGETS[compare.target]
    operand = str(getattr(compare, field) or 0)
    if field == "value":
        operand = value_text(compare.value or b"")
    keys = _keys(compare.key, compare.range_end)
    return Comparison(keys, field, RELATIONS.get(compare.result, "="), operand)


def _lease_facts(message: Message, response: Message | None) -> LeaseFacts:
    match message, response:
        case _, lease.LeaseGrantResponse(ID=granted):
            return LeaseFacts(confirmed=granted)
        case _, lease.LeaseKeepAliveResponse(ID=renewed, TTL=ttl):
            return LeaseFacts(confirmed=renewed) if ttl > 0 else LeaseFacts(ended=renewed)
        case _, lease.LeaseTimeToLiveResponse(ID=asked, TTL=-1):
            return LeaseFacts(ended=asked)
        case lease.LeaseRevokeRequest(ID=revoked), _:
            return LeaseFacts(revoked=revoked)
    return LeaseFacts(attached=tuple(put.lease for put in leased_puts(message)))


def _queues(message: Message, parts: Iterable[Message]) -> Iterator[bytes]:
    """The directories whose queue a request joins, or reads in order, as etcd's locks do."""
    for part in parts:
        match part:
            case kv.RangeRequest(sort_target=kv.SortTarget.CREATE) if part.key.endswith(b"/"):
                yield part.key[:-1]
            case kv.PutRequest() if isinstance(message, kv.TxnRequest):
                directory, _, _ = part.key.rpartition(b"/")
                if message == lock_queue.join(directory, part.lease, part.value):
                    yield directory


def _listed_ranges(
    message: Message, response: Message | None
) -> Iterator[tuple[Keys, frozenset[bytes]]]:
    for operation in _executed_operations(message, response):
        match operation:
            case kv.RangeRequest(revision=0) as get, kv.RangeResponse() as result if (
                result.count == len(result.kvs) <= SCAN_LIMIT
            ):
                yield _keys(get.key, get.range_end), frozenset(pair.key for pair in result.kvs)
            case kv.DeleteRangeRequest() as delete, kv.DeleteRangeResponse():
                yield _keys(delete.key, delete.range_end), frozenset()


def request_text(message: Message | None) -> str:
    """A v3 request in a few characters."""
    match message:
        case None:
            return "nothing"
        case kv.PutRequest():
            return Label("put ", key_text(message.key), "=", value_text(message.value))
        case kv.RangeRequest():
            return Label("get ", range_text(_keys(message.key, message.range_end)))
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
                written.append(
                    Version(put.key, revision, put.value, lease=put.lease, format_value=value_text)
                )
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
