"""The parts of the Lease service that only the leader can serve: keepalive and TTL.

    client ---> S2, a follower ---> POST /leases, on S1's peer port ---> S1, the leader
    client <--- S2             <--- 200, TTL 30                     <---

The leader renews leases in memory, without using the log. A follower therefore cannot forward these
requests through Raft, and sends them to the leader over HTTP instead, retrying if the leader
changes.

Source: etcd 3.4 etcdserver/v3_server.go (LeaseRenew, LeaseTimeToLive).

Differs: a follower pauses briefly before it forwards a lease request again. etcd retries at once.
"""

from dataclasses import replace

import trio

from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.member.api_v3.v3_clients import header
from learnetcd.etcd.peer.leases import LeaseRequest, encode_request, parse_leader_response
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.transport.peers import Peers
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.server.v3.callers import Authenticator
from learnetcd.etcd.server.v3.member_requests import execute
from learnetcd.etcd.store_v3 import access
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import NO_LEADER, NOT_LEADER, TIMEOUT, RpcError
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseKeepAliveRequest,
    LeaseTimeToLiveRequest,
)

RETRY_S = 0.05
MAX_PENDING_RENEWALS = 10_000
"""Per stream. This bounds the memory that a client can use by never reading its responses."""
MAX_FORWARDS = 64
"""Per stream. Each renewal that a follower is forwarding takes a connection to the leader."""


async def keep_alive(
    driver: MemberDriver, peers: Peers, callers: Authenticator, call: Call
) -> None:
    """Renew each lease that the client names, and respond in the order of the requests.

    A renewal is judged by when it reaches the leader, so it must not wait for an earlier one.
    """
    room = trio.Semaphore(MAX_PENDING_RENEWALS)
    forwards = trio.CapacityLimiter(MAX_FORWARDS)

    async def renew(request: Message, turn: trio.Event, next_turn: trio.Event) -> None:
        assert isinstance(request, LeaseKeepAliveRequest), f"unexpected request: {request}"
        try:
            if driver.member.v3.store.accounts.enabled:
                await callers.authorize(call, request)
            response = await execute_on_leader(driver, peers, request, forwards)
        finally:  # an error also comes after the earlier responses
            if not turn.is_set():
                await turn.wait()
        await call.send(response)
        next_turn.set()
        room.release()

    turn = trio.Event()
    turn.set()
    async with trio.open_nursery() as nursery:
        async for request in call:
            next_turn = trio.Event()
            nursery.start_soon(renew, request, turn, next_turn)
            turn = next_turn
            await room.acquire()


async def time_to_live(
    driver: MemberDriver, peers: Peers, callers: Authenticator, call: Call
) -> Message:
    """Report a lease's remaining TTL and, if requested and permitted, its keys."""
    request = await call.request_of(LeaseTimeToLiveRequest)
    if request.keys:
        await callers.catch_up()  # the leader may list keys from after a revocation
    caller = await callers.authorize(call, request)
    response = await execute_on_leader(driver, peers, request, trio.CapacityLimiter(1))
    store = driver.member.v3.store
    if request.keys and store.accounts.enabled:
        store = store.fork()  # each key is checked, and there may be many
        await trio.to_thread.run_sync(access.check, store.accounts, store.leases, caller, response)
    return response


async def execute_on_leader(
    driver: MemberDriver, peers: Peers, request: LeaseRequest, forwards: trio.CapacityLimiter
) -> Message:
    """Serve a request here or at the leader. Raise `RpcError` if that times out."""
    with trio.move_on_after(driver.member.config.request_timeout_ms / 1000):
        while True:
            try:
                return await execute(driver, request)
            except RpcError as error:
                if error.status != NOT_LEADER:
                    raise
            async with forwards:
                response = await forward(driver, peers, request)
            decoded = None if response is None else parse_leader_response(response, request)
            if decoded is not None:
                return replace(decoded, header=header(driver.member))
            await trio.sleep(RETRY_S)
    if driver.member.raft.leader == NO_MEMBER:
        raise RpcError(NO_LEADER)
    raise RpcError(TIMEOUT)


async def forward(driver: MemberDriver, peers: Peers, request: LeaseRequest) -> HttpResponse | None:
    """Forward to the leader, giving up if it changes: a frozen one could outlast the lease."""
    leader = driver.member.raft.leader
    response = None

    async def cancel_on_leader_change() -> None:
        await driver.wait_until(lambda member: member.raft.leader != leader)
        nursery.cancel_scope.cancel()

    async with trio.open_nursery() as nursery:
        nursery.start_soon(cancel_on_leader_change)
        path, body = encode_request(request)
        response = await peers.forward_to_leader(path, body)
        nursery.cancel_scope.cancel()
    return response
