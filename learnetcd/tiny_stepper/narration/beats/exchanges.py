"""The tiny edition's v3 requests and responses, as the exchanges of `view_model.store`."""

from collections.abc import Iterator
from dataclasses import replace

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import version_of
from learnetcd.tiny_stepper.drawing.frames.v3_labels import request_label
from learnetcd.tiny_stepper.drawing.frames.v3_versions import as_bytes, shown_keys, shown_version
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.view_model.labels import Label
from learnetcd.view_model.store.exchanges import Comparison, Exchange, LeaseFacts, Transaction
from learnetcd.view_model.store.versions import Version, plain_value_text, range_text

OUTCOMES = {"waiting": "pending", "ok": "done", "failed": "refused", "unknown": "unknown"}


def exchange_of(request: Request, now: Moment, since: Moment) -> Exchange:
    """Interpret a request and its responses. What has happened after `since` is new."""
    message, response = request.message, request.response
    earlier = since.requests[request.id - 1] if request.id <= len(since.requests) else None
    exchange = Exchange(
        request.id,
        now.id_of(request.name),
        OUTCOMES[response.state],
        "other",
        _text(message),
        revision=response.index,
        error=response.text.rpartition(": ")[2] if response.state == "failed" else "",
        is_compacted=response.text == api.COMPACTED,
        is_local=request.is_local,
        leases=_lease_facts(message, response.v3),
        is_new=earlier is None or earlier.response != response,
    )
    for operation, result in _executed_operations(message, response.v3):
        exchange = _with_result(exchange, operation, result)
    if request.options.keys() & {"keys-only", "count-only"}:  # etcdctl has dropped the values
        exchange = replace(exchange, seen=())
    match message:
        case api.Range(keys, revision):
            return replace(
                exchange, kind="read", keys=shown_keys(keys), requested_revision=revision
            )
        case api.Put():
            return replace(exchange, kind="write")
        case api.Delete():
            deleted = sum(result.count for result in response.v3.results) if response.v3 else None
            return replace(exchange, kind="write", deleted=deleted)
        case api.Compact(revision):
            return replace(exchange, compacts_at=revision)
        case api.Txn():
            txn = _transaction(message, response.v3)
            return replace(exchange, kind="transaction", transaction=txn)
        case api.Watch(keys, start):
            watch = replace(exchange, kind="watch", keys=shown_keys(keys), requested_revision=start)
            return _with_events(watch, request, earlier)
    return exchange


def _text(message: object) -> str:
    match message:
        case api.Range(keys):
            return Label("get ", range_text(shown_keys(keys)))
        case api.Txn():
            return "transaction"
    return request_label(message).without_options


def _executed_operations(
    message: object, response: api.Response | None
) -> Iterator[tuple[object, api.Result]]:
    """A request with its result or, for a transaction, those of the branch that it took."""
    if response is None:
        return
    operations: list[object] = [message]
    if isinstance(message, api.Txn):
        operations = [*(message.success if response.succeeded else message.failure)]
    yield from zip(operations, response.results, strict=False)


def _with_result(exchange: Exchange, operation: object, result: api.Result) -> Exchange:
    """Add what a result says was read or written."""
    seen, written, listed = [*exchange.seen], [*exchange.written], [*exchange.listed]
    match operation:
        case api.Range(keys, revision):
            covered = shown_keys(keys)
            seen += (shown_version(version_of(kv)) for kv in result.kvs)
            if covered.is_one_key and not result.count:
                seen.append(Version(covered.low, revision or exchange.revision, None))
            if not revision and result.count == len(result.kvs):
                listed.append((covered, frozenset(as_bytes(kv.key) for kv in result.kvs)))
        case api.Put(key, value, lease):
            written.append(Version(as_bytes(key), exchange.revision, as_bytes(value), lease=lease))
        case api.Delete(keys):
            covered = shown_keys(keys)
            if covered.is_one_key and result.count:
                written.append(Version(covered.low, exchange.revision, None))
            listed.append((covered, frozenset()))
    return replace(exchange, seen=tuple(seen), written=tuple(written), listed=tuple(listed))


def _transaction(txn: api.Txn, response: api.Response | None) -> Transaction:
    return Transaction(
        tuple(map(_comparison, txn.compares)),
        tuple(map(_text, txn.success)),
        tuple(map(_text, txn.failure)),
        response.succeeded if response else None,
    )


def _comparison(compare: api.Compare) -> Comparison:
    keys = shown_keys(api.only(compare.key))
    operand = plain_value_text(as_bytes(str(compare.operand)))
    return Comparison(keys, compare.target, compare.relation, operand)


def _lease_facts(message: object, response: api.Response | None) -> LeaseFacts:
    """An ended lease needs no fact here, because every request for it gets an error."""
    match message:
        case api.Grant() | api.Renew() if response and response.lease:
            return LeaseFacts(confirmed=response.lease.id)
        case api.Revoke(lease):
            return LeaseFacts(revoked=lease)
    return LeaseFacts()


def _with_events(watch: Exchange, request: Request, earlier: Request | None) -> Exchange:
    """A watch counts as answered once its member has created it."""
    if not request.notices:
        return watch
    events = _events(request)
    return replace(
        watch,
        outcome="watching" if request.response.state == "waiting" else "ended",
        revision=request.notices[0].revision,
        seen=events,
        new_events=events[len(_events(earlier)) :] if earlier else events,
        is_new=not (earlier and earlier.notices),
    )


def _events(watch: Request) -> tuple[Version, ...]:
    events = (event for notice in watch.notices for event in notice.events)
    return tuple(shown_version(version_of(event.kv)) for event in events)
