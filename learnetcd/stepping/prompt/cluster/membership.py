"""The member commands on a simulated cluster, which the server's own rules check.

In the profile `paper` and in most scenes, a change may endanger the quorum, and `member add` also
starts the new member. It does that for `Cluster.etcdctl` too, except in an incident.
"""

from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.etcd.api_v2.member_changes import build_change_request, check_promote
from learnetcd.etcd.api_v3 import membership, state
from learnetcd.etcd.member.api_v3.v3_clients import header
from learnetcd.etcd.member.cluster import ClusterMember, validate_against
from learnetcd.etcd.member.request import ClusterRequest, MembershipRequest, Outcome
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import cluster, errors
from learnetcd.etcd.wire.rpcpb.errors import RpcError, Status
from learnetcd.etcd.wire.rpcpb.maintenance import MoveLeaderRequest, MoveLeaderResponse
from learnetcd.stepping.prompt.cluster import endpoints, processes, roster
from learnetcd.stepping.prompt.shell.scheduler import Scheduler, Steps, Wait
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Configure, StartMember, Transfer
from learnetcd.stepping.simulator.server import listings, reconfiguration
from learnetcd.stepping.simulator.setup import are_valid_ids
from learnetcd.util.shell.syntax import UnsupportedError

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.cluster.connection import Connection

REQUESTS = (
    cluster.MemberListRequest,
    cluster.MemberAddRequest,
    cluster.MemberRemoveRequest,
    cluster.MemberUpdateRequest,
    cluster.MemberPromoteRequest,
    MoveLeaderRequest,
)
CATCH_UP_MS = 200
"""A learner that `member add` has started needs a moment to catch up."""


def handle(
    connection: Connection, member: int, request: Message, deadline: int | None
) -> Steps[Message]:
    """Respond to one of `REQUESTS`."""
    scheduler = connection.scheduler
    head = header(connection.world.member(member), 0)
    if isinstance(request, MoveLeaderRequest):
        yield from _move_leader(connection, member, request.targetID, deadline)
        return MoveLeaderResponse()
    if isinstance(request, cluster.MemberListRequest):
        if request.linearizable:
            yield from confirm_quorum(connection, member, deadline)
        listed = map(state.to_listed_member, roster.members(scheduler, member))
        return cluster.MemberListResponse(head, tuple(listed))
    kind, target = yield from _check(connection, member, request, deadline)
    if isinstance(request, cluster.MemberAddRequest):
        yield from _prepare_addition(connection, member, target, deadline)
    members = roster.members(scheduler, member)
    if kind is ChangeKind.UPDATE:
        old = listings.listing(connection.world.member(member), target.id)
        update = old._replace(peer_urls=target.peer_urls).request(target.id)
        yield from _submit(connection, member, update, deadline)
    else:
        change = MembershipRequest(ConfigChange((Change(kind, target.id),)))
        yield from _submit(connection, member, change, deadline)
    if connection.world.alive(member):  # otherwise, respond with the list from before the change
        members = roster.members(scheduler, member)
    yield from processes.stop_removed(scheduler)
    return membership.response_with(head, members, request, target)


def _check(
    connection: Connection, member: int, request: Message, deadline: int | None
) -> Steps[tuple[ChangeKind, ClusterMember]]:
    """Make the checks that a server makes before it proposes a change, and when it applies one."""
    world = connection.world
    members = roster.members(connection.scheduler, member)
    if isinstance(request, cluster.MemberPromoteRequest):
        kind = ChangeKind.ADD_VOTER
        target = ClusterMember(request.ID)
        leader = yield from connection.find_leader(member, deadline)
        yield from _check_promotion(connection, leader, target.id, members)
    else:
        facts = reconfiguration.server_info(world, member)
        kind, target = membership.parse_change(world.member(member), facts, request, members)
    is_addition = isinstance(request, cluster.MemberAddRequest)
    is_promotion = isinstance(request, cluster.MemberPromoteRequest)
    if is_addition:
        target = replace(target, id=_new_id(connection.scheduler, target, members))
    change = build_change_request(kind, target, is_promotion=is_promotion).change
    reason = validate_against(members, frozenset(), change)
    if reason or is_addition:
        yield from confirm_quorum(connection, member, deadline)
    if reason:
        raise RpcError(membership.STATUS_BY_REASON[reason])
    return kind, target


def _check_promotion(
    connection: Connection, leader: int, learner: int, members: tuple[ClusterMember, ...]
) -> Steps[None]:
    def obstacle() -> Status | None:
        if not connection.world.alive(leader):
            return errors.LEARNER_NOT_READY
        return check_promote(connection.world.member(leader), learner, members)

    if starts_added_members(connection.scheduler) and obstacle() == errors.LEARNER_NOT_READY:
        deadline = connection.world.now + CATCH_UP_MS
        yield Wait(lambda: obstacle() != errors.LEARNER_NOT_READY, deadline)
    if status := obstacle():
        raise RpcError(status)


def starts_added_members(scheduler: Scheduler) -> bool:
    """Whether `member add` takes the shortcut of starting the member."""
    setup = scheduler.world.setup
    if scheduler.is_run_by_program:
        return not setup.takes_no_shortcuts
    return not setup.is_strict


def _new_id(scheduler: Scheduler, new: ClusterMember, members: tuple[ClusterMember, ...]) -> int:
    """Choose the machine for a new member: by its peer URL, or else the next one."""
    number = endpoints.peer_at(new.peer_urls[0])
    is_free = all(listed.id != number for listed in members)
    if number and is_free and not starts_added_members(scheduler):
        return number
    return max(scheduler.world.member_ids) + 1


def confirm_quorum(connection: Connection, member: int, deadline: int | None) -> Steps[None]:
    """Wait until a member could serve a linearizable read. No key is read."""

    def has_quorum() -> bool:
        world = connection.world
        return world.alive(member) and world_queries.reaches_a_quorum(world, member)

    yield from connection.find_leader(member, deadline)
    yield from connection.wait_for(has_quorum, deadline)


def _prepare_addition(
    connection: Connection, member: int, new: ClusterMember, deadline: int | None
) -> Steps[None]:
    """Provide the new member's machine, and record its peer URLs."""
    is_strict = not starts_added_members(connection.scheduler)
    number = new.id
    if not are_valid_ids([number]):
        raise UnsupportedError("an eighth machine", "Only S1 to S7 are simulated.")
    if is_strict or new.peer_urls != (endpoints.peer_url(number),):
        added_at = 0
        if is_strict:
            added_at = connection.world.member(member).applied_index + 1
        listing = listings.Listing(added_at, new.peer_urls)
        yield from _submit(connection, member, listing.request(number), deadline)
    if is_strict:
        if number not in connection.world.member_ids:
            yield from connection.scheduler.decide(Configure(number, f"{member_name(number)}.etcd"))
        return
    start = StartMember(number)
    executed = yield Wait(lambda: number in connection.world.member_ids, decision=start)
    if executed is None:
        raise RpcError(errors.MEMBER_ID_EXISTS)  # another job was faster


def _submit(
    connection: Connection,
    member: int,
    request: MembershipRequest | ClusterRequest,
    deadline: int | None,
) -> Steps[None]:
    response = yield from connection.submit(member, request, deadline)
    if response.outcome is not Outcome.DONE:
        raise RpcError(membership.error_status(response))


def _move_leader(
    connection: Connection, member: int, target: int, deadline: int | None
) -> Steps[None]:
    def has_moved() -> bool:
        world = connection.world
        return world.alive(member) and world.member(member).raft.leader == target

    if not connection.world.member(member).raft.configuration.is_voter(target):
        raise RpcError(errors.BAD_LEADER_TRANSFEREE)
    if target != member:
        yield from connection.decide(member, Transfer(member, target))
    yield from connection.wait_for(has_moved, deadline)
