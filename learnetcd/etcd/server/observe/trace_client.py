"""Attachment: watching servers that run in other processes.

                        /debug/trace    each event, as it happens  --->  events
    learnetcd serve
                        /debug/member   five times a second        --->  status
    --trace-stream      /debug/gates    <---  hold, step, open

    a real etcd         a watch of all keys, as it happens         --->  events
                        its status endpoints, twice a second       --->  status

Each status is passed on together with the events that led to it (`reports`).

An attachment is read-only unless the user holds a gate. To a real etcd it is just another client
(`etcd_observer`). It keeps retrying an unreachable server for as long as it runs.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from urllib.parse import urlsplit

import trio

from learnetcd.errors import UserError, unwrap_exception_group
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.server.observe import etcd_observer
from learnetcd.etcd.server.observe.endpoint import (
    OBSERVATION_ERRORS,
    Endpoint,
    Json,
    describe_failure,
    parse_json_object,
    sleep_until_next,
)
from learnetcd.etcd.server.observe.etcd_observer import EtcdObserver
from learnetcd.etcd.server.observe.reports import Arrival, EventBuffer, Report
from learnetcd.etcd.server.observe.tls_probe import uses_tls

RESPONSE_TIMEOUT_S = 3
RETRY_S = 0.5
"""The delay before retrying an unreachable server."""
REJECTION_RETRY_S = 5
"""The same for a server that has rejected us, which it may log each time."""
MEMBER_POLL_S = 0.2

TRACE = "/debug/trace"
MEMBER = "/debug/member"

NO_RESPONSE_YET = "it has not responded yet"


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
        self._client = HttpClient(RESPONSE_TIMEOUT_S, credentials=credentials.certificates)
        self._endpoints = {url: Endpoint(url, self._client, credentials) for url in urls}
        self._all_polled = trio.Event()

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Watch, until cancelled."""
        self._started_at = trio.current_time()
        async with self._client, trio.open_nursery() as nursery:
            for server in self.servers:
                nursery.start_soon(self._keep_watching, server)
            task_status.started()

    async def _keep_watching(self, server: WatchedServer) -> None:
        endpoint = self._endpoints[server.url]
        observer = EtcdObserver(
            endpoint, partial(self._on_key_change, server), partial(self._on_gap, server)
        )
        while True:
            problem: BaseException = NoResponseError("it closed the connection")
            try:
                server.is_etcd = await endpoint.get_json(MEMBER) is None
                if server.is_etcd:
                    await self._observe_etcd(server, observer)
                else:
                    await self._observe_trace(server, endpoint)
            except* OBSERVATION_ERRORS as problems:
                problem = unwrap_exception_group(problems)
            error, is_rejection = describe_failure(problem)
            if not (is_rejection or server.responses) and (advice := await _check_scheme(server)):
                error = advice
                is_rejection = True
            self._report_error(server, error, is_rejection=is_rejection)
            server.watcher = 0
            await trio.sleep(REJECTION_RETRY_S if is_rejection else RETRY_S)

    async def _observe_etcd(self, server: WatchedServer, observer: EtcdObserver) -> None:
        async with trio.open_nursery() as nursery:
            await observer.start(nursery)
            while True:
                self._begin_poll(server)
                events = take_events(server)  # first, so that the status includes their commits
                self._report_status(server, await observer.poll(), events)
                await sleep_until_next(etcd_observer.POLL_S)

    async def _observe_trace(self, server: WatchedServer, endpoint: Endpoint) -> None:
        async with endpoint.stream(TRACE) as stream, trio.open_nursery() as nursery:
            greeting = parse_json_object(await anext(stream, b"{}"))
            server.watcher = int(greeting.get("watcher", 0))
            nursery.start_soon(self._keep_polling_member, server, endpoint)
            async for line in stream:
                self._on_trace_line(server, line)
            nursery.cancel_scope.cancel()

    async def wait_until_polled(self) -> None:
        """Wait until each server has sent its status, or is known to be out of reach."""
        with trio.move_on_after(2 * RESPONSE_TIMEOUT_S):
            await self._all_polled.wait()

    # -- reporting ----------------------------------------------------------------------------

    def _now_ms(self) -> int:
        return round((trio.current_time() - self._started_at) * 1000)

    def _report_status(
        self, server: WatchedServer, responses: Mapping[str, Json], events: EventBuffer
    ) -> None:
        server.responses = responses
        report = Report(server.url, server.asked_at_ms, self._now_ms(), responses=server.responses)
        self._report(server, report, events)
        server.has_status.set()

    def _report_error(self, server: WatchedServer, error: str, *, is_rejection: bool) -> None:
        # A timeout is dated when the silence began, which is before any election that it caused.
        at_ms = self._now_ms()
        if not (server.error or server.has_status.is_set()):
            at_ms = server.asked_at_ms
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
        self._on_report(
            replace(report, events=arrivals, skipped=events.skipped, missed=events.missed)
        )
        self.update_count += 1
        if all(server.error != NO_RESPONSE_YET for server in self.servers):
            self._all_polled.set()

    # -- the status of a server ---------------------------------------------------------------

    def _begin_poll(self, server: WatchedServer) -> None:
        server.asked_at_ms = self._now_ms()
        server.has_status = trio.Event()

    async def _keep_polling_member(self, server: WatchedServer, endpoint: Endpoint) -> None:
        """Request the status in the trace stream, where its place among the events is exact."""
        while True:
            self._begin_poll(server)
            if status := await endpoint.get_json(f"{MEMBER}?watcher={server.watcher}"):
                # A server of release 0.10 or earlier responds directly.
                self._report_status(server, {MEMBER: status}, take_events(server))
            with trio.move_on_after(RESPONSE_TIMEOUT_S):
                await server.has_status.wait()
            if not server.has_status.is_set():
                raise NoResponseError("its trace stream has stalled")
            await sleep_until_next(MEMBER_POLL_S)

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
        server.events.add_key_change(self._now_ms(), line)

    def _on_gap(self, server: WatchedServer, revisions: int) -> None:
        server.events.missed += revisions

    # -- holding ------------------------------------------------------------------------------

    async def control_gate(self, server: WatchedServer, name: str, operation: str) -> None:
        """Hold, step or open a gate, raising `UserError` if the server rejects that."""
        headers = {"Content-Type": "application/x-www-form-urlencoded"}
        headers |= self._endpoints[server.url].credentials.headers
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


async def _check_scheme(server: WatchedServer) -> str:
    """What to do if a URL has the wrong scheme, at which etcd just closes the connection."""
    parts = urlsplit(server.url)
    match parts.scheme, await uses_tls(parts.netloc):
        case "http", True:
            return "it uses TLS; use https:// and --cacert"
        case "https", False:
            return "it does not use TLS; use http://"
        case _:
            return ""
