"""Transactions: choosing a branch, validating it and executing it.

    if    version of lock = 0                 compare
    then  put lock=me, lease 7                success
    else  get lock                            failure

All comparisons, including those of nested transactions, are evaluated first, so none of them sees
the transaction's own writes. The operations then run in order, and each does see the writes of
those before it.

A transaction is atomic, so anything that could fail is checked before the first write. There is one
pitfall. On members where no client is waiting for the response, etcd removes the reads from a
transaction that writes, and with them any errors they would cause:

    txn: put x, read y at revision 1,000,000     fails at the member that a client asked
                                                 and writes x at all the others

Differs: in a transaction, a read at an unavailable revision never prevents the writes. In etcd, it
does on the one member that the client asked. Here, the error affects only the response. To make it
rare, a member checks the reads before it proposes the transaction (`Mvcc.check_txn`).

Source: etcd 3.4 etcdserver/apply.go, Txn, compareToPath, checkRequests, removeNeedlessRangeReqs.
"""

from collections.abc import Iterator

from learnetcd.etcd.store_v3.errors import RuleViolationError
from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.store_v3.key_space import KeySpace
from learnetcd.etcd.store_v3.leases import Leases
from learnetcd.etcd.store_v3.mutations import check_key, check_lease, delete_range, put
from learnetcd.etcd.store_v3.reads import check_revision, read_range
from learnetcd.etcd.store_v3.rules import COMPARE, CompareFacts
from learnetcd.etcd.tracing import Verdict
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    RequestOp,
    ResponseOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Branch:
    """The branch that a transaction takes, and why."""

    comparisons: tuple[Verdict[CompareFacts], ...]
    """The verdict of each comparison, in order."""
    succeeded: bool
    """Whether all of them hold."""
    operations: tuple[RequestOp, ...]
    nested: tuple[Branch, ...]
    """A branch for each transaction among the operations."""

    def steps(self) -> Iterator[tuple[RequestOp, Branch | None]]:
        """The operations in order, each transaction with the branch that it takes."""
        nested = iter(self.nested)
        for operation in self.operations:
            branch = None if operation.request_txn is None else next(nested)
            yield operation, branch


def choose_branch(keys: KeySpace, request: TxnRequest) -> Branch:
    """Evaluate the comparisons and choose a branch, recursing into nested transactions."""
    comparisons = tuple(
        COMPARE.verdict(collect_compare_facts(keys, compare)) for compare in request.compare
    )
    succeeded = all(verdict.allowed for verdict in comparisons)
    operations = request.success if succeeded else request.failure
    nested = (
        operation.request_txn for operation in operations if operation.request_txn is not None
    )
    inner = tuple(choose_branch(keys, txn) for txn in nested)
    return Branch(comparisons, succeeded, operations, inner)


def collect_compare_facts(keys: KeySpace, compare: Compare) -> CompareFacts:
    """Collect the current state of the keys that a comparison applies to."""
    kvs = keys.in_range(key_range(compare.key, compare.range_end))
    return CompareFacts(compare, tuple(kvs))


def is_read_only(request: TxnRequest) -> bool:
    """Whether both branches contain only reads, so that no log entry is needed."""
    # etcd 3.4 etcdserver/v3_server.go, isTxnReadonly: a nested transaction counts as a write.
    return all(
        operation.request_range is not None for operation in (*request.success, *request.failure)
    )


# --- checking -----------------------------------------------------------------------------------


def check_puts(keys: KeySpace, leases: Leases, branch: Branch) -> None:
    """Reject a transaction if any of its puts is invalid."""
    for operation, inner in branch.steps():
        if operation.request_put is not None:
            check_key(keys, operation.request_put)
            check_lease(leases, operation.request_put)
        elif inner is not None:
            check_puts(keys, leases, inner)


def check_reads(keys: KeySpace, branch: Branch) -> None:
    """Reject a transaction if any read, even a nested one, needs an unavailable revision."""
    for operation, inner in branch.steps():
        if operation.request_range is not None and operation.request_range.revision:
            # Even the revision that this transaction will create counts as a future one.
            check_revision(keys, operation.request_range.revision)
        elif inner is not None:
            check_reads(keys, inner)


# --- executing ----------------------------------------------------------------------------------


def execute_branch(keys: KeySpace, leases: Leases, branch: Branch, *, writes: bool) -> TxnResponse:
    """Execute a branch as one revision, raising `RuleViolationError` if it is rejected.

    `writes` is False for a read-only transaction, which does not go through the log.
    """
    check_puts(keys, leases, branch)
    # etcd removes only top-level reads, so a bad nested read stops the writes on every member.
    for inner in branch.nested:
        check_reads(keys, inner)
    rejection = None
    try:
        check_reads(keys, branch)
    except RuleViolationError as error:
        if not writes:
            raise
        rejection = error  # the writes still happen, as on all other members
    responses = run_operations(keys, leases, branch, reads=rejection is None)
    keys.finish()
    if rejection is not None:
        raise rejection
    return TxnResponse(ResponseHeader(revision=keys.revision), branch.succeeded, responses)


def run_operations(
    keys: KeySpace, leases: Leases, branch: Branch, *, reads: bool = True
) -> tuple[ResponseOp, ...]:
    """Execute a branch's operations in order, optionally skipping its reads."""
    responses = []
    for operation, inner in branch.steps():
        if operation.request_put is not None:
            response = ResponseOp(response_put=put(keys, leases, operation.request_put))
        elif operation.request_delete_range is not None:
            deleted = delete_range(keys, leases, operation.request_delete_range)
            response = ResponseOp(response_delete_range=deleted)
        elif operation.request_range is not None:
            range_response = read_range(keys, operation.request_range) if reads else None
            response = ResponseOp(response_range=range_response)
        elif inner is not None:
            inner_responses = run_operations(keys, leases, inner)
            # A nested response has a header, but it is empty.
            nested_response = TxnResponse(ResponseHeader(), inner.succeeded, inner_responses)
            response = ResponseOp(response_txn=nested_response)
        else:
            response = ResponseOp()
        responses.append(response)
    return tuple(responses)
