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

from __future__ import annotations

from collections.abc import Iterator, Mapping

from learnetcd.core.member.api_v3.v3_request import AboutAccounts, V3Request
from learnetcd.core.member.api_v3.v3_words import response_in_words
from learnetcd.core.member.request import Answer, Outcome, V3Answer
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import DONE, Code, Status
from learnetcd.core.wire.rpcpb.watch import WatchResponse
from learnetcd.etcd.v3 import request_lines
from learnetcd.etcd.v3.frames import HEAD, framed
from learnetcd.etcd.v3.headers import BEGIN, CONTENT_TYPE, trailers
from learnetcd.session.build_views.dissector import pieces_of_v3
from learnetcd.session.views import ExchangeView, PieceView
from learnetcd.simulator.clients import ClientRecord

HEADERS = {
    ":method": "every call is a POST",
    ":scheme": "http: without TLS; https: with TLS",
    ":authority": "the host that the client connected to",
    "te": "the client accepts trailers after the messages",
    "user-agent": "the client library",
    "grpc-timeout": "the client's deadline: a number and a unit",
    "hasleader": "fail the call if the member has no leader",
    ":status": "always 200 in gRPC; the outcome is in the trailers",
    "content-type": "the body consists of Protocol Buffers messages",
    "grpc-message": "what the client accepts",
}

STATUS = {
    Code.OK: "done",
    Code.UNAVAILABLE: "the outcome is unknown: the request may have taken effect, or still may",
}


SECRET = ExchangeView("", "", (), (), silence="hidden, because it may contain a password")


def grpc_view(
    record: ClientRecord,
    request: V3Request,
    url: str,
    patient: bool,
    headers: Mapping[str, str] | None = None,
) -> ExchangeView:
    """Build a client's exchange with the member at `url`; `headers` are those the client sent."""
    if isinstance(request.message, AboutAccounts):
        return SECRET
    found = request_lines.call_of(request.message)
    if found is None:
        return ExchangeView("", "", (), ())
    method, sent = found
    headers = headers or {":path": method.path, "content-type": CONTENT_TYPE}
    asked = (*headers_in(headers, str(request)), *message_in(sent))
    return ExchangeView(*lines_for(request, url, patient), asked, tuple(answer_in(record)))


def lines_for(request: V3Request, url: str, patient: bool) -> tuple[str, str]:
    """Return the curl and etcdctl commands; `patient` gives etcdctl a ten-minute timeout."""
    found = request_lines.call_of(request.message)
    flags = ("--command-timeout", "10m") if patient else ()
    return (
        "" if found is None else request_lines.curl_of(*found, url),
        request_lines.etcdctl_of(request.message, url, *flags),
    )


def answer_in(record: ClientRecord) -> Iterator[PieceView]:
    """Yield everything the client received: headers, messages and the final status."""
    answer = record.answer
    if answer is None or not (isinstance(answer, V3Answer) or answer.error):
        return  # the request is pending, or the connection was lost
    messages = [*responses_in(answer), *(one for one in record.notices if isinstance(one, Message))]
    yield from headers_in(dict(BEGIN), "")
    for message in messages:
        yield from message_in(message)
    if answer.outcome is not Outcome.WAITING:
        yield from headers_in(dict(trailers(status_of(answer))), "")


def responses_in(answer: Answer) -> Iterator[Message]:
    """Yield the response message, if there is one."""
    if isinstance(answer, V3Answer) and answer.response is not None:
        yield answer.response


def status_of(answer: Answer) -> Status:
    """Return the call's gRPC status."""
    if isinstance(answer, V3Answer):
        return DONE if answer.refused is None else answer.refused.status
    return Status(Code.UNAVAILABLE, "" if answer.error is None else answer.error.cause)


# --- line by line, and byte by byte ---------------------------------------------------------------


def headers_in(headers: Mapping[str, str], path: str) -> Iterator[PieceView]:
    """Yield each header with its meaning; `path` describes the request in words."""
    for name, value in headers.items():
        text = HEADERS.get(name, "")
        if name == ":path":
            text = path
        elif name == "grpc-status":
            text = STATUS.get(Code(int(value)), f"error: {Code(int(value)).name.lower()}")
        yield PieceView(f"{name}: {value}".encode("latin-1", "replace"), "", text)


def message_in(message: Message) -> Iterator[PieceView]:
    """Yield a message's frame header, followed by each of its fields."""
    frame = framed(message.encode())
    data = frame[HEAD.size :]
    yield PieceView(frame[:1], "compressed", "no")
    words = response_in_words(message) if isinstance(message, WatchResponse) else ""
    yield PieceView(frame[1 : HEAD.size], "length", f"{len(data)} bytes follow {words}".rstrip())
    yield from pieces_of_v3(type(message), data)
