"""The gateway: gRPC calls as HTTP requests with JSON bodies.

    POST /v3/kv/range  {"key":"Zm9v"}      200  {"header":{...},"kvs":[...],"count":"1"}
    POST /v3/kv/range  {}                  400  {"error":"etcdserver: key is not provided", ...}

This module handles paths and errors; `message_json` handles the messages.

Source: grpc-gateway runtime/errors.go; etcd 3.4 embed/serve.go for `/v3beta`.
"""

from learnetcd.etcd.api_v2.http import PHRASES
from learnetcd.etcd.api_v3.services import GATEWAY, Method
from learnetcd.etcd.store_v2.event_json import encode_value
from learnetcd.etcd.wire.rpcpb.errors import Code, Status

PREFIXES = ("/v3/", "/v3beta/")

HTTP_STATUS = {
    Code.OK: 200,
    Code.CANCELED: 408,
    Code.INVALID_ARGUMENT: 400,
    Code.DEADLINE_EXCEEDED: 504,
    Code.NOT_FOUND: 404,
    Code.ALREADY_EXISTS: 409,
    Code.PERMISSION_DENIED: 403,
    Code.RESOURCE_EXHAUSTED: 429,
    Code.FAILED_PRECONDITION: 412,
    Code.ABORTED: 409,
    Code.OUT_OF_RANGE: 400,
    Code.UNIMPLEMENTED: 501,
    Code.UNAVAILABLE: 503,
    Code.UNAUTHENTICATED: 401,
}
"""All other codes map to 500."""


def method_for_path(path: str) -> Method | None:
    """Return the RPC for a gateway path, if there is one."""
    for prefix in PREFIXES:
        if path.startswith(prefix):
            return GATEWAY.get(path.removeprefix(prefix))
    return None


def http_status(status: Status) -> int:
    """Map a gRPC status to an HTTP status code."""
    return HTTP_STATUS.get(status.code, 500)


def error_body(status: Status) -> str:
    """Build the response body for a failed call."""
    return encode_value(
        {"error": status.message, "message": status.message, "code": int(status.code)}
    )


def stream_error_body(status: Status) -> str:
    """Build the error for a streaming response that has already started."""
    number = http_status(status)
    error = {
        "grpc_code": int(status.code),
        "http_code": number,
        "message": status.message,
        "http_status": PHRASES[number],
    }
    return encode_value({"error": error})
