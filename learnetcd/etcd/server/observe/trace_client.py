"""Attachment: watching servers that run in other processes.

                        /debug/trace    each event, as it happens  --->  events
    learnetcd serve
                        /debug/member   five times a second        --->  WatchedServer.responses
    --trace-stream      /debug/gates    <---  hold, step, open

    a real etcd         a watch of all keys, as it happens         --->  events
                        its status endpoints, twice a second       --->  WatchedServer.responses

An etcd's v3 store, and without v2 also its status, is observed through its gateway (`v3_observer`).

A server may require a certificate, or a user name and password. These are given as for etcdctl, in
flags (`--ca-file`, `--username` ...) or variables (ETCDCTL_CA_FILE ...).

An attachment is read-only unless the user holds a gate. To a real etcd it is just another client.
It keeps retrying an unreachable server for as long as it runs.
"""

from __future__ import annotations

import json
from collections import deque
from collections.abc import AsyncGenerator, Awaitable, Callable, Mapping
from contextlib import aclosing, closing
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import trio

from learnetcd.errors import UserError, unwrap_exception_group
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.http_client import ClientConnection, HttpClient, NoResponseError
from learnetcd.etcd.server.observe import v3_observer
from learnetcd.etcd.server.observe.v3_observer import V3Observer

RESPONSE_TIMEOUT_S = 3
RETRY_S = 0.5
"""The delay before retrying an unreachable server."""
V3_RETRY_S = 10
"""The delay before asking again for a v3 store that could not be read."""
MEMBER_POLL_S = 0.2
ETCD_POLL_S = 0.5
"""The status polling intervals for a learnetcd member and for a real etcd."""

MAX_EVENTS = 10_000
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
OBSERVATION_ERRORS = (NoResponseError, ValueError, TypeError, RecursionError)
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
    v3_keys: Json | None = None
    """For an etcd that also serves v2: its first v3 keys, if they can be read."""

    @property
    def has_responded(self) -> bool:
        """Whether the server is watched, or it is known why it can't be."""
        if self.error:
            return self.error != NO_RESPONSE_YET
        return self.is_etcd or self.watcher > 0


class Attachment:
    """All watched servers."""

    def __init__(self, urls: tuple[str, ...], credentials: Credentials) -> None:
        """Prepare to watch these servers; `run` connects to them."""
        self.servers = [WatchedServer(url) for url in urls]
        self.events: deque[tuple[int, WatchedServer, Json]] = deque(maxlen=MAX_EVENTS)
        """The events of all servers in the order of their arrival, numbered from 1."""
        self._event_count = 0
        self.update_count = 0
        """Incremented on every update."""
        self._client = HttpClient(RESPONSE_TIMEOUT_S, credentials=credentials)
        self._credentials = credentials
        self._v3_client = HttpClient(RESPONSE_TIMEOUT_S, credentials=credentials.certificates)
        """Sends no v2 password, which the gateway would mistake for a token."""
        self._all_polled = trio.Event()

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Watch, until cancelled."""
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
                self._note_change(server, "it closed the connection")
            except* OBSERVATION_ERRORS as problems:
                self._note_change(server, str(unwrap_exception_group(problems)))
            server.watcher = 0
            server.wants_keys = True
            await trio.sleep(RETRY_S)

    async def _observe(self, server: WatchedServer) -> None:
        """Open the stream of events, and only then poll: etcd shows its status to any client."""
        path = WATCH if server.is_etcd else TRACE
        async with self._client.stream(server.url, path, {}) as (head, connection):
            check_authorized(head.status, path)
            if head.status != 200:
                raise NoResponseError(f"it responded with {head.status} at {path}")
            async with aclosing(lines(connection)) as stream, trio.open_nursery() as nursery:
                nursery.start_soon(self._keep_polling, server)
                if server.is_etcd:
                    nursery.start_soon(self._observe_v3_beside_v2, server)
                async for line in stream:
                    self._on_event(server, parse_json_object(line))
                nursery.cancel_scope.cancel()

    async def wait_until_polled(self) -> None:
        """Wait until each server has sent its status, or is known to be out of reach."""
        with trio.move_on_after(RESPONSE_TIMEOUT_S):
            await self._all_polled.wait()

    def _note_change(self, server: WatchedServer, error: str = "") -> None:
        """Note that the state of a server has changed."""
        server.error = error
        self.update_count += 1
        if all(server.has_responded for server in self.servers):
            self._all_polled.set()

    # -- the status of a server ---------------------------------------------------------------

    async def _keep_polling(self, server: WatchedServer) -> None:
        while True:
            paths = ETCD_STATUS_PATHS if server.is_etcd else (MEMBER,)
            responses = {path: await self._fetch_json(server, path) for path in paths}
            if server.is_etcd:
                responses[KEYS] = await self._keys(server)
                responses[v3_observer.RANGE] = server.v3_keys
            server.responses = {
                path: response for path, response in responses.items() if response is not None
            }
            self._note_change(server)
            interval_s = ETCD_POLL_S if server.is_etcd else MEMBER_POLL_S
            await trio.sleep(interval_s)

    async def _fetch_json(self, server: WatchedServer, path: str) -> Json | None:
        """Fetch an endpoint. Return None if it is missing; raise `ValueError` if not JSON."""
        response = await self._client.request(server.url, "GET", path)
        check_authorized(response.status, path)
        return parse_json_object(response.body) if response.status == 200 else None

    async def _keys(self, server: WatchedServer) -> Json | None:
        """The keys of an etcd, fetched only after a change."""
        if server.wants_keys and not server.has_many_keys:
            server.wants_keys = False
            response = await self._client.request(server.url, "GET", KEYS)
            server.has_many_keys = len(response.body) > MAX_KEYS_BYTES
            if response.status == 200 and not server.has_many_keys:
                return parse_json_object(response.body)
        if server.has_many_keys:
            return None
        return dict(server.responses.get(KEYS, {}))  # the keys of the last poll

    # -- the events of a server ---------------------------------------------------------------

    def _on_event(self, server: WatchedServer, line: Json) -> None:
        if "watcher" in line:
            server.watcher = int(line["watcher"])
            self._note_change(server, server.error)
            return
        self._add_event(server, line)

    def _add_event(self, server: WatchedServer, line: Json) -> None:
        server.wants_keys = True
        self._event_count += 1
        self.events.append((self._event_count, server, line))
        self.update_count += 1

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

    async def _observe_v3_beside_v2(self, server: WatchedServer) -> None:
        """Observe the v3 store if possible. A v2 account may be unable to, which is no error."""
        observer = V3Observer(self._v3_client, server.url, self._credentials)

        async def keep_fetching_keys() -> None:
            events_seen = None
            while True:
                if events_seen != self._event_count:
                    events_seen = self._event_count
                    server.v3_keys = await observer.keys()
                await trio.sleep(ETCD_POLL_S)

        while True:
            try:
                await observer.log_in()
                await self._watch_v3(server, observer, keep_fetching_keys)
            except* OBSERVATION_ERRORS:
                server.v3_keys = None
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
                        self._add_event(server, v3_observer.summarize(event))
                nursery.cancel_scope.cancel()

    async def _keep_polling_v3(
        self, server: WatchedServer, observer: V3Observer, status: Json
    ) -> None:
        keys: Json = {}
        while True:
            if server.wants_keys or status.get("isLearner"):
                server.wants_keys = False
                keys = await observer.keys()
            members = await observer.members()
            if members and status.get("isLearner"):  # a learner would not have served the list
                raise NoResponseError("it has just been promoted")  # start again, now with a watch
            server.responses = {
                v3_observer.STATUS: status,
                v3_observer.MEMBERS: members or {},
                v3_observer.RANGE: keys,
                VARIABLES: await self._fetch_json(server, VARIABLES) or {},
            }
            self._note_change(server)
            await trio.sleep(ETCD_POLL_S)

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


def check_authorized(status: int, path: str) -> None:
    """Raise `NoResponseError` if a response's status says that the account has no access."""
    if status in AUTH_ERROR_STATUSES:
        raise NoResponseError(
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
