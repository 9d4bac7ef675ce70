"""The service: what gRPC connections and the JSON gateway of one server share."""

from collections.abc import Awaitable

from learnetcd.errors import unwrap_exception_group
from learnetcd.etcd.api_v2.meters import CallCounts, Meters
from learnetcd.etcd.api_v3.frames import MAX_MESSAGE_BYTES
from learnetcd.etcd.api_v3.services import METHODS, Streaming
from learnetcd.etcd.server.failures import log_failed_request
from learnetcd.etcd.server.v3.call import Handler
from learnetcd.etcd.server.v3.keepalive import Keepalive
from learnetcd.etcd.wire.rpcpb.errors import DONE, Code, RpcError, Status

INTERNAL_ERROR = Status(Code.INTERNAL, "etcdserver: internal error; the server log has the cause")
GRPC_TYPES = {
    Streaming.NONE: "unary",
    Streaming.REQUESTS: "client_stream",
    Streaming.RESPONSES: "server_stream",
    Streaming.BOTH: "bidi_stream",
}
"""The values of the label `grpc_type` in `/metrics`."""


class Service:
    """The handlers of the v3 API, the limits for their clients, and their counters."""

    def __init__(
        self,
        handlers: dict[str, Handler],
        meters: Meters,
        max_message_bytes: int = MAX_MESSAGE_BYTES,
        keepalive: Keepalive | None = None,
    ) -> None:
        """`handlers` are by path; `max_message_bytes` limits the bytes of one request."""
        self.handlers = handlers
        self.max_message_bytes = max_message_bytes
        self.keepalive = keepalive or Keepalive()
        self.counts = {path: CallCounts() for path in METHODS}
        for path, counts in self.counts.items():
            grpc_type = GRPC_TYPES[METHODS[path].streaming]
            meters.calls[path, grpc_type] = counts


async def run_handler(path: str, handling: Awaitable[None]) -> Status:
    """Handle a call, and return the status that its client gets."""
    status = DONE
    try:
        await handling
    except* RpcError as errors:
        error = unwrap_exception_group(errors)
        assert isinstance(error, RpcError), "the group has nothing else"
        status = error.status
    except* Exception as bugs:
        log_failed_request(path, bugs)
        status = INTERNAL_ERROR
    return status
