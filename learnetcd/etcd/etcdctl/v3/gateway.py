"""The gRPC gateway client, which converts between v3 messages and HTTP.

    send_request(client, "kv/put", PutRequest(b"a", b"1"), PutResponse)

    POST /v3/kv/put  {"key":"YQ==","value":"MQ=="}        200  {"header":{"revision":"2",...}}

A watch is a request with an endless response that contains one message per line.

Reads and idempotent writes are retried at the next endpoint if a member does not respond. A put,
delete or transaction is retried only if no member can have received it.

Source: etcd 3.4 clientv3/retry.go; grpc-gateway runtime/handler.go.
"""

import json
from collections.abc import Iterator
from dataclasses import replace

from learnetcd.etcd.api_v3.gateway_errors import parse_status
from learnetcd.etcd.api_v3.message_json import InvalidJsonError, from_json, read_message, to_json
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.exchange import Request
from learnetcd.etcd.etcdctl.failures import (
    AllEndpointsFailedError,
    DeadlineExceededError,
    NotEtcdServerError,
    RequestError,
)
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import Status

NOT_IDEMPOTENT = {
    "kv/put",
    "kv/deleterange",
    "kv/txn",
    "kv/compaction",
    "auth/user/add",
    "auth/user/delete",
    "auth/user/revoke",
    "auth/role/add",
    "auth/role/delete",
    "auth/role/revoke",
}
"""Requests that are not idempotent: a retry may have a different effect or response."""


WITH_PASSWORD = {"auth/authenticate", "auth/user/add", "auth/user/changepw"}
"""Requests that `--debug` does not show."""


def send_request[MessageT: Message](
    client: EndpointClient,
    path: str,
    request: Message,
    response: type[MessageT],
    *,
    limit_s: float = 0,
) -> MessageT:
    """Send a request and return the response; raise `RequestError` if it is rejected or unanswered.

    `response` is the type of message to expect. `limit_s` overrides the command's timeout.
    """
    body = fetch_body(client, path, request, limit_s=limit_s)
    try:
        return check_response_size(client, from_json(response, body))
    except InvalidJsonError:
        raise NotEtcdServerError from None


def send_streaming[MessageT: Message](
    client: EndpointClient,
    path: str,
    request: Message,
    response: type[MessageT],
    *,
    limit_s: float = 0,
) -> MessageT:
    """Like `send_request`, for a streaming call that returns one response per request."""
    return parse_stream_line(client, fetch_body(client, path, request, limit_s=limit_s), response)


def fetch_body(client: EndpointClient, path: str, request: Message, *, limit_s: float = 0) -> bytes:
    """Send a request, and return the response body."""
    check_size(request, client.settings.max_request_bytes, "trying to send")
    try:
        response = client.send_request(http_request(path, request, limit_s=limit_s))
    except AllEndpointsFailedError as failure:
        raise error_to_report(failure) from None
    if response.status == 404 and path == "auth/status":
        raise RequestError("this server is too old for `auth status`, which came with etcd 3.5")
    if response.status != 200:
        raise parse_error(response.body)
    return response.body


def stream_responses[MessageT: Message](
    client: EndpointClient,
    path: str,
    request: Message,
    response: type[MessageT],
    *,
    limit_s: float = 0,
    idle_s: float = 0,
) -> Iterator[MessageT]:
    """Send a request, and yield responses as they arrive until the connection closes."""
    check_size(request, client.settings.max_request_bytes, "trying to send")
    unfinished = b""
    stream = replace(http_request(path, request, limit_s=limit_s), waits=True, idle_s=idle_s)
    try:
        for chunk in client.stream_body(stream):
            *lines, unfinished = (unfinished + chunk).split(b"\n")
            yield from (parse_stream_line(client, line, response) for line in lines if line)
    except AllEndpointsFailedError as failure:
        raise error_to_report(failure) from None
    if unfinished:
        yield parse_stream_line(client, unfinished, response)


def check_response_size[MessageT: Message](client: EndpointClient, response: MessageT) -> MessageT:
    """Return a response, unless it exceeds `--max-recv-bytes`."""
    check_size(response, client.settings.max_response_bytes, "grpc: received")
    return response


def check_size(message: Message, limit: int, action: str) -> None:
    """Raise `RequestError` if there is a limit, and the message's protobuf encoding exceeds it."""
    if limit > 0 and (size := len(message.encode())) > limit:
        raise RequestError(
            "rpc error: code = ResourceExhausted desc = "
            f"{action} message larger than max ({size} vs. {limit})"
        )


def http_request(path: str, message: Message, *, limit_s: float = 0) -> Request:
    """Wrap a message in an HTTP request to the gateway."""
    return Request(
        "POST",
        f"/v3/{path}",
        body=to_json(message),
        is_secret=path in WITH_PASSWORD,
        is_repeatable=path not in NOT_IDEMPOTENT,
        limit_s=limit_s,
    )


def parse_stream_line[MessageT: Message](
    client: EndpointClient, line: bytes, response: type[MessageT]
) -> MessageT:
    """Parse a line of a stream; raise `RequestError` if it is an error."""
    try:
        message = read_message(response, json.loads(line)["result"], response.__name__)
    except ValueError, LookupError, TypeError:  # an InvalidJsonError is a ValueError
        raise parse_error(line) from None
    return check_response_size(client, message)


# --- errors -------------------------------------------------------------------------------------


def parse_error(body: bytes) -> RequestError:
    """Return the error in a member's response."""
    status = parse_status(body)
    return NotEtcdServerError() if status is None else RequestRejectedError(status)


def error_to_report(failure: AllEndpointsFailedError) -> RequestError:
    """Return the error to report when every endpoint has failed."""
    last = failure.errors[-1]
    if isinstance(last, DeadlineExceededError):
        return last
    if bodies := [error.body for error in failure.errors if error.body]:
        return parse_error(bodies[-1])  # a member's response says more than a refused connection
    return ClusterUnreachableError(failure.detail) if last.is_connection_error else last


class RequestRejectedError(RequestError):
    """A member responded with an error."""

    def __init__(self, status: Status) -> None:
        super().__init__(status.message)
        self.status = status


class ClusterUnreachableError(RequestError):
    """No endpoint could be reached. etcdctl keeps trying until it times out."""

    is_connection_error = True

    def __init__(self, detail: str) -> None:
        """Store the endpoints' errors, one per line."""
        super().__init__("context deadline exceeded")
        self.detail = detail
