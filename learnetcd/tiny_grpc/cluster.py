"""etcd's Cluster service, through the functions of `tiny/layers/members.py`."""

from typing import Any

from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import cluster, errors
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.tiny_grpc import translation

STATUS_OF_REFUSAL = {"membership: peerURL exists": errors.PEER_URLS_EXIST}


class Cluster:
    """The members, as one of them knows them."""

    def __init__(self, member: Any, members: Any, url: str) -> None:  # noqa: ANN401 (a copy's)
        """`members` is the layer's module, and `url` is what the member advertises."""
        self._member = member
        self._members = members
        self._url = url

    async def respond(self, request: Message, header: ResponseHeader) -> Message:
        """List the members, after any change that the request asks for."""
        try:
            match request:
                case cluster.MemberAddRequest():
                    name = await self._members.add(self._member, self._peer_url(request))
                    return cluster.MemberAddResponse(header, self._describe(name), self._list())
                case cluster.MemberRemoveRequest():
                    await self._members.remove(self._member, f"{request.ID:x}")
                    return cluster.MemberRemoveResponse(header, self._list())
                case cluster.MemberListRequest(linearizable=True):
                    await self._member.catch_up_with_log()
        except self._members.RefusedError as error:
            raise RpcError(_status_of(*error.args)) from None
        return cluster.MemberListResponse(header, self._list())

    def _peer_url(self, request: cluster.MemberAddRequest) -> str:
        if request.isLearner:
            raise translation.unsupported("MemberAddRequest.isLearner")
        if len(request.peerURLs) != 1 or not self._members.is_peer_url(request.peerURLs[0]):
            raise translation.unsupported("peer URLs other than a single http://HOST:PORT")
        return request.peerURLs[0]

    def _list(self) -> tuple[cluster.Member, ...]:
        members = map(self._describe, self._member.roster.urls)
        return tuple(sorted(members, key=lambda member: member.ID))

    def _describe(self, name: str) -> cluster.Member:
        body = self._members.render_member(self._member, name, self._url)
        urls = tuple(body["peerURLs"]), tuple(body["clientURLs"])
        return cluster.Member(int(body["id"], 16), body["name"], *urls)


def _status_of(http_status: int, message: str) -> errors.Status:
    if http_status == 404:
        return errors.MEMBER_NOT_FOUND
    known = STATUS_OF_REFUSAL.get(message) or translation.STATUSES.get(message)
    return known or errors.Status(errors.Code.UNKNOWN, message)
