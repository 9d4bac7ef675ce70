"""v3 clients: how a member handles each request, and when it may respond.

    get                         get a read index from the leader; respond once it is applied here
    get, serializable           served immediately from this member's store; may be stale
    put, delete, txn, compact   through the log; respond once the entry is applied here
    a read-only txn             like a get
    grant or revoke a lease     through the log
    keep a lease alive          the leader responds from memory; others return "not leader"
    watch                       confirm immediately, then send events (`v3_watches`)

Raft messages cannot carry lease keepalive or TTL requests, so a follower does not forward them. Its
driver contacts the leader instead and relays the response.

Errors that can be detected without the store are rejected here, before they cost a log entry. There
is one further check, for a transaction that both writes and reads at a given revision. If that
revision is unavailable, etcd members may disagree about what the transaction did (see
`learnetcd.core.mvcc.transaction`). Such a transaction is therefore checked against an up-to-date
store before it is proposed.

Permissions are checked when a request is applied. Reads do not go through the log, so they are
checked when they are served.

Source: etcd 3.4 etcdserver/v3_server.go, etcdserver/quota.go.

Left out: per-connection state, such as the watch IDs within a stream, which the driver manages.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.core.member import clients, leases, proposals
from learnetcd.core.member.api_v3 import v3_watches
from learnetcd.core.member.api_v3.v3_execution import explain_txn_branch
from learnetcd.core.member.api_v3.v3_request import LoggedRequest, V3Command, V3Request
from learnetcd.core.member.command import cache_command
from learnetcd.core.member.effects import Effect
from learnetcd.core.member.request import Outcome, V3MemberResponse
from learnetcd.core.mvcc import access, alarms, work
from learnetcd.core.mvcc.checks import check, check_account, check_alarm
from learnetcd.core.mvcc.mvcc import Mvcc
from learnetcd.core.mvcc.transaction import Branch, is_read_only
from learnetcd.core.raft.replication import ProposalDroppedError
from learnetcd.core.tracing.clients import LocalReadAnswered
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import (
    NO_SPACE,
    REQUEST_TOO_LARGE,
    RpcError,
)
from learnetcd.core.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.core.wire.rpcpb.kv import (
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.core.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseLeasesRequest,
    LeaseTimeToLiveRequest,
)
from learnetcd.core.wire.rpcpb.maintenance import (
    AlarmAction,
    AlarmMember,
    AlarmRequest,
    AlarmType,
)
from learnetcd.core.wire.rpcpb.values import Response, ResponseHeader
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest, WatchProgressRequest

if TYPE_CHECKING:
    from learnetcd.core.member.member import Member


# -- asking -----------------------------------------------------------------------------------


def submit(member: Member, request_id: int, request: V3Request, effects: list[Effect]) -> bool:
    """Serve a request now or leave it pending. Return True if the Raft core was called."""
    message = request.message
    try:
        if isinstance(message, RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest):
            check(message, member.config.max_txn_ops)
        elif isinstance(message, AlarmRequest):
            check_alarm(message)
        else:
            check_account(message)
        match message:
            case WatchCreateRequest() | WatchProgressRequest():
                v3_watches.handle_request(member, request_id, request, effects)
                return False
            case LeaseLeasesRequest():
                clients.reply(member, request_id, request, leases.list_leases(member), effects)
                return False
            case LeaseKeepAliveRequest() | LeaseTimeToLiveRequest():
                leases.require_clock(member)
                clients.register_pending(member, request_id, request)
                if member.config.confirm_renewals and isinstance(message, LeaseKeepAliveRequest):
                    clients.request_read_index(member, request_id)
                    return True
                # The lease's grant may be committed but not yet applied on this member.
                member.fresh_reads[request_id] = member.raft.log.commit_index
                clients.serve_linearizable_reads(member, effects)
                return True  # a keepalive may propose an entry
            case RangeRequest() | TxnRequest() if is_serializable(message):
                result = read(member, request)
                clients.reply(member, request_id, request, result, effects, LocalReadAnswered)
                return False
            case RangeRequest():
                is_read = True
            case TxnRequest():
                # The driver checks the revisions of a large transaction, outside its event loop.
                is_checked = reads_at_revision(message) and not is_large(member, message)
                is_read = is_read_only(message) or is_checked
            case _:
                is_read = False
    except RpcError as error:
        clients.reply(member, request_id, request, error.with_traceback(None), effects)
        return False
    clients.register_pending(member, request_id, request)
    if is_read:
        clients.request_read_index(member, request_id)
        return True
    return propose(member, request_id, request, effects)


def is_serializable(message: RangeRequest | TxnRequest) -> bool:
    """Whether the client accepts stale data, that is, all its reads are serializable."""
    if isinstance(message, RangeRequest):
        return message.serializable
    reads = [operation.request_range for operation in (*message.success, *message.failure)]
    return all(read is not None and read.serializable for read in reads)


def reads_at_revision(request: TxnRequest) -> bool:
    """Whether a transaction, or one nested in it, reads at a specific revision."""

    def has_revision(operation: RequestOp) -> bool:
        if operation.request_txn is not None:
            return reads_at_revision(operation.request_txn)
        return operation.request_range is not None and operation.request_range.revision > 0

    return any(map(has_revision, (*request.success, *request.failure)))


def read(member: Member, request: V3Request) -> Message | RpcError:
    """Read from this member's store, subject to the client's permissions."""
    result, branch = read_from(member.v3.store, request)
    if branch is not None:
        member.v3.last_branch = explain_txn_branch(branch)
        member.trace(member.v3.last_branch)
    return result


def read_from(store: Mvcc, request: V3Request) -> tuple[Message | RpcError, Branch | None]:
    """The result of a read, and the branch that it took if it is a transaction."""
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


# -- proposing --------------------------------------------------------------------------------


def propose(member: Member, request_id: int, request: V3Request, effects: list[Effect]) -> bool:
    """Propose a pending request if it is within limits. Return True if the core was called."""
    message = request.message
    if isinstance(message, LeaseGrantRequest) and not message.ID:
        # The lease ID must be the same on every member, so choose it before proposing. Negative IDs
        # are valid, but etcd never generates them.
        message = replace(message, ID=request_id & (1 << 63) - 1)
    command = V3Command(request_id, V3Request(message, request.caller))
    raft_request = command.message()
    if is_over_quota(member, raft_request):
        raise_alarm(member)
        clients.respond_if_waiting(member, request_id, RpcError(NO_SPACE), effects)
        return True
    if bypasses_nospace_alarm(member, raft_request):
        clients.respond_if_waiting(member, request_id, RpcError(NO_SPACE), effects)
        return False
    payload = raft_request.encode()
    if len(payload) > member.config.max_request_bytes or not proposals.fits(payload):
        clients.respond_if_waiting(member, request_id, RpcError(REQUEST_TOO_LARGE), effects)
        return False
    if is_plain_put(request):
        cache_command(payload, command)
    return proposals.propose(member, request_id, payload)


def is_plain_put(request: V3Request) -> bool:
    """Whether this is a put that encoding and decoding leave unchanged."""
    put = request.message
    return (
        isinstance(put, PutRequest) and abs(put.lease) < 1 << 63 and request.caller.name.isascii()
    )


def is_over_quota(member: Member, request: InternalRaftRequest) -> bool:
    """Whether a request's writes would exceed the database quota."""
    cost = alarms.cost(request, nested=member.config.count_nested_puts)
    return cost > 0 and member.v3.database_bytes + cost >= member.config.quota_bytes


def bypasses_nospace_alarm(member: Member, request: InternalRaftRequest) -> bool:
    """Whether NOSPACE is active, but would not stop this request because its puts are nested."""
    return (
        any(alarm.alarm == AlarmType.NOSPACE for alarm in member.v3.store.alarms)
        and member.config.count_nested_puts
        and alarms.cost(request) == 0 < alarms.cost(request, nested=True)
    )


def raise_alarm(member: Member) -> None:
    """Raise the NOSPACE alarm for this member, unless it is already active."""
    alarm = AlarmMember(member.id, AlarmType.NOSPACE)
    if alarm not in member.v3.store.alarms:
        propose_internal(member, AlarmRequest(AlarmAction.ACTIVATE, member.id, AlarmType.NOSPACE))


def propose_internal(member: Member, *messages: LoggedRequest) -> None:
    """Propose internal requests. If the proposal is rejected, a later attempt will retry."""
    root = access.root_caller(member.v3.store.accounts)
    with suppress(ProposalDroppedError):
        member.raft.propose(
            *(V3Command(0, V3Request(message, root)).encode() for message in messages)
        )


# -- answering --------------------------------------------------------------------------------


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
                propose(member, request_id, request, effects)
                return
            case RangeRequest() | TxnRequest():
                result = read(member, request)
            case _:
                result = leases.handle_request(member, message)
    except RpcError as error:
        # Results are long-lived, and a traceback would keep the whole member alive.
        result = error.with_traceback(None)
    clients.respond_if_waiting(member, request_id, result, effects)


def build_response(member: Member, result: Message | RpcError) -> V3MemberResponse:
    """Wrap a result in a `V3MemberResponse`, along with this member's applied index and term."""
    index, term = member.applied_index, member.raft.term
    if isinstance(result, RpcError):
        return V3MemberResponse(Outcome.REFUSED, raft_index=index, raft_term=term, refused=result)
    response = with_full_header(member, result)
    return V3MemberResponse(Outcome.DONE, raft_index=index, raft_term=term, response=response)


def with_full_header(member: Member, response: Message) -> Message:
    """Complete a response's header. Headers nested in a transaction are left unchanged."""
    if not isinstance(response, Response) or response.header is None:
        return response  # alarm responses have no header
    return replace(response, header=header(member, response.header.revision))


def header(member: Member, revision: int | None = None) -> ResponseHeader:
    """Build a header with the cluster and member IDs, the revision and the term."""
    v3 = member.v3
    revision = v3.store.revision if revision is None else revision
    return ResponseHeader(v3.cluster_id, member.id, revision, member.raft.term)
