"""Observing a server without a trace stream, such as a real etcd, at little cost to it.

    /debug/vars                  Raft's state; needs neither a login nor a quorum     twice a second
    /v3/maintenance/status       alarms, applied index, cluster ID, role              twice a second
    /v3/cluster/member/list      the members, as this one knows them                  twice a second
    /v3/watch                    each change, as soon as this member applies it       a stream
    /v2/...                      the same for the v2 store, if it is served

No repeated request takes longer with more keys, or adds an entry to the log. That rules out a range
request (`known_keys`), a list of the alarms, and the `/health` of etcd 3.4.

Only Raft's state is essential. Each other part has its own task, and if that fails, its page is
replaced by the reason.

Source: etcd 3.4 to 3.7 etcdserver/api/v3rpc/maintenance.go (Status), etcdserver/api/etcdhttp.
"""

import json
from collections.abc import Awaitable, Callable
from typing import NoReturn

import trio

from learnetcd.errors import unwrap_exception_group
from learnetcd.etcd.net.http_client import NoResponseError
from learnetcd.etcd.server.observe.endpoint import (
    OBSERVATION_ERRORS,
    Endpoint,
    Json,
    RejectionError,
    describe_failure,
    parse_json_object,
    sleep_until_next,
)
from learnetcd.etcd.server.observe.gateway import (
    ALL_KEYS,
    IS_LEARNER,
    MEMBERS,
    RANGE,
    STATUS,
    Gateway,
)
from learnetcd.etcd.server.observe.known_keys import KEYS, V2Keys, V3Keys

POLL_S = 0.5
RETRY_S = 2
"""The delay before asking again for a part that could not be read."""
SLOW_POLL_S = 5
"""The same if etcd logs each failure, or checks a password for each request."""

VARIABLES = "/debug/vars"
HEALTH = "/health?serializable=true"
V2_SELF = "/v2/stats/self"
V2_STORE = "/v2/stats/store"
V2_MEMBERS = "/v2/members"
V2_WATCH = "/v2/keys/?wait=true&recursive=true&stream=true"
PROBLEMS = "problems"
"""Not a page of the server: for each page that could not be read, the reason."""


class EtcdObserver:
    """What is known about one server. The login and the keys outlast a broken connection."""

    def __init__(
        self,
        endpoint: Endpoint,
        on_key_change: Callable[[bytes], None],
        on_gap: Callable[[int], None],
    ) -> None:
        """`on_gap` gets the number of revisions that passed while there was no watch."""
        self._endpoint = endpoint
        self._on_gap = on_gap
        self._on_key_change = on_key_change
        self._forget_member()
        self._pages: dict[str, Json] = {}
        self._problems: dict[str, str] = {}
        self._tried: dict[str, trio.Event] = {}
        self._serves_v2 = False

    def _forget_member(self) -> None:
        self._gateway = Gateway(self._endpoint)
        self._v3_keys = V3Keys()
        self._v2_keys = V2Keys()
        self._raft: Json = {}

    async def start(self, nursery: trio.Nursery) -> None:
        """Start a task for each part, and give them a moment to read it."""
        await self._read_variables()
        self._serves_v2 = await self._endpoint.get_json(V2_SELF) is not None
        tasks: dict[str, Callable[[], Awaitable[None]]] = {
            STATUS: self._poll_status,
            MEMBERS: self._poll_members,
            RANGE: self._watch_v3,
        }
        if self._serves_v2:
            tasks[KEYS] = self._watch_v2
        self._pages = {}
        self._problems = dict.fromkeys(tasks, "it has not responded to that request yet")
        self._tried = {path: trio.Event() for path in tasks}
        for path, task in tasks.items():
            nursery.start_soon(self._keep_running, path, task)
        with trio.move_on_after(self._endpoint.client.timeout_s / 2):
            for tried in self._tried.values():
                await tried.wait()
            await self._read_health()
        nursery.start_soon(self._keep_reading_health)

    async def poll(self) -> dict[str, Json]:
        """Return Raft's present state, and the latest of everything else."""
        pages = {**self._pages, PROBLEMS: dict(self._problems)}
        if RANGE not in self._problems:
            pages[RANGE] = self._v3_keys.as_response()
        if self._serves_v2 and KEYS not in self._problems:
            pages[KEYS] = self._v2_keys.as_response()
        pages[VARIABLES] = await self._read_variables()
        if self._serves_v2:
            for path in (V2_SELF, V2_STORE, V2_MEMBERS):
                if page := await self._endpoint.get_json(path):
                    pages[path] = page
        return pages

    async def _read_variables(self) -> Json:
        variables = await self._endpoint.get_json(VARIABLES)
        if variables is None:
            raise RejectionError(f"it has no {VARIABLES}; check that this is etcd's client port")
        raft = variables["raft.status"]
        if raft["id"] == "0":  # a stopped Raft node reports an empty status
            raise NoResponseError("it is shutting down")
        if self._raft and (raft["id"] != self._raft["id"] or raft["commit"] < self._raft["commit"]):
            # It has been replaced or restored. A token contains an index of the old log, and etcd
            # would not reject it, but wait for the new log to get that far.
            self._forget_member()
            raise NoResponseError("it is restarting")
        self._raft = raft
        self._gateway.leadership = (raft["term"], raft["lead"]) if raft["lead"] != "0" else None
        return variables

    # -- the parts that may fail --------------------------------------------------------------

    async def _keep_running(self, path: str, task: Callable[[], Awaitable[None]]) -> NoReturn:
        while True:
            delay_s = POLL_S
            try:
                await task()
            except* OBSERVATION_ERRORS as problems:
                self._pages.pop(path, None)
                self._problems[path], _ = describe_failure(unwrap_exception_group(problems))
                self._tried[path].set()
                delay_s = SLOW_POLL_S if path == KEYS else RETRY_S
            await sleep_until_next(delay_s)

    def _has_read(self, path: str) -> None:
        self._problems.pop(path, None)
        self._tried[path].set()

    @property
    def _is_learner(self) -> bool:
        return bool(self._pages.get(STATUS, {}).get("isLearner"))

    async def _poll_status(self) -> None:
        self._pages[STATUS] = await self._gateway.call(STATUS, {})
        self._has_read(STATUS)

    async def _poll_members(self) -> None:
        self._pages[MEMBERS] = await self._gateway.call(MEMBERS, {})
        self._has_read(MEMBERS)

    async def _keep_reading_health(self) -> NoReturn:
        while True:
            await sleep_until_next(SLOW_POLL_S)
            await self._read_health()

    async def _read_health(self) -> None:
        """Find the alarms without the gateway, if that adds no entry: since 3.5, without v2."""
        health = None
        try:
            if STATUS in self._problems and not self._serves_v2:
                versions = await self._endpoint.get_json("/version") or {}
                major, minor, *_ = str(versions["etcdserver"]).split(".")
                if (int(major), int(minor)) >= (3, 5):
                    response = await self._endpoint.get(HEALTH)  # with an alarm, its status is 503
                    health = parse_json_object(response.body)
        except OBSERVATION_ERRORS:
            pass  # the alarms are then unknown, for the reason that Status has given
        if health:
            self._pages[HEALTH] = health
        else:
            self._pages.pop(HEALTH, None)

    async def _watch_v3(self) -> None:
        """Follow the watch until it ends, as it does if it falls behind a compaction."""
        await self._tried[STATUS].wait()
        if self._is_learner:
            raise RejectionError(IS_LEARNER)
        await self._check_access()  # a read explains a rejection better than a watch does
        async with self._gateway.watch() as (revision, stream), trio.open_nursery() as nursery:
            missed = self._v3_keys.revisions_missed(revision)
            await self._v3_keys.catch_up(self._gateway, revision)
            self._on_gap(missed)
            self._has_read(RANGE)
            nursery.start_soon(self._notice_authentication)
            async for line in stream:
                result = dict(parse_json_object(line).get("result") or {})
                if not result or result.get("canceled"):
                    break
                for event in result.get("events", []):
                    self._v3_keys.apply(event)
                    self._on_key_change(json.dumps(event).encode())
            nursery.cancel_scope.cancel()

    async def _check_access(self) -> None:
        await self._gateway.read_key(ALL_KEYS["key"])

    async def _notice_authentication(self) -> None:
        """Etcd does not end a watch when authentication is enabled, but we should not read on."""
        while not self._gateway.token:
            await sleep_until_next(RETRY_S)
            await self._check_access()

    async def _watch_v2(self) -> None:
        async with self._endpoint.stream(V2_WATCH) as stream:
            await self._v2_keys.catch_up(self._endpoint)
            self._has_read(KEYS)
            async for line in stream:
                self._v2_keys.apply(parse_json_object(line))
                self._on_key_change(line)
