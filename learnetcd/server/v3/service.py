"""The service: what gRPC connections and the JSON gateway of one server share."""

from __future__ import annotations

from learnetcd.etcd.api.meters import CallCounts, Meters
from learnetcd.etcd.v3.frames import LARGEST_MESSAGE
from learnetcd.etcd.v3.services import METHODS, Many
from learnetcd.server.v3.call import Handler
from learnetcd.server.v3.keepalive import Keepalive

GRPC_TYPES = {
    Many.NOTHING: "unary",
    Many.REQUESTS: "client_stream",
    Many.ANSWERS: "server_stream",
    Many.BOTH: "bidi_stream",
}
"""The values of the label `grpc_type` in `/metrics`."""


class Service:
    """The handlers of the v3 API, the limits for their clients, and their counters."""

    def __init__(
        self,
        handlers: dict[str, Handler],
        meters: Meters,
        largest_message: int = LARGEST_MESSAGE,
        keepalive: Keepalive | None = None,
    ) -> None:
        """`handlers` are by path; `largest_message` limits the bytes of one request."""
        self.handlers = handlers
        self.largest_message = largest_message
        self.keepalive = keepalive or Keepalive()
        self.counts = {path: CallCounts() for path in METHODS}
        for path, counts in self.counts.items():
            meters.calls[path, GRPC_TYPES[METHODS[path].many]] = counts
