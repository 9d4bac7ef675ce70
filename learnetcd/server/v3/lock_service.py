"""The Lock and Election services, in which the server queues on a client's behalf.

The client whose key is the oldest holds the lock, or leads (`learnetcd.etcd.v3.lock_queue`).
`lock_waiters` does the waiting.

A lock alone cannot stop a former holder from writing, because it may have been paused while its
lease expired. Its key's revision can serve as a fencing token, provided that every write is a
transaction that checks it.

Source: etcd 3.4 etcdserver/api/v3lock, v3election; clientv3/concurrency.

Differs: Campaign fails if the candidate's lease expired while it was waiting. etcd 3.4 tells that
candidate that it is the leader.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from functools import wraps
from typing import TypeAlias

from learnetcd.core.member.api_v3.v3_clients import header
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.election import (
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
from learnetcd.core.wire.rpcpb.errors import Code, Refused, Status
from learnetcd.core.wire.rpcpb.kv import (
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    RangeResponse,
    RequestOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.core.wire.rpcpb.lock import LockRequest, LockResponse, UnlockRequest, UnlockResponse
from learnetcd.etcd.v3.lock_queue import Candidates, created_at, everyone
from learnetcd.server.v3.call import Call
from learnetcd.server.v3.callers import Callers, Client
from learnetcd.server.v3.lock_waiters import join, response_to, wait_to_be_first
from learnetcd.server.v3.member_watch import events_after

SESSION_EXPIRED = Status(Code.UNKNOWN, "mutex: session is expired")
NO_LEADER = Status(Code.UNKNOWN, "election: no leader")
NOT_LEADER = Status(Code.UNKNOWN, "election: not leader")
NO_LEADER_KEY = Status(Code.UNKNOWN, '"leader" field must be provided')

Handler: TypeAlias = "Callable[[Client, Call], Awaitable[Message | None]]"


def without_codes(handler: Handler) -> Callable[[Callers, Call], Awaitable[Message | None]]:
    """Replace error codes with UNKNOWN, keeping the messages, as etcd does in these services."""

    @wraps(handler)
    async def answer(callers: Callers, call: Call) -> Message | None:
        try:
            return await handler(await callers.client(call), call)
        except Refused as refused:
            raise Refused(Status(Code.UNKNOWN, refused.status.message)) from None

    return answer


# -- the service Lock -------------------------------------------------------------------------


@without_codes
async def lock(client: Client, call: Call) -> Message:
    """Respond once the client holds the lock."""
    request = await call.request()
    assert isinstance(request, LockRequest), f"unexpected request: {request}"
    place = await join(client, request.name, request.lease)
    if not await wait_to_be_first(client, place):
        raise Refused(SESSION_EXPIRED)
    return LockResponse(header(client.driver.member), place.kv.key)


@without_codes
async def unlock(client: Client, call: Call) -> Message:
    """Release a lock."""
    request = await call.request()
    assert isinstance(request, UnlockRequest), f"unexpected request: {request}"
    response = await response_to(client, DeleteRangeRequest(request.key), DeleteRangeResponse)
    return UnlockResponse(response.header)


# -- the service Election ---------------------------------------------------------------------


@without_codes
async def campaign(client: Client, call: Call) -> Message:
    """Respond once the client is the leader."""
    request = await call.request()
    assert isinstance(request, CampaignRequest), f"unexpected request: {request}"
    place = await join(client, request.name, request.lease, request.value)
    kv = place.kv
    leader = LeaderKey(request.name, kv.key, kv.create_revision, place.lease)
    if kv.value != request.value:
        await change(client, leader, PutRequest(kv.key, request.value, place.lease))
    if not await wait_to_be_first(client, place):
        raise Refused(NOT_LEADER)
    return CampaignResponse(place.header, leader)


@without_codes
async def proclaim(client: Client, call: Call) -> Message:
    """Change the value of a leader."""
    request = await call.request()
    assert isinstance(request, ProclaimRequest), f"unexpected request: {request}"
    leader = required(request.leader)
    response = await change(client, leader, PutRequest(leader.key, request.value, leader.lease))
    return ProclaimResponse(response.header)


async def change(client: Client, leader: LeaderKey, put: PutRequest) -> TxnResponse:
    """Update the leader's key, if it still exists."""
    condition = created_at(leader.key, leader.rev)
    request = TxnRequest((condition,), (RequestOp(request_put=put),))
    response = await response_to(client, request, TxnResponse)
    if not response.succeeded:
        raise Refused(NOT_LEADER)
    return response


@without_codes
async def resign(client: Client, call: Call) -> Message:
    """Let the next candidate lead."""
    request = await call.request()
    assert isinstance(request, ResignRequest), f"unexpected request: {request}"
    leader = required(request.leader)
    delete = RequestOp(request_delete_range=DeleteRangeRequest(leader.key))
    condition = created_at(leader.key, leader.rev)
    response = await response_to(client, TxnRequest((condition,), (delete,)), TxnResponse)
    return ResignResponse(response.header)


def required(leader: LeaderKey | None) -> LeaderKey:
    """Return a request's leader key, raising `Refused` if it is missing."""
    if leader is None:
        raise Refused(NO_LEADER_KEY)
    return leader


@without_codes
async def get_leader(client: Client, call: Call) -> Message:
    """Return the current leader."""
    request = await call.request()
    assert isinstance(request, LeaderRequest), f"unexpected request: {request}"
    response = await leader_of(client, request)
    if response.kv is None:
        raise Refused(NO_LEADER)
    return response


async def leader_of(client: Client, request: LeaderRequest) -> LeaderResponse:
    """Read the key of the leader."""
    response = await response_to(client, everyone(request.name, limit=1), RangeResponse)
    return LeaderResponse(response.header, next(iter(response.kvs), None))


@without_codes
async def observe(client: Client, call: Call) -> None:
    """Send each leader and each of its proclamations, until the client leaves."""
    request = await call.request()
    assert isinstance(request, LeaderRequest), f"unexpected request: {request}"
    driver, queue, sent = client.driver, everyone(request.name), None
    while True:  # again only if the events that the client needs next were compacted
        found = await response_to(client, queue, RangeResponse)
        assert found.header is not None, "a range has a header"
        candidates, seen = Candidates(found.kvs), found.header.revision
        if candidates.leader not in (None, sent):
            sent = candidates.leader
            await call.send(LeaderResponse(found.header, sent))
        while events := await events_after(driver, queue.key, queue.range_end, seen, client.caller):
            for revision, sent in candidates.follow(events):
                await call.send(LeaderResponse(header(driver.member, revision), sent))
            seen = max(event.kv.mod_revision for event in events if event.kv)
