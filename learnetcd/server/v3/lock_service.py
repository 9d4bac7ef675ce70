"""The services Lock and Election: a queue of keys. The client whose key is first holds the lock, or
leads.

    db/7a    created at revision 5    holds the lock `db`
    db/7b    created at revision 6    waits until db/7a is gone
    db/7c    created at revision 8    waits until db/7b is gone, then looks again

Each client has a key, named after its lease. So a client that crashes leaves the queue when its
lease ends, and the next one moves up. Each waits only for the key in front of its own: when a lock
is free, one client is woken and not all.

A lock does not keep an old holder from writing: it may have been asleep while its lease ended. The
revision of its key does, if each write is a transaction that compares it.

Source: etcd 3.4 etcdserver/api/v3lock, v3election; clientv3/concurrency.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from functools import partial, wraps
from typing import TypeAlias, TypeVar

import trio

from learnetcd.core.member.member import Member
from learnetcd.core.member.v3_clients import header
from learnetcd.core.member.v3_request import V3Request
from learnetcd.core.mvcc.access import as_root
from learnetcd.core.mvcc.key_range import end_of_prefix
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
    Compare,
    CompareTarget,
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    RangeRequest,
    RangeResponse,
    RequestOp,
    SortOrder,
    SortTarget,
    TxnRequest,
    TxnResponse,
)
from learnetcd.core.wire.rpcpb.lease import LeaseGrantRequest, LeaseGrantResponse
from learnetcd.core.wire.rpcpb.lock import LockRequest, LockResponse, UnlockRequest, UnlockResponse
from learnetcd.core.wire.rpcpb.values import KeyValue, ResponseHeader
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.server.v3.call import Call
from learnetcd.server.v3.callers import Callers, Client
from learnetcd.server.waiting_client import Question

TTL_S = 60
"""How long a lease lives that the client has not made itself."""

SESSION_EXPIRED = Status(Code.UNKNOWN, "mutex: session is expired")
NO_LEADER = Status(Code.UNKNOWN, "election: no leader")
NOT_LEADER = Status(Code.UNKNOWN, "election: not leader")
NO_LEADER_KEY = Status(Code.UNKNOWN, '"leader" field must be provided')

Handler: TypeAlias = "Callable[[Client, Call], Awaitable[Message | None]]"
Some = TypeVar("Some", bound=Message)


def without_codes(handler: Handler) -> Callable[[Callers, Call], Awaitable[Message | None]]:
    """Refuse with the same texts, but without their codes, as etcd does in these services."""

    @wraps(handler)
    async def answer(callers: Callers, call: Call) -> Message | None:
        try:
            return await handler(await callers.client(call), call)
        except Refused as refused:
            raise Refused(Status(Code.UNKNOWN, refused.status.message)) from None

    return answer


# -- the queue --------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class Place:
    """The place of a client in a queue."""

    name: bytes
    lease: int
    kv: KeyValue
    """Its key, as it was when the client came."""
    header: ResponseHeader | None
    """How far the store was then."""


async def join(client: Client, name: bytes, lease: int, value: bytes = b"") -> Place:
    """Put a client at the end of a queue; one that is there already keeps its place."""
    if not lease:
        lease = (await answer_to(client, LeaseGrantRequest(TTL_S), LeaseGrantResponse)).ID
    key = name + b"/" + f"{lease:x}".encode()
    read = RequestOp(request_range=RangeRequest(key))
    write = RequestOp(request_put=PutRequest(key, value, lease))
    request = TxnRequest((created_at(key, 0),), (write, read), (read,))
    answer = await answer_to(client, request, TxnResponse)
    found = answer.responses[-1].response_range
    assert found is not None, "it was asked for a range"
    return Place(name, lease, found.kvs[0], answer.header)


async def wait_to_be_first(client: Client, place: Place) -> None:
    """Wait until no other client is in front. A client that leaves meanwhile gives up its place."""
    try:
        while front := next_in_front(client.driver.member, place):
            await client.driver.until(partial(is_gone, front))
    except trio.Cancelled:
        # In the member's own name: since the client came, the accounts may have changed.
        member = as_root(client.driver.member.v3.store.accounts)
        leave = V3Request(DeleteRangeRequest(place.kv.key), member)
        client.driver.submit(client.driver.next_request_id(), leave, Question())
        raise


def next_in_front(member: Member, place: Place) -> KeyValue | None:
    """The key just in front of a client's, as this member knows it. It never comes back."""
    before = place.kv.create_revision - 1
    request = queue(place.name, SortOrder.DESCEND, max_create_revision=before)
    return next(iter(member.v3.store.range(request).kvs), None)


def queue(name: bytes, order: SortOrder, max_create_revision: int = 0) -> RangeRequest:
    """Ask for the first key of a queue, or for the last."""
    prefix = name + b"/"
    return RangeRequest(
        prefix,
        end_of_prefix(prefix),
        limit=1,
        sort_order=order,
        sort_target=SortTarget.CREATE,
        max_create_revision=max_create_revision,
    )


def is_gone(kv: KeyValue, member: Member) -> bool:
    """Whether a key was deleted, or is another one by now."""
    found = member.v3.store.keys.get(kv.key)
    return found is None or found.create_revision != kv.create_revision


def created_at(key: bytes, revision: int) -> Compare:
    """The condition that a key is still the one that was created then; 0: that it is not there."""
    return Compare(target=CompareTarget.CREATE, key=key, create_revision=revision)


async def answer_to(client: Client, request: Message, response: type[Some]) -> Some:
    """Ask the member for an answer of this class."""
    answer = await client.ask(request)
    assert isinstance(answer, response), f"{answer} is no {response.__name__}"
    return answer


# -- the service Lock -------------------------------------------------------------------------


@without_codes
async def lock(client: Client, call: Call) -> Message:
    """Answer when the client holds the lock."""
    request = await call.request()
    assert isinstance(request, LockRequest), f"{request} asks for no lock"
    place = await join(client, request.name, request.lease)
    await wait_to_be_first(client, place)
    if is_gone(place.kv, client.driver.member):
        raise Refused(SESSION_EXPIRED)
    return LockResponse(header(client.driver.member), place.kv.key)


@without_codes
async def unlock(client: Client, call: Call) -> Message:
    """Free a lock."""
    request = await call.request()
    assert isinstance(request, UnlockRequest), f"{request} frees no lock"
    answer = await answer_to(client, DeleteRangeRequest(request.key), DeleteRangeResponse)
    return UnlockResponse(answer.header)


# -- the service Election ---------------------------------------------------------------------


@without_codes
async def campaign(client: Client, call: Call) -> Message:
    """Answer when the client leads."""
    request = await call.request()
    assert isinstance(request, CampaignRequest), f"{request} is no campaign"
    place = await join(client, request.name, request.lease, request.value)
    kv = place.kv
    leader = LeaderKey(request.name, kv.key, kv.create_revision, place.lease)
    if kv.value != request.value:
        await change(client, leader, PutRequest(kv.key, request.value, place.lease))
    await wait_to_be_first(client, place)
    return CampaignResponse(place.header, leader)


@without_codes
async def proclaim(client: Client, call: Call) -> Message:
    """Change the value of a leader."""
    request = await call.request()
    assert isinstance(request, ProclaimRequest), f"{request} proclaims nothing"
    leader = required(request.leader)
    answer = await change(client, leader, PutRequest(leader.key, request.value, leader.lease))
    return ProclaimResponse(answer.header)


async def change(client: Client, leader: LeaderKey, put: PutRequest) -> TxnResponse:
    """Write a leader's key, if it is still there."""
    condition = created_at(leader.key, leader.rev)
    request = TxnRequest((condition,), (RequestOp(request_put=put),))
    answer = await answer_to(client, request, TxnResponse)
    if not answer.succeeded:
        raise Refused(NOT_LEADER)
    return answer


@without_codes
async def resign(client: Client, call: Call) -> Message:
    """Let the next candidate lead."""
    request = await call.request()
    assert isinstance(request, ResignRequest), f"{request} resigns nothing"
    leader = required(request.leader)
    delete = RequestOp(request_delete_range=DeleteRangeRequest(leader.key))
    condition = created_at(leader.key, leader.rev)
    answer = await answer_to(client, TxnRequest((condition,), (delete,)), TxnResponse)
    return ResignResponse(answer.header)


def required(leader: LeaderKey | None) -> LeaderKey:
    """The leader that a request is about."""
    if leader is None:
        raise Refused(NO_LEADER_KEY)
    return leader


@without_codes
async def tell_leader(client: Client, call: Call) -> Message:
    """Name the leader."""
    request = await call.request()
    assert isinstance(request, LeaderRequest), f"{request} asks for no leader"
    answer = await leader_of(client, request)
    if answer.kv is None:
        raise Refused(NO_LEADER)
    return answer


async def leader_of(client: Client, request: LeaderRequest) -> LeaderResponse:
    """Read the key of the leader."""
    answer = await answer_to(client, queue(request.name, SortOrder.ASCEND), RangeResponse)
    return LeaderResponse(answer.header, next(iter(answer.kvs), None))


@without_codes
async def observe(client: Client, call: Call) -> None:
    """Tell each leader and each of its values, until the client leaves. A slow client, or one that
    looks away, hears only the latest.
    """
    request = await call.request()
    assert isinstance(request, LeaderRequest), f"{request} asks for no leader"
    told = None
    while True:
        answer = await leader_of(client, request)
        if answer.kv not in (None, told):
            await call.send(answer)
            told = answer.kv
        revision = answer.header.revision if answer.header else 0
        await client.driver.until(partial(is_beyond, revision))


def is_beyond(revision: int, member: Member) -> bool:
    """Whether something was written after a revision."""
    return member.v3.store.revision > revision
