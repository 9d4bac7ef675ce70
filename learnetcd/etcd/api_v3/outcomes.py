"""A member's response to a v3 request, as the message or the error that its client receives."""

from learnetcd.etcd.member.request import MemberResponse, V3MemberResponse
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status


def unwrap_response(response: MemberResponse) -> Message:
    """Return the response message in a `MemberResponse`, raising `RpcError` if there is none."""
    if isinstance(response, V3MemberResponse) and response.response is not None:
        return response.response
    raise RpcError(failure_status(response))


def failure_status(response: MemberResponse) -> Status:
    """Return why a request was rejected, or why its outcome is unknown."""
    if isinstance(response, V3MemberResponse):
        assert response.refused is not None, f"neither a response nor a reason: {response}"
        return response.refused.status
    assert response.error is not None, f"a request was done without a response: {response}"
    return Status(Code.UNAVAILABLE, response.error.cause)
