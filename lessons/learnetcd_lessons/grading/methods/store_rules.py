"""The rules of the v3 store's methods, each with a short run that tests it.

A run holds no answers: the full edition's store gives those. A method's rules are tested in order,
so each run may rely on the rules before it.
"""

from __future__ import annotations

from typing import Any

from learnetcd.checks.tiny.v3_steps import POLL, Expiry
from learnetcd.etcd.wire.rpcpb import kv
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest as Compact
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseKeepAliveRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest as Revoke
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest

ANY_RUN = "Your method passes the short test of each rule, but not this run. Reread the task."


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

RULES: dict[str, dict[str, list[Any]]] = {
    "range": {
        "A read at a revision sees no later change.": [PUT_A, _get(revision=1)],
        "A read returns and counts the latest version of each key. Revision 0 means now.": [
            PUT_A, PUT_A_AGAIN, _get()],
        "A read returns only the keys in `request.keys`.": [PUT_A, PUT_B, _get()],
        "A read at a revision sees the changes of that revision, and no later ones.": [
            PUT_A, PUT_A_AGAIN, _get(revision=2)],
        "A tombstone hides the older versions of its key, and is not returned or counted itself.": [
            PUT_A, DELETE_A, _get()],
        "A deleted key still exists at the revisions before its tombstone.": [
            PUT_A, DELETE_A, _get(revision=2)],
        "Keys are returned in the order of their names.": [PUT_B, PUT_A, GET_ALL],
        "A limit keeps the first keys by name, but the count is that of all the matching keys.": [
            PUT_B, PUT_A, _get(b"a", b"z", limit=1)],
        "A revision that the store has not reached is an error: FUTURE_REVISION.": [
            _get(revision=2)],
        "A revision before `self.compact_revision` is an error: COMPACTED.": [
            PUT_A, Compact(2), _get(revision=1)],
        "`self.compact_revision` itself can still be read, and so can the present.": [
            PUT_A, Compact(2), _get(revision=2), _get()],
        "Revision 0 means the whole history, which is ahead of `self.revision` while a transaction "
        "runs. A transaction must see its own writes.": [_txn(PUT_A, _get())],
    },
    "txn": {
        "A request without conditions succeeds. If it writes, the store's revision increases by "
        "one, and the response has the new revision and a result for each operation.": [PUT_A],
        "If a condition is false, perform `failure` instead of `success`, and report that.": [
            _txn(PUT_A, when=(FALSE,), otherwise=PUT_B)],
        "Perform `success` only if all of the conditions hold.": [
            _txn(PUT_A, when=(TRUE, FALSE)), _txn(PUT_A, when=(FALSE, TRUE))],
        "Test the conditions once, before the first operation.": [_txn(PUT_A, PUT_B, when=(TRUE,))],
        "A transaction that changes no key creates no revision.": [_get(), DELETE_A],
        "Perform each operation of one branch once, in order, and return all of their results. The "
        "writes share one revision: `perform` gives them `self.revision + 1`.": [
            _txn(PUT_A, PUT_B, _get(), otherwise=_put(b"c")), GET_ALL],
        "If an operation raises `RequestError`, undo this transaction's changes, and only those. "
        "Then let the error reach the client. (Here a put names a lease that does not exist.)": [
            _put(b"c"), _txn(PUT_A, LEASED_B), GET_ALL],
    },
    "poll": {
        "A watch that starts in the past first receives the changes since then.": [
            PUT_A, _watch(1), POLL],
        "A watcher receives every change from `self.next_revision` on, including that revision, "
        "oldest first.": [PUT_A, PUT_B, PUT_A_AGAIN, _watch(3), POLL],
        "A delete is an event too.": [PUT_A, DELETE_A, _watch(2), POLL],
        "A watcher receives only the changes to its own keys.": [PUT_B, _watch(1, end=b""), POLL],
        "Each change is delivered once, so move `self.next_revision` past what you return.": [
            _watch(0), PUT_A, PUT_B, POLL, POLL],
        "No change may be skipped, so stop at the first revision that the store has yet to make.": [
            _watch(0), POLL, PUT_A, POLL, PUT_B, POLL],
        "A watcher may be ahead of its member. It must not move back, or its client would receive "
        "a change that it already has.": [_watch(3), POLL, PUT_A, POLL],
        "If a revision that the watcher needs is before `self.store.compact_revision`, there may "
        "be a gap, which is an error: COMPACTED.": [PUT_A, PUT_B, Compact(3), _watch(2), POLL],
        "A watch may start at the compacted revision itself.": [PUT_A, Compact(2), _watch(2), POLL],
        "A watcher moves past the changes to other keys too, or a compaction would cancel it.": [
            _watch(0, end=b""), PUT_B, PUT_B, POLL, Compact(3), POLL],
    },
    "compact": {
        "A key that was last written before the compaction still exists, so that version stays.": [
            PUT_A, PUT_B, Compact(3), _get()],
        "A read at the compacted revision or later returns what it did before.": [
            PUT_A, PUT_B, PUT_A_AGAIN, Compact(3), _get(revision=3), _get()],
        "Set `self.compact_revision`, so that a read of an earlier revision fails.": [
            PUT_A, Compact(2), _get(revision=1)],
        "A version that was replaced at the compacted revision or before it must go.": [
            PUT_A, PUT_A_AGAIN, Compact(3)],
        "A key that was deleted before the compacted revision must go, tombstone and all.": [
            PUT_A, DELETE_A, PUT_B, Compact(4), _get()],
        "A watch may start at the compacted revision, so all events from there on stay as they "
        "are, even a delete.": [PUT_A, DELETE_A, PUT_B, PUT_B, Compact(3), _watch(3), POLL],
        "Compacting at `self.compact_revision` or before it is an error: COMPACTED.": [
            PUT_A, Compact(2), Compact(2), Compact(1)],
        "Compacting at a revision that the store has not reached is an error, which must change "
        "nothing: FUTURE_REVISION.": [PUT_A, Compact(3), _get(revision=1)],
    },
    "revoke": {
        "All keys of a lease are deleted in one revision.": [
            GRANT, LEASED_A, LEASED_B, Revoke(7), GET_ALL],
        "A put replaces a key's lease, so only the current version says whether the key goes.": [
            GRANT, LEASED_A, LEASED_B, PUT_A_AGAIN, Revoke(7), _get()],
        "Delete the keys in the order of their names, so that every member has the same history.": [
            GRANT, LEASED_B, _put(b"c", lease=7), LEASED_A, _watch(0), Revoke(7), POLL],
        "A lease without keys ends without a new revision, and the keys of other leases stay.": [
            GRANT, LeaseGrantRequest(60, 8), LEASED_A, Revoke(8), _get()],
        "A revoked lease is gone from `self.leases`, and revoking it again is an error.": [
            GRANT, Revoke(7), Revoke(7)],
        "If the lease has been renewed since the leader saw it expire, it keeps its keys and lives "
        "on. The leader may have seen 0 renewals.": [
            GRANT, LEASED_A, LeaseKeepAliveRequest(7), Expiry(7, 0), LeaseKeepAliveRequest(7)],
        "If the leader has seen every renewal, the lease expires.": [
            GRANT, LEASED_A, LeaseKeepAliveRequest(7), Expiry(7, 1)],
        "A client's revocation, whose `renewals` is None, ends even a renewed lease.": [
            GRANT, LEASED_A, LeaseKeepAliveRequest(7), Revoke(7)],
    },
}  # fmt: skip
"""By the method's name: the steps that test each rule."""
