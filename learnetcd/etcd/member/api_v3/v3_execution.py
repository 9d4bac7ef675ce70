"""Executing a command on the v3 store: the part of applying an entry that can be slow.

    execution = execute(store, index, command)

Execution depends only on its arguments, and usually happens while the member applies the entry. For
an entry that deletes 100,000 keys, a server instead executes it in advance, in a thread and on a
fork of the store, and passes in the result with `ApplyDue`. The member's effects are the same
either way, so a recording need not distinguish the two.

Read next: `etcd.store_v3.mvcc`.
"""

from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.store_v3.transaction import Branch
from learnetcd.etcd.tracing.v3 import BranchTaken, LeaseEnded
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Execution:
    """A command that was executed."""

    index: int
    """The index of its log entry."""
    command: V3Command
    store: Mvcc
    """The store after the command."""
    result: Message | RpcError | None
    event: BranchTaken | LeaseEnded | None
    """The trace event to emit, for a transaction or a revoked lease."""


def execute(store: Mvcc, index: int, command: V3Command) -> Execution:
    """Execute a log entry's command on a store. A compaction is started but not finished."""
    request = command.request.message
    leased_keys: list[bytes] = []
    if isinstance(request, LeaseRevokeRequest):
        leased_keys = store.leases.keys_of(request.ID)  # before the revocation deletes them
    applied = store.apply(command.raft_request, index, sweep=False)
    event: BranchTaken | LeaseEnded | None = None
    if applied.branch is not None:
        event = explain_txn_branch(applied.branch)
    elif isinstance(request, LeaseRevokeRequest) and not isinstance(applied.answer, RpcError):
        event = LeaseEnded(request.ID, tuple(leased_keys), store.revision)
    return Execution(index, command, store, applied.answer, event)


def explain_txn_branch(branch: Branch) -> BranchTaken:
    """Explain how a transaction chose its branch."""
    comparisons = tuple(reason for verdict in branch.comparisons for reason in verdict.reasons())
    return BranchTaken(comparisons, branch.succeeded)
