"""Clients of the v3 interface: which way a request takes, and when its answer may leave.

    get                         ask the leader for a read index; answered when it is applied here
    get, serializable           answered at once, from this member's own store: may be old
    put, delete, txn, compact   through the log; answered when the entry is applied here
    a txn that only reads       like a get
    grant or end a lease        through the log
    keep a lease alive          the leader answers, out of its memory; others say "not leader"
    watch                       told at once that it waits, then of events (`v3_watching`)

A follower does not pass a question about the time of a lease on: its driver asks the leader, and
gives the client that answer. Messages between members have no place for it.

What a request names may be wrong. What can be seen without the store is refused here, before it
costs an entry. One thing more is checked: a transaction that writes, and reads at a revision. If
that revision can't be read, members of etcd may disagree on what the transaction did (see
`learnetcd.core.mvcc.transaction`). So it is refused here, by a store that is fresh enough.

Whether the client may do what it asks is decided when the request is applied. A read is not, so it
is checked when it is answered.

Source: etcd 3.4 etcdserver/v3_server.go, etcdserver/quota.go.

Left out: what belongs to a connection, such as the ids of watchers within a stream. That is the
driver's.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.core.member import clients, leases, proposing, v3_watching
from learnetcd.core.member.command import remember
from learnetcd.core.member.effects import Effect
from learnetcd.core.member.request import Outcome, V3Answer
from learnetcd.core.member.v3_execution import branch_taken
from learnetcd.core.member.v3_request import Logged, V3Command, V3Request
from learnetcd.core.mvcc import access, alarms, work
from learnetcd.core.mvcc.checks import check, check_account, check_alarm
from learnetcd.core.mvcc.mvcc import Mvcc
from learnetcd.core.mvcc.transaction import Branch, only_reads
from learnetcd.core.raft.replication import ProposalRefused
from learnetcd.core.tracing.clients import LocalReadAnswered
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import (
    NO_SPACE,
    REQUEST_TOO_LARGE,
    Refused,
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
from learnetcd.core.wire.rpcpb.values import ResponseHeader
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest, WatchProgressRequest

if TYPE_CHECKING:
    from learnetcd.core.member.member import Member


# -- asking -----------------------------------------------------------------------------------


def submit(member: Member, request_id: int, request: V3Request, effects: list[Effect]) -> bool:
    """Take a request. True if the core was asked to act."""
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
                v3_watching.take(member, request_id, request, effects)
                return False
            case LeaseLeasesRequest():
                clients.reply(member, request_id, request, leases.listed(member), effects)
                return False
            case LeaseKeepAliveRequest() | LeaseTimeToLiveRequest():
                leases.require_clock(member)
                clients.wait(member, request_id, request)
                if member.config.confirm_renewals and isinstance(message, LeaseKeepAliveRequest):
                    clients.ask_for_index(member, request_id)
                    return True
                # A lease that the cluster has granted may not be applied here yet.
                member.fresh_reads[request_id] = member.raft.log.commit_index
                clients.answer_fresh_reads(member, effects)
                return True  # to keep a lease alive may take an entry
            case RangeRequest() | TxnRequest() if may_be_old(message):
                answer_at_once(member, request_id, request, effects)
                return False
            case RangeRequest():
                is_read = True
            case TxnRequest():
                # The driver checks the revisions of a large transaction, outside its event loop.
                is_checked = names_a_revision(message) and not is_large(member, message)
                is_read = only_reads(message) or is_checked
            case _:
                is_read = False
    except Refused as refused:
        clients.reply(member, request_id, request, refused.with_traceback(None), effects)
        return False
    clients.wait(member, request_id, request)
    if is_read:
        clients.ask_for_index(member, request_id)
        return True
    return propose(member, request_id, request, effects)


def may_be_old(message: RangeRequest | TxnRequest) -> bool:
    """Whether the client is content with what this member has: all its reads are serializable."""
    if isinstance(message, RangeRequest):
        return message.serializable
    reads = [one.request_range for one in (*message.success, *message.failure)]
    return all(read is not None and read.serializable for read in reads)


def names_a_revision(request: TxnRequest) -> bool:
    """Whether a read of a transaction, or of one in it, is about a revision."""

    def names(operation: RequestOp) -> bool:
        if operation.request_txn is not None:
            return names_a_revision(operation.request_txn)
        return operation.request_range is not None and operation.request_range.revision > 0

    return any(map(names, (*request.success, *request.failure)))


def answer_at_once(
    member: Member, request_id: int, request: V3Request, effects: list[Effect]
) -> None:
    """Answer a read from this member's own store."""
    result = read(member, request)
    clients.reply(member, request_id, request, result, effects, event_type=LocalReadAnswered)


def read(member: Member, request: V3Request) -> Message | Refused:
    """Look into this member's own store, if the client may."""
    result, branch = read_from(member.v3.store, request)
    if branch is not None:
        member.v3.last_branch = branch_taken(branch)
        member.trace(member.v3.last_branch)
    return result


def read_from(store: Mvcc, request: V3Request) -> tuple[Message | Refused, Branch | None]:
    """The result of a read, and the branch that it took if it is a transaction."""
    message = request.message
    try:
        check_access(store, request)
        if isinstance(message, RangeRequest):
            return store.range(message), None
    except Refused as refused:
        return refused.with_traceback(None), None
    assert isinstance(message, TxnRequest), f"{message} reads nothing"
    applied = store.txn(message)
    assert applied.answer is not None, "a transaction has an answer"
    return applied.answer, applied.branch


def check_access(store: Mvcc, request: V3Request) -> None:
    """Refuse what the client may not read or watch, by the roles that it has now."""
    caller = access.known_as(store.accounts, request.caller.name)
    access.check(store.accounts, store.leases, caller, request.message)


def is_large(member: Member, message: Message) -> bool:
    """Whether a request needs more work than one step may do."""
    limit = member.config.step_work
    return work.estimate(member.v3.store, message, limit) > limit


def attempt(action: Callable[[], Message]) -> Message | Refused:
    """The answer, or why there is none."""
    try:
        return action()
    except Refused as refused:
        # An answer is kept for long, and a traceback would keep the whole member with it.
        return refused.with_traceback(None)


# -- proposing --------------------------------------------------------------------------------


def propose(member: Member, request_id: int, request: V3Request, effects: list[Effect]) -> bool:
    """Let a request that waits be proposed, if there is room. True if the core was asked to act."""
    message = request.message
    if isinstance(message, LeaseGrantRequest) and not message.ID:
        # The id must be the same on all members, so it is chosen before. Negative ones are allowed,
        # but etcd chooses none.
        message = replace(message, ID=request_id & (1 << 63) - 1)
    command = V3Command(request_id, V3Request(message, request.caller))
    written = command.message()
    if is_over_quota(member, written):
        raise_alarm(member)
        clients.answer_waiting(member, request_id, Refused(NO_SPACE), effects)
        return True
    payload = written.encode()
    if len(payload) > member.config.max_request_bytes or not proposing.fits(payload):
        clients.answer_waiting(member, request_id, Refused(REQUEST_TOO_LARGE), effects)
        return False
    if is_plain_put(request):
        remember(payload, command)
    return proposing.propose(member, request_id, payload)


def is_plain_put(request: V3Request) -> bool:
    """Whether it is a put that comes out of the log just as it went in."""
    put = request.message
    return (
        isinstance(put, PutRequest) and abs(put.lease) < 1 << 63 and request.caller.name.isascii()
    )


def is_over_quota(member: Member, request: InternalRaftRequest) -> bool:
    """Whether the database has no room for what a request writes."""
    cost = alarms.cost(request)
    return cost > 0 and member.v3.database_bytes + cost >= member.config.quota_bytes


def raise_alarm(member: Member) -> None:
    """Let the cluster know that the database of this member is full."""
    alarm = AlarmMember(member.id, AlarmType.NOSPACE)
    if alarm not in member.v3.store.alarms:
        propose_own(member, AlarmRequest(AlarmAction.ACTIVATE, member.id, AlarmType.NOSPACE))


def propose_own(member: Member, *messages: Logged) -> None:
    """Propose what no client asks for. If that can't be now, the next occasion will do."""
    root = access.as_root(member.v3.store.accounts)
    with suppress(ProposalRefused):
        member.raft.propose(*(V3Command(0, V3Request(one, root)).encode() for one in messages))


# -- answering --------------------------------------------------------------------------------


def is_fresh(member: Member, request_id: int, request: V3Request, effects: list[Effect]) -> None:
    """This store is as far as the leader's log was when the client asked: go on."""
    message = request.message
    result: Message | Refused
    match message:
        case TxnRequest() if not only_reads(message):
            try:
                member.v3.store.check_txn(message)
            except Refused as refused:
                result = refused.with_traceback(None)
            else:
                propose(member, request_id, request, effects)
                return
        case RangeRequest() | TxnRequest():
            result = read(member, request)
        case _:
            result = attempt(lambda: leases.answer(member, message))
    clients.answer_waiting(member, request_id, result, effects)


def answer_of(member: Member, result: Message | Refused) -> V3Answer:
    """Put into an answer what came of a request, and how far this member is."""
    index, term = member.applied_index, member.raft.term
    if isinstance(result, Refused):
        return V3Answer(Outcome.REFUSED, raft_index=index, raft_term=term, refused=result)
    response = with_ids(member, result)
    return V3Answer(Outcome.DONE, raft_index=index, raft_term=term, response=response)


def with_ids(member: Member, response: Message) -> Message:
    """Complete the header of an answer. Those within a transaction stay as they are."""
    made = getattr(response, "header", None)
    if made is None:
        return response  # an answer about alarms has none
    return replace(response, header=header(member, made.revision))  # type: ignore[type-var]


def header(member: Member, revision: int | None = None) -> ResponseHeader:
    """Say which member answers, and how far it is."""
    v3 = member.v3
    revision = v3.store.revision if revision is None else revision
    return ResponseHeader(v3.cluster_id, member.id, revision, member.raft.term)
