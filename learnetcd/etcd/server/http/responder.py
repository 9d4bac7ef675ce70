"""The responder: takes an HTTP request from its handler to its response, in any version of HTTP.

    request ---> the handler ---> a response ---> `respond`, or `begin`, `write` ... `finish`
                     |               ^
                     +--> PendingRequest, a Stream, or slow work in a thread

A subclass reads the requests and puts the responses on the wire: `connection.Connection` for
HTTP/1.1, and `v3.http_stream.HttpStream` for HTTP/2.

**Bugs.** An exception in a handler fails its request with status 500 (see `server.failures`).
"""

from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING

import trio

from learnetcd.etcd.api_v2 import responses
from learnetcd.etcd.api_v2.http import Headers, HttpResponse, Result, SlowWork, Submission
from learnetcd.etcd.server.http.pending_request import PendingRequest
from learnetcd.etcd.server.http.reader import ReceivedRequest
from learnetcd.util.fast_dataclass import fast_dataclass

if TYPE_CHECKING:
    from learnetcd.etcd.server.http.server import HttpServer


@fast_dataclass(frozen=True, slots=True)
class Stream:
    """A response that another component writes, piece by piece; it may never end."""

    response: HttpResponse | None
    """The status and headers, or None if the component will supply them."""
    on_begin: Callable[[Responder], None]
    """Called once the headers are sent and the component may write to this responder. If there are
    no headers yet, it must first call `respond` or `begin`, at any time.
    """
    on_end: Callable[[Responder], None]
    """Called when the response is complete or the connection is lost."""
    is_endless: bool = False
    """Whether even the headers may never be sent. If so, the request ends like a watch: when the
    client closes its side, or the server stops.
    """

    def with_headers(self, headers: Headers) -> Stream:
        """Return a copy with additional headers, unless the component builds its own."""
        if self.response is None:
            return self
        return replace(self, response=self.response.with_headers(headers))


class Responder:
    """Responds to one request at a time."""

    def __init__(self, server: HttpServer) -> None:
        self.certificate_name = ""
        """The common name of the client's certificate, if it presented a valid one."""
        self.is_closed = False
        self._server = server
        self._received: ReceivedRequest | None = None
        """The request in progress."""
        self._pending: PendingRequest | None = None
        """Set while that request waits for the member."""
        self._stream: Stream | None = None
        """Set while another component writes the response."""
        self._has_begun = False
        """Whether the head of a streamed response is sent."""

    # -- handling one request -----------------------------------------------------------------

    def _start(self, received: ReceivedRequest) -> None:
        self._received = received
        request = received.request
        if self.certificate_name:
            request = replace(request, certificate_name=self.certificate_name)
        try:
            self.continue_with(self._server.handle(request))
        except Exception as error:
            self.fail(error)

    def continue_with(self, result: Result | Stream) -> None:
        """Send the response, or start the work that comes before it."""
        self._pending = None
        if isinstance(result, HttpResponse):
            self.respond(result)
        elif isinstance(result, Stream):
            if result.response is not None:
                self.begin(result.response)
            if not self.is_closed:  # the client may have gone while the head was sent
                self._stream = result
                result.on_begin(self)
        elif isinstance(result, SlowWork):
            self._server.nursery.start_soon(self._run_in_thread, result)
        else:
            self._submit(result)

    def _submit(self, submission: Submission) -> int:
        """Submit a request to the member, and return its id."""
        assert self._server.driver is not None, "only a server with a member submits requests"
        pending = self._pending = PendingRequest(self, self._server.driver, submission)
        pending.submit()
        return pending.id

    async def _run_in_thread(self, slow: SlowWork) -> None:
        """Run slow work in a thread, then continue if the client is still connected."""
        path = self._path
        try:
            then = await trio.to_thread.run_sync(slow.work, limiter=self._server.slow_workers)
            if not self.is_closed:
                self.continue_with(then())
        except Exception as error:
            if self.is_closed:
                self._server.on_failure(path, error)
            else:
                self.fail(error)

    @property
    def _path(self) -> str:
        return "" if self._received is None else self._received.request.path

    def fail(self, error: Exception) -> None:
        """Report a bug, and respond with status 500; disconnect if it is too late for that."""
        self._server.on_failure(self._path, error)
        if self._received is None or self._has_begun:
            self.close()
        else:
            self._cancel_pending()
            self.respond(responses.INTERNAL_ERROR)

    def give_up(self) -> None:
        """Fail any request that is waiting for the member, because the server is stopping."""
        if self._pending is not None:
            self._pending.give_up()

    def stop(self) -> None:
        """End gracefully: a watch ends now, and any other request may finish."""
        if self._has_begun:
            self._cancel_pending()
            self.finish()
        elif self._is_open_ended:
            self.close()

    @property
    def _is_open_ended(self) -> bool:
        """Whether the response may never end by itself."""
        return self._has_begun or (self._stream is not None and self._stream.is_endless)

    def _end_stream(self) -> None:
        stream, self._stream = self._stream, None
        if stream is not None:
            stream.on_end(self)

    def _cancel_pending(self) -> None:
        pending, self._pending = self._pending, None
        if pending is not None:
            pending.cancel()

    # -- what each version of HTTP implements -------------------------------------------------

    def respond(self, response: HttpResponse) -> None:
        """Send a complete response and move on. Do nothing if the client has disconnected."""
        raise NotImplementedError

    def begin(self, response: HttpResponse) -> None:
        """Send the head of a streamed response; `write` and `finish` send the rest."""
        raise NotImplementedError

    def write(self, chunk: bytes) -> None:
        """Send a piece of a streamed response."""
        raise NotImplementedError

    async def write_large(self, parts: list[bytes]) -> None:
        """Send one large piece of a streamed response, part by part."""
        raise NotImplementedError

    def finish(self) -> None:
        """End a streamed response."""
        raise NotImplementedError

    @property
    def unsent(self) -> int:
        """The number of writes that the client has not yet accepted."""
        raise NotImplementedError

    def send_now(self) -> None:
        """Bring `unsent` up to date, if it includes writes that were not yet attempted."""

    async def drain(self) -> None:
        """Apply backpressure: wait until all data is sent or the client disconnects."""
        raise NotImplementedError

    @property
    def address(self) -> str:
        """The client's address; "" if it is gone already."""
        raise NotImplementedError

    def close(self) -> None:
        """Close at once, even if a response is unsent."""
        raise NotImplementedError
