"""etcd's Cluster service, through the functions of `tiny/cluster/members.py`."""

from typing import Any

from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import cluster, errors
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.tiny.cluster.urls import normalize_url
from learnetcd.tiny_grpc import translation

STATUS_OF_ERROR = {
    300: errors.TIMEOUT,
    404: errors.MEMBER_NOT_FOUND,
    409: errors.PEER_URLS_EXIST,
    412: errors.LEARNER_NOT_READY,
    500: errors.UNHEALTHY,
}
"""By the code of an `EtcdError`, which is an HTTP status if a change is refused."""


class Ids:
    """A tiny member's ID is text, and etcd's is a number."""

    def to_number(self, member_id: str) -> int:
        """Convert a member's ID."""
        return int(member_id, 16)

    def from_number(self, number: int) -> str:
        """Reverse `to_number`."""
        return f"{number:x}"


class Cluster:
    """The members, as one of them knows them."""

    def __init__(
        self,
        member: Any,  # noqa: ANN401 (a copy's)
        members: Any,  # noqa: ANN401
        error: Any,  # noqa: ANN401
        ids: Ids,
        *,
        allows_learners: bool = True,
    ) -> None:
        """`members` is the module, and `error` is the class `EtcdError`."""
        self._member = member
        self._members = members
        self._error = error
        self._ids = ids
        # Only a copy can have learners, which are one of the course's projects.
        self._has_learners = allows_learners and hasattr(members, "promote")

    async def respond(self, request: Message, header: ResponseHeader) -> Message:
        """List the members, after any change that the request asks for."""
        member, members = self._member, self._members
        try:
            match request:
                case cluster.MemberAddRequest(isLearner=True) if not self._has_learners:
                    raise translation.unsupported("MemberAddRequest.isLearner")
                case cluster.MemberPromoteRequest() if not self._has_learners:
                    raise translation.unsupported("Cluster/MemberPromote")
                case cluster.MemberPromoteRequest():
                    await members.promote(member, self._ids.from_number(request.ID))
                    return cluster.MemberPromoteResponse(header, self._list())
                case cluster.MemberAddRequest():
                    options = {"is_learner": True} if request.isLearner else {}
                    added = await members.add(member, _only_url(request.peerURLs), **options)
                    return cluster.MemberAddResponse(header, self._describe(added), self._list())
                case cluster.MemberUpdateRequest():
                    member_id = self._ids.from_number(request.ID)
                    await members.update(member, member_id, _only_url(request.peerURLs))
                    return cluster.MemberUpdateResponse(header, self._list())
                case cluster.MemberRemoveRequest():
                    await members.remove(member, self._ids.from_number(request.ID))
                    return cluster.MemberRemoveResponse(header, self._list())
                case cluster.MemberListRequest(linearizable=True):
                    await member.keys.catch_up_with_log()
        except self._error as error:
            raise RpcError(STATUS_OF_ERROR[error.code]) from None
        return cluster.MemberListResponse(header, self._list())

    def _list(self) -> tuple[cluster.Member, ...]:
        members = map(self._describe, self._member.roster.urls)
        return tuple(sorted(members, key=lambda member: member.ID))

    def _describe(self, member_id: str) -> cluster.Member:
        body = self._members.render_member(self._member, member_id)
        urls = tuple(body["peerURLs"]), tuple(body["clientURLs"])
        is_learner = bool(body.get("isLearner"))
        return cluster.Member(self._ids.to_number(member_id), body["name"], *urls, is_learner)


def _only_url(urls: tuple[str, ...]) -> str:
    if len(urls) != 1:
        raise translation.unsupported("a member with more or less than one peer URL")
    try:
        return normalize_url(urls[0])
    except ValueError as error:
        raise RpcError(errors.Status(errors.Code.INVALID_ARGUMENT, str(error))) from None
