"""Short runs for each method of the v3 store, so that a learner meets the simplest failure first.

A run holds no answers and no reason. The full edition's store gives the answers, and the reason
follows from how the responses differ.
"""

from __future__ import annotations

from typing import Any

from learnetcd.checks.tiny.v3_steps import POLL
from learnetcd.etcd.wire.rpcpb import kv
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest as Compact
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest as Revoke
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest


def _put(key: bytes, value: bytes = b"1", lease: int = 0) -> kv.PutRequest:
    return kv.PutRequest(key, value, lease)


def _get(key: bytes = b"a", end: bytes = b"", revision: int = 0, limit: int = 0) -> kv.RangeRequest:
    return kv.RangeRequest(key, end, limit=limit, revision=revision)


def _watch(revision: int, end: bytes = b"z") -> WatchCreateRequest:
    return WatchCreateRequest(b"a", end, start_revision=revision)


def _txn(*success: Any, when: tuple[kv.Compare, ...] = (), otherwise: Any = None) -> kv.TxnRequest:  # noqa: ANN401
    def operation(request: Any) -> kv.RequestOp:  # noqa: ANN401
        is_put = isinstance(request, kv.PutRequest)
        return kv.RequestOp(request_put=request) if is_put else kv.RequestOp(request)

    failure = (operation(otherwise),) if otherwise else ()
    return kv.TxnRequest(when, tuple(map(operation, success)), failure)


PUT_A, PUT_B, PUT_A_AGAIN = _put(b"a"), _put(b"b"), _put(b"a", b"2")
DELETE_A = kv.DeleteRangeRequest(b"a")
GET_ALL = _get(b"a", b"z")
TRUE, FALSE = (
    kv.Compare(kv.CompareResult.EQUAL, kv.CompareTarget.VERSION, b"a", version=version)
    for version in (0, 1)
)
GRANT = LeaseGrantRequest(60, 7)
LEASED_A, LEASED_B = _put(b"a", lease=7), _put(b"b", lease=7)


SHORT_RUNS: dict[str, list[list[Any]]] = {
    "range": [
        [PUT_A, _get(revision=1)],
        [PUT_A, _get()],
        [PUT_A, PUT_A_AGAIN, _get()],
        [PUT_A, PUT_B, _get()],
        [PUT_A, PUT_A_AGAIN, _get(revision=2)],
        [PUT_A, DELETE_A, _get()],
        [PUT_A, DELETE_A, _get(revision=2)],
        [PUT_B, PUT_A, GET_ALL],
        [PUT_B, PUT_A, _get(b"a", b"z", limit=1)],
        [_get(revision=2)],
        [PUT_A, Compact(2), _get(revision=1)],
        [PUT_A, Compact(2), _get(revision=2), _get()],
        [_txn(PUT_A, _get())],
        [_put(b"a", b""), _get()],
    ],
    "txn": [
        [PUT_A],
        [_txn(PUT_A, when=(FALSE,), otherwise=PUT_B)],
        [_txn(PUT_A, when=(TRUE, FALSE)), _txn(PUT_A, when=(FALSE, TRUE))],
        [_txn(PUT_A, PUT_B, when=(TRUE,))],
        [_get(), DELETE_A],
        [_txn(PUT_A, PUT_B, _get(), otherwise=_put(b"c")), GET_ALL],
        [_put(b"c"), _txn(PUT_A, LEASED_B), GET_ALL],
    ],
    "poll": [
        [PUT_A, _watch(1), POLL],
        [PUT_A, PUT_B, PUT_A_AGAIN, _watch(3), POLL],
        [PUT_A, DELETE_A, _watch(2), POLL],
        [PUT_B, _watch(1, end=b""), POLL],
        [_watch(0), PUT_A, PUT_B, POLL, POLL],
        [_watch(0), POLL, PUT_A, POLL, PUT_B, POLL],
        [_watch(3), POLL, PUT_A, POLL],
        [PUT_A, PUT_B, Compact(3), _watch(2), POLL],
        [PUT_A, Compact(2), _watch(2), POLL],
        [_watch(0, end=b""), PUT_B, PUT_B, POLL, Compact(3), POLL],
    ],
    "compact": [
        [PUT_A, PUT_B, Compact(3), _get()],
        [PUT_A, PUT_B, PUT_A_AGAIN, Compact(3), _get(revision=3), _get()],
        [PUT_A, Compact(2), _get(revision=1)],
        [PUT_A, PUT_A_AGAIN, Compact(3)],
        [PUT_A, DELETE_A, PUT_B, Compact(4), _get()],
        [PUT_A, DELETE_A, PUT_B, PUT_B, Compact(3), _watch(3), POLL],
        [_txn(PUT_B, PUT_A), Compact(2), _watch(2), POLL],
        [_txn(PUT_A, PUT_B), Compact(2), _watch(2), POLL],
        [PUT_B, PUT_A, Compact(3)],
        [PUT_A, Compact(2), Compact(2), Compact(1)],
        [PUT_A, Compact(3), _get(revision=1)],
    ],
    "revoke": [
        [GRANT, LEASED_A, LEASED_B, Revoke(7), GET_ALL],
        [GRANT, LEASED_A, LEASED_B, PUT_A_AGAIN, Revoke(7), _get()],
        [GRANT, LEASED_B, _put(b"c", lease=7), LEASED_A, _watch(0), Revoke(7), POLL],
        [GRANT, LeaseGrantRequest(60, 8), LEASED_A, Revoke(8), _get()],
        [GRANT, Revoke(7), Revoke(7)],
    ],
}
