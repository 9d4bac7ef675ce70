"""Promotion: a follower asks the leader to promote a learner to a voting member.

    POST /members/promote/1234      200, with the member list
                                    412, if the member has not caught up or is not a learner

The request goes to the leader because only the leader tracks a learner's replication progress.

Source: etcd 3.4 etcdserver/api/etcdhttp/peer.go (peerMemberPromoteHandler),
etcdserver/cluster_util.go (promoteMemberHTTP).
"""

import re
from collections.abc import Callable
from functools import partial

from learnetcd.etcd.api_v2 import responses
from learnetcd.etcd.api_v2.http import HttpResponse, Submission
from learnetcd.etcd.api_v2.member_changes import (
    ID_NOT_FOUND,
    ID_REMOVED,
    NOT_A_LEARNER,
    build_change_request,
    check_promote,
)
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import MemberResponse, MembershipRequest, Outcome
from learnetcd.etcd.raft.configuration import ChangeKind
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.errors import Status

PREFIX = "/members/promote/"


def build_submission(
    member: Member, path: str, members: Callable[[], HttpResponse]
) -> HttpResponse | Submission:
    """Turn a peer's request into a submission, or reject it. `members` builds the response."""
    digits = path.removeprefix(PREFIX)
    if not re.fullmatch("[0-9]{1,20}", digits):  # unlike elsewhere, this member ID is in decimal
        return responses.plain_error(404, f"member {digits} not found in cluster")
    learner_id = int(digits)
    error = check_promote(member, learner_id)
    if error == errors.MEMBER_NOT_FOUND:
        return responses.plain_error(404, ID_NOT_FOUND)
    if error is not None:
        status = 412 if error == errors.LEARNER_NOT_READY else 500
        return responses.plain_error(status, error.message)
    return Submission(promotion_request(learner_id), partial(respond, members))


def promotion_request(learner_id: int) -> MembershipRequest:
    """Create the membership request that promotes a learner."""
    return build_change_request(ChangeKind.ADD_VOTER, ClusterMember(learner_id), is_promotion=True)


def respond(members: Callable[[], HttpResponse], response: MemberResponse) -> HttpResponse:
    """Convert the outcome of a promotion to an HTTP response."""
    if response.outcome is Outcome.DONE:
        return members()
    cause = "" if response.error is None else response.error.cause
    status = {NOT_A_LEARNER: 412, ID_NOT_FOUND: 404, ID_REMOVED: 404}.get(cause, 500)
    return responses.plain_error(status, cause)


def parse_error(response: HttpResponse) -> Status | None:
    """The error in the leader's response, or None if the promotion succeeded."""
    if response.status == 200:
        return None
    message = response.body.decode(errors="replace")
    if response.status == 412:
        is_lagging = errors.LEARNER_NOT_READY.message in message
        return errors.LEARNER_NOT_READY if is_lagging else errors.MEMBER_NOT_LEARNER
    return errors.MEMBER_NOT_FOUND if response.status == 404 else errors.NOT_LEADER
