"""The gateway: calls of the v3 API by clients that send JSON over plain HTTP.

    POST /v3/kv/range    {"key":"YQ=="}                   200  {"header":{...},"kvs":[...]}
    POST /v3/watch       {"create_request":{...}}         200  {"result":{...}}
                                                               {"result":{...}}    and so on

The gateway uses the same handlers as gRPC. A streaming call sends each response as one line in its
own chunk. The client must send all its requests up front, in a single body.

Source: grpc-gateway runtime/handler.go; etcd 3.4 etcdserver/etcdserverpb/gw/rpc.pb.gw.go.

Differs: a body is limited to 3 MiB, even if the message in it is small enough.

Left out: WebSockets, through which etcd accepts further requests during a call.
"""

from collections import deque

import trio

from learnetcd.etcd.api_v2 import responses
from learnetcd.etcd.api_v2.cors import cors_headers
from learnetcd.etcd.api_v2.http import Headers, HttpRequest, HttpResponse
from learnetcd.etcd.api_v2.request_trace import RequestTrace
from learnetcd.etcd.api_v3 import gateway
from learnetcd.etcd.api_v3.frames import too_large_status
from learnetcd.etcd.api_v3.message_json import InvalidJsonError, all_from_json, to_json
from learnetcd.etcd.api_v3.pieces import is_large, iter_json_chunks
from learnetcd.etcd.api_v3.services import Method, path_of, unknown_method_status
from learnetcd.etcd.member.request import Request
from learnetcd.etcd.server.http.explain_header import REQUEST_HEADER, ExplainMiddleware
from learnetcd.etcd.server.http.responder import Responder, Stream
from learnetcd.etcd.server.http.server import HttpServer
from learnetcd.etcd.server.pacing import yield_if_slice_expired
from learnetcd.etcd.server.v3.call import Call, parse_without_blocking
from learnetcd.etcd.server.v3.service import Service, run_handler
from learnetcd.etcd.server.waiting_client import LOCAL_CLIENT_HOOK
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status

METADATA = "grpc-metadata-"
"""Headers with this prefix are passed to the handler as metadata."""
AUTHORIZATION = "authorization"
"""This header is also passed on, under its own name, because it may hold a token."""
GRPC_CONTENT_TYPE_HEADER = ("Grpc-Metadata-Content-Type", "application/grpc")
"""etcd's gateway forwards this header from its internal gRPC call."""
JSON_SIZE_FACTOR = 1.5
"""The body limit as a multiple of the message limit. Base64 uses 4 bytes for every 3."""
BLOCKING_METHODS = {
    path_of("Watch/Watch"),
    path_of("v3lockpb.Lock/Lock"),
    path_of("v3electionpb.Election/Campaign"),
    path_of("v3electionpb.Election/Observe"),
}
"""Calls that may wait indefinitely for their first response."""


class Gateway:
    """The endpoints under `/v3/` and `/v3beta/`."""

    def __init__(
        self,
        service: Service,
        server: HttpServer,
        origins: frozenset[str],
        explainer: ExplainMiddleware,
    ) -> None:
        """Serve the service's handlers, allowing cross-origin access from `origins`."""
        self._service = service
        self._server = server
        self._explainer = explainer
        self._origins = origins
        self.max_body_bytes = int(JSON_SIZE_FACTOR * service.max_message_bytes)

    def handle(self, request: HttpRequest, path: str) -> HttpResponse | Stream:
        """Start a call, or respond immediately if the request is invalid."""
        if f"{path}/" in gateway.PREFIXES:
            return responses.moved(request.method, f"{path}/")
        if not path.startswith(gateway.PREFIXES):
            return responses.not_found()
        method = gateway.method_for_path(path)
        if method is None:
            return responses.plain_error(404, "Not Found")
        if request.method != "POST":
            return responses.plain_error(405, "Method Not Allowed")
        if method.path not in self._service.handlers:
            return error_response(unknown_method_status(method.path))
        if len(request.body) > self.max_body_bytes:
            return error_response(too_large_status(len(request.body), self.max_body_bytes))
        headers = cors_headers(self._origins, request)
        call = JsonCall(self._service, self._server, method, request, headers)
        if REQUEST_HEADER in request.headers and not method.streaming:
            call.explainer = self._explainer
        is_endless = method.path in BLOCKING_METHODS
        return Stream(None, call.begin, call.on_end, is_endless)


def error_response(status: Status, headers: Headers = ()) -> HttpResponse:
    """Build the response for a call that fails before its first message."""
    body = gateway.error_body(status).encode()
    return HttpResponse(gateway.http_status(status), (*headers, responses.JSON), body)


class JsonCall(Call):
    """A gateway call, whose requests all arrive in one body."""

    def __init__(
        self,
        service: Service,
        server: HttpServer,
        method: Method,
        request: HttpRequest,
        headers: Headers,
    ) -> None:
        """`headers` are added to the response."""
        self.metadata = {
            name.removeprefix(METADATA): value
            for name, value in request.headers.items()
            if name.startswith(METADATA)
        }
        if AUTHORIZATION in request.headers:
            self.metadata[AUTHORIZATION] = request.headers[AUTHORIZATION]
        self._server = server
        self._service = service
        self._counts = service.counts[method.path]
        self._method = method
        self._body = request.body
        self._requests: deque[Message] = deque()
        self._headers = headers
        self._response: bytes | None = None
        """The body of a response with one message."""
        self.scope = trio.CancelScope()
        self.ended_by = None
        self._has_begun = False
        """Whether the headers of a streaming response have been sent."""
        self.explainer: ExplainMiddleware | None = None
        """Set if the client wants to know what its call made the member do."""
        self._traces: list[RequestTrace] = []
        self._connection: Responder

    # -- for the connection -------------------------------------------------------------------

    def begin(self, connection: Responder) -> None:
        """Start the handler."""
        self._connection = connection
        self._server.nursery.start_soon(self._respond)

    def on_end(self, connection: Responder) -> None:
        """The response is complete, or the client has left."""
        self.end_soon()

    def end_soon(self, status: Status | None = None) -> None:
        """End a stream when it is its turn, and any other call at once."""
        if self._method.streaming:
            self._server.cancellations.add(lambda: self.end(status))
        else:
            self.end(status)

    async def _respond(self) -> None:
        if self.explainer is not None:
            LOCAL_CLIENT_HOOK.set(self._begin_trace)
        status = None
        began = trio.current_time()
        self._counts.started += 1
        with self.scope:
            status = await run_handler(self._method.path, self._handle())
        if self.scope.cancel_called:  # perhaps a moment after the handler was done
            status = self.ended_by
        self._counts.record_end(status, trio.current_time() - began)
        self._end_traces()
        if status is None:  # the client has disconnected
            return
        if self._response is not None:
            self._connection.respond(self._response_head(self._response))
        elif status.code is Code.OK:
            self._send_head_once()
            self._connection.finish()
        elif self._has_begun:
            self._connection.write(f"{gateway.stream_error_body(status)}\n".encode())
            self._connection.finish()
        else:
            self._connection.respond(error_response(status, self._headers))

    async def _handle(self) -> None:
        await parse_without_blocking(self._queue_requests, self._body, self._server.slow_workers)
        self._counts.record_received(len(self._body), len(self._requests))
        response = await self._service.handlers[self._method.path](self)
        if response is not None and is_large(response):
            await self._stream(response)
        elif response is not None:
            self._response = to_json(response).encode()
            self._counts.record_sent(len(self._response))

    async def _stream(self, response: Message) -> None:
        """Send the only response of a call while it is being encoded."""
        self._end_traces()
        self._send_head_once()
        size = 0
        for chunk in iter_json_chunks(response):
            self._connection.write(chunk)
            size += len(chunk)
            await self._connection.drain()
            await yield_if_slice_expired()
        self._counts.record_sent(size)

    def _queue_requests(self, body: bytes) -> None:
        """Queue the body's requests up to the first invalid one, which raises if it comes first."""
        method = self._method
        limit = self._service.max_message_bytes
        requests = all_from_json(method.request, body)
        try:
            if method.streaming:
                self._requests.extend(requests)
            else:
                # An empty body means a request with default values.
                self._requests.append(next(requests, method.request()))
        except InvalidJsonError as error:
            if not self._requests:
                code = Code.UNKNOWN if method.streaming else Code.INVALID_ARGUMENT
                raise RpcError(Status(code, str(error))) from None
        if len(body) > limit:  # the limit is for the bytes that gRPC would send, which are fewer
            for request in self._requests:
                if (size := len(request.encode())) > limit:
                    raise RpcError(too_large_status(size, limit))

    def _begin_trace(self, request_id: int, request: Request) -> None:
        assert self.explainer is not None, "the client asked for an explanation"
        self._traces.append(self.explainer.begin(request))

    def _end_traces(self) -> None:
        """Add the explanation to the headers, once."""
        explainer, self.explainer = self.explainer, None
        if explainer is not None:
            self._headers = (*self._headers, *explainer.header(self._traces))

    def _response_head(self, body: bytes = b"") -> HttpResponse:
        return HttpResponse(200, (*self._headers, responses.JSON, GRPC_CONTENT_TYPE_HEADER), body)

    def _send_head_once(self) -> None:
        if not self._has_begun:
            self._has_begun = True
            self._connection.begin(self._response_head())

    # -- for the handler ----------------------------------------------------------------------

    @property
    def certificate_name(self) -> str:
        """The common name of the client's certificate, if it presented a valid one."""
        return self._connection.certificate_name

    async def next_request(self) -> Message | None:
        """Return the body's next request, yielding to other clients between requests."""
        if len(self._requests) > 1:
            await trio.lowlevel.checkpoint()
        return self._requests.popleft() if self._requests else None

    async def send(self, response: Message) -> None:
        """Send one response line, and wait for the client to accept it."""
        if is_large(response):
            await self._send_large(response)
            return
        line = f'{{"result":{to_json(response)}}}\n'.encode()
        self._send_head_once()
        self._connection.write(line)
        self._counts.record_sent(len(line))
        await self._connection.drain()
        await yield_if_slice_expired()

    async def _send_large(self, response: Message) -> None:
        """Send a long line as one chunk, too: some clients parse each chunk by itself."""
        parts = [b'{"result":']
        for chunk in iter_json_chunks(response):
            parts.append(chunk)
            await yield_if_slice_expired()
        parts.append(b"}\n")
        self._send_head_once()
        await self._connection.write_large(parts)
        self._counts.record_sent(sum(map(len, parts)))
