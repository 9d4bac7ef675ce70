"""A reference model of a v3 store that executes requests one at a time.

    {a=1}    txn: if a was last changed at 7, put a=2 and b=2     ->  succeeded    {a=2, b=2}

A cluster must be indistinguishable from this model. It is an independent, minimal reimplementation
of `learnetcd.etcd.store_v3`, so a bug there can't mask itself.

Left out: features that the fault test's clients don't use, such as limits and sorting.
"""

from dataclasses import replace
from typing import TypeAlias

from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareTarget,
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    PutResponse,
    RangeRequest,
    RangeResponse,
    RequestOp,
    ResponseOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.values import KeyValue

Request: TypeAlias = RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest
Response: TypeAlias = RangeResponse | PutResponse | DeleteRangeResponse | TxnResponse
Keys: TypeAlias = dict[bytes, KeyValue]


def execute_request(keys: Keys, request: Request, revision: int) -> Response:
    """Execute a request, using this revision for any changes. The response has no header."""
    match request:
        case RangeRequest():
            pairs = keys_in_range(keys, request)
            return RangeResponse(kvs=pairs, count=len(pairs))
        case PutRequest():
            old = keys.get(request.key)
            keys[request.key] = put(old, request, revision)
            previous = old if request.prev_kv else None
            return PutResponse(prev_kv=previous)
        case DeleteRangeRequest():
            pairs = keys_in_range(keys, request)
            for pair in pairs:
                del keys[pair.key]
            previous_pairs = pairs if request.prev_kv else ()
            return DeleteRangeResponse(deleted=len(pairs), prev_kvs=previous_pairs)
        case TxnRequest():
            succeeded = all(comparison_holds(keys, comparison) for comparison in request.compare)
            branch = request.success if succeeded else request.failure
            responses = [
                wrap_response(execute_request(keys, unwrap_request(operation), revision))
                for operation in branch
            ]
            return TxnResponse(succeeded=succeeded, responses=tuple(responses))


def keys_in_range(keys: Keys, request: RangeRequest | DeleteRangeRequest) -> tuple[KeyValue, ...]:
    """The keys in a request's range, in order."""
    span = key_range(request.key, request.range_end)
    return tuple(keys[key] for key in sorted(keys) if key in span)


def put(old: KeyValue | None, request: PutRequest, revision: int) -> KeyValue:
    """The key after a put."""
    created = old.create_revision if old else revision
    version = old.version + 1 if old else 1
    return KeyValue(request.key, created, revision, version, request.value, request.lease)


def comparison_holds(keys: Keys, comparison: Compare) -> bool:
    """Whether a key has this value, or was last changed at this revision (0: it is not there)."""
    pair = keys.get(comparison.key)
    if comparison.target is CompareTarget.VALUE:
        return pair is not None and pair.value == comparison.value
    mod_revision = pair.mod_revision if pair else 0
    return mod_revision == comparison.mod_revision


# --- the parts of a transaction -----------------------------------------------------------------


def unwrap_request(operation: RequestOp) -> Request:
    """Unwrap a transaction operation."""
    request = operation.request_range or operation.request_put or operation.request_delete_range
    assert request is not None, "the clients nest no transactions"
    return request


def wrap_response(response: Response) -> ResponseOp:
    """Wrap a response for inclusion in a transaction response."""
    match response:
        case RangeResponse():
            return ResponseOp(response_range=response)
        case PutResponse():
            return ResponseOp(response_put=response)
        case _:
            assert isinstance(response, DeleteRangeResponse), "the clients nest no transactions"
            return ResponseOp(response_delete_range=response)


def unwrap_responses(response: TxnResponse) -> list[Response]:
    """Extract the individual responses from a transaction response."""
    parts = (
        operation.response_range or operation.response_put or operation.response_delete_range
        for operation in response.responses
    )
    return [part for part in parts if part is not None]


def without_headers(response: Response) -> Response:
    """Return the response without its headers."""
    if isinstance(response, TxnResponse):
        inner = (wrap_response(without_headers(part)) for part in unwrap_responses(response))
        response = replace(response, responses=tuple(inner))
    return replace(response, header=None)


def has_changed_keys(response: Response) -> bool:
    """Whether a response shows that its request changed a key."""
    match response:
        case TxnResponse():
            return any(map(has_changed_keys, unwrap_responses(response)))
        case DeleteRangeResponse():
            return response.deleted > 0
        case _:
            return isinstance(response, PutResponse)
