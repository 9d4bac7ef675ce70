"""What an operator wants of a cluster: fast writes, no lost data, and a member to spare.

These judge a state, whichever commands led to it. A client's acknowledgments are the evidence,
because they outlive a restore, whereas the members' logs do not.
"""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.request import Outcome
from learnetcd.core.mvcc.key_space import KeySpace
from learnetcd.core.raft.quorum import majority
from learnetcd.core.wire.rpcpb.kv import PutRequest, PutResponse
from learnetcd.etcd.v3.outcomes import unwrap_response
from learnetcd.simulator import load, world_queries
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.files import Backup
from learnetcd.simulator.world import World

RECENT_MS = 1_000
"""How far back "now" reaches, for a load that writes a few times a second."""

MAX_LAG_ENTRIES = 10
"""A follower that is further behind than this is still catching up."""


def are_writes_faster_than(world: World, limit_ms: int, since_ms: int) -> bool:
    """Whether the load's writes succeed in time. A pending one still may, until the limit."""
    writes = load.writes(world, since_ms)
    return any(map(_is_acknowledged, writes)) and all(
        world.now - write.asked_at < limit_ms
        if write.answer is None
        else _is_acknowledged(write) and write.answered_at - write.asked_at < limit_ms
        for write in writes
    )


def is_no_write_lost(world: World, client: str) -> bool:
    """Whether each key has the client's last acknowledged value, or one that it sent later."""
    allowed: dict[bytes, set[bytes]] = {}
    for record, put in _puts(world):
        if record.client.lower() != client.lower():
            continue
        if _is_acknowledged(record):
            allowed[put.key] = {put.value}
        elif put.key in allowed:
            allowed[put.key].add(put.value)
    stores = _serving_stores(world)
    return bool(stores) and all(
        (found := keys.get(key)) is not None and found.value in values
        for keys in stores
        for key, values in allowed.items()
    )


def is_no_revision_reused(world: World) -> bool:
    """Whether a watcher can resume: each revision that clients saw is unchanged, or compacted."""
    seen: dict[int, PutRequest] = {}
    for record, put in _puts(world):
        if record.answer is not None and _is_acknowledged(record):
            response = unwrap_response(record.answer)
            assert isinstance(response, PutResponse)
            assert response.header is not None
            if seen.setdefault(response.header.revision, put) is not put:
                return False
    stores = _serving_stores(world)
    return bool(stores) and all(
        (found := keys.get(put.key, revision)) is not None and found.mod_revision == revision
        for keys in stores
        for revision, put in seen.items()
        if revision >= keys.compact_revision
    )


def can_survive_a_failure(world: World) -> bool:
    """Whether the voters that keep up with the leader would still be a majority without one."""
    leader = world_queries.leader_of_latest_term(world)
    if not leader:
        return False
    raft = world.member(leader).raft
    healthy = [
        voter
        for voter in world_queries.reachable_voters(world, leader)
        if world.member(voter).raft.leader == leader
        if world.member(voter).applied_index >= raft.log.commit_index - MAX_LAG_ENTRIES
    ]
    return len(healthy) > majority(len(raft.configuration.voters))


def has_backup(world: World) -> bool:
    """Whether a snapshot has been saved, and not removed since."""
    return any(isinstance(file, Backup) for file in world.files.values())


def _is_acknowledged(record: ClientRecord) -> bool:
    return record.answer is not None and record.answer.outcome is Outcome.DONE


def _puts(world: World) -> Iterator[tuple[ClientRecord, PutRequest]]:
    for record in world.clients.latest(len(world.clients)):
        request = record.request
        if isinstance(request, V3Request) and isinstance(request.message, PutRequest):
            yield record, request.message


def _serving_stores(world: World) -> list[KeySpace]:
    """The leader's store, or else the most advanced. A partial restore can leave two leaders."""
    members = world_queries.running_members(world)
    members = [member for member in members if not load.is_separate(world, member.id)]
    stores = sorted((member.v3.store.keys for member in members), key=lambda keys: keys.revision)
    leaders = [member for member in members if member.raft.leader == member.id]
    return [leader.v3.store.keys for leader in leaders] or stores[-1:]
