"""Whether a simulated member accepts a membership change, whichever front end asks for it.

The server's `check_change` decides. This module supplies what a real server knows from its flags
and its connections.

Source: etcd 3.4 etcdserver/api/rafthttp/peer.go (ConnReadTimeout).

Left out: the age of a connection that a partition or a pause has interrupted, and the time that it
takes to notice a partition.
"""

from math import inf

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.member_changes import build_change_request, check_change
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v3.membership import STATUS_BY_REASON
from learnetcd.etcd.member.cluster import ClusterMember, validate_against
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.errors import Status
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.server import listings, routing
from learnetcd.stepping.simulator.world import World

READ_TIMEOUT_MS = 5_000
"""How long a peer may be silent before etcd closes its connection."""
ADVICE = {
    errors.UNHEALTHY: (
        "The change could cost the cluster its quorum. Only members that have been connected for "
        "five seconds count. To replace a member that is down, remove it first."
    ),
    errors.NOT_ENOUGH_STARTED: "Start or remove the member that was added before.",
    errors.TOO_MANY_LEARNERS: "etcd allows only one learner. Promote or remove it first.",
    errors.LEARNER_NOT_READY: "Check that it is running and connected, and let it catch up.",
}


class UnsafeChangeError(UserError):
    """A member has rejected a membership change before proposing it."""


def require_allowed(world: World, member: int, change: ConfigChange) -> None:
    """Raise `UnsafeChangeError` if a member rejects any part of a change."""
    for single in change.changes:
        if status := rejection(world, member, single):
            message = f"The change was rejected: {status.message}. {ADVICE.get(status, '')}"
            raise UnsafeChangeError(message.rstrip())


def checks_changes(world: World, member: int) -> bool:
    """Whether a member is running, and rejects unsafe changes."""
    return world.setup.rejects_unsafe_changes and world.alive(member)


def rejection(world: World, member: int, change: Change) -> Status | None:
    """Return etcd's error for a change, provided that the setup rejects unsafe changes."""
    if not checks_changes(world, member):
        return None
    leader = routing.reachable_leader(world, member) or member
    learners = world.member(leader).raft.configuration.learners
    is_promotion = change.kind is ChangeKind.ADD_VOTER and change.member in learners
    if is_promotion:
        member = leader
    members = _members(world, member)
    target = ClusterMember(change.member, is_learner=change.kind is ChangeKind.ADD_LEARNER)
    facts = server_info(world, member)
    status = check_change(
        world.member(member), facts, change.kind, target, members, is_promotion=is_promotion
    )
    if status is not None:
        return status
    # A server makes these checks when it applies the change, by which time it has caught up.
    request = build_change_request(change.kind, target, is_promotion=is_promotion)
    return STATUS_BY_REASON.get(
        validate_against(_members(world, leader), frozenset(), request.change)
    )


def _members(world: World, member: int) -> list[ClusterMember]:
    configuration = world.member(member).raft.configuration
    return [
        ClusterMember(
            number,
            listings.listed_name(world, member, number),
            is_learner=configuration.is_learner(number),
        )
        for number in configuration.members
    ]


def server_info(world: World, member: int) -> ServerInfo:
    """Return what etcd's check of a change needs: whether it is on, and who is connected."""
    flag = world.machine(member).typed_flags().get("strict-reconfig-check", "true")
    is_checked = world.setup.rejects_unsafe_changes and flag.lower() in ("true", "t", "1")

    def connected_for_s(peer: int) -> float:
        is_reachable = peer in world_queries.reachable_voters(world, member)
        if not is_reachable and not _is_pause_unnoticed(world, member, peer):
            return 0
        # A connection is as old as its younger end. A member that began with the run counts as old.
        ends = [world.member(member), world.member(peer)]
        uptimes = (world.clock(end.id) - end.started_at + 1 for end in ends if end.started_at)
        return min(uptimes, default=inf) / 1000

    return ServerInfo(
        name="", cluster_id=0, strict_changes=is_checked, connected_for_s=connected_for_s
    )


def _is_pause_unnoticed(world: World, member: int, peer: int) -> bool:
    """Whether a peer is paused, but its connection to a member has yet to time out."""
    if not world.setup.follows_etcd or not world.paused(peer):
        return False
    blocked = world.cuts | world.network.mismatches
    is_linked = blocked.isdisjoint({(member, peer), (peer, member)})
    return is_linked and world.now - world.machine(peer).paused_at < READ_TIMEOUT_MS
