"""Connection: one client, its requests, and the answers that it still waits for.

               +------------------------------------------------------+
    bytes ---> | reader ---> the API ---> the member ...  ... answer  | ---> bytes
               |            (may know)                    (may come)  |
               +------------------------------------------------------+

A connection reads whenever bytes arrive, even while a request is unanswered. So it notices at once
when the client goes away. No task waits for an answer: the member, or another part, calls `replied`
when it has one, and the answer leaves at once or together with others (`poller`). So a read from
the member's own store goes from socket to socket in one call, and a connection that waits for an
event costs no more than an idle one.

**One request at a time.** A client may send many requests without waiting (*pipelining*). They are
answered in order: the second one starts after the first one is answered, because it may want to see
the effect of the first.

**Slow readers.** Bytes that the socket does not take at once wait here, and the client's next
request waits for them. A client that watches a stream and lets a hundred events pile up gets no
more events, as in etcd. So no client can fill our memory.

Source: Go's net/http server.go (one goroutine reads ahead while another answers); etcd 3.4
etcdserver/api/v2http/client.go, handleKeyWatch; store/watcher.go for the hundred events.
"""

from __future__ import annotations

import socket
from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING

import trio

from learnetcd.core.member.request import Answer, Outcome
from learnetcd.core.store.event import Event
from learnetcd.etcd.api.http import Headers, HttpResponse, Result, SlowWork, Submission
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.server.http import writer
from learnetcd.server.http.reader import HttpReader, NotHttp, Received, SpeaksHttp2

if TYPE_CHECKING:
    from learnetcd.server.http.server import HttpServer

READ_BYTES = 1 << 16
READ_AHEAD_BYTES = 1 << 16
"""How much of a client's next requests is read while it waits for an answer."""
MOST_UNSENT_EVENTS = 100

HEAD_S = 10
"""The time for the head of a request, from its first byte on."""
BODY_S = 300
"""The time for the whole body; where a body may have any size, for its next piece."""
IDLE_S = 300
"""The time from one request to the next."""
TAKING_S = 60
"""The time for the client to take some bytes of an answer."""
LINGER_S = 1
"""The time for the client to close, after the last answer."""


STOPPED = "etcdserver: server stopped"
"""The answer to waiting clients when the server stops (etcdserver/errors.go)."""


@fast_dataclass(frozen=True, slots=True)
class Stream:
    """A response that another component writes, piece by piece; it may never end."""

    response: HttpResponse | None
    """The head; None if only that component knows it."""
    begun: Callable[[Connection], None]
    """Called when the head is sent: from now on, write to this connection. Without a head, the
    component calls `respond` or `begin` first, at any time."""
    ended: Callable[[Connection], None]
    """Called when the answer is complete, or the connection is gone."""
    is_endless: bool = False
    """Whether even the head may never come. Then the request ends as a watch does: when the client
    closes its side, or the server stops."""

    def plus(self, headers: Headers) -> Stream:
        """The same, with more headers; a component that makes the head itself knows them."""
        return (
            self if self.response is None else replace(self, response=self.response.plus(headers))
        )


class Connection:
    """One client of the server."""

    __slots__ = (
        "_has_client_finished",
        "_is_advancing",
        "_is_listening",
        "_is_waiting_for_room",
        "_is_watching",
        "_received",
        "_request_id",
        "_server",
        "_socket",
        "_stream",
        "_submission",
        "_taken",
        "_unsent",
        "certificate_name",
        "ends",
        "is_closed",
        "reader",
        "since",
    )

    def __init__(self, server: HttpServer, connected: socket.socket) -> None:
        """Serve the client behind a non-blocking socket."""
        self._server = server
        self.certificate_name = ""
        """The common name of the client's certificate, if a valid one was shown."""
        self._socket = connected
        self.reader = HttpReader(server.largest_body)
        self.since = server.now
        """Since when we wait for the client: for a request, for the rest of one, for its end."""
        self._received: Received | None = None
        """The request that is being answered."""
        self._submission: Submission | None = None
        """The request to the member that came out of it, with its id."""
        self._request_id = 0
        self._stream: Stream | None = None
        """The component that writes the answer, if there is one."""
        self._taken: trio.Event | None = None
        """Set when the client has taken everything, if a task waits for that."""
        self._is_watching = False
        """Whether the answer has begun, and goes on with the next event."""
        self._unsent: list[bytes] = []
        """Bytes to send at the end of the round, and bytes that the socket did not take yet."""
        self._is_waiting_for_room = False
        """Whether a task waits until the socket takes more."""
        self.ends = False
        """Whether this was the last request: the connection ends when everything is sent."""
        self.is_closed = False
        self._is_advancing = False
        self._is_listening = True
        """Whether the poller calls us when bytes arrive."""
        self._has_client_finished = False
        """Whether the client has closed its side."""
        server.poller.add(connected, self.readable)

    # -- reading ------------------------------------------------------------------------------

    def readable(self) -> None:
        """Read the bytes that have arrived; called by the poller."""
        if self.is_closed:
            return  # by a call earlier in this round
        try:
            data = self._socket.recv(READ_BYTES)
        except BlockingIOError:
            return
        except OSError:
            self.close()  # it went away
            return
        if not data:
            # The client may still read: `printf 'GET ...' | nc`.
            self._has_client_finished = True
            self._stop_reading()
        elif not self.ends:  # bytes after the last request are dropped
            self._take(data)
            if self.reader.size > READ_AHEAD_BYTES and self.is_answering:
                self._stop_reading()

    def _take(self, data: bytes) -> None:
        if self.reader.is_between_requests or self._moves:
            self.since = self._server.now
        self.reader.feed(data)
        self._advance()

    @property
    def _moves(self) -> bool:
        """Whether only the next piece of a body has a time limit: the whole may take any time."""
        return self._server.largest_body is None and self.reader.has_head

    def _stop_reading(self) -> None:
        """Stop reading until everything is answered; a watch ends here."""
        if self._is_listening:
            self._is_listening = False
            self._server.poller.remove(self._socket)
        self._resume_or_close()

    def _resume_or_close(self) -> None:
        """While we don't read: decide whether to read again, or to close."""
        if self._is_listening or self.is_closed:
            return
        if self._is_watching or self._waits_without_end:
            self.close()
        elif not self.is_answering:
            if self._has_client_finished:
                self.close()
            else:
                self._is_listening = True
                self._server.poller.add(self._socket, self.readable)

    @property
    def _waits_without_end(self) -> bool:
        return self._stream is not None and self._stream.is_endless

    @property
    def is_answering(self) -> bool:
        """Whether a request is unanswered, or bytes are unsent."""
        return self._received is not None or bool(self._unsent)

    # -- one request after the other ----------------------------------------------------------

    def _advance(self) -> None:
        """Start the next request, and the one after it, as long as each is answered at once."""
        if self._is_advancing:
            return  # called by an answer to one of these
        if self.reader.is_between_requests and self._is_listening:
            return  # nothing is there, and the poller calls us when bytes arrive
        self._is_advancing = True
        try:
            while not (self.is_answering or self.ends or self.reader.is_between_requests):
                received = self.reader.next()
                if received is None:
                    break
                self._begin(received)
            if self.reader.wants_to_be_told_to_continue:
                self._send(writer.CONTINUE)
        except NotHttp as refused:
            self.ends = True
            if isinstance(refused, SpeaksHttp2) and self._server.has_handlers():
                self._hand_over()
            else:
                self._send_refusal(refused.response)
        finally:
            self._is_advancing = False
        self._resume_or_close()

    def _hand_over(self) -> None:
        """Leave the client to a connection that speaks HTTP/2."""
        self._server.poller.remove(self._socket)
        self.is_closed = True
        self._server.nursery.start_soon(
            self._server.speak_http2, self._socket, self.certificate_name, self.reader.unread
        )
        self._server.forget(self)

    def _begin(self, received: Received) -> None:
        self._received = received
        request = received.request
        if self.certificate_name:
            request = replace(request, certificate_name=self.certificate_name)
        self._continue_with(self._server.handle(request))

    def _continue_with(self, result: Result | Stream) -> None:
        """Send the response, or do the work that comes before it."""
        if isinstance(result, HttpResponse):
            self.respond(result)
        elif isinstance(result, Stream):
            if result.response is not None:
                self.begin(result.response)
            if not self.is_closed:  # the client may have gone while the head was sent
                self._stream = result
                result.begun(self)
        elif isinstance(result, SlowWork):
            self._server.nursery.start_soon(self._work, result)
        else:
            self._ask(result)

    def _ask(self, submission: Submission) -> None:
        self._submission = submission
        driver = self._server.driver
        assert driver is not None, "only a server with a member submits requests"
        self._request_id = driver.next_request_id()
        driver.submit(self._request_id, submission.request, self, submission.timeout_ms)

    def replied(self, answer: Answer) -> None:
        """The member has answered: during `submit`, or later."""
        assert self._submission is not None, "an answer without a request"
        response = self._submission.respond(answer)
        if answer.outcome is Outcome.WAITING:
            assert isinstance(response, HttpResponse), "a watch starts with its head"
            self.begin(response)
        else:
            self._submission = None
            self._continue_with(response)

    async def _work(self, slow: SlowWork) -> None:
        """Do slow work in a thread, then go on, if the client is still there."""
        then = await trio.to_thread.run_sync(slow.work, limiter=self._server.slow_workers)
        if not self.is_closed:
            self._continue_with(then())

    def respond(self, response: HttpResponse) -> None:
        """Send a whole response, and go on; nothing, if the client has gone."""
        if self.is_closed:
            return
        assert self._received is not None, "a response to nothing"
        keep_alive = self._keeps_alive()
        self._send(writer.whole(response, self._received, keep_alive))
        self._go_on(keep_alive)

    def _keeps_alive(self) -> bool:
        assert self._received is not None, "nothing was asked"
        return self._received.keep_alive and not self._server.is_stopping

    def _go_on(self, keep_alive: bool) -> None:
        """The request is answered: start the next one, or end."""
        self._received = self._submission = None
        self._is_watching = False
        if self._stream is not None:
            self._end_stream()
        self.since = self._server.now
        if keep_alive:
            self._advance()
        else:
            self.ends = True
            self._end_when_sent()

    # -- watching -----------------------------------------------------------------------------

    def begin(self, response: HttpResponse) -> None:
        """Send the head, so that the client knows that its request has arrived; events follow."""
        if self.is_closed:
            return
        assert self._received is not None, "a response to nothing"
        self._is_watching = True
        keep_alive = self._keeps_alive() and self._received.may_have_chunks
        self._send(writer.head_of_chunks(response, self._received, keep_alive))

    def notified(self, event: Event | None, done: bool) -> None:
        """An event for the watching client; None if the event was lost."""
        assert self._submission is not None, "a notice without a watch"
        assert self._submission.notice is not None, "a notice without a watch"
        piece = None if event is None else self._submission.notice(event)
        if piece is not None:
            self._send_piece(piece)
        if len(self._unsent) >= MOST_UNSENT_EVENTS:
            self._send_some()  # all of them may be of this round
        may_not_see_it = event is not None and piece is None
        if (may_not_see_it or len(self._unsent) >= MOST_UNSENT_EVENTS) and not done:
            self._cancel_request()
            done = True
        if done:
            self.finish()

    @property
    def unsent(self) -> int:
        """How many pieces the client has not taken yet."""
        return len(self._unsent)

    def write(self, piece: bytes) -> None:
        """Send a piece of a stream."""
        assert self._received is not None or self.is_closed, "a piece without a request"
        if not self.is_closed:
            self._send_piece(piece)

    def _send_piece(self, piece: bytes) -> None:
        assert self._received is not None, "a piece without a request"
        has_chunks = self._received.may_have_chunks
        self._send(writer.chunk(piece) if has_chunks else piece)

    async def taken(self) -> None:
        """Wait until the client has taken everything, or is gone, so that nothing piles up."""
        if self._unsent:
            self._taken = self._taken or trio.Event()
            await self._taken.wait()

    def finish(self) -> None:
        """End a streamed answer."""
        if self.is_closed:
            return
        assert self._received is not None, "an end without a request"
        has_chunks = self._received.may_have_chunks
        keep_alive = has_chunks and self._keeps_alive()
        if has_chunks:
            self._send(writer.LAST_CHUNK)
        self._go_on(keep_alive)

    def _end_stream(self) -> None:
        stream, self._stream = self._stream, None
        if stream is not None:
            stream.ended(self)

    # -- sending ------------------------------------------------------------------------------

    def _send_refusal(self, response: HttpResponse | None) -> None:
        if response is not None:
            self._send(writer.whole(response, None, keep_alive=False))
        self._end_when_sent()

    def _send(self, data: bytes) -> None:
        """Send this at the end of the round, after everything that is unsent."""
        if self.is_closed:
            return
        self._unsent.append(data)
        if len(self._unsent) == 1 and not self._is_waiting_for_room:
            self._server.poller.at_the_end(self._send_all)

    def _send_all(self) -> None:
        """Send what the socket takes now; a task sends the rest."""
        self._send_some()
        if self._unsent:
            self._is_waiting_for_room = True
            self.since = self._server.now
            self._server.nursery.start_soon(self._send_rest)
        else:
            self._after_sending()

    def _send_some(self) -> None:
        data = b"".join(self._unsent)
        try:
            sent = self._socket.send(data)
        except BlockingIOError:
            return
        except OSError:
            self.close()  # it went away
            return
        self._unsent = [data[sent:]] if sent < len(data) else []
        self.since = self._server.now

    async def _send_rest(self) -> None:
        """Send the rest, as the socket takes it."""
        while self._unsent:
            try:
                await trio.lowlevel.wait_writable(self._socket)
            except trio.ClosedResourceError:
                return
            self._send_some()
        self._is_waiting_for_room = False
        self._after_sending()

    def _after_sending(self) -> None:
        """Everything is sent: start the next request if it is there, or end."""
        if self._taken is not None:
            self._taken.set()
            self._taken = None
        if self.ends:
            self._end_when_sent()
        elif self._received is None and not self.reader.wants_to_be_told_to_continue:
            self._advance()

    def _end_when_sent(self) -> None:
        """Tell the client that nothing more comes. What it still sends is read and dropped.

        If we closed at once, with unread bytes of the client, its machine would drop our last
        bytes, too (RFC 9112 §9.6).
        """
        if self._unsent or self.is_closed:
            return
        self.since = self._server.now
        try:
            self._socket.shutdown(socket.SHUT_WR)
        except OSError:
            self.close()

    # -- the end ------------------------------------------------------------------------------

    @property
    def timeout_s(self) -> int | None:
        """How long the client may keep us waiting now; None while it waits for us."""
        if self.ends:
            return LINGER_S if not self._unsent else TAKING_S
        if self._unsent:
            return TAKING_S
        if self._received is not None:
            return None
        if self.reader.is_between_requests:
            return IDLE_S
        return BODY_S if self.reader.has_head else HEAD_S

    def time_is_up(self) -> None:
        """The client has kept us waiting for too long."""
        self.close()

    def stop(self) -> None:
        """End gently."""
        if self._is_watching:
            self._cancel_request()
            self.finish()
        elif self._waits_without_end:
            self.close()
        elif not self.is_answering and self.reader.is_between_requests:
            self.close()  # no request is under way
        elif self._received is None and not self.ends:
            self.ends = True
            self._end_when_sent()

    def give_up(self) -> None:
        """Answer an open request: the server stops, and its outcome is unknown."""
        if self._submission is not None:
            assert self._server.driver is not None, "it was asked"
            self._server.driver.give_up(self._request_id, STOPPED)

    @property
    def address(self) -> str:
        """The client's address; "" if it is gone already."""
        try:
            return str(self._socket.getpeername()[0])
        except OSError:
            return ""

    def _cancel_request(self) -> None:
        """Cancel the request to the member."""
        if self._submission is not None:
            assert self._server.driver is not None, "it was asked"
            self._server.driver.cancel(self._request_id)

    def close(self) -> None:
        """Close at once, even if an answer is unsent."""
        if self.is_closed:
            return
        self.is_closed = self.ends = True
        self._server.forget(self)
        self._cancel_request()
        self._submission = None
        self._end_stream()
        self._received = None
        self._unsent.clear()
        if self._taken is not None:
            self._taken.set()
        if self._is_listening:
            self._server.poller.remove(self._socket)
        trio.lowlevel.notify_closing(self._socket)
        self._socket.close()
