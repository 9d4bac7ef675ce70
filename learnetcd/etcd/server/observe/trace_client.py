"""Attachment: watching servers that run in other processes.

                        /debug/trace    each event, as it happens  --->  events
    learnetcd serve
                        /debug/member   five times a second        --->  status
    --trace-stream      /debug/gates    <---  hold, step, open

    a real etcd         a watch of all keys, as it happens         --->  events
                        its status endpoints, twice a second       --->  status

Each status is passed on together with the events that led to it (`reports`).

An etcd's v3 store, and without v2 also its status, is observed through its gateway (`v3_observer`).

A server may require a certificate, or a user name and password. These are given as for etcdctl, in
flags (`--ca-file`, `--username` ...) or variables (ETCDCTL_CA_FILE ...).

An attachment is read-only unless the user holds a gate. To a real etcd it is just another client.
It keeps retrying an unreachable server for as long as it runs.
"""

from __future__ import annotations

import json
from collections.abc import AsyncGenerator, Awaitable, Callable, Mapping
from contextlib import aclosing, closing
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

import trio

from learnetcd.errors import UserError, unwrap_exception_group
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.http_client import ClientConnection, HttpClient, NoResponseError
from learnetcd.etcd.server.observe import v3_observer
from learnetcd.etcd.server.observe.reports import Arrival, EventBuffer, Report
from learnetcd.etcd.server.observe.v3_observer import GatewayError, V3Observer

RESPONSE_TIMEOUT_S = 3
RETRY_S = 0.5
"""The delay before retrying an unreachable server."""
V3_RETRY_S = 10
"""The delay before asking again for a v3 store that could not be read."""
MEMBER_POLL_S = 0.2
ETCD_POLL_S = 0.5
"""The status polling intervals for a learnetcd member and for a real etcd."""

MAX_LINE_BYTES = 1 << 24
"""A v3 watch response holds up to about 2 MB of events, which grow in JSON."""

TRACE = "/debug/trace"
MEMBER = "/debug/member"
WATCH = "/v2/keys/?wait=true&recursive=true&stream=true"
V2_SELF = "/v2/stats/self"
VARIABLES = "/debug/vars"
ETCD_STATUS_PATHS = (V2_SELF, "/v2/stats/store", "/v2/members", VARIABLES)
"""The status endpoints that a real etcd serves to every client."""
KEYS = "/v2/keys/?recursive=true&sorted=true"
MAX_KEYS_BYTES = 1 << 20
"""An etcd's keys are not fetched again if they exceed this size."""

AUTH_ERROR_STATUSES = (401, 403)
NO_RESPONSE_YET = "it has not responded yet"
OBSERVATION_ERRORS = (NoResponseError, LookupError, ValueError, TypeError, RecursionError)
"""Raised if a server is unreachable, or its JSON is invalid, misshapen or too deeply nested."""

Json = dict[str, Any]


@dataclass(slots=True)
class WatchedServer:
    """One watched server."""

    url: str
    is_etcd: bool = False
    """Whether it is a real etcd, or a learnetcd started without `--trace-stream`."""
    error: str = NO_RESPONSE_YET
    """Why its status is unknown now; empty while all is well."""
    responses: Mapping[str, Json] = field(default_factory=dict)
    """The latest response for each path. The mapping is replaced, never modified."""
    watcher: int = 0
    """Our number among the server's watchers; 0 until the server has assigned one."""
    wants_keys: bool = True
    """For an etcd: whether its keys may have changed since they were fetched."""
    has_many_keys: bool = False
    v3: V3Observer | None = None
    """For an etcd that also serves v2: the reader of its v3 keys, if they can be read."""
    v3_error: str = ""
    """Why they cannot be read."""
    events: EventBuffer = field(default_factory=EventBuffer)
    asked_at_ms: int = 0
    """When the latest poll began."""
    has_status: trio.Event = field(default_factory=trio.Event)
    """Set when that poll's status has arrived."""


class Attachment:
    """All watched servers."""

    def __init__(
        self, urls: tuple[str, ...], credentials: Credentials, on_report: Callable[[Report], None]
    ) -> None:
        """Prepare to watch these servers; `run` connects to them."""
        self.servers = [WatchedServer(url) for url in urls]
        self._on_report = on_report
        self._started_at = 0.0
        self.update_count = 0
        """Incremented on every report."""
        self._client = HttpClient(RESPONSE_TIMEOUT_S, credentials=credentials)
        self._credentials = credentials
        self._v3_client = HttpClient(RESPONSE_TIMEOUT_S, credentials=credentials.certificates)
        """Sends no v2 password, which the gateway would mistake for a token."""
        self._all_polled = trio.Event()

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Watch, until cancelled."""
        self._started_at = trio.current_time()
        async with self._client, self._v3_client, trio.open_nursery() as nursery:
            for server in self.servers:
                nursery.start_soon(self._keep_watching, server)
            task_status.started()

    async def _keep_watching(self, server: WatchedServer) -> None:
        while True:
            try:
                # Tell the kinds of server apart by the endpoints that they lack.
                server.is_etcd = await self._fetch_json(server, MEMBER) is None
                if server.is_etcd and await self._fetch_json(server, V2_SELF) is None:
                    await self._observe_v3(server)
                else:
                    await self._observe(server)
                self._report_error(server, NoResponseError("it closed the connection"))
            except* OBSERVATION_ERRORS as problems:
                self._report_error(server, unwrap_exception_group(problems))
            server.watcher = 0
            server.wants_keys = True
            await trio.sleep(RETRY_S)

    async def _observe(self, server: WatchedServer) -> None:
        """Open the stream of events, and only then poll: etcd shows its status to any client."""
        path = WATCH if server.is_etcd else TRACE
        async with self._client.stream(server.url, path, {}) as (head, connection):
            check_authorized(head.status, path)
            if head.status != 200:
                raise GatewayError(f"it responded with {head.status} at {path}")
            async with aclosing(lines(connection)) as stream, trio.open_nursery() as nursery:
                if server.is_etcd:
                    has_tried_v3 = trio.Event()
                    nursery.start_soon(self._observe_v3_beside_v2, server, has_tried_v3)
                    await has_tried_v3.wait()
                    nursery.start_soon(self._keep_polling_v2, server)
                    async for line in stream:
                        self._on_key_change(server, line)
                else:
                    greeting = parse_json_object(await anext(stream, b"{}"))
                    server.watcher = int(greeting.get("watcher", 0))
                    nursery.start_soon(self._keep_polling_member, server)
                    async for line in stream:
                        self._on_trace_line(server, line)
                nursery.cancel_scope.cancel()

    async def wait_until_polled(self) -> None:
        """Wait until each server has sent its status, or is known to be out of reach."""
        with trio.move_on_after(RESPONSE_TIMEOUT_S):
            await self._all_polled.wait()

    # -- reporting ----------------------------------------------------------------------------

    def _now_ms(self) -> int:
        return round((trio.current_time() - self._started_at) * 1000)

    def _report_status(
        self, server: WatchedServer, responses: Mapping[str, Json | None], events: EventBuffer
    ) -> None:
        server.responses = {path: body for path, body in responses.items() if body is not None}
        report = Report(server.url, server.asked_at_ms, self._now_ms(), responses=server.responses)
        self._report(server, report, events)
        server.has_status.set()

    def _report_error(self, server: WatchedServer, problem: BaseException) -> None:
        # A timeout is dated when the silence began, which is before any election that it caused.
        at_ms = self._now_ms()
        if not (server.error or server.has_status.is_set()):
            at_ms = server.asked_at_ms
        is_rejection = isinstance(problem, GatewayError) or not isinstance(problem, NoResponseError)
        # A stream has no end, so it is no news that its response was cut short.
        error = (
            str(problem).removesuffix(" before the response was complete")
            or "the connection failed"
        )
        report = Report(server.url, at_ms, at_ms, error=error, is_rejection=is_rejection)
        self._report(server, report, take_events(server))

    def _report(self, server: WatchedServer, report: Report, events: EventBuffer) -> None:
        arrivals = []
        for at_ms, line in events.lines:
            try:
                arrivals.append(Arrival(at_ms, parse_json_object(line)))
            except OBSERVATION_ERRORS:
                events.skipped += 1
        server.error = report.error
        self._on_report(replace(report, events=arrivals, skipped=events.skipped))
        self.update_count += 1
        if all(server.error != NO_RESPONSE_YET for server in self.servers):
            self._all_polled.set()

    # -- the status of a server ---------------------------------------------------------------

    def _begin_poll(self, server: WatchedServer) -> None:
        server.asked_at_ms = self._now_ms()
        server.has_status = trio.Event()

    async def _keep_polling_member(self, server: WatchedServer) -> None:
        """Request the status in the trace stream, where its place among the events is exact."""
        while True:
            self._begin_poll(server)
            if status := await self._fetch_json(server, f"{MEMBER}?watcher={server.watcher}"):
                # A server of release 0.10 or earlier responds directly.
                self._report_status(server, {MEMBER: status}, take_events(server))
            with trio.move_on_after(RESPONSE_TIMEOUT_S):
                await server.has_status.wait()
            if not server.has_status.is_set():
                raise NoResponseError("its trace stream has stalled")
            await sleep_until_next(MEMBER_POLL_S)

    async def _keep_polling_v2(self, server: WatchedServer) -> None:
        while True:
            self._begin_poll(server)
            events = take_events(server)  # first, so that the status includes their commits
            responses = {path: await self._fetch_json(server, path) for path in ETCD_STATUS_PATHS}
            responses |= await self._keys(server)
            self._report_status(server, responses, events)
            await sleep_until_next(ETCD_POLL_S)

    async def _fetch_json(self, server: WatchedServer, path: str) -> Json | None:
        """Fetch an endpoint. Return None if it is missing; raise `ValueError` if not JSON."""
        response = await self._client.request(server.url, "GET", path)
        check_authorized(response.status, path)
        return parse_json_object(response.body) if response.status == 200 else None

    async def _keys(self, server: WatchedServer) -> Mapping[str, Json | None]:
        """The keys of both stores of an etcd, fetched only after a change."""
        paths = (KEYS, v3_observer.RANGE) if server.v3 else (KEYS,)
        if not server.wants_keys:
            return {path: server.responses.get(path) for path in paths}
        server.wants_keys = False
        keys = {}
        if server.v3:
            keys[v3_observer.RANGE] = await server.v3.keys()
        if not server.has_many_keys:
            response = await self._client.request(server.url, "GET", KEYS)
            server.has_many_keys = len(response.body) > MAX_KEYS_BYTES
            if response.status == 200 and not server.has_many_keys:
                keys[KEYS] = parse_json_object(response.body)
        return keys

    # -- the events of a server ---------------------------------------------------------------

    def _on_trace_line(self, server: WatchedServer, line: bytes) -> None:
        if line.startswith(b'{"status":'):
            status = dict(parse_json_object(line)["status"])
            self._report_status(server, {MEMBER: status}, take_events(server))
        elif line.startswith(b'{"missed":'):
            server.events.skipped += int(parse_json_object(line)["missed"])
        else:
            server.events.add_trace_line(self._now_ms(), line)

    def _on_key_change(self, server: WatchedServer, line: bytes) -> None:
        server.wants_keys = True
        server.events.add_key_change(self._now_ms(), line)

    # -- the v3 API of an etcd ----------------------------------------------------------------

    async def _observe_v3(self, server: WatchedServer) -> None:
        observer = V3Observer(self._v3_client, server.url, self._credentials)
        await observer.log_in()
        status = await observer.call(v3_observer.STATUS, {})
        keep_polling = partial(self._keep_polling_v3, server, observer, status)
        if status.get("isLearner"):  # a learner serves no watches
            await keep_polling()
        else:
            await self._watch_v3(server, observer, keep_polling)

    async def _observe_v3_beside_v2(self, server: WatchedServer, has_tried: trio.Event) -> None:
        """Observe the v3 store if possible. A v2 account may be unable to, which is no error."""
        observer = V3Observer(self._v3_client, server.url, self._credentials)

        async def on_watching() -> None:
            server.v3 = observer
            server.v3_error = ""
            server.wants_keys = True
            has_tried.set()

        while True:
            server.v3 = None
            try:
                await observer.log_in()
                await self._watch_v3(server, observer, on_watching)
            except* OBSERVATION_ERRORS as problems:
                server.v3 = None
                server.v3_error = str(unwrap_exception_group(problems))
            has_tried.set()
            await trio.sleep(V3_RETRY_S)

    async def _watch_v3(
        self, server: WatchedServer, observer: V3Observer, poll: Callable[[], Awaitable[None]]
    ) -> None:
        await observer.keys()  # a read explains a missing permission better than a watch does
        with closing(await observer.watch()) as connection:
            async with aclosing(lines(connection)) as stream, trio.open_nursery() as nursery:
                # The first line confirms the watch, so no change after the first poll is missed.
                confirmation = parse_json_object(await anext(stream, b"{}"))
                v3_observer.parse_watch_events(confirmation)  # raises if it is a rejection
                nursery.start_soon(poll)
                async for line in stream:
                    for event in v3_observer.parse_watch_events(parse_json_object(line)):
                        self._on_key_change(server, json.dumps(event).encode())
                nursery.cancel_scope.cancel()

    async def _keep_polling_v3(
        self, server: WatchedServer, observer: V3Observer, status: Json
    ) -> None:
        keys: Json = {}
        while True:
            self._begin_poll(server)
            events = take_events(server)  # first, so that the status includes their commits
            if server.wants_keys or status.get("isLearner"):
                server.wants_keys = False
                keys = await observer.keys()
            members = await observer.members()
            if members and status.get("isLearner"):  # a learner would not have served the list
                raise NoResponseError("it has just been promoted")  # start again, now with a watch
            responses = {
                v3_observer.STATUS: status,
                v3_observer.MEMBERS: members or {},
                v3_observer.RANGE: keys,
                VARIABLES: await self._fetch_json(server, VARIABLES) or {},
            }
            self._report_status(server, responses, events)
            await sleep_until_next(ETCD_POLL_S)

    # -- holding ------------------------------------------------------------------------------

    async def control_gate(self, server: WatchedServer, name: str, operation: str) -> None:
        """Hold, step or open a gate, raising `UserError` if the server rejects that."""
        headers = {"Content-Type": "application/x-www-form-urlencoded"}
        body = f"watcher={server.watcher}&do={operation}".encode()
        try:
            response = await self._client.request(
                server.url, "PUT", f"/debug/gates/{name}", headers, body
            )
        except NoResponseError as problem:
            raise UserError(f"{server.url} is not responding: {problem}.") from None
        if response.status != 200:
            reason = response.body.decode(errors="replace").strip()
            if not reason:
                reason = f"it responded with {response.status}"
            raise UserError(f"{server.url} rejected the request: {reason}")


def take_events(server: WatchedServer) -> EventBuffer:
    """Remove and return the events that await a server's next report."""
    events = server.events
    server.events = EventBuffer()
    return events


async def sleep_until_next(interval_s: float) -> None:
    """Sleep until a multiple of the interval, so that all servers are polled at the same time."""
    await trio.sleep(interval_s - trio.current_time() % interval_s)


def check_authorized(status: int, path: str) -> None:
    """Raise `NoResponseError` if a response's status says that the account has no access."""
    if status in AUTH_ERROR_STATUSES:
        raise GatewayError(
            f"it responded with {status} at {path}, which requires an account with read permission"
        )


def parse_json_object(text: bytes) -> Json:
    """Parse a JSON object, raising `ValueError` for anything else."""
    document = json.loads(text)
    if not isinstance(document, dict):
        raise ValueError(f"expected a JSON object, found {text[:40]!r}")
    return document


async def lines(connection: ClientConnection) -> AsyncGenerator[bytes, None]:
    """Yield the lines of a streaming response."""
    pending = b""
    while chunk := await connection.read_chunk():
        *complete, pending = (pending + chunk).split(b"\n")
        for line in complete:
            if line:
                yield line
        if len(pending) > MAX_LINE_BYTES:
            raise NoResponseError(f"it sent a line of more than {MAX_LINE_BYTES} bytes")
