"""The service Maintenance: how a member is, and work that an operator asks for.

    etcdctl endpoint status         leader, term, size of the database
    etcdctl endpoint hashkv         one number for all keys: it is the same on all members
    etcdctl move-leader ID          answered when the new leader is known
    etcdctl compact --physical REV  answered when the old revisions have left the database
    etcdctl defrag                  the database gets as short as it can be
    etcdctl snapshot save FILE      the whole database, in pieces, and their SHA-256

A checksum takes a while, so it is made in a thread, from a copy of the store. A copy costs little.

Source: etcd 3.4 etcdserver/api/v3rpc/maintenance.go; etcdserver/server.go (MoveLeader).

Differs: `Hash` is that of the v3 store alone; etcd's covers its whole database, with its copies of
the members.
"""

from __future__ import annotations

from dataclasses import replace
from hashlib import sha256

import trio

from learnetcd.core.member.api_v3.v3_clients import header
from learnetcd.core.member.inputs import TransferAsked
from learnetcd.core.mvcc.hash_kv import hash_kv
from learnetcd.core.raft.roles import Leader
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import (
    BAD_LEADER_TRANSFEREE,
    NOT_LEADER,
    Code,
    Refused,
    Status,
)
from learnetcd.core.wire.rpcpb.kv import CompactionRequest
from learnetcd.core.wire.rpcpb.maintenance import (
    DefragmentResponse,
    HashKVRequest,
    HashResponse,
    MoveLeaderRequest,
    MoveLeaderResponse,
    SnapshotResponse,
)
from learnetcd.etcd.v3 import state
from learnetcd.server.member_driver import MemberDriver
from learnetcd.server.v3.call import Call
from learnetcd.server.v3.callers import Callers
from learnetcd.server.v3.member_requests import ask

TRANSFER_TIMEOUT = Status(
    Code.UNKNOWN, "etcdserver: request timed out, leader transfer took too long"
)


async def status(driver: MemberDriver, call: Call) -> Message:
    """Say how this member is."""
    await call.request()
    return state.status(driver.member)


async def hash_keys(driver: MemberDriver, call: Call) -> Message:
    """One number for all keys up to a revision."""
    request = await call.request()
    assert isinstance(request, HashKVRequest), f"{request} asks for no hash"
    keys = driver.member.v3.store.keys.fork()
    answer = await trio.to_thread.run_sync(hash_kv, keys, request.revision)
    return replace(answer, header=header(driver.member, keys.revision))


async def hash_all(driver: MemberDriver, call: Call) -> Message:
    """One number for all that the v3 store holds."""
    await call.request()
    store = driver.member.v3.store.fork()
    number = await trio.to_thread.run_sync(state.checksum, store)
    return HashResponse(header(driver.member, store.revision), number)


async def compact(driver: MemberDriver, callers: Callers, call: Call) -> Message:
    """Discard old revisions. With `physical`, respond once they have left the database."""
    request = await call.request()
    assert isinstance(request, CompactionRequest), f"{request} is not a compaction"
    response = await ask(driver, request, await callers.of(call))
    if request.physical:
        await driver.database.save()
    return response


async def defragment(driver: MemberDriver, call: Call) -> Message:
    """Write the database anew."""
    await call.request()
    await driver.database.defragment()
    return DefragmentResponse()


async def snapshot(driver: MemberDriver, call: Call) -> None:
    """Send the database as it is now; the client finds at its end whether all has arrived."""
    await call.request()
    with await driver.database.read() as reading:
        left, checksum = reading.size, sha256()
        for piece in reading.copy():
            left -= len(piece)
            checksum.update(piece)
            await call.send(SnapshotResponse(remaining_bytes=left, blob=piece))
    await call.send(SnapshotResponse(blob=checksum.digest()))


async def move_leader(driver: MemberDriver, call: Call) -> Message:
    """Hand over to another member, and wait until it leads."""
    request = await call.request()
    assert isinstance(request, MoveLeaderRequest), f"{request} names no leader"
    raft, target = driver.member.raft, request.targetID
    if not isinstance(raft.role, Leader):
        raise Refused(NOT_LEADER)
    if not raft.configuration.is_voter(target):
        raise Refused(BAD_LEADER_TRANSFEREE)
    if target != raft.id:
        driver.feed(TransferAsked(driver.at, target))
    with trio.move_on_after(driver.member.config.request_timeout_ms / 1000):
        await driver.until(lambda member: member.raft.leader == target)
        return MoveLeaderResponse()
    raise Refused(TRANSFER_TIMEOUT)
