"""v3 reads: the requests that a member serves without a log entry.

    get                  get a read index from the leader; respond once it is applied here
    get, serializable    served immediately from this member's store; may be stale
    a read-only txn      like a get
    keep a lease alive   the leader responds from memory; others return "not leader", and their
                         driver asks the leader, since Raft messages cannot carry the request
    watch                confirm immediately, then send events (`v3_watches`)

A transaction that both writes and reads at a given revision starts here too. If that revision is
unavailable, etcd members may disagree about what it did (see
`learnetcd.etcd.store_v3.transaction`), so it is checked against an up-to-date store before it is
proposed.

Differs: etcd reads values from its database file and a buffer of recent writes, under a lock that a
backend commit also holds, so even a serializable read can wait for the disk. We read from memory.

Source: etcd 3.4 etcdserver/v3_server.go (Range, Txn, LeaseRenew).
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.member import clients, leases
from learnetcd.etcd.member.api_v3 import v3_clients, v3_watches
from learnetcd.etcd.member.api_v3.v3_execution import explain_txn_branch
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.effects import Effect
from learnetcd.etcd.member.request import Handling, Request
from learnetcd.etcd.store_v3 import access, work
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.store_v3.transaction import Branch, is_read_only
from learnetcd.etcd.tracing.clients import LocalReadAnswered
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, RequestOp, TxnRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseLeasesRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchProgressRequest

if TYPE_CHECKING:
    from learnetcd.etcd.member.member import Member


def submit(member: Member, request_id: int, request: V3Request, effects: list[Effect]) -> Handling:
    """Serve a request now, or once the store is recent enough. Raise `RpcError` to reject it."""
    match message := request.message:
        case RangeRequest() | TxnRequest() if is_serializable(message):
            result = read(member, request)
            clients.reply(member, request_id, request, result, effects, LocalReadAnswered)
        case RangeRequest() | TxnRequest():
            clients.register_pending(member, request_id, request)
            clients.request_read_index(member, request_id)
            return Handling.RAFT_CALLED
        case WatchCreateRequest() | WatchProgressRequest():
            v3_watches.handle_request(member, request_id, request, effects)
        case LeaseLeasesRequest():
            clients.reply(member, request_id, request, leases.list_leases(member), effects)
        case _:
            read_lease_clock(member, request_id, request, effects)
            return Handling.RAFT_CALLED  # a keepalive may propose an entry
    return Handling.ANSWERED


def read_lease_clock(
    member: Member, request_id: int, request: V3Request, effects: list[Effect]
) -> None:
    """Renew a lease or report its TTL, which only the leader can do."""
    clock = leases.require_clock(member)  # raises "not leader" on any other member
    leases.begin_renewal(member, clock, request)
    clients.register_pending(member, request_id, request)
    if leases.must_confirm_leadership(member, request.message):
        clients.request_read_index(member, request_id)  # proves that this member still leads
    else:  # the lease's grant may be committed but not yet applied on this member
        member.fresh_reads[request_id] = member.raft.log.commit_index
        clients.serve_linearizable_reads(member, effects)


def reads_first(member: Member, txn: TxnRequest) -> bool:
    """Whether a transaction starts as a read. The driver checks the revisions of a large one."""
    return is_read_only(txn) or (reads_at_revision(txn) and not is_large(member, txn))


def resume_after_read_index(
    member: Member, request_id: int, request: V3Request, effects: list[Effect]
) -> None:
    """Resume a request, now that the store has caught up to the request's read index."""
    message = request.message
    result: Message | RpcError
    try:
        match message:
            case TxnRequest() if not is_read_only(message):
                member.v3.store.check_txn(message)
                v3_clients.propose(member, request_id, request, effects)
                return
            case RangeRequest() | TxnRequest():
                result = read(member, request)
            case _:
                result = leases.handle_request(member, message)
    except RpcError as error:
        # Results are long-lived, and a traceback would keep the whole member alive.
        result = error.with_traceback(None)
    clients.respond_if_waiting(member, request_id, result, effects)


def is_range_or_txn(request: Request) -> bool:
    """Whether a request that has a read index goes on to read v3 keys."""
    return isinstance(request, V3Request) and isinstance(request.message, RangeRequest | TxnRequest)


def is_serializable(message: RangeRequest | TxnRequest) -> bool:
    """Whether the client accepts stale data, that is, all its reads are serializable."""
    if isinstance(message, RangeRequest):
        return message.serializable
    gets = [operation.request_range for operation in (*message.success, *message.failure)]
    return all(get is not None and get.serializable for get in gets)


def reads_at_revision(request: TxnRequest) -> bool:
    """Whether a transaction, or one nested in it, reads at a specific revision."""

    def has_revision(operation: RequestOp) -> bool:
        if operation.request_txn is not None:
            return reads_at_revision(operation.request_txn)
        return operation.request_range is not None and operation.request_range.revision > 0

    return any(map(has_revision, (*request.success, *request.failure)))


def read(member: Member, request: V3Request) -> Message | RpcError:
    """Read from this member's store. For a transaction, also record and trace its branch."""
    result, branch = read_from(member.v3.store, request)
    if branch is not None:
        member.v3.last_branch = explain_txn_branch(branch)
        member.trace(member.v3.last_branch)
    return result


def read_from(store: Mvcc, request: V3Request) -> tuple[Message | RpcError, Branch | None]:
    """Check permissions and read. Return the result and, for a transaction, its branch."""
    message = request.message
    try:
        check_access(store, request)
        if isinstance(message, RangeRequest):
            return store.range(message), None
    except RpcError as error:
        return error.with_traceback(None), None
    assert isinstance(message, TxnRequest), f"{message} reads nothing"
    applied = store.txn(message)
    assert applied.answer is not None, "a transaction has an answer"
    return applied.answer, applied.branch


def check_access(store: Mvcc, request: V3Request) -> None:
    """Reject a read or watch that the client's current roles do not permit."""
    caller = access.make_caller(store.accounts, request.caller.name)
    access.check(store.accounts, store.leases, caller, request.message)


def is_large(member: Member, message: Message) -> bool:
    """Whether a request needs more work than one step may do."""
    limit = member.config.step_work
    return work.estimate(member.v3.store, message, limit) > limit
