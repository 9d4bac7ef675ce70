"""The v3 membership API: converting a request to a change, and building the response.

    MemberAdd       peerURLs, isLearner      add a member with a new ID
    MemberRemove    ID                       remove it permanently
    MemberUpdate    ID, peerURLs             change its peer URLs
    MemberPromote   ID                       make a learner a voter

Source: etcd 3.4 etcdserver/api/v3rpc/member.go, util.go.

Differs: an invalid URL is also rejected in an update. A learner whose URLs are updated is still
listed as a learner, whereas etcd then lists it as a voter.
"""

from collections.abc import Sequence

from learnetcd.etcd.api_v2 import member_changes
from learnetcd.etcd.api_v2.member_changes import check_change, new_member
from learnetcd.etcd.api_v2.peer_urls import BadRequestError, validate_url
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v3 import state
from learnetcd.etcd.member import cluster
from learnetcd.etcd.member.api_v3.v3_clients import header
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import MemberResponse
from learnetcd.etcd.raft.configuration import ChangeKind
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.cluster import (
    MemberAddRequest,
    MemberAddResponse,
    MemberPromoteRequest,
    MemberPromoteResponse,
    MemberRemoveRequest,
    MemberRemoveResponse,
    MemberUpdateRequest,
    MemberUpdateResponse,
)
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader

STATUS_BY_REASON = {
    member_changes.ID_REMOVED: errors.MEMBER_NOT_FOUND,
    member_changes.ID_NOT_FOUND: errors.MEMBER_NOT_FOUND,
    member_changes.ID_EXISTS: errors.MEMBER_ID_EXISTS,
    member_changes.URL_EXISTS: errors.PEER_URLS_EXIST,
    member_changes.NOT_A_LEARNER: errors.MEMBER_NOT_LEARNER,
    member_changes.TOO_MANY_LEARNERS: errors.TOO_MANY_LEARNERS,
}
"""The error returned to the client for each reason that a change can be rejected."""


def parse_change(
    member: Member, facts: ServerInfo, request: Message, members: Sequence[ClusterMember] = ()
) -> tuple[ChangeKind, ClusterMember]:
    """Return the requested change, raising `RpcError` if it is currently unsafe."""
    match request:
        case MemberAddRequest():
            target = new_member(member, validated_peer_urls(request), is_learner=request.isLearner)
            kind = ChangeKind.ADD_LEARNER if request.isLearner else ChangeKind.ADD_VOTER
        case MemberRemoveRequest():
            kind = ChangeKind.REMOVE
            target = ClusterMember(request.ID)
        case MemberUpdateRequest():
            kind = ChangeKind.UPDATE
            target = ClusterMember(request.ID, peer_urls=validated_peer_urls(request))
        case _:
            raise AssertionError(f"{request} is not a membership change")
    if error := check_change(member, facts, kind, target, members):
        raise RpcError(error)
    return kind, target


def validated_peer_urls(request: MemberAddRequest | MemberUpdateRequest) -> tuple[str, ...]:
    """Return a request's peer URLs, raising `RpcError` if they are missing or invalid."""
    try:
        urls = tuple(sorted(map(validate_url, request.peerURLs)))
    except BadRequestError:
        urls = ()
    if not urls:
        raise RpcError(errors.MEMBER_URLS_INVALID)
    return urls


def error_status(result: MemberResponse) -> Status:
    """Return the error status for a change that failed."""
    cause = "" if result.error is None else result.error.cause
    return STATUS_BY_REASON.get(cause) or Status(Code.UNAVAILABLE, cause)


def build_response(member: Member, request: Message, target: ClusterMember) -> Message:
    """Build the response to a successful change."""
    return response_with(header(member, revision=0), cluster.members(member.store), request, target)


def response_with(
    head: ResponseHeader, listed: Sequence[ClusterMember], request: Message, target: ClusterMember
) -> Message:
    """Build the response to a successful change, given its header and the members to list."""
    members = tuple(map(state.to_listed_member, listed))
    match request:
        case MemberAddRequest():
            return MemberAddResponse(head, state.to_listed_member(target), members)
        case MemberRemoveRequest():
            return MemberRemoveResponse(head, members)
        case MemberUpdateRequest():
            return MemberUpdateResponse(head, members)
        case MemberPromoteRequest():
            return MemberPromoteResponse(head, members)
    raise AssertionError(f"{request} is not a membership change")
