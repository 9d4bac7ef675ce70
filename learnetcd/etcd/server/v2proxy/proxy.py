"""The proxy: it holds no data, and forwards clients' requests to the members.

    curl --> proxy, on this machine --> one of the members, wherever they are
                  |
                  +-- director: which members there are, and which to avoid

An application talks to a proxy on its own machine, at a fixed address, and need not know the
members. A proxy is not a member: it has no vote, and a cluster can have any number of them. It
neither adds nor weakens guarantees, since the client gets the member's response, including errors.
A write without a quorum, for example, fails at the member after the member's own timeout.

*Hop-by-hop* headers apply to a single connection, so each side of the proxy has its own. The proxy
adds the client's address to `X-Forwarded-For`. Everything else passes through unchanged, and a
response is parsed only to find its end, so forwarding costs about as much as serving a read.

A member that verifies certificates sees the proxy's rather than the client's, so the proxy's
certificate must not name a user. User names and passwords pass through.

Source: etcd 3.4 proxy/httpproxy/reverse.go, proxy.go; RFC 9110 §7.6.1.

Differs: if a member fails during a request, the v2 proxy retries only reads on the next member. A
write gets error 502, and its client must check the result; etcd's proxy retries the write, which
may then be applied twice. Our proxy forwards watch events immediately, while etcd's holds them
until the response ends. If a response is cut short, our client can tell; etcd ends it as if it were
complete. The `--cors` headers come only from our proxy, whereas etcd's sends them twice.

Left out: metrics of the proxy itself; it forwards `/metrics`, too.
"""

import re
import socket
from collections.abc import AsyncIterator, Sequence
from contextlib import ExitStack, asynccontextmanager

import trio

from learnetcd.etcd.api_v2 import cors, responses, target
from learnetcd.etcd.api_v2.http import Headers, HttpRequest, HttpResponse
from learnetcd.etcd.net.http_client import NoResponseError
from learnetcd.etcd.net.response_reader import ResponseReader
from learnetcd.etcd.net.tls import Tls
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.http.responder import Responder, Stream
from learnetcd.etcd.server.http.server import HttpServer
from learnetcd.etcd.server.notify import notify_systemd_ready
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.ports import CLIENT_PORT, listen_at
from learnetcd.etcd.server.secure.tls_settings import client_tls_files, peer_tls_files, prepare_tls
from learnetcd.etcd.server.shutdown import STOP_SIGNALS
from learnetcd.etcd.server.v2proxy.director import Director, initial_peer_urls
from learnetcd.etcd.server.v2proxy.upstream import Upstream, UpstreamPool
from learnetcd.etcd.store_v2 import event_json
from learnetcd.util.platforms import raise_file_limit

CONFIGURATION = "/v2/config/local/proxy"
"""The only path that the proxy serves itself, which lists its endpoints."""

# fmt: off
HOP_BY_HOP_HEADERS = frozenset([
    "connection", "content-length", "expect", "keep-alive", "proxy-authenticate",
    "proxy-authorization", "proxy-connection", "te", "trailer", "transfer-encoding", "upgrade",
])
"""Headers that are not forwarded: each connection has its own."""
# fmt: on
FORWARDED = "x-forwarded-for"
"""The addresses of the client and of the proxies on the way."""
CHANGED_HEADERS = HOP_BY_HOP_HEADERS | {FORWARDED}
SET_BY_PROXY = (*HOP_BY_HOP_HEADERS, "access-control-[^:]*", "date")
"""Patterns for response headers that are not forwarded, because the proxy sets its own."""
DROPPED_RESPONSE_HEADERS = re.compile(rf"\n(?:{'|'.join(SET_BY_PROXY)}):[^\n]*", re.IGNORECASE)


class Proxy:
    """A server between clients and members."""

    def __init__(
        self, settings: Settings, director: Director, listeners: Sequence[socket.socket]
    ) -> None:
        """Forward the requests that come in at these ports to the director's endpoints."""
        self.director = director
        self.listeners = listeners
        self.is_readonly = settings.proxy == "readonly"
        self._origins = frozenset(settings.cors)
        files = client_tls_files(settings)
        self.server = HttpServer(self.handle, driver=None, tls=Tls(files))
        # As in etcd: with certificates for members only, these are used for client ports, too.
        if not files.names and not files.is_self_signed:
            files = peer_tls_files(settings)
        self.upstreams = UpstreamPool(settings, self.server, Tls(files))
        self.in_flight: dict[ForwardedRequest, None] = {}
        """Unanswered requests, in order of arrival."""

    def close(self) -> None:
        """Close the idle connections."""
        self.upstreams.close()

    def handle(self, request: HttpRequest) -> HttpResponse | Stream:
        """Serve requests about the proxy itself, and forward all others."""
        if self.is_readonly and request.method != "GET":
            return HttpResponse(501, ())
        paths = target.parse_paths(request)
        if paths is None:
            return responses.bad_request()
        path, clean_path = paths
        if clean_path != path:
            return responses.moved(request.method, target.location(clean_path, request.query))
        headers = cors.cors_headers(self._origins, request)
        if request.method == "OPTIONS":
            return HttpResponse(200, headers)
        if path == CONFIGURATION:
            return self._handle_config_request(request).with_headers(headers)
        forwarded = ForwardedRequest(self, request, headers)
        return Stream(None, forwarded.begin, forwarded.end)

    def _handle_config_request(self, request: HttpRequest) -> HttpResponse:
        if request.method != "GET":
            return responses.method_not_allowed("GET")
        urls = ",".join(event_json.encode_string(url) for url in self.director.endpoints())
        return responses.text_response(f'{{"endpoints":[{urls}]}}\n')


class ForwardedRequest:
    """One forwarded request and its response."""

    def __init__(self, proxy: Proxy, request: HttpRequest, proxy_headers: Headers) -> None:
        """`proxy_headers` holds the proxy's own response headers."""
        self._proxy = proxy
        self.request = request
        self._proxy_headers = proxy_headers
        self.client: Responder
        self._endpoints: list[str] = []
        """The endpoints at the time of the request."""
        self._tried = 0
        """How many of them have been tried."""
        self._upstream: Upstream | None = None
        """The connection to the member that is currently handling the request."""
        self._body: list[bytes] = []
        """The buffered chunks of a response that is sent once it is complete."""
        self._has_begun = False
        """Whether the headers have been sent to the client."""

    @property
    def endpoint(self) -> str:
        """The endpoint being tried; "" if there is none."""
        return self._endpoints[self._tried - 1] if self._tried else ""

    def begin(self, client: Responder) -> None:
        """Forward the request to a member."""
        self.client = client
        self._proxy.in_flight[self] = None
        self._endpoints = self._proxy.director.endpoints()
        if self._endpoints:
            self._try_next_endpoint()
        else:
            self._fail(503, "httpproxy: zero endpoints currently available")

    def end(self, client: Responder) -> None:
        """Clean up after the response is sent or the client disconnects."""
        self._proxy.in_flight.pop(self)
        if self._upstream is not None:
            self._upstream.close()  # the rest of an unfinished answer is not needed

    # -- to a member --------------------------------------------------------------------------

    def _try_next_endpoint(self) -> None:
        """Try the next endpoint, reusing an idle connection if there is one."""
        if self._tried == len(self._endpoints):
            self._give_up()
            return
        url = self._endpoints[self._tried]
        self._tried += 1
        upstream = self._proxy.upstreams.take_idle(url)
        if upstream is not None:
            self._send_request(upstream)
        else:
            self._proxy.server.nursery.start_soon(self._connect, url)

    async def _connect(self, url: str) -> None:
        try:
            upstream = await self._proxy.upstreams.connect(url)
        except NoResponseError as error:
            self._proxy.director.mark_failed(url, str(error))
            if self._is_client_waiting:
                self._try_next_endpoint()
            return
        if self._is_client_waiting:
            self._send_request(upstream)
        else:
            self._proxy.upstreams.return_to_pool(upstream)

    @property
    def _is_client_waiting(self) -> bool:
        """Whether the client is still there."""
        return self in self._proxy.in_flight

    def _send_request(self, upstream: Upstream) -> None:
        self._upstream = upstream
        data = request_for_member(self.request, self.client.address, upstream.host)
        upstream.send_request(self.request.method, data, self)

    def on_failure(self, reason: str) -> None:
        """Handle a missing or incomplete response from the member."""
        self._upstream = None
        if self._has_begun:
            self.client.close()  # so that the client can tell the response is incomplete
            return
        self._body.clear()  # a retry gets the whole response again
        self._proxy.director.mark_failed(self.endpoint, reason)
        if self.request.method in {"GET", "HEAD"}:
            self._try_next_endpoint()
        else:
            self._give_up()  # it may have arrived, so a retry could apply it twice

    def _give_up(self) -> None:
        number = len(self._endpoints)
        self._fail(502, f"httpproxy: unable to get response from {number} endpoint(s)")

    def _fail(self, status: int, message: str) -> None:
        self.client.respond(responses.json_error(status, message).with_headers(self._proxy_headers))

    # -- and back -----------------------------------------------------------------------------

    def on_response_data(self, response: ResponseReader) -> None:
        """Forward the response: streamed if its length is unknown, otherwise all at once."""
        if response.is_complete:
            self._upstream = None
        elif not response.has_head:
            return
        if self._has_begun or (not response.is_complete and response.length is None):
            self._forward_chunk(response)
            return
        self._body.append(response.take_body())
        if not response.is_complete:
            return
        body = b"".join(self._body)
        if response.has_no_body:
            # A response to HEAD reports the length of a body that is not sent, so any bytes do.
            body = bytes(response.length or 0)
        self.client.respond(self._response(response, body))

    def _response(self, response: ResponseReader, body: bytes = b"") -> HttpResponse:
        return HttpResponse(
            response.status, self._proxy_headers, body, headers_for_client(response.lines)
        )

    def _forward_chunk(self, response: ResponseReader) -> None:
        """Forward what has arrived."""
        if not self._has_begun:
            self._has_begun = True
            self.client.begin(self._response(response))
        chunk = response.take_body()
        if chunk:
            self.client.write(chunk)
        if response.is_complete and not self.client.is_closed:
            self.client.finish()


# -- changes on the way -----------------------------------------------------------------------


def request_for_member(request: HttpRequest, address: str, host: str) -> bytes:
    """Serialize a request for forwarding, adding the client's address."""
    headers = request.headers
    left_out = CHANGED_HEADERS
    if "connection" in headers:
        left_out |= {name.strip().lower() for name in headers["connection"].split(",")}
    query = f"?{request.query}" if request.query else ""
    lines = [f"{request.method} {request.path}{query} HTTP/1.1"]
    lines += [f"{name}: {value}" for name, value in headers.items() if name not in left_out]
    if "host" not in headers or "host" in left_out:
        lines.append(f"host: {host}")
    earlier_hops = headers.get(FORWARDED)
    hops = f"{earlier_hops}, {address}" if earlier_hops else address
    lines.append(f"{FORWARDED}: {hops}")
    if request.body or request.method not in {"GET", "HEAD"}:
        lines.append(f"content-length: {len(request.body)}")
    head = "\r\n".join(lines) + "\r\n\r\n"
    return head.encode("latin-1") + request.body


def headers_for_client(lines: str) -> str:
    """Filter a response's headers for the client, keeping their line endings."""
    filtered = DROPPED_RESPONSE_HEADERS.sub("", lines)
    # In `lines`, each header comes after a newline. In the result, it must come before one.
    return f"{filtered[1:]}\n" if filtered else ""


# -- from the start to the end ----------------------------------------------------------------


def serve_blocking(settings: Settings) -> int:
    """Run a proxy until a signal comes, and return that signal."""
    return trio.run(serve, settings)


async def serve(settings: Settings) -> int:
    """The asynchronous version of `serve_blocking`."""
    raise_file_limit()
    async with running_proxy(prepare_tls(settings)) as proxy:
        with trio.open_signal_receiver(*STOP_SIGNALS) as signals:
            server_log.info(
                "proxy: ready to serve client requests", urls=settings.listen_client_urls
            )
            notify_systemd_ready()
            ended_by = await anext(signals)
            await proxy.server.stop(proxy.listeners)
    return ended_by


@asynccontextmanager
async def running_proxy(settings: Settings) -> AsyncIterator[Proxy]:
    """Run a proxy at its ports, for as long as the block lasts."""
    with ExitStack() as opened:
        listeners = [
            opened.enter_context(listen_at(url, CLIENT_PORT)) for url in settings.listen_client_urls
        ]
        director = Director(settings, await initial_peer_urls(settings))
        await director.refresh()
        proxy = Proxy(settings, director, listeners)
        opened.callback(proxy.close)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(director.run)
            nursery.start_soon(proxy.server.run, proxy.listeners)
            yield proxy
            nursery.cancel_scope.cancel()
