"""v3 requests as operations on a single key, whose values the picture draws in one row.

    put a=1                                   put a 1
    txn if value(a)=1 then put a=2            put a 2, if it is 1 (compare-and-swap)
    txn if version(a)=0 then put a=1          put a 1, if it does not exist

The picture sees only the latest requests, so it cannot rebuild the store as `v3_linearizability`
does. It marks any other request as not checked.
"""

from dataclasses import replace

from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import (
    CompareResult,
    CompareTarget,
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    PutResponse,
    RangeRequest,
    RangeResponse,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.stepping.simulator.histories.v3_operation import parts_of
from learnetcd.util.key_model import KeyResponse, Value
from learnetcd.util.text import bytes_to_text


def to_key_request(message: Message) -> KeyRequest | None:
    """A request in v2 terms, or None if it has no equivalent."""
    if not all(part.key for part in parts_of(message)):
        return None
    match message:
        case RangeRequest(range_end=b"", revision=0, keys_only=False, count_only=False):
            read = ReadKind.LOCAL if message.serializable else ReadKind.INDEX
            return KeyRequest(Method.GET, bytes_to_text(message.key), read=read)
        case PutRequest(key=key, value=value, lease=0, ignore_value=False):
            return KeyRequest(Method.PUT, bytes_to_text(key), bytes_to_text(value))
        case DeleteRangeRequest(key=key, range_end=b""):
            return KeyRequest(Method.DELETE, bytes_to_text(key))
        case TxnRequest():
            return _compare_and_swap(message)
        case _:
            return None


def _compare_and_swap(request: TxnRequest) -> KeyRequest | None:
    """Translate a transaction that writes a key on one condition, and otherwise may read it."""
    if not len(request.compare) == len(request.success) == 1:
        return None
    compare = request.compare[0]
    put = request.success[0].request_put
    if put is None or put.key != compare.key or compare.range_end:
        return None
    if any(operation.request != RangeRequest(put.key) for operation in request.failure):
        return None
    write = to_key_request(put)
    if write is None or compare.result != CompareResult.EQUAL:
        return None
    if compare.target == CompareTarget.VALUE and compare.value:  # in v2, "" is no condition
        return replace(write, prev_value=bytes_to_text(compare.value))
    if compare.target == CompareTarget.VERSION and not compare.version:
        return replace(write, prev_exist=False)
    return None


def sole_put(message: Message) -> PutRequest | None:
    """The only write of a request, if that is a put that needs all conditions to hold."""
    writes = [
        part for part in parts_of(message) if isinstance(part, PutRequest | DeleteRangeRequest)
    ]
    match writes, message:
        case [PutRequest() as put], PutRequest():
            return put
        case [PutRequest() as put], TxnRequest(success=operations):
            return put if any(operation.request == put for operation in operations) else None
    return None


def to_key_response(request: KeyRequest, response: Message) -> KeyResponse | None:
    """What a response reveals about the key's prior value, or None if it reveals nothing."""
    match response:
        case RangeResponse():
            return KeyResponse(done=bool(response.kvs), found=first_value(response.kvs))
        case PutResponse(prev_kv=KeyValue() as before):
            return KeyResponse(done=True, found=bytes_to_text(before.value))
        case DeleteRangeResponse(deleted=0):
            return KeyResponse(done=False, found=None)
        case DeleteRangeResponse(prev_kvs=kvs) if kvs:
            return KeyResponse(done=True, found=first_value(kvs))
        case TxnResponse(succeeded=True):
            return KeyResponse(done=True, found=request.prev_value or None)
        case TxnResponse(responses=responses) if responses:
            read = responses[0].response_range
            value = first_value(read.kvs) if read else None
            return KeyResponse(done=False, found=value)
        case _:
            return None


def first_value(kvs: tuple[KeyValue, ...]) -> Value:
    """The value of the key, if it was there."""
    return bytes_to_text(kvs[0].value) if kvs else None
