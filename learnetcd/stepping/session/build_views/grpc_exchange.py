"""gRPC exchanges: the bytes of a v3 API call, with annotations.

    :path: /etcdserverpb.KV/Put              put x=1
    content-type: application/grpc           the body holds Protocol Buffers messages
    00             compressed    no
    00 00 00 06    length        6 bytes follow
    0a 01 78       key           x
    12 01 31       value         1

    :status: 200                             the outcome follows in the trailers
    00             compressed    no
    ...
    grpc-status: 0                           done

HTTP/2 compresses headers with HPACK, so the important ones are shown decoded. Messages are shown as
they appear on the wire.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from learnetcd.etcd.api_v3 import request_lines
from learnetcd.etcd.api_v3.frames import HEAD, frame_message
from learnetcd.etcd.api_v3.headers import CONTENT_TYPE, GRPC_HEADERS, trailers
from learnetcd.etcd.member.api_v3.v3_descriptions import describe_response
from learnetcd.etcd.member.api_v3.v3_request import AccountRequest, V3Request
from learnetcd.etcd.member.request import MemberResponse, Outcome, V3MemberResponse
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import DONE, Code, Status
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.stepping.session.build_views.dissector import dissect_v3_message
from learnetcd.stepping.session.views import ExchangeView, PieceView
from learnetcd.stepping.session.views.pieces import NO_EXCHANGE
from learnetcd.stepping.simulator.clients import ClientRecord

HEADER_DESCRIPTIONS = {
    ":method": "every call is a POST",
    ":scheme": "http: without TLS; https: with TLS",
    ":authority": "the host that the client connected to",
    "te": "the client accepts trailers after the messages",
    "user-agent": "the client library",
    "grpc-timeout": "the client's deadline: a number and a unit",
    "hasleader": "fail the call if the member has no leader",
    ":status": "always 200 in gRPC; the outcome is in the trailers",
    "content-type": "the body consists of Protocol Buffers messages",
    "grpc-message": "the error message, if any",
}

STATUS_DESCRIPTIONS = {
    Code.OK: "done",
    Code.UNAVAILABLE: "the outcome is unknown: the request may have taken effect, or still may",
}


REDACTED_EXCHANGE = replace(NO_EXCHANGE, silence="hidden, because it may contain a password")


def grpc_view(
    record: ClientRecord,
    request: V3Request,
    url: str,
    long_timeout: bool,
    headers: Mapping[str, str] | None = None,
) -> ExchangeView:
    """Build a client's exchange with the member at `url`; `headers` are those the client sent."""
    if isinstance(request.message, AccountRequest):
        return REDACTED_EXCHANGE
    call = request_lines.rpc_for_request(request.message)
    if call is None:
        return NO_EXCHANGE
    method, sent = call
    headers = headers or {":path": method.path, "content-type": CONTENT_TYPE}
    request_pieces = (*header_pieces(headers, str(request)), *message_pieces(sent))
    curl, etcdctl = equivalent_v3_commands(request, url, long_timeout)
    return ExchangeView(curl, etcdctl, request_pieces, tuple(response_pieces(record)))


def equivalent_v3_commands(request: V3Request, url: str, long_timeout: bool) -> tuple[str, str]:
    """Return the curl and etcdctl commands; `long_timeout` gives etcdctl a ten-minute timeout."""
    call = request_lines.rpc_for_request(request.message)
    flags = ("--command-timeout", "10m") if long_timeout else ()
    curl = "" if call is None else request_lines.curl_command(*call, url)
    return curl, request_lines.etcdctl_command(request.message, url, *flags)


def response_pieces(record: ClientRecord) -> Iterator[PieceView]:
    """Yield everything the client received: headers, messages and the final status."""
    result = record.answer
    if result is None or not (isinstance(result, V3MemberResponse) or result.error):
        return  # the request is pending, or the connection was lost
    response = result.response if isinstance(result, V3MemberResponse) else None
    yield from header_pieces(dict(GRPC_HEADERS), path="")
    for message in (response, *record.notices):
        if isinstance(message, Message):
            yield from message_pieces(message)
    if result.outcome is not Outcome.WAITING:
        yield from header_pieces(dict(trailers(status_of(result))), path="")


def status_of(result: MemberResponse) -> Status:
    """Return the call's gRPC status."""
    if isinstance(result, V3MemberResponse):
        return DONE if result.refused is None else result.refused.status
    cause = "" if result.error is None else result.error.cause
    return Status(Code.UNAVAILABLE, cause)


# --- line by line, and byte by byte ---------------------------------------------------------------


def header_pieces(headers: Mapping[str, str], path: str) -> Iterator[PieceView]:
    """Yield each header with its meaning; `path` describes the request in words."""
    for name, value in headers.items():
        text = HEADER_DESCRIPTIONS.get(name, "")
        if name == ":path":
            text = path
        elif name == "grpc-status":
            code = Code(int(value))
            text = STATUS_DESCRIPTIONS.get(code, f"error: {code.name.lower()}")
        yield PieceView(f"{name}: {value}".encode("latin-1", "replace"), "", text)


def message_pieces(message: Message) -> Iterator[PieceView]:
    """Yield a message's frame header, followed by each of its fields."""
    frame = frame_message(message.encode())
    compressed_flag = frame[:1]
    length = frame[1 : HEAD.size]
    data = frame[HEAD.size :]
    yield PieceView(compressed_flag, "compressed", "no")
    description = describe_response(message) if isinstance(message, WatchResponse) else ""
    yield PieceView(length, "length", f"{len(data)} bytes follow {description}".rstrip())
    yield from dissect_v3_message(type(message), data)
