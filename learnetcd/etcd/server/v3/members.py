"""The Cluster service: add, remove, update and promote members.

    etcdctl member add m4 --peer-urls=...         the cluster decides, through its log
    etcdctl member promote ID                     the leader decides first: is the learner ready?

Source: etcd 3.4 etcdserver/api/v3rpc/member.go; etcdserver/server.go (PromoteMember).
"""

import trio

from learnetcd.etcd.api_v2.member_changes import build_change_request, check_promote
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v3 import membership, state
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.request import MembershipRequest, Outcome
from learnetcd.etcd.peer import promotion
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.transport.peers import Peers
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.server.v3.callers import catch_up
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.cluster import MemberListRequest, MemberPromoteRequest
from learnetcd.etcd.wire.rpcpb.errors import NOT_LEADER, TIMEOUT, RpcError, Status

RETRY_S = 0.05


async def list_members(driver: MemberDriver, call: Call) -> Message:
    """List the members known to this one."""
    request = await call.request()
    if isinstance(request, MemberListRequest) and request.linearizable:
        await catch_up(driver)
    return state.member_list(driver.member)


async def change_members(driver: MemberDriver, facts: ServerInfo, call: Call) -> Message:
    """Add, remove or update a member."""
    request = await call.request()
    kind, member = membership.parse_change(driver.member, facts, request)
    await propose_change(driver, build_change_request(kind, member))
    return membership.build_response(driver.member, request, member)


async def propose_change(driver: MemberDriver, change: MembershipRequest) -> None:
    """Propose a membership change, raising `RpcError` if it fails."""
    response = await driver.execute(change)
    if response.outcome is not Outcome.DONE:
        raise RpcError(membership.error_status(response))


async def promote(driver: MemberDriver, peers: Peers, call: Call) -> Message:
    """Promote a learner to a voter. A follower forwards the request to the leader."""
    request = await call.request_of(MemberPromoteRequest)
    with trio.move_on_after(driver.member.config.request_timeout_ms / 1000):
        while True:
            rejection = await _try_to_promote(driver, peers, request.ID)
            if rejection is None:
                return membership.build_response(driver.member, request, ClusterMember(request.ID))
            if rejection != NOT_LEADER:
                raise RpcError(rejection)
            await trio.sleep(RETRY_S)
    raise RpcError(TIMEOUT)


async def _try_to_promote(driver: MemberDriver, peers: Peers, learner: int) -> Status | None:
    """Promote a learner, here or at the leader. Return the reason if that is rejected."""
    rejection = check_promote(driver.member, learner)
    if rejection is None:
        await propose_change(driver, promotion.promotion_request(learner))
        return None
    if rejection != NOT_LEADER:
        return rejection
    response = await peers.forward_to_leader(f"{promotion.PREFIX}{learner}")
    return NOT_LEADER if response is None else promotion.parse_error(response)
