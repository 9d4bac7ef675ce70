"""The Lock and Election services, in which the server queues on a client's behalf.

The client whose key is the oldest holds the lock, or leads (`learnetcd.etcd.api_v3.lock_queue`).
`lock_waiters` does the waiting.

A lock alone cannot stop a former holder from writing, because it may have been paused while its
lease expired. Its key's revision can serve as a fencing token, provided that every write is a
transaction that checks it.

Source: etcd 3.4 etcdserver/api/v3lock, v3election; clientv3/concurrency.

Differs: Campaign fails if the candidate's lease expired while it was waiting. etcd 3.4 tells that
candidate that it is the leader.
"""

from collections.abc import Awaitable, Callable
from functools import wraps

from learnetcd.etcd.api_v3.lock_queue import Candidates, compare_create_revision, read_queue
from learnetcd.etcd.member.api_v3.v3_clients import header
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.server.v3.callers import Authenticator, Client
from learnetcd.etcd.server.v3.lock_waiters import execute_typed, join, wait_to_be_first
from learnetcd.etcd.server.v3.member_watch import wait_for_events
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.election import (
    CampaignRequest,
    CampaignResponse,
    LeaderKey,
    LeaderRequest,
    LeaderResponse,
    ProclaimRequest,
    ProclaimResponse,
    ResignRequest,
    ResignResponse,
)
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    RangeResponse,
    RequestOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lock import LockRequest, LockResponse, UnlockRequest, UnlockResponse

SESSION_EXPIRED = Status(Code.UNKNOWN, "mutex: session is expired")
NO_LEADER = Status(Code.UNKNOWN, "election: no leader")
NOT_LEADER = Status(Code.UNKNOWN, "election: not leader")
NO_LEADER_KEY = Status(Code.UNKNOWN, '"leader" field must be provided')

type Handler = Callable[[Client, Call], Awaitable[Message | None]]


def mask_error_codes(
    handler: Handler,
) -> Callable[[Authenticator, Call], Awaitable[Message | None]]:
    """Wrap a handler so that it gets the call's client, and all its errors have the code UNKNOWN.

    The messages are kept, as etcd does in these services.
    """

    @wraps(handler)
    async def wrapper(callers: Authenticator, call: Call) -> Message | None:
        try:
            return await handler(await callers.client(call), call)
        except RpcError as error:
            raise RpcError(Status(Code.UNKNOWN, error.status.message)) from None

    return wrapper


# -- the service Lock -------------------------------------------------------------------------


@mask_error_codes
async def lock(client: Client, call: Call) -> Message:
    """Respond once the client holds the lock, with a revision at which it did."""
    request = await call.request_of(LockRequest)
    waiter = await join(client, request.name, request.lease)
    held_at = await wait_to_be_first(client, waiter)
    if held_at is None:
        raise RpcError(SESSION_EXPIRED)
    return LockResponse(held_at, waiter.kv.key)


@mask_error_codes
async def unlock(client: Client, call: Call) -> Message:
    """Release a lock."""
    request = await call.request_of(UnlockRequest)
    response = await execute_typed(client, DeleteRangeRequest(request.key), DeleteRangeResponse)
    return UnlockResponse(response.header)


# -- the service Election ---------------------------------------------------------------------


@mask_error_codes
async def campaign(client: Client, call: Call) -> Message:
    """Respond once the client is the leader. As in etcd, the revision is that of its joining."""
    request = await call.request_of(CampaignRequest)
    waiter = await join(client, request.name, request.lease, request.value)
    kv = waiter.kv
    leader = LeaderKey(request.name, kv.key, kv.create_revision, waiter.lease)
    if kv.value != request.value:  # this lease was already a candidate, with another value
        await update_leader_key(client, leader, PutRequest(kv.key, request.value, waiter.lease))
    if await wait_to_be_first(client, waiter) is None:
        raise RpcError(NOT_LEADER)
    return CampaignResponse(waiter.header, leader)


@mask_error_codes
async def proclaim(client: Client, call: Call) -> Message:
    """Change the value of a leader."""
    request = await call.request_of(ProclaimRequest)
    leader = require_leader_key(request.leader)
    response = await update_leader_key(
        client, leader, PutRequest(leader.key, request.value, leader.lease)
    )
    return ProclaimResponse(response.header)


async def update_leader_key(client: Client, leader: LeaderKey, put: PutRequest) -> TxnResponse:
    """Update the leader's key, if it still exists."""
    condition = compare_create_revision(leader.key, leader.rev)
    request = TxnRequest((condition,), (RequestOp(request_put=put),))
    response = await execute_typed(client, request, TxnResponse)
    if not response.succeeded:
        raise RpcError(NOT_LEADER)
    return response


@mask_error_codes
async def resign(client: Client, call: Call) -> Message:
    """Let the next candidate lead."""
    request = await call.request_of(ResignRequest)
    leader = require_leader_key(request.leader)
    delete = RequestOp(request_delete_range=DeleteRangeRequest(leader.key))
    condition = compare_create_revision(leader.key, leader.rev)
    response = await execute_typed(client, TxnRequest((condition,), (delete,)), TxnResponse)
    return ResignResponse(response.header)


def require_leader_key(leader: LeaderKey | None) -> LeaderKey:
    """Return a request's leader key, raising `RpcError` if it is missing."""
    if leader is None:
        raise RpcError(NO_LEADER_KEY)
    return leader


@mask_error_codes
async def get_leader(client: Client, call: Call) -> Message:
    """Return the current leader."""
    request = await call.request_of(LeaderRequest)
    response = await leader_of(client, request)
    if response.kv is None:
        raise RpcError(NO_LEADER)
    return response


async def leader_of(client: Client, request: LeaderRequest) -> LeaderResponse:
    """Read the key of the leader."""
    response = await execute_typed(client, read_queue(request.name, limit=1), RangeResponse)
    return LeaderResponse(response.header, next(iter(response.kvs), None))


@mask_error_codes
async def observe(client: Client, call: Call) -> None:
    """Send each leader and each of its proclamations, until the client leaves."""
    request = await call.request_of(LeaderRequest)
    driver = client.driver
    queue = read_queue(request.name)
    last_sent = None
    while True:  # again only if the events that the client needs next were compacted
        response = await execute_typed(client, queue, RangeResponse)
        assert response.header is not None, "a range has a header"
        candidates = Candidates(response.kvs)
        last_revision = response.header.revision
        if candidates.leader is not None and candidates.leader != last_sent:
            last_sent = candidates.leader
            await call.send(LeaderResponse(response.header, last_sent))
        while events := await wait_for_events(
            driver, queue.key, queue.range_end, last_revision, client.caller
        ):
            client.check_watch(queue.key, queue.range_end)
            for revision, leader in candidates.follow(events):
                last_sent = leader
                await call.send(LeaderResponse(header(driver.member, revision), leader))
            last_revision = max(event.kv.mod_revision for event in events if event.kv)
