"""gRPC capture: the headers of each call, for a session that shows them (see `http.capture`).

Messages are not kept: each has only one encoding, so the session can write it again.
"""

from collections.abc import Mapping
from functools import partial

from learnetcd.etcd.server.http.capture import Capture
from learnetcd.etcd.server.v3.call import Call, Handler
from learnetcd.etcd.server.waiting_client import LOCAL_CLIENT_HOOK
from learnetcd.etcd.wire.proto3 import Message

SECRETS = ("authorization", "token")
"""Headers that hold credentials, redacted because the screen may be shown to a whole room."""


def with_capture(handlers: Mapping[str, Handler], capture: Capture) -> dict[str, Handler]:
    """Wrap handlers so that the headers of their calls go to `capture`."""
    return {path: partial(_handle, capture, handler) for path, handler in handlers.items()}


async def _handle(capture: Capture, handler: Handler, call: Call) -> Message | None:
    if ":path" in call.metadata:  # a gateway call is captured as an HTTP exchange
        headers = dict(call.metadata)
        for name in SECRETS:
            if name in headers:
                headers[name] = "(not shown)"
        # The request ID is not known until the handler submits its request.
        LOCAL_CLIENT_HOOK.set(lambda request_id, _: capture.record_call(request_id, headers))
    return await handler(call)
