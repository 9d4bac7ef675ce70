"""Leases: requests that a follower forwards to the leader, because only it tracks lease expiry.

    POST /leases             LeaseKeepAliveRequest     200, LeaseKeepAliveResponse
    POST /leases/internal    LeaseInternalRequest      200, LeaseInternalResponse

    404    the lease does not exist: the client has lost it
    400    this member is not the leader: try another
    408    this member has not caught up yet: retry

The `ResponseHeader` in these responses is empty. The member that the client contacted fills it in.

Source: etcd 3.4 lease/leasehttp/http.go.
"""

from dataclasses import replace

from learnetcd.etcd.api_v2 import responses
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, Submission
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import MemberResponse, V3MemberResponse
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseInternalRequest,
    LeaseInternalResponse,
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
)
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader

RENEW_PATH = "/leases"
TIME_TO_LIVE_PATH = "/leases/internal"
PATHS = (RENEW_PATH, TIME_TO_LIVE_PATH)
PROTOBUF = ("Content-Type", "application/protobuf")
TIMEOUT_MS = 1000
"""How long this member may take to apply the entries that the follower may already have seen."""

LeaseRequest = LeaseKeepAliveRequest | LeaseTimeToLiveRequest
LeaseResponse = LeaseKeepAliveResponse | LeaseTimeToLiveResponse

# --- on the follower ----------------------------------------------------------------------------


def encode_request(request: LeaseRequest) -> tuple[str, bytes]:
    """The path and body of a request to the leader."""
    if isinstance(request, LeaseKeepAliveRequest):
        return RENEW_PATH, request.encode()
    return TIME_TO_LIVE_PATH, LeaseInternalRequest(request).encode()


def parse_leader_response(response: HttpResponse, request: LeaseRequest) -> LeaseResponse | None:
    """Decode the leader's response. None means that the request must be retried."""
    is_renewal = isinstance(request, LeaseKeepAliveRequest)
    if response.status == 404:
        # A client learns of a lost lease from its TTL: 0 in a renewal, and -1 otherwise.
        if is_renewal:
            return LeaseKeepAliveResponse(ID=request.ID)
        return LeaseTimeToLiveResponse(ID=request.ID, TTL=-1)
    if response.status != 200:
        return None
    try:
        if is_renewal:
            return LeaseKeepAliveResponse.decode(response.body)
        return LeaseInternalResponse.decode(response.body).time_to_live
    except MalformedMessageError:
        return None


# --- on the leader ------------------------------------------------------------------------------


def build_submission(request: HttpRequest) -> HttpResponse | Submission:
    """Turn a peer's request into a submission, or into an error response if it is malformed."""
    query: LeaseRequest | None
    try:
        if request.path == RENEW_PATH:
            query = LeaseKeepAliveRequest.decode(request.body)
        else:
            query = LeaseInternalRequest.decode(request.body).time_to_live
    except MalformedMessageError:
        query = None
    if query is None:
        return responses.plain_error(400, "error unmarshalling request")
    return Submission(V3Request(query), respond, timeout_ms=TIMEOUT_MS)


def respond(result: MemberResponse) -> HttpResponse:
    """Convert this member's result to an HTTP response."""
    if not isinstance(result, V3MemberResponse):
        return responses.plain_error(408, "etcdserver: request timed out")
    match result.response:
        case None:
            return responses.plain_error(400, "not a primary lessor")
        case LeaseKeepAliveResponse(TTL=ttl) as response if ttl > 0:
            # etcd requires a header here, and fills in any fields that are 0.
            body = replace(response, header=ResponseHeader()).encode()
        case LeaseTimeToLiveResponse(TTL=ttl) as response if ttl >= 0:
            body = LeaseInternalResponse(replace(response, header=ResponseHeader())).encode()
        case _:
            return responses.plain_error(404, "lease not found")
    return HttpResponse(200, (PROTOBUF,), body)
