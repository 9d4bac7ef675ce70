"""What has become of the keys that clients attached to leases."""

from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeResponse, TxnResponse
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeResponse
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World


def has_leased_key(world: World, longest_ttl: int) -> bool:
    """Whether a key is attached to a lease whose TTL is at most this many seconds."""
    for member in world_queries.running_members(world):
        leases = member.v3.store.leases
        for (lease_id, _key), _ in leases.attached:
            ttl = leases.find(lease_id).TTL
            if ttl <= longest_ttl:
                return True
    return False


def has_expired_key(world: World) -> bool:
    """Whether a key was deleted in a revision that no client asked for, as only an expiry does."""
    if any(record.answer is None for record in world.clients.values()):
        return False  # a pending request may be the cause of a deletion
    requested = _revisions_of_requested_deletes(world)
    for member in world_queries.running_members(world):
        for change in member.v3.store.keys.changes(0):
            if change.is_tombstone and change.kv.mod_revision not in requested:
                return True
    return False


def _revisions_of_requested_deletes(world: World) -> set[int]:
    """The revisions in the responses to all requests that can delete a key."""
    revisions: set[int] = set()
    for record in world.clients.values():
        if not isinstance(record.answer, V3MemberResponse):
            continue
        response = record.answer.response
        if not isinstance(response, DeleteRangeResponse | TxnResponse | LeaseRevokeResponse):
            continue
        if response.header:
            revisions.add(response.header.revision)
    return revisions
