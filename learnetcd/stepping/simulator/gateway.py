"""The JSON gateway of a simulated member, for the clients that speak HTTP to a real one."""

from dataclasses import replace
from typing import cast

from learnetcd.etcd.api_v2 import responses
from learnetcd.etcd.api_v2.http import HttpResponse, Submission
from learnetcd.etcd.api_v3 import gateway
from learnetcd.etcd.api_v3.message_json import from_json, to_json
from learnetcd.etcd.api_v3.outcomes import unwrap_response
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest, V3Request
from learnetcd.etcd.member.request import MemberResponse
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.watch import WatchRequest

CLUSTER_ID = 0xCDF818194E3A8C32
"""The cluster ID of an etcd with the default settings."""


class GatewayCall:
    """The message in an HTTP request, and the HTTP response for its result."""

    def __init__(self, path: str, body: bytes) -> None:
        """Parse a request that one of our own clients has built."""
        method = gateway.method_for_path(path)
        assert method is not None, f"the gateway has no {path}"
        self._is_streaming = method.streaming
        self.message = from_json(method.request, body)
        if isinstance(self.message, WatchRequest):
            # A member takes the request to create a watch, without the stream's envelope.
            self.message = cast("Message", self.message.create_request)

    def respond(self, result: Message | RpcError) -> HttpResponse:
        """Encode a result. The body of a stream is its first line."""
        if isinstance(result, RpcError):
            body = gateway.error_body(result.status).encode()
            return HttpResponse(gateway.http_status(result.status), (responses.JSON,), body)
        body = stream_line(result) if self._is_streaming else _encode(result).encode()
        return HttpResponse(200, (), body)

    def submission(self) -> Submission:
        """Pair the request with its encoders. It must be one that a member handles by itself."""
        request = V3Request(cast("LoggedRequest | UnloggedRequest", self.message))
        return Submission(request, self._respond_for_member, stream_line)

    def _respond_for_member(self, response: MemberResponse) -> HttpResponse:
        try:
            return self.respond(unwrap_response(response))
        except RpcError as error:
            return self.respond(error)


def stream_line(message: object) -> bytes:
    """Encode one response in a stream."""
    result = _encode(cast("Message", message))
    return f'{{"result":{result}}}\n'.encode()


def _encode(message: Message) -> str:
    """Encode a response, adding a cluster ID, which simulated members lack."""
    header = getattr(message, "header", None)
    if header and not header.cluster_id:
        header = replace(header, cluster_id=CLUSTER_ID)
        message = replace(message, header=header)  # type: ignore[type-var]  # it is a dataclass
    return to_json(message)
