"""HTTP exchanges: the bytes of a client's request and its response, with annotations.

    PUT /v2/keys/msg HTTP/1.1            put msg=hello
    Host: S1:2379
    Content-Type: application/x-www...   the body is a form
    Content-Length: 11

    value=hello                          what is written, and for how long

    HTTP/1.1 201 Created                 success: a new key was created
    X-Etcd-Index: 9                      the index of the last change in this member's store
    X-Raft-Index: 14                     the last log entry that it has applied
    X-Raft-Term: 2                       its term
    {"action":"set", ...}                done at etcd index 9

Simulated clients have no sockets, so this module generates the bytes that curl would send and that
a real member would return. In a live run, the bytes are captured at the socket.

Clients of the v3 API use gRPC; see `grpc_exchange`.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from learnetcd.etcd.api_v2 import key_responses, request_lines
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import MemberResponse, Outcome, Request, WatchRequest
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.build_views.grpc_exchange import equivalent_v3_commands, grpc_view
from learnetcd.stepping.session.views import ExchangeView, PieceView
from learnetcd.stepping.session.views.pieces import NO_EXCHANGE
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.disks.file_disk import CLUSTER_ID
from learnetcd.stepping.simulator.formatting import notifications_text, request_text, response_text

CRLF = b"\r\n"

HEADER_DESCRIPTIONS = {
    "content-type": "the body's media type",
    "content-length": "the body's length in bytes",
    "transfer-encoding": "the body is sent in chunks, one per event",
    "host": "the host that the client connected to",
    "user-agent": "the client library",
    "x-forwarded-for": "the client behind a proxy",
    "accept": "the types that the client accepts",
    "connection": "whether the connection stays open",
    "date": "the member's wall-clock time",
    "x-etcd-cluster-id": "the cluster ID",
    "x-etcd-index": "the index of the last change in this member's store",
    "x-raft-index": "the last log entry that it applied",
    "x-raft-term": "its current term",
}

WATCH_REGISTERED = "the watch is registered; the body follows when there is an event"

STATUS_DESCRIPTIONS = {
    200: "done",
    201: "success: a new key was created",
    400: "the request is invalid",
    401: "a user name and password are required",
    403: "the operation is not allowed on this key",
    404: "the key does not exist",
    412: "the comparison failed, so nothing changed",
    500: "the outcome is unknown: the request may have taken effect, or still may",
    503: "there is currently no leader",
}


def exchange_view(
    record: ClientRecord,
    url: str,
    flags: tuple[str, ...] = (),
    headers: Mapping[str, str] | None = None,
) -> ExchangeView:
    """Build the exchange between a simulated client and the member at `url`.

    `flags` are added to the etcdctl command. `headers` are the gRPC headers, if a real client sent
    the request.
    """
    if isinstance(record.request, V3Request):
        # The only flags in use lengthen the v2 timeouts, for which v3 has a flag of its own.
        view = grpc_view(record, record.request, url, long_timeout=bool(flags), headers=headers)
        has_ended = record.answer is not None
        if has_ended and view.asked and not view.told:
            return replace(view, silence=no_response_reason(record))
        return view
    request = request_lines.http_request(record.request)
    if request is None:
        return NO_EXCHANGE
    request_bytes = request_lines.as_bytes(request, url.removeprefix("http://"))
    return annotate_exchange(
        record.request, url, flags, request_bytes, response_bytes(record), record
    )


def annotate_exchange(
    request: Request,
    url: str,
    flags: tuple[str, ...],
    request_bytes: bytes,
    response_data: bytes,
    record: ClientRecord | None = None,
) -> ExchangeView:
    """Annotate each line of a request and its response, and add the equivalent commands."""
    status = WATCH_REGISTERED if isinstance(request, WatchRequest) else ""
    body = silence = ""
    if record is not None and record.answer is not None:
        body = describe_response(record, record.answer)
        silence = "" if response_data else no_response_reason(record)
    return ExchangeView(
        *equivalent_commands(request, url, flags),
        asked=tuple(annotate_lines(request_bytes, request_text(request), "the form-encoded data")),
        told=tuple(annotate_lines(response_data, status, body)),
        silence=silence,
    )


def equivalent_commands(request: Request, url: str, flags: tuple[str, ...]) -> tuple[str, str]:
    """Return the curl and etcdctl commands that send this request."""
    if isinstance(request, V3Request):
        return equivalent_v3_commands(request, url, long_timeout=bool(flags))
    http_request = request_lines.http_request(request)
    line = request_lines.etcdctl_command(request, url, *flags)
    curl = request_lines.curl_command(http_request, url) if http_request is not None else ""
    etcdctl = f"ETCDCTL_API=2 {line}" if line else ""
    return curl, etcdctl


# --- responses ------------------------------------------------------------------------------------


def response_bytes(record: ClientRecord) -> bytes:
    """Return the response as a real member would send it; empty if there is none yet."""
    result = record.answer
    if result is None:
        return b""
    is_watching = result.outcome is Outcome.WAITING
    if result.event is None and result.error is None and not is_watching:
        return b""
    header = ("X-Etcd-Cluster-Id", f"{CLUSTER_ID:x}")
    response = key_responses.to_http_response(header, omit_node=False, response=result)
    head = response.head()
    if is_watching:
        head += "Transfer-Encoding: chunked\r\n"
    else:
        head += f"Content-Length: {len(response.body)}\r\n"
    events = b"".join(
        key_responses.event_chunk(notice) for notice in record.notices if isinstance(notice, Event)
    )
    return head.encode("latin-1") + CRLF + response.body + events


def describe_response(record: ClientRecord, response: MemberResponse) -> str:
    """Describe the response in words."""
    if response.outcome is Outcome.WAITING:
        return notifications_text(record.notices)
    return response_text(record.request, response)


def no_response_reason(record: ClientRecord) -> str:
    """Explain why a request ended without a response."""
    name = member_name(record.member)
    if record.answer is not None and record.answer.outcome is Outcome.REFUSED:
        return f"no response: {name} is down, so the connection is refused"
    ended = f"the connection to {name} broke, or the client timed out"
    return f"no response: {ended}. The write may have taken effect, or still may"


# --- line by line -----------------------------------------------------------------------------


def annotate_lines(data: bytes, first: str, body: str) -> Iterator[PieceView]:
    """Yield the lines of a request or response, each with its meaning.

    `first` is the meaning of the first line, by default that of its status. `body` is the body's.
    """
    head, blank, rest = data.partition(CRLF + CRLF)
    if head:
        start_line, *headers = head.split(CRLF)
        yield PieceView(start_line + CRLF, "", first or describe_status_line(start_line))
        for header in headers:
            yield PieceView(header + CRLF, "", describe_header(header))
    if blank:
        yield PieceView(CRLF, "", "end of the headers")
    for number, line in enumerate(rest.splitlines(keepends=True)):
        meaning = body if number == 0 else ""
        yield PieceView(line, "", meaning)


def describe_header(line: bytes) -> str:
    """The meaning of a header."""
    name, _, _ = line.partition(b":")
    return HEADER_DESCRIPTIONS.get(name.strip().lower().decode("latin-1"), "")


def describe_status_line(line: bytes) -> str:
    """The meaning of a status line."""
    match line.split(b" "):
        case [_, status, *_] if status.isdigit():
            return STATUS_DESCRIPTIONS.get(int(status), "")
        case _:
            return ""
