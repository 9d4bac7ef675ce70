"""v3 API calls to a simulated member, in place of a real server's gateway and sockets."""

from __future__ import annotations

from typing import cast

from learnetcd.core.member.api_v3.v3_request import Logged, Unlogged, V3Request
from learnetcd.core.member.request import Answer, V3Answer
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import Refused
from learnetcd.core.wire.rpcpb.watch import WatchRequest
from learnetcd.etcd.api.http import HttpResponse, Submission
from learnetcd.etcd.v3 import gateway
from learnetcd.etcd.v3.message_json import from_json, to_json
from learnetcd.server.v3.gateway import refusal
from learnetcd.server.v3.member_requests import response_in


def submission(path: str, body: bytes) -> Submission:
    """Return the request for the member, and how to encode its responses."""
    method = gateway.method_at(path)
    assert method is not None, path
    message = from_json(method.request, body)
    if isinstance(message, WatchRequest):
        assert message.create_request is not None, "a watch begins by this"
        message = message.create_request
    write = line if method.many else to_json

    def respond(answer: Answer) -> HttpResponse:
        if not isinstance(answer, V3Answer) and answer.error is None:
            return HttpResponse(503, (), b"the member is not there")
        try:
            return HttpResponse(200, (), write(response_in(answer)).encode())
        except Refused as refused:
            return refusal(refused.status)

    def notice(response: object) -> bytes:
        return line(cast("Message", response)).encode()

    return Submission(V3Request(cast("Logged | Unlogged", message)), respond, notice)


def line(message: Message) -> str:
    """Encode one response in a stream."""
    return f'{{"result":{to_json(message)}}}\n'
