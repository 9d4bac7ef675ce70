"""Histories of v3 requests, translated so that the v2 checker can verify them.

    v3 put a=1                                         put a 1
    v3 get a                                           get a
    v3 txn if value(a)=1 then put a=2 else get a       put a 2, if it is 1 (compare and swap)

This lets one model of a key (`history.apply_operation`) serve both APIs. Only single-key requests
can be translated, so a key is not checked if other requests also write it, for example through a
lease or a key range.
"""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.request import KeyRequest, Method, Outcome, ReadKind, V3MemberResponse
from learnetcd.core.mvcc.key_range import KeyRange, key_range
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.kv import (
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
from learnetcd.core.wire.rpcpb.values import KeyValue
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.histories.history import ApplyRecorder, KeyResponse, Operation, Value
from learnetcd.simulator.setup import V3
from learnetcd.simulator.world import World
from learnetcd.text import bytes_to_text


def v3_histories(
    world: World, recorder: ApplyRecorder, *, plain_reads: bool = False
) -> dict[str, list[Operation]]:
    """The v3 operations of a simulated run, for each key that can be checked independently.

    Serializable reads are omitted unless `plain_reads` is set, because they may be stale.
    """
    has_v2 = any(isinstance(record.request, KeyRequest) for record in world.clients.values())
    # The two APIs have separate stores, so label the keys wherever they could pass for v2 keys.
    prefix = "v3 " if has_v2 or world.setup.api != V3 else ""
    by_key: dict[bytes, list[Operation]] = {}
    entangled: list[KeyRange] = []  # written by requests that cannot be translated
    for record in world.clients.values():
        if not isinstance(record.request, V3Request):
            continue
        translated = to_v2_request(record.request.message, plain_reads=plain_reads)
        if translated is None:
            entangled += written_ranges(record.request.message)
            continue
        key, request = translated
        by_key.setdefault(key, []).extend(operations_of(record, request, recorder))
    return {
        f"{prefix}{bytes_to_text(key)}": operations
        for key, operations in by_key.items()
        if not any(key in keys for keys in entangled)
    }


def to_v2_request(
    message: Message, *, plain_reads: bool = False
) -> tuple[bytes, KeyRequest] | None:
    """A request's key and its v2 equivalent, or None if it has no equivalent."""
    match message:
        case RangeRequest(key=key, range_end=b"", revision=0, serializable=False):
            return key, KeyRequest(Method.GET, bytes_to_text(key), read=ReadKind.INDEX)
        case RangeRequest(key=key, range_end=b"", revision=0) if plain_reads:
            return key, KeyRequest(Method.GET, bytes_to_text(key))
        case PutRequest(key=key, value=value, lease=0, ignore_value=False):
            return key, KeyRequest(Method.PUT, bytes_to_text(key), bytes_to_text(value))
        case DeleteRangeRequest(key=key, range_end=b""):
            return key, KeyRequest(Method.DELETE, bytes_to_text(key))
        case TxnRequest():
            return compare_and_swap(message)
        case _:
            return None


def compare_and_swap(request: TxnRequest) -> tuple[bytes, KeyRequest] | None:
    """Translate a transaction that writes a key if it has a given value and otherwise reads it."""
    if not len(request.compare) == len(request.success) == len(request.failure) == 1:
        return None
    compare = request.compare[0]
    if compare.target != CompareTarget.VALUE or compare.result != CompareResult.EQUAL:
        return None
    if compare.range_end or not compare.value:  # in v2, an empty `prev_value` is no condition
        return None
    put = request.success[0].request_put
    if put is None or put.lease or put.key != compare.key:
        return None
    if request.failure[0].request_range != RangeRequest(compare.key):
        return None
    v2_request = KeyRequest(
        Method.PUT,
        bytes_to_text(put.key),
        bytes_to_text(put.value),
        prev_value=bytes_to_text(compare.value),
    )
    return put.key, v2_request


def written_ranges(message: Message | None) -> Iterator[KeyRange]:
    """The keys that a request may write. A lease writes the keys that were put with it."""
    match message:
        case PutRequest():
            yield key_range(message.key, b"")
        case DeleteRangeRequest():
            yield key_range(message.key, message.range_end)
        case TxnRequest():
            for operation in (*message.success, *message.failure):
                yield from written_ranges(operation.request)


# --- responses ------------------------------------------------------------------------------------


def operations_of(
    record: ClientRecord, request: KeyRequest, recorder: ApplyRecorder
) -> Iterator[Operation]:
    """Yield the client's operation, plus one for each time its command was applied again."""
    client = f"c{record.request_id}"
    reply = record.answer
    if reply is not None and reply.outcome is Outcome.REFUSED:
        return  # nothing was done
    apply_times = recorder.applied_at.get(record.request_id, [])
    if isinstance(reply, V3MemberResponse) and reply.response is not None:
        apply_times = apply_times[1:]  # the response accounts for the first
        response = to_key_response(request, reply.response)
        yield Operation(client, record.asked_at, record.answered_at, request, response)
    if request.method is not Method.GET:
        for moment in apply_times:
            yield Operation(client, record.asked_at, moment, request, told=None)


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
            return KeyResponse(done=True, found=request.prev_value)
        case TxnResponse():
            read = response.responses[0].response_range
            value = first_value(read.kvs) if read else None
            return KeyResponse(done=False, found=value)
        case _:
            return None


def first_value(kvs: tuple[KeyValue, ...]) -> Value:
    """The value of the key, if it was there."""
    return bytes_to_text(kvs[0].value) if kvs else None
