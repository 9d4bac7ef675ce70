"""Linearizability in v3: could one store have given these responses, revisions included?

    c1   |-- put a=1: revision 2 --|
    c2        |-- txn: put a=2, put b=2: revision 3 --|
    c3                                                   |-- get a to c: a=1 --|     stale

This needs no search (compare `linearizability`), because revisions fix the order of the writes.
An operation is *ready* once everything that returned before its call has been placed. We place
every ready read that fits the store, which cannot hurt since it changes nothing. Only when none
fits do we place the next write.

A serializable read is judged by the keys that it returned. If those are current, it is not stale,
even if the revision in its header is old.

The model executes requests with `etcd.store_v3`, which the conformance tests compare with etcd. It
evaluates a transaction's conditions itself, so that it also catches a store that ignores them.
"""

import operator
from collections import deque
from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise
from math import inf
from typing import NamedTuple

from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.store_v3.key_space import FIRST_REVISION
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareResult,
    CompareTarget,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest
from learnetcd.etcd.wire.rpcpb.values import Response
from learnetcd.stepping.simulator.histories.v3_operation import V3Operation, leased_puts, range_of
from learnetcd.util.linearizability import (
    LinearizabilityResult,
    Linearizable,
)

RELATIONS = {
    CompareResult.EQUAL: operator.eq,
    CompareResult.NOT_EQUAL: operator.ne,
    CompareResult.LESS: operator.lt,
    CompareResult.GREATER: operator.gt,
}
NUMERIC_FIELDS = {
    CompareTarget.VERSION: "version",
    CompareTarget.CREATE: "create_revision",
    CompareTarget.MOD: "mod_revision",
    CompareTarget.LEASE: "lease",
}


class V3Verdict(NamedTuple):
    """The history of one key or of the whole store, and the result of its check."""

    key: str
    operations: tuple[V3Operation, ...]
    verdict: LinearizabilityResult[V3Operation]


class StoreModel:
    """A single store that executes a history, which may omit the writes to unrelated keys."""

    def __init__(self, history: Sequence[V3Operation]) -> None:
        self._store = Mvcc()
        revisions = sorted({operation.revision for operation in history if operation.is_write})
        self._next_revision = dict(pairwise([FIRST_REVISION, *revisions]))

    @property
    def revision(self) -> int:
        """The revision of the last write that was placed."""
        return self._store.revision

    def place(self, operation: V3Operation) -> bool:
        """Let an operation take effect now, unless that contradicts its response."""
        if not self._fits_revision(operation) or not self._fits_branch(operation):
            return False
        store = self._fork_for(operation)
        before = store.revision
        response = _execute(store, operation)
        has_written = store.revision > before
        if has_written != operation.is_write:
            return False
        if operation.told is not None and contents_of(response) != contents_of(operation.told):
            return False
        if has_written:
            self._store = store
        return True

    def respond(self, operation: V3Operation) -> Message | RpcError | None:
        """The response that an operation would get now."""
        return _execute(self._fork_for(operation), operation)

    def _fits_revision(self, operation: V3Operation) -> bool:
        if operation.is_write:
            return operation.revision > self.revision
        if operation.revision >= self._next_revision.get(self.revision, inf):
            return False  # it has seen a write that is yet to be placed
        return operation.revision >= self.revision or operation.is_serializable

    def _fits_branch(self, operation: V3Operation) -> bool:
        request = operation.asked.message
        if not isinstance(request, TxnRequest) or not isinstance(operation.told, TxnResponse):
            return True
        if not all(map(_is_defined, request.compare)):
            return True  # only the store knows what etcd makes of an undefined operator or target
        return operation.told.succeeded == all(map(self._holds, request.compare))

    def _holds(self, compare: Compare) -> bool:
        kvs = self._store.keys.in_range(range_of(compare))
        relation = RELATIONS[compare.result]
        if compare.target == CompareTarget.VALUE:
            return bool(kvs) and all(relation(kv.value, compare.value or b"") for kv in kvs)
        field = NUMERIC_FIELDS[compare.target]
        numbers = [getattr(kv, field) for kv in kvs] or [0]
        return all(relation(number, getattr(compare, field) or 0) for number in numbers)

    def _fork_for(self, operation: V3Operation) -> Mvcc:
        """Fork the store, and skip the revisions and the grants that the history omits."""
        store = self._store.fork()
        before = operation.revision - 1 if operation.is_write else operation.revision
        store.keys.revision = max(store.revision, before)
        message = operation.asked.message
        leases = [put.lease for put in leased_puts(message)]
        if isinstance(message, LeaseRevokeRequest):
            leases.append(message.ID)
        for lease in leases:
            if lease not in store.leases:
                store.leases.grant(lease, ttl=1)
        return store


def check_guarantees(name: str, history: Sequence[V3Operation]) -> V3Verdict:
    """Check what etcd guarantees, which excludes the serializable reads."""
    operations = tuple(operation for operation in history if not operation.is_serializable)
    return V3Verdict(name, operations, check_v3(operations))


def check_v3(history: Sequence[V3Operation]) -> LinearizabilityResult[V3Operation]:
    """Check a history that has every write to the keys that it involves."""
    model = StoreModel(history)
    waiting = deque(sorted(history, key=lambda operation: operation.called))
    ready: list[V3Operation] = []
    order: list[V3Operation] = []
    while waiting or ready:
        deadline = min(map(_deadline, ready), default=inf)
        while waiting and waiting[0].called <= deadline:
            ready.append(waiting.popleft())
            deadline = min(deadline, _deadline(ready[-1]))
        placed = _place_next(model, ready)
        if placed is None:
            stuck = _next_write(ready) or min(ready, key=_deadline)
            finding = Linearizable.NOT_LINEARIZABLE
            return LinearizabilityResult(finding, tuple(order), stuck, steps=len(order))
        ready.remove(placed)
        order.append(placed)
    return LinearizabilityResult(Linearizable.LINEARIZABLE, tuple(order), None, steps=len(order))


def _place_next(model: StoreModel, ready: Sequence[V3Operation]) -> V3Operation | None:
    for operation in ready:
        if not operation.is_write and model.place(operation):
            return operation
    write = _next_write(ready)
    if write is not None and model.place(write):
        return write
    return None


def _next_write(ready: Sequence[V3Operation]) -> V3Operation | None:
    writes = (operation for operation in ready if operation.is_write)
    return min(writes, key=lambda write: write.revision, default=None)


def _deadline(operation: V3Operation) -> float:
    return inf if operation.returned is None else operation.returned


def _is_defined(compare: Compare) -> bool:
    return compare.result in RELATIONS and compare.target in tuple(CompareTarget)


def _execute(store: Mvcc, operation: V3Operation) -> Message | RpcError | None:
    command = V3Command(0, operation.asked)
    return store.apply(command.raft_request, store.consistent_index + 1).answer


def contents_of(response: Message | RpcError | None) -> object:
    """A response without its headers, which differ from member to member."""
    if isinstance(response, TxnResponse):
        return response.succeeded, [contents_of(part.response) for part in response.responses]
    if isinstance(response, Response):
        return replace(response, header=None)
    return response
