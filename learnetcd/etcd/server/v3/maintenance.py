"""The Maintenance service: member status and administrative operations.

    etcdctl endpoint status         the leader, term and database size
    etcdctl endpoint hashkv         a checksum of all keys, the same on every member
    etcdctl move-leader ID          responds once the new leader is known
    etcdctl compact --physical REV  responds once the old revisions have left the database
    etcdctl defrag                  shrinks the database file to its minimum size
    etcdctl snapshot save FILE      streams the whole database, followed by its SHA-256

Checksums are slow, so they are computed in a thread on a fork of the store, which is cheap to make.

Source: etcd 3.4 etcdserver/api/v3rpc/maintenance.go; etcdserver/server.go (MoveLeader).

Differs: `Hash` covers only the v3 store. etcd's covers its whole database, including its copy of
the membership.
"""

from dataclasses import replace
from hashlib import sha256

import trio

from learnetcd.etcd.api_v3 import state
from learnetcd.etcd.member.api_v3.v3_clients import header
from learnetcd.etcd.member.inputs import TransferAsked
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.server.v3.callers import Authenticator
from learnetcd.etcd.server.v3.member_requests import execute
from learnetcd.etcd.store_v3.hash_kv import hash_kv
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import (
    BAD_LEADER_TRANSFEREE,
    NOT_LEADER,
    Code,
    RpcError,
    Status,
)
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest
from learnetcd.etcd.wire.rpcpb.maintenance import (
    DefragmentResponse,
    HashKVRequest,
    HashResponse,
    MoveLeaderRequest,
    MoveLeaderResponse,
    SnapshotResponse,
)

TRANSFER_TIMEOUT = Status(
    Code.UNKNOWN, "etcdserver: request timed out, leader transfer took too long"
)


async def status(driver: MemberDriver, call: Call) -> Message:
    """Report this member's status."""
    await call.request()
    return state.status(driver.member)


async def hash_keys(driver: MemberDriver, call: Call) -> Message:
    """Compute a checksum of all keys up to a revision."""
    request = await call.request_of(HashKVRequest)
    keys = driver.member.v3.store.keys.fork()
    response = await trio.to_thread.run_sync(hash_kv, keys, request.revision)
    return replace(response, header=header(driver.member, keys.revision))


async def hash_all(driver: MemberDriver, call: Call) -> Message:
    """Compute a checksum of the whole v3 store."""
    await call.request()
    store = driver.member.v3.store.fork()
    checksum = await trio.to_thread.run_sync(state.checksum, store)
    return HashResponse(header(driver.member, store.revision), checksum)


async def compact(driver: MemberDriver, callers: Authenticator, call: Call) -> Message:
    """Discard old revisions. With `physical`, respond once they have left the database."""
    request = await call.request_of(CompactionRequest)
    response = await execute(driver, request, await callers.authorize(call, request))
    if request.physical:
        await driver.database.save()
    return response


async def defragment(driver: MemberDriver, call: Call) -> Message:
    """Rewrite the database file to reclaim free space."""
    await call.request()
    if error := await driver.database.defragment():
        # A disk that has no room for the copy must not stop the member.
        raise RpcError(Status(Code.UNKNOWN, f"failed to defragment: {error}"))
    return DefragmentResponse()


async def snapshot(driver: MemberDriver, call: Call) -> None:
    """Stream the current database, followed by a checksum for the client to verify."""
    await call.request()
    with await driver.database.read() as reading:
        remaining = reading.size
        checksum = sha256()
        for chunk in reading.copy():
            remaining -= len(chunk)
            checksum.update(chunk)
            await call.send(SnapshotResponse(remaining_bytes=remaining, blob=chunk))
    await call.send(SnapshotResponse(blob=checksum.digest()))


async def move_leader(driver: MemberDriver, call: Call) -> Message:
    """Transfer leadership to another member, and wait until it has taken over."""
    request = await call.request_of(MoveLeaderRequest)
    raft = driver.member.raft
    target = request.targetID
    if not isinstance(raft.role, Leader):
        raise RpcError(NOT_LEADER)
    if not raft.configuration.is_voter(target):
        raise RpcError(BAD_LEADER_TRANSFEREE)
    if target != raft.id:
        driver.feed(TransferAsked(driver.now_ms, target))
    with trio.move_on_after(driver.member.config.request_timeout_ms / 1000):
        await driver.wait_until(lambda member: member.raft.leader == target)
        return MoveLeaderResponse()
    raise RpcError(TRANSFER_TIMEOUT)
