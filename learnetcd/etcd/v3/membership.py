"""The v3 membership API: converting a request to a change, and building the response.

    MemberAdd       peerURLs, isLearner      add a member with a new ID
    MemberRemove    ID                       remove it permanently
    MemberUpdate    ID, peerURLs             change its peer URLs
    MemberPromote   ID                       make a learner a voter

Source: etcd 3.4 etcdserver/api/v3rpc/member.go, util.go.

Differs: an invalid URL is also rejected in an update. A learner whose URLs are updated is still
listed as a learner, whereas etcd then lists it as a voter.
"""

from __future__ import annotations

from learnetcd.core.member.api_v3.v3_clients import header
from learnetcd.core.member.cluster import ClusterMember
from learnetcd.core.member.member import Member
from learnetcd.core.member.request import Answer
from learnetcd.core.raft.configuration import ChangeKind
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb import errors
from learnetcd.core.wire.rpcpb.cluster import (
    MemberAddRequest,
    MemberAddResponse,
    MemberPromoteRequest,
    MemberPromoteResponse,
    MemberRemoveRequest,
    MemberRemoveResponse,
    MemberUpdateRequest,
    MemberUpdateResponse,
)
from learnetcd.core.wire.rpcpb.errors import Code, Refused, Status
from learnetcd.etcd.api import member_changes
from learnetcd.etcd.api.member_changes import added, unsafe_to_add, unsafe_to_remove
from learnetcd.etcd.api.peer_urls import BadRequest, checked
from learnetcd.etcd.api.server_info import Facts
from learnetcd.etcd.v3 import state

REFUSALS = {
    member_changes.ID_REMOVED: errors.MEMBER_NOT_FOUND,
    member_changes.ID_NOT_FOUND: errors.MEMBER_NOT_FOUND,
    member_changes.ID_EXISTS: errors.MEMBER_ID_EXISTS,
    member_changes.URL_EXISTS: errors.PEER_URLS_EXIST,
    member_changes.NO_LEARNER: errors.MEMBER_NOT_LEARNER,
    member_changes.TOO_MANY_LEARNERS: errors.TOO_MANY_LEARNERS,
}
"""The error returned to the client for each reason that a change can be rejected."""


def wanted(member: Member, facts: Facts, request: Message) -> tuple[ChangeKind, ClusterMember]:
    """Return the requested change, raising `Refused` if it is currently unsafe."""
    unsafe: Status | None = None
    match request:
        case MemberAddRequest():
            about = added(member, urls_of(request), is_learner=request.isLearner)
            kind = ChangeKind.ADD_LEARNER if request.isLearner else ChangeKind.ADD_VOTER
            unsafe = unsafe_to_add(member, facts, about)
        case MemberRemoveRequest():
            kind, about = ChangeKind.REMOVE, ClusterMember(request.ID)
            unsafe = unsafe_to_remove(member, facts, request.ID)
        case MemberUpdateRequest():
            kind, about = ChangeKind.UPDATE, ClusterMember(request.ID, peer_urls=urls_of(request))
        case _:
            raise AssertionError(f"{request} is not a membership change")
    if unsafe is not None:
        raise Refused(unsafe)
    return kind, about


def urls_of(request: MemberAddRequest | MemberUpdateRequest) -> tuple[str, ...]:
    """Return a request's peer URLs, raising `Refused` if they are missing or invalid."""
    try:
        urls = tuple(sorted(map(checked, request.peerURLs)))
    except BadRequest:
        urls = ()
    if not urls:
        raise Refused(errors.MEMBER_URLS_INVALID)
    return urls


def refusal(answer: Answer) -> Status:
    """Return the error status for a change that failed."""
    why = "" if answer.error is None else answer.error.cause
    return REFUSALS.get(why) or Status(Code.UNAVAILABLE, why)


def response(member: Member, request: Message, about: ClusterMember) -> Message:
    """Build the response to a successful change."""
    head, members = header(member, 0), state.members(member)
    match request:
        case MemberAddRequest():
            return MemberAddResponse(head, state.listed(about), members)
        case MemberRemoveRequest():
            return MemberRemoveResponse(head, members)
        case MemberUpdateRequest():
            return MemberUpdateResponse(head, members)
        case MemberPromoteRequest():
            return MemberPromoteResponse(head, members)
    raise AssertionError(f"{request} is not a membership change")
