"""Endpoints: the requests that a member serves on its peer port.

    POST /raft                        a message                       -> Delivery, then 204
    GET  /raft/stream/message/ID      "send me your messages"         -> OpenedStream: 200, streamed
    GET  /raft/stream/msgapp/ID       "send me your appends"          -> OpenedStream: 200, streamed
    POST /raft/snapshot               a snapshot, with its database   -> RawSnapshot, then Delivery
    GET  /raft/probing                liveness and the current time
    GET  /members                     the member list, for a joining member
    GET  /version                     the same as on the client port
    POST /leases                      renew a lease or get its TTL    -> submitted to the member
    POST /members/promote/ID          promote a learner               -> proposed to the cluster
    ...  etcd's other v3 peer endpoints: 501

The member that opens a stream *receives* messages on it, and puts its own ID in the path. Each pair
of members therefore has four streams, two in each direction.

Source: etcd 3.4 etcdserver/api/rafthttp/http.go, etcdserver/api/etcdhttp/peer.go.

Differs: a message from a removed member is rejected with status 403, so that the sender learns the
reason and stops. etcd 3.4 responds with 500.

Differs: the peer port serves no clients. etcd also accepts their gRPC calls there.

Left out: `/members/hashkv`, which etcd members can be configured to use to compare their v3 stores.
"""

import json
from typing import Any

from learnetcd.etcd.api_v2 import responses
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, Submission
from learnetcd.etcd.api_v2.version import version_response
from learnetcd.etcd.member import cluster
from learnetcd.etcd.member.cluster import ClusterMember, member_to_dict
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.peer import delivery, leases, messages, promotion
from learnetcd.etcd.peer.handshake import (
    REQUEST_CHECKS,
    STREAM_CHECKS,
    Caller,
    Check,
    LocalIdentity,
    first_rejection,
    parse_id,
)
from learnetcd.etcd.peer.streams import StreamKind
from learnetcd.etcd.raft.messages import Message
from learnetcd.etcd.store_v2 import timestamp
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.util.fast_dataclass import fast_dataclass

STREAM = "/raft/stream/"
V3_PREFIXES = ("/members/promote/", "/members/hashkv")


@fast_dataclass(frozen=True, slots=True)
class Delivery:
    """A message to pass to the member. The response only confirms that it arrived."""

    message: Message | None
    """None for a link heartbeat."""
    response: HttpResponse
    database: bytes = b""
    """The database sent with a snapshot."""


@fast_dataclass(frozen=True, slots=True)
class RawSnapshot:
    """An undecoded snapshot. It may be large, so call `Endpoints.unpack` in a thread."""

    body: bytes


@fast_dataclass(frozen=True, slots=True)
class OpenedStream:
    """A stream opened by a peer, to which this member writes messages until it closes."""

    kind: StreamKind
    receiver: int
    response: HttpResponse
    """The response's status and headers."""


PeerResult = HttpResponse | Submission | Delivery | RawSnapshot | OpenedStream


class Endpoints:
    """The peer port of one member."""

    def __init__(self, member: Member, local: LocalIdentity) -> None:
        self.member = member
        self.local = local

    def handle(self, request: HttpRequest) -> PeerResult:
        """Return the response to a request, or the work to pass on to the member."""
        path = request.path
        if path.startswith(STREAM):
            return self._reject_unless("GET", request) or self._handle_stream(request)
        match path:
            case "/raft":
                return self._reject_unless("POST", request) or self._handle_message(request)
            case "/raft/snapshot":
                return self._reject_unless("POST", request) or self._handle_snapshot(request)
            case "/raft/probing":
                return self._handle_probe()
            case "/members":
                return self._reject_unless("GET", request) or self._handle_members()
            case "/version":
                return self._reject_unless("GET", request) or version_response(self.member.store)
            case _ if path in leases.PATHS:
                return self._reject_unless("POST", request) or leases.build_submission(request)
            case _ if path.startswith(promotion.PREFIX) and request.method == "POST":
                return promotion.build_submission(self.member, path, self._handle_members)
            case _ if path.startswith(V3_PREFIXES):
                return responses.plain_error(501, "this v3 request is not served on peer URLs")
            case _:
                return responses.not_found()

    def _reject_unless(self, method: str, request: HttpRequest) -> HttpResponse | None:
        """Return a 405 response, or None if the request uses `method`."""
        return None if request.method == method else responses.method_not_allowed(method)

    # -- raft ---------------------------------------------------------------------------------

    def _handle_message(self, request: HttpRequest) -> HttpResponse | Delivery:
        if rejection := self._check_caller(REQUEST_CHECKS, Caller(request.headers, self.local)):
            return rejection
        try:
            message = messages.decode(request.body)
        except MalformedMessageError:
            return self._reject(400, "error unmarshalling raft message")
        return self._deliver(message)

    def _handle_snapshot(self, request: HttpRequest) -> PeerResult:
        if rejection := self._check_caller(REQUEST_CHECKS, Caller(request.headers, self.local)):
            return rejection
        return RawSnapshot(request.body)

    def unpack(self, raw_snapshot: RawSnapshot) -> HttpResponse | Delivery:
        """Decode a snapshot into a message for the member, or return an error response."""
        try:
            install = delivery.decode_body(raw_snapshot.body)
        except MalformedMessageError as error:
            return self._reject(400, f"failed to decode raft message ({error})")
        return self._deliver(install, delivery.extract_database(raw_snapshot.body))

    def _deliver(self, message: Message | None, database: bytes = b"") -> HttpResponse | Delivery:
        if message is not None and message.sender in cluster.removed_member_ids(self.member.store):
            return self._reject(403, "cannot process message from removed member")
        return Delivery(message, HttpResponse(204, self._headers()), database)

    def _handle_stream(self, request: HttpRequest) -> PeerResult:
        kind, _, sender = request.path.removeprefix(STREAM).rpartition("/")
        store = self.member.store
        caller = Caller(
            request.headers,
            self.local,
            sender=parse_id(sender),
            members=[member.id for member in cluster.members(store)],
            removed=cluster.removed_member_ids(store),
        )
        if rejection := self._check_caller(REQUEST_CHECKS, caller):
            return rejection
        if kind not in {stream_kind.value for stream_kind in StreamKind}:
            return self._reject(404, "invalid path")
        if rejection := self._check_caller(STREAM_CHECKS, caller):
            return rejection
        assert caller.sender is not None, "the checks refuse a caller without an id"
        head = HttpResponse(200, tuple(self.local.stream_headers.items()))
        return OpenedStream(StreamKind(kind), caller.sender, head)

    # -- for joining members ----------------------------------------------------------------------

    def _handle_probe(self) -> HttpResponse:
        now = timestamp.format_ns(self.member.wall_ns)
        return responses.text_response(f'{{"OK":true,"Now":"{now}"}}\n')

    def _handle_members(self) -> HttpResponse:
        documents = [member_to_dict(member) for member in cluster.members(self.member.store)]
        body = json.dumps(documents, separators=(",", ":"), ensure_ascii=False)
        return HttpResponse(200, (responses.JSON, *self._headers()), f"{body}\n".encode())

    # -- helpers ------------------------------------------------------------------------------

    def _check_caller(self, checks: tuple[Check, ...], caller: Caller) -> HttpResponse | None:
        rejection = first_rejection(checks, caller)
        return None if rejection is None else self._reject(rejection.status, rejection.reason)

    def _reject(self, status: int, reason: str) -> HttpResponse:
        return responses.plain_error(status, reason, *self._headers())

    def _headers(self) -> tuple[tuple[str, str], ...]:
        return tuple(self.local.response_headers.items())


def read_members(body: bytes) -> tuple[ClusterMember, ...]:
    """Parse a peer's response to `GET /members`. Raises ValueError if it is invalid."""
    document = json.loads(body)
    if not isinstance(document, list):
        raise ValueError(f"expected a member list, found {body[:60]!r}")
    try:
        return tuple(_parse_member(item) for item in document)
    except (KeyError, TypeError, AttributeError) as error:
        raise ValueError(f"invalid member list: {body[:60]!r}") from error


def _parse_member(item: dict[str, Any]) -> ClusterMember:
    return ClusterMember(
        id=int(item["id"]),
        name=item.get("name", ""),
        peer_urls=tuple(item.get("peerURLs") or ()),
        client_urls=tuple(item.get("clientURLs") or ()),
        is_learner=item.get("isLearner") is True,
    )
