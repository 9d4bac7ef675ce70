"""The headers of a call, and the trailers that end it.

    > grpc-timeout: 4958942u                  the client waits for 4.96 s
    < grpc-status: 3                          after the last message, or instead of the first
    < grpc-message: etcdserver: key is not provided

The HTTP status is always 200; the result of the call is in `grpc-status`.

Left out: binary metadata, with names that end in `-bin`. etcd has none.

Source: gRPC over HTTP2, "Requests" and "Responses".
"""

import re
from collections.abc import Mapping

from learnetcd.etcd.wire.rpcpb.errors import Status

Headers = tuple[tuple[str, str], ...]

CONTENT_TYPE = "application/grpc"
GRPC_HEADERS: Headers = ((":status", "200"), ("content-type", CONTENT_TYPE))
"""The headers of every response."""

UNITS_S = {"H": 3600.0, "M": 60.0, "S": 1.0, "m": 1e-3, "u": 1e-6, "n": 1e-9}
TIMEOUT = re.compile("([0-9]{1,8}|[+-][0-9]{1,7})[HMSmun]")
"""A number of up to eight characters, including any sign, and one of the `UNITS_S`."""
NEEDS_ESCAPE = re.compile(r"[^ -$&-~]")
"""The characters to percent-encode: the percent sign, and all but printable ASCII."""
MAX_MESSAGE_LENGTH = 4096
"""A status message may quote the request, and clients disconnect if the trailers are too large."""


def is_grpc(headers: Mapping[str, str]) -> bool:
    """Whether the content type is gRPC: `application/grpc`, `application/grpc+proto`, etc."""
    kind = headers.get("content-type", "")
    return kind == CONTENT_TYPE or kind.startswith((f"{CONTENT_TYPE}+", f"{CONTENT_TYPE};"))


def timeout_s(headers: Mapping[str, str]) -> float | None:
    """Return the client's timeout: infinite if it is absent, None if it is malformed."""
    header = headers.get("grpc-timeout")
    if header is None:
        return float("inf")
    if not TIMEOUT.fullmatch(header):
        return None
    amount = int(header[:-1])
    unit = header[-1]
    return max(0, amount) * UNITS_S[unit]


def trailers(status: Status) -> Headers:
    """Build the trailers that end a call."""
    message = percent_encode(status.message[:MAX_MESSAGE_LENGTH])
    return (("grpc-status", str(int(status.code))), ("grpc-message", message))


def percent_encode(message: str) -> str:
    """Percent-encode a status message for use in a header."""
    data = message.encode("utf-8", "replace").decode("latin-1")  # each byte is a character
    return NEEDS_ESCAPE.sub(lambda match: f"%{ord(match[0]):02X}", data)
