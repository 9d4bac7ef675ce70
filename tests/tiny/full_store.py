"""The full edition's v3 store as an oracle for the tiny one, by way of `tiny_grpc.translation`."""

from dataclasses import replace

from learnetcd.etcd.store_v3 import Mvcc
from learnetcd.etcd.store_v3.checks import check
from learnetcd.etcd.store_v3.watch import build_event
from learnetcd.etcd.wire.rpcpb import kv, lease, values
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.tiny.v3 import api
from learnetcd.tiny_grpc import translation
from learnetcd.tiny_grpc.translation import to_bytes, to_text
from learnetcd.tiny_judge.recording import HISTORY, POLL, RESTART

FIELDS = {
    api.Range: "range",
    api.Put: "put",
    api.Delete: "delete_range",
    api.Txn: "txn",
    api.Compact: "compaction",
    api.Grant: "lease_grant",
    api.Revoke: "lease_revoke",
}
TARGETS = {name: kv.CompareTarget(number) for number, name in translation.TARGETS.items()}
RELATIONS = {name: kv.CompareResult(number) for number, name in translation.RELATIONS.items()}


def to_message(request):
    match request:
        case api.Range(keys, revision, limit):
            return kv.RangeRequest(*bounds(keys), limit=limit, revision=revision)
        case api.Put(key, value, lease_id):
            return kv.PutRequest(to_bytes(key), to_bytes(value), lease_id, prev_kv=True)
        case api.Delete(keys):
            # etcd overlooks a duplicate key in a range without an end. The tiny edition rejects it.
            start, end = bounds(keys)
            return kv.DeleteRangeRequest(start, b"\xff" if end == b"\0" else end, prev_kv=True)
        case api.Compare(key, target, relation, operand):
            operand = to_bytes(operand) if target == "value" else operand
            fields = {target: operand}
            return kv.Compare(RELATIONS[relation], TARGETS[target], to_bytes(key), **fields)
        case api.Txn(compares, success, failure):
            branches = (tuple(map(to_operation, branch)) for branch in (success, failure))
            return kv.TxnRequest(tuple(map(to_message, compares)), *branches)
        case api.Compact(revision):
            return kv.CompactionRequest(revision)
        case api.Grant(ttl, lease_id):
            return lease.LeaseGrantRequest(ttl, lease_id)
    return lease.LeaseRevokeRequest(request.id)


def to_operation(request):
    return kv.RequestOp(**{f"request_{FIELDS[type(request)]}": to_message(request)})


def bounds(keys):
    if keys == api.only(keys.start):
        return to_bytes(keys.start), b""
    return to_bytes(keys.start or "\0"), b"\0" if keys.end == api.Keys().end else to_bytes(keys.end)


def without_headers(answer):
    if isinstance(answer, kv.TxnResponse):
        return answer.succeeded, [without_headers(each.response) for each in answer.responses]
    return replace(answer, header=None)


def assert_agrees(steps):
    """The steps are those of a replay that began with a new store."""
    store, watch, position = Mvcc(), None, 0
    keys = store.keys
    for step in steps:
        request, outcome = step.record.message, step.outcome
        assert not outcome.crash
        if isinstance(request, api.Watch):
            watch, position = request, request.start_revision or keys.revision + 1
        if request == HISTORY:
            changes = [(at.main, to_text(each.kv.key)) for at, each in keys.records]
            assert sorted(changes) == sorted((one.mod_revision, one.key) for one in outcome.history)
        elif request == POLL or isinstance(request, api.Watch):
            is_compacted = bool(watch) and position < keys.compact_revision
            assert outcome.error == (api.COMPACTED if is_compacted else "")
            watch = None if is_compacted else watch
            sent = [translation.from_event(e) for each in outcome.events.values() for e in each]
            assert sent == (list(events_since(position, watch, keys)) if watch else [])
            position = max(position, keys.revision + 1)
        elif request != RESTART:
            assert_same_response(store, step)


def events_since(position, watch, keys):
    for at, record in keys.records:
        if at.main >= position and to_text(record.kv.key) in watch.keys:
            event = build_event(record, keys)
            yield event if watch.wants_previous else replace(event, prev_kv=None)


def assert_same_response(store, step):
    request, response = step.record.message, step.outcome.response
    message = to_message(request)
    try:
        check(message)
        internal = InternalRaftRequest(**{FIELDS[type(request)]: message})
        answer = store.apply(internal, step.number + 1).answer
    except RpcError as error:
        answer = error
    if isinstance(answer, RpcError):
        assert str(answer) == translation.status_of(step.outcome.error).message
        return
    assert response.revision == store.keys.revision
    if isinstance(request, api.Operation | api.Txn):
        translated = translation.from_response(message, response, values.ResponseHeader())
        assert without_headers(translated) == without_headers(answer)
    if isinstance(request, api.Put | api.Compact | api.Revoke):
        assert translation.to_request(api, message) == request
