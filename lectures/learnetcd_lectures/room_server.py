r"""The room server, which serves the students' pages from a separate thread.

    with serve_room(room, "192.168.1.23", 8000) as address:   http://192.168.1.23:8000/
        ...                                                   the presenter runs here

    GET  /                        the page: `room.html`, its scripts, and the widget's own
    GET  /news?room=x2Pq&after=7  the room's news after the seventh, now and for as long as it lasts
    PUT  /votes/3                 with the body "1": option B of question 3
    GET  /news?once=1&after=7     the same, but the response ends at once
    GET  /notes/SECRET            the presenter page, with notes and counts; or /presenter#SECRET
    GET  /stage#SECRET            the projector page
    GET  /images/SECRET/DIGEST    a card's image, from memory: no request names a file
    PUT  /keys/SECRET             with the body "next": a key of the lecture, from these two pages
    PUT  /commands/SECRET         a click or some text from them (`page_commands`)

Updates are sent as *server-sent events*: an endless response with a `data: {...}` line for each
event. A page that loses the connection reconnects and reports how many events it already has.

Each event is compressed once for all students. A client normally cannot join a compressed stream
midway, because each chunk refers to earlier ones. Here every chunk is self-contained, so any
sequence of chunks forms a valid stream.

**A proxy needs no configuration.** The pages use only relative links, and a route is the *end* of
a path, so a prefix works whether or not the proxy removes it. A header tells nginx not to buffer
the events. Behind a proxy that buffers them anyway, the pages poll with `once`.

**Students can only vote.** Only the secret identifies the lecturer. The client's address never
does, because behind a proxy every student connects from loopback.
A cookie limits each browser to one vote per question, and everything that a browser sends is
subject to a small size limit. A slow or vanished browser affects only its own connection.

Left out: TLS, which a proxy or a tunnel can add. Anyone who can reach the server can read the
pages, and a program can vote repeatedly by requesting new cookies.

Source: the HTML standard, §9.2 (server-sent events); RFC 1951 and 1952 (deflate, gzip).
"""

import gzip
import json
import re
import socket
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from secrets import compare_digest
from urllib.parse import parse_qs

import trio

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse
from learnetcd.etcd.server.http.connection import Connection
from learnetcd.etcd.server.http.reader import HttpReader
from learnetcd.etcd.server.http.responder import Responder, Stream
from learnetcd.etcd.server.http.server import HttpServer
from learnetcd.etcd.server.ports import listen_at
from learnetcd.etcd.server.stepped.cluster_thread import ClusterThread
from learnetcd_lectures.addresses import ADVICE, WILDCARDS, check_host, http_url
from learnetcd_lectures.page_commands import ACTIONS, parse_page_command
from learnetcd_lectures.room import Room
from learnetcd_lectures.room_files import (
    SCRIPTS_AND_STYLES,
    SECURITY_HEADERS,
    browser_id,
    error_response,
    file_response,
    image_response,
    new_cookie,
)

PORT = 8000

MAX_HEADER_BYTES = 8192
MAX_BODY_BYTES = 8192
"""Enough for a table of logs."""
MAX_PAGES = 2_000
"""How many pages may follow at once."""

MAX_UNSENT = 50
"""The most writes that may be queued for a slow browser."""

PAUSE_S = 0.2
"""The minimum interval between updates, so that a running cluster leaves time to handle votes."""
HEARTBEAT_S = 15
"""The interval between heartbeats, which pages receive even if there are no updates."""
RESTART_S = 0.5
SHUTDOWN_TIMEOUT_S = 1
"""How long to wait at shutdown for slow pages to receive the final event."""

GZIP_HEAD = bytes.fromhex("1f8b08000000000000ff")
"""The header that opens a gzip stream: deflate, with no file name or time (RFC 1952 §2.3)."""

EVENT_HEADERS = (
    ("Content-Type", "text/event-stream"),
    ("Content-Encoding", "gzip"),
    ("X-Accel-Buffering", "no"),
    *SECURITY_HEADERS,
)

PREFIX = re.compile("[A-Za-z0-9_~-]+")
"""The last part of a proxy's prefix, which a student may type without the final slash."""


@contextmanager
def serve_room(room: Room, host: str = "127.0.0.1", port: int = PORT) -> Iterator[str]:
    """Serve a room's pages, yielding their address on this machine. Port 0 selects a free port."""
    check_host(host)
    try:
        listener = listen_at(http_url(host, port).removesuffix("/"), port)
    except UserError as error:
        raise UserError(f"{error} {ADVICE}") from error
    server = RoomServer(room, listener)
    thread = ClusterThread(server)
    try:
        _, bound_port, *_ = listener.getsockname()
        yield http_url(WILDCARDS.get(host, host), bound_port)
    finally:
        with suppress(UserError):  # the thread may have failed
            thread.call(server.announce_end)
        thread.close()
        listener.close()


def lecturers_address(room: Room, address: str) -> str:
    """The address of the page with the notes and the counts: only for the lecturer."""
    return f"{address}notes/{room.secret}"


def projector_address(room: Room, address: str) -> str:
    """The address of the projector page, which can lead the lecture: only for the lecturer."""
    return f"{address}stage#{room.secret}"


class RoomServer:
    """The server of one room."""

    def __init__(self, room: Room, listener: socket.socket) -> None:
        """Serve the browsers that connect to this socket."""
        self._room = room
        self._listener = listener
        self._chunks: list[bytes] = []
        """The public events, compressed and ready to be sent."""
        self._lecturer_events: list[str] = []
        """The latest events that only the lecturer's pages receive."""
        self._pages: dict[Responder, bool] = {}
        """The connected pages, each mapped to whether it is the lecturer's."""
        self._has_changed = trio.Event()

    async def run(self, task_status: trio.TaskStatus[None]) -> None:
        """Serve until cancelled. After a failure, start again; the pages reconnect."""
        self._room.on_change = partial(
            call_in_server_thread, trio.lowlevel.current_trio_token(), self._wake
        )
        task_status.started()
        try:
            while True:
                try:
                    await self._serve()
                except Exception as error:  # a class must not lose its vote to one bad connection
                    self._room.server_failure = describe_failure(error)
                await trio.sleep(RESTART_S)
        finally:
            self._room.on_change = lambda: None

    async def _serve(self) -> None:
        http = HttpServer(self.handle, None, MAX_BODY_BYTES)
        http.connect = connect
        async with trio.open_nursery() as nursery:
            nursery.start_soon(http.run, [self._listener])
            nursery.start_soon(self._send_heartbeats)
            while True:
                self._has_changed = trio.Event()
                self._broadcast()
                await trio.sleep(PAUSE_S)
                await self._has_changed.wait()

    def _wake(self) -> None:
        self._has_changed.set()

    # -- news --------------------------------------------------------------------------------------

    def _broadcast(self) -> None:
        """Send all pages what they do not have yet."""
        self._room.draw()
        public_chunks = self._compress_new_events()
        self._chunks += public_chunks
        latest = self._build_lecturer_events()
        lecturer_news = "".join(event for event in latest if event not in self._lecturer_events)
        self._lecturer_events = latest

        for page, is_lecturer in list(self._pages.items()):  # closing a page removes it
            if page.unsent > MAX_UNSENT:
                page.close()  # if the browser is still there, it reconnects and catches up
                continue
            if public_chunks:
                page.write(b"".join(public_chunks))
            if is_lecturer and lecturer_news:
                page.write(compress_chunk(lecturer_news))

    def _compress_new_events(self) -> list[bytes]:
        """Return a chunk for each public event that has none yet."""
        new_events = self._room.public_events[len(self._chunks) :]
        return [compress_chunk(format_event("message", event)) for event in new_events]

    def _build_lecturer_events(self) -> list[str]:
        room = self._room
        view = {"notes": room.speaker_notes, "counts": room.counts(), "loss": room.save_warning}
        return [
            format_event("lecturer", json.dumps(view)),
            format_event("screen", json.dumps(room.screen)),
        ]

    async def _send_heartbeats(self) -> None:
        """Send periodic heartbeats to every page."""
        heartbeat = compress_chunk(format_event("beat", "1"))
        while True:
            await trio.sleep(HEARTBEAT_S)
            for page in list(self._pages):
                page.write(heartbeat)

    async def announce_end(self) -> None:
        """Notify all pages that the class is over."""
        over = compress_chunk(format_event("over", "1"))
        pages = list(self._pages)
        for page in pages:
            page.write(over)
            page.finish()  # a browser may discard the last data of a response that is cut off
        with trio.move_on_after(SHUTDOWN_TIMEOUT_S):
            for page in pages:
                await page.drain()

    def _subscribe(self, request: HttpRequest, browser: str) -> HttpResponse | Stream:
        """Send a page the updates that it has missed, and all future ones unless it polls."""
        if len(self._pages) >= MAX_PAGES:
            return error_response(503, f"The limit of {MAX_PAGES:,} open pages has been reached.")
        query = {name: values[0] for name, values in parse_qs(request.query).items()}
        first = self._first_missing_event(query)
        is_lecturer = self._matches_secret(query.get("secret", ""))
        private_events = self._private_events(browser, is_lecturer)
        is_projector = is_lecturer and query.get("page") == "stage"
        self._room.server_failure = ""
        if "once" in query:
            if is_projector:
                self._room.projectors.note_poll()
            return self._poll_response(first, private_events)
        return self._stream_response(first, private_events, is_lecturer, is_projector)

    def _private_events(self, browser: str, is_lecturer: bool) -> str:
        """Return the lecturer's events, if the page may see them, and the browser's own votes."""
        own_votes = format_event("own", json.dumps(self._room.votes.get(browser, {})))
        if is_lecturer:
            return "".join(self._lecturer_events) + own_votes
        return own_votes

    def _poll_response(self, first: int, private_events: str) -> HttpResponse:
        """Send the public events starting at `first`, then the private ones, and end."""
        missed = self._room.public_events[first:]
        body = "".join(format_event("message", event) for event in missed) + private_events
        return HttpResponse(200, EVENT_HEADERS, gzip.compress(body.encode(), compresslevel=1))

    def _stream_response(
        self, first: int, private_events: str, is_lecturer: bool, is_projector: bool
    ) -> Stream:
        """Begin like `_poll_response`, but stay open for the broadcasts."""

        def add_subscriber(page: Responder) -> None:
            self._pages[page] = is_lecturer
            if is_projector:
                self._room.projectors.streams.add(page)
            page.write(b"".join([GZIP_HEAD, *self._chunks[first:], compress_chunk(private_events)]))

        def remove_subscriber(page: Responder) -> None:
            del self._pages[page]
            self._room.projectors.streams.discard(page)

        return Stream(HttpResponse(200, EVENT_HEADERS), add_subscriber, remove_subscriber)

    def _first_missing_event(self, query: dict[str, str]) -> int:
        """Return where a page continues. One that followed another room starts over."""
        after = query.get("after", "")
        if query.get("room") != self._room.name or not re.fullmatch("[0-9]{1,9}", after):
            return 0
        received = int(after)
        available = len(self._room.public_events) if "once" in query else len(self._chunks)
        return received if received <= available else 0

    # -- requests ----------------------------------------------------------------------------------

    def handle(self, request: HttpRequest) -> HttpResponse | Stream:
        """Handle a request."""
        browser = browser_id(request)
        match request.method, request.path.split("/")[1:]:
            case "GET", [*_, ""]:
                cookies = () if browser else (new_cookie(),)
                return file_response("room.html").with_headers(cookies)
            case "GET", [*_, "notes", secret] if self._matches_secret(secret):
                return file_response("presenter.html")
            case "GET", [*_, name] if name in SCRIPTS_AND_STYLES:
                return file_response(name)
            case "GET", [*_, "stage"]:
                return file_response("projector.html")
            case "GET", [*_, "presenter"]:
                return file_response("presenter.html")
            case "GET", [*_, "images", secret, digest] if digest in self._room.images:
                if self._matches_secret(secret):
                    return image_response(self._room.images[digest])
            case "PUT", [*_, "keys", secret] if self._matches_secret(secret):
                return self._press_key(request.body)
            case "PUT", [*_, "commands", secret] if self._matches_secret(secret):
                return self._run_command(request.body)
            case "GET", [*_, "news"]:
                return self._subscribe(request, browser)
            case "PUT", [*_, "votes", number]:
                return self._vote(browser, number, request.body)
            case "GET", [*folders, name] if folders[-1:] != ["notes"] and PREFIX.fullmatch(name):
                # Add the slash that a proxy's prefix lacks. After "notes", it is a wrong secret.
                return HttpResponse(302, (("Location", f"{name}/"), *SECURITY_HEADERS))
        return error_response(404, "Page not found.")

    def _matches_secret(self, text: str) -> bool:
        return compare_digest(text.encode(), self._room.secret.encode())

    def _press_key(self, body: bytes) -> HttpResponse:
        if body not in ACTIONS:
            names = b", ".join(ACTIONS).decode()
            return error_response(400, f"Expected one of the keys {names}.")
        self._room.on_key(ACTIONS[body])
        return HttpResponse(204, SECURITY_HEADERS)

    def _run_command(self, body: bytes) -> HttpResponse:
        try:
            self._room.on_command(parse_page_command(body))
        except UserError as error:
            return error_response(400, str(error))
        return HttpResponse(204, SECURITY_HEADERS)

    def _vote(self, browser: str, number: str, body: bytes) -> HttpResponse:
        if not browser:
            return error_response(
                403, "Voting requires a cookie. Allow cookies and reload the page."
            )
        if not re.fullmatch("[0-9]{1,9}", number) or not re.fullmatch(b"[0-9]{1,2}", body):
            return error_response(400, "Expected the number of an option.")
        rejection = self._room.vote(browser, int(number), int(body))
        if rejection:
            return error_response(409, rejection)
        return HttpResponse(204, SECURITY_HEADERS)


def describe_failure(error: Exception) -> str:
    """Tell the lecturer that the server has failed."""
    while isinstance(error, ExceptionGroup):
        error = error.exceptions[0]
    return f"The server of the pages failed, and was restarted: {error!r}"


def call_in_server_thread(token: trio.lowlevel.TrioToken, task: Callable[[], None]) -> None:
    """Run a callback in the server's thread from another thread, unless the server has stopped."""
    with suppress(trio.RunFinishedError):
        token.run_sync_soon(task)


def connect(server: HttpServer, connected: socket.socket) -> Connection:
    """Create a browser's connection, with a lower limit on header size than usual."""
    connection = Connection(server, connected)
    connection.reader = HttpReader(MAX_BODY_BYTES, MAX_HEADER_BYTES)
    return connection


def format_event(kind: str, line: str) -> str:
    """Format one server-sent event."""
    return f"event: {kind}\ndata: {line}\n\n"


def compress_chunk(events: str) -> bytes:
    """Compress events so that they can be appended to any stream."""
    # Negative `wbits` omits the header. A sync flush ends on a byte boundary, with the stream open.
    deflate = zlib.compressobj(wbits=-zlib.MAX_WBITS)
    return deflate.compress(events.encode()) + deflate.flush(zlib.Z_SYNC_FLUSH)
