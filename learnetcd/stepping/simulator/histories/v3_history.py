"""The v3 history of a run: every operation that returned keys or changed them.

    c1 put a=1      c2 put b=1      c3 get a to c      c4 get b      c5 put z=1

Transactions and ranges connect keys, so the history of one key also has the writes that its
operations depend on. That of `a` is c1 and c3, and c2 because c3 may have seen it.

A write that got an error or no response counts if a store applied it (see `v3_writes`). It has no
deadline, since its client cannot know when that happened.

Left out: watches and the TTLs of leases, for which etcd promises no linearizability, and requests
that failed without any effect, which say nothing about a key.
"""

from collections.abc import Container, Sequence

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.store_v3.key_range import KeyRange
from learnetcd.etcd.store_v3.sorted_map import SortedMap
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeResponse,
    PutResponse,
    RangeResponse,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest, LeaseRevokeResponse
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.histories.v3_operation import (
    V3Operation,
    leased_puts,
    parts_of,
    range_of,
)
from learnetcd.stepping.simulator.histories.v3_writes import AppliedWrite
from learnetcd.stepping.simulator.world import World

KEY_RESPONSES = (RangeResponse, PutResponse, DeleteRangeResponse, TxnResponse, LeaseRevokeResponse)


class V3History:
    """Operations, indexed by the keys that they involve."""

    def __init__(self, operations: Sequence[V3Operation]) -> None:
        self.operations = operations
        self._leased: dict[int, list[KeyRange]] = {}
        self._by_key: SortedMap[bytes, list[V3Operation]] = SortedMap()
        for operation in operations:
            for put in leased_puts(operation.asked.message):
                self._leased.setdefault(put.lease, []).append(range_of(put))
            for part in parts_of(operation.asked.message):
                self._by_key[part.key] = []
        for operation in operations:
            for key_operations in self._involved_keys(operation).values():
                key_operations.append(operation)

    @property
    def keys(self) -> list[bytes]:
        """The keys that requests name, including the start of each range."""
        return [key for key, _ in self._by_key]

    def of_key(self, key: bytes) -> list[V3Operation]:
        """The operations that involve a key, and the writes on which they depend."""
        direct = self._by_key.get(key)
        if direct is None:
            direct = [operation for operation in self.operations if self.involves(operation, key)]
        selected = dict.fromkeys(direct)
        unvisited = list(direct)
        visited_keys = {key}
        while unvisited:
            for other_key, operations in self._involved_keys(unvisited.pop()).items():
                if other_key not in visited_keys:
                    visited_keys.add(other_key)
                    writes = [op for op in operations if op.is_write and op not in selected]
                    selected.update(dict.fromkeys(writes))
                    unvisited += writes
        return sorted(selected, key=lambda operation: operation.called)

    def involves(self, operation: V3Operation, key: bytes) -> bool:
        """Whether an operation may compare, read or write a key."""
        return any(key in keys for keys in self._ranges(operation))

    def _involved_keys(self, operation: V3Operation) -> dict[bytes, list[V3Operation]]:
        involved: dict[bytes, list[V3Operation]] = {}
        for keys in self._ranges(operation):
            involved.update(self._by_key.items(keys.low, keys.high))
        return involved

    def _ranges(self, operation: V3Operation) -> list[KeyRange]:
        message = operation.asked.message
        if isinstance(message, LeaseRevokeRequest):
            return self._leased.get(message.ID, [])
        return [range_of(part) for part in parts_of(message)]


def v3_operations(world: World, writes: Sequence[AppliedWrite]) -> list[V3Operation]:
    """The operations of a run, in the order of their calls."""
    records = {record.request_id: record for record in world.clients.values()}
    unacknowledged = {(write.command.request_id, write.revision): write for write in writes}
    operations = []
    for record in records.values():
        if operation := _completed_operation(world, record, unacknowledged):
            operations.append(operation)
            if operation.is_write:
                unacknowledged.pop((record.request_id, operation.revision), None)
    for write in unacknowledged.values():
        operations.append(_open_operation(world, write, records.get(write.command.request_id)))
    return sorted(operations, key=lambda operation: operation.called)


def _completed_operation(
    world: World, record: ClientRecord, writes: Container[tuple[int, int]]
) -> V3Operation | None:
    """The operation of a request that succeeded. `writes` has (request ID, revision) pairs."""
    if not isinstance(record.request, V3Request) or not isinstance(record.answer, V3MemberResponse):
        return None
    response = record.answer.response
    if not isinstance(response, KEY_RESPONSES):
        return None
    assert response.header is not None, f"a member has sent {response} without a header"
    revision = response.header.revision
    if isinstance(response, LeaseRevokeResponse):  # it does not say whether the lease had keys
        is_write = (record.request_id, revision) in writes
    else:
        is_write = _reports_change(response)
    called = _exact_time(world, record.asked_at, record.asked_in)
    returned = _exact_time(world, record.answered_at, record.answered_in)
    client = _label(world, record)
    return V3Operation(client, called, returned, record.request, response, revision, is_write)


def _reports_change(response: Message | None) -> bool:
    match response:
        case TxnResponse():
            return any(_reports_change(part.response) for part in response.responses)
        case DeleteRangeResponse():
            return response.deleted > 0
        case _:
            return isinstance(response, PutResponse)


def _open_operation(world: World, write: AppliedWrite, record: ClientRecord | None) -> V3Operation:
    """The operation of a write that no response accounts for."""
    request = write.command.request
    if record is not None and record.request == request:
        client = _label(world, record)
        called = _exact_time(world, record.asked_at, record.asked_in)
    else:
        client = "expiry" if isinstance(request.message, LeaseRevokeRequest) else "another client"
        called = _exact_time(world, write.time_ms, write.step)
    return V3Operation(client, called, None, request, None, write.revision, is_write=True)


def _label(world: World, record: ClientRecord) -> str:
    """`c4`, or `Ann's c4` for the client of a program."""
    if record.client in world.clients.states:
        return f"{record.client}'s c{record.request_id}"
    return f"c{record.request_id}"


def _exact_time(world: World, time_ms: int, step: int) -> float:
    """Add a fraction for the step. A request often starts in the millisecond when another ends."""
    return time_ms + step / (world.step + 1)
