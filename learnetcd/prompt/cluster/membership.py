"""The member commands on a simulated cluster.

A simulated member has only a number, so its name and URLs are derived from that. With the setting
`strict_reconfig_check`, changes follow etcd's rules. Without it, they are not checked, and
`member add` also starts the new member.
"""

from __future__ import annotations

from math import inf
from typing import TYPE_CHECKING

from learnetcd.core.member.api_v3.v3_clients import header
from learnetcd.core.member.cluster import ClusterMember
from learnetcd.core.member.request import MembershipRequest, Outcome
from learnetcd.core.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.core.tracing import member_name
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb import cluster, errors
from learnetcd.core.wire.rpcpb.errors import Code, RpcError, Status
from learnetcd.core.wire.rpcpb.maintenance import MoveLeaderRequest, MoveLeaderResponse
from learnetcd.etcd.api.member_changes import check_add, check_promote, check_remove
from learnetcd.etcd.api.server_info import ServerInfo
from learnetcd.etcd.v3 import membership
from learnetcd.prompt.cluster import endpoints, processes, startup
from learnetcd.prompt.shell.scheduler import Steps, Wait
from learnetcd.simulator import world_queries
from learnetcd.simulator.decisions import Configure, StartMember, Transfer
from learnetcd.simulator.setup import are_valid_ids

if TYPE_CHECKING:
    from learnetcd.prompt.cluster.connection import Connection

REQUESTS = (
    *(cluster.MemberListRequest, cluster.MemberAddRequest, cluster.MemberRemoveRequest),
    *(cluster.MemberUpdateRequest, cluster.MemberPromoteRequest, MoveLeaderRequest),
)
FULL = Status(Code.RESOURCE_EXHAUSTED, "a simulated cluster has no room for an eighth member")


def handle(
    connection: Connection, member: int, request: Message, deadline: int | None
) -> Steps[Message]:
    """Respond to one of `REQUESTS`."""
    head, members = header(connection.world.member(member), 0), _members(connection, member)
    origin = connection.world.machine(member).origin
    target = getattr(request, "ID", None)
    found = next((listed for listed in members if target == listed.ID), None)
    if target is not None and found is None:
        raise RpcError(errors.MEMBER_NOT_FOUND)
    match request:
        case cluster.MemberAddRequest():
            added = yield from _add(connection, member, request, deadline)
            return cluster.MemberAddResponse(head, added, (*members, added))
        case cluster.MemberRemoveRequest():
            _check_quorum(connection, member, request)
            yield from _change(connection, member, Change(ChangeKind.REMOVE, request.ID), deadline)
            if connection.world.setup.is_strict:  # a removed member exits
                connection.scheduler.unstarted.discard((origin, request.ID))
                yield from processes.stop(connection.scheduler, request.ID, transfers=False)
            others = tuple(listed for listed in members if listed is not found)
            return cluster.MemberRemoveResponse(head, others)
        case cluster.MemberPromoteRequest():
            if found and not found.isLearner:
                raise RpcError(errors.MEMBER_NOT_LEARNER)
            leader = yield from connection.find_leader(member, deadline)
            unsafe = check_promote(connection.world.member(leader), request.ID)
            if unsafe == errors.LEARNER_NOT_READY:
                raise RpcError(unsafe)
            promotion = Change(ChangeKind.ADD_VOTER, request.ID)
            yield from _change(connection, member, promotion, deadline)
            return cluster.MemberPromoteResponse(head, _members(connection, member))
        case cluster.MemberUpdateRequest():
            urls = membership.validated_peer_urls(request)
            yield from _confirm_quorum(connection, member, deadline)
            connection.scheduler.peer_urls[request.ID] = urls
            return cluster.MemberUpdateResponse(head, _members(connection, member))
        case MoveLeaderRequest():
            yield from _move_leader(connection, member, request.targetID, deadline)
            return MoveLeaderResponse()
        case cluster.MemberListRequest(linearizable=True):
            yield from _confirm_quorum(connection, member, deadline)
    return cluster.MemberListResponse(head, _members(connection, member))


def _members(connection: Connection, member: int) -> tuple[cluster.Member, ...]:
    configuration = connection.world.member(member).raft.configuration
    origin, unstarted = connection.world.machine(member).origin, connection.scheduler.unstarted
    return tuple(
        cluster.Member(
            number,
            "" if (origin, number) in unstarted else member_name(number),
            connection.scheduler.peer_urls.get(number, (endpoints.peer_url(number),)),
            () if (origin, number) in unstarted else (endpoints.client_url(number),),
            number in configuration.learners,
        )
        for number in sorted({*configuration.voters, *configuration.learners})
    )


def _check_quorum(
    connection: Connection,
    member: int,
    request: cluster.MemberAddRequest | cluster.MemberRemoveRequest,
) -> None:
    """Make the server's strict reconfiguration check."""
    world = connection.world
    flag = startup.typed_flags(world, member).get("strict-reconfig-check", "true")
    is_checked = world.setup.is_strict and flag.lower() in ("true", "t", "1")

    def connected_for_s(peer: int) -> float:
        if peer not in world_queries.reachable_voters(world, member):
            return 0
        ends = [world.member(member), world.member(peer)]
        uptimes = (world.clock(one.id) - one.started_at + 1 for one in ends if one.started_at)
        return min(uptimes, default=inf) / 1000

    facts = ServerInfo("", 0, strict_changes=is_checked, connected_for_s=connected_for_s)
    listed = _members(connection, member)
    members = [ClusterMember(one.ID, one.name, is_learner=one.isLearner) for one in listed]
    if isinstance(request, cluster.MemberAddRequest):
        new = ClusterMember(0, is_learner=request.isLearner)
        error = check_add(world.member(member), facts, new, members)
    else:
        error = check_remove(world.member(member), facts, request.ID, members)
    if error:
        raise RpcError(error)


def _confirm_quorum(connection: Connection, member: int, deadline: int | None) -> Steps[None]:
    """Wait until a member could serve a linearizable read. No key is read."""

    def has_quorum() -> bool:
        world = connection.world
        return world.alive(member) and world_queries.reaches_a_quorum(world, member)

    yield from connection.find_leader(member, deadline)
    yield from connection.wait_for(has_quorum, deadline)


def _add(
    connection: Connection, member: int, request: cluster.MemberAddRequest, deadline: int | None
) -> Steps[cluster.Member]:
    urls, members = membership.validated_peer_urls(request), _members(connection, member)
    _check_quorum(connection, member, request)
    if any(url in listed.peerURLs for listed in members for url in urls):
        raise RpcError(errors.PEER_URLS_EXIST)
    if request.isLearner and any(listed.isLearner for listed in members):
        raise RpcError(errors.TOO_MANY_LEARNERS)
    yield from _confirm_quorum(connection, member, deadline)
    scheduler, is_strict = connection.scheduler, connection.world.setup.is_strict
    number = (is_strict and endpoints.peer_at(urls[0])) or max(connection.world.member_ids) + 1
    if not are_valid_ids([number]):
        raise RpcError(FULL)
    if any(number == listed.ID for listed in members):
        raise RpcError(errors.PEER_URLS_EXIST)
    if is_strict:
        if number not in connection.world.member_ids:
            yield from scheduler.decide(Configure(number, f"{member_name(number)}.etcd"))
        scheduler.unstarted.add((connection.world.machine(member).origin, number))
    elif not (
        yield Wait(lambda: number in connection.world.member_ids, decision=StartMember(number))
    ):
        raise RpcError(errors.MEMBER_ID_EXISTS)  # another job was faster
    connection.scheduler.peer_urls[number] = urls
    kind = ChangeKind.ADD_LEARNER if request.isLearner else ChangeKind.ADD_VOTER
    yield from _change(connection, member, Change(kind, number), deadline)
    return cluster.Member(number, "", urls, (), request.isLearner)


def _change(
    connection: Connection, member: int, change: Change, deadline: int | None
) -> Steps[None]:
    request = MembershipRequest(ConfigChange((change,)))
    response = yield from connection.submit(member, request, deadline)
    if response.outcome is not Outcome.DONE:
        raise RpcError(membership.error_status(response))


def _move_leader(
    connection: Connection, member: int, target: int, deadline: int | None
) -> Steps[None]:
    if not connection.world.member(member).raft.configuration.is_voter(target):
        raise RpcError(errors.BAD_LEADER_TRANSFEREE)
    if target != member:
        yield from connection.decide(member, Transfer(member, target))
    yield from connection.wait_for(
        lambda: world_queries.leader_of_latest_term(connection.world) == target, deadline
    )
