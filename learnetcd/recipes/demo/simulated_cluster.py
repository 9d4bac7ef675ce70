"""A simulated cluster for trio programs. Both share a virtual clock that skips idle time.

    async def program(cluster: SimulatedCluster, nursery: trio.Nursery) -> None:
        etcd = Client(cluster.urls, SimulatedTransport(cluster))
        await etcd.set("/x", "1")

    run_on_simulated_cluster(program, seed=7)

The members come from the simulator, so a fault is a decision: `cluster.decide(Crash(2))`. Each
program has its own connection to the members, which can fail separately:
`transport.unreachable.add(1)`.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Mapping
from contextlib import asynccontextmanager, contextmanager, suppress
from itertools import count
from math import inf
from typing import cast

import trio
from trio.testing import MockClock

from learnetcd.client.client import RESPONSE_TIMEOUT_S
from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.request import MemberResponse
from learnetcd.core.store.event import Event
from learnetcd.etcd.api.api import Api
from learnetcd.etcd.api.http import HttpRequest, HttpResponse, Result, Submission
from learnetcd.etcd.api.server_info import ServerInfo
from learnetcd.net.http_client import NoResponseError, NotConnectedError
from learnetcd.simulator import calls, world_queries
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.decisions import (
    Cancel,
    Decision,
    ImpossibleDecisionError,
    PassTime,
    Submit,
)
from learnetcd.simulator.gateway import GatewayCall
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.world import World

RETRANSMIT_DELAY_S = 0.2
"""The delay before TCP retransmits unacknowledged data."""


def run_on_simulated_cluster(
    program: Callable[[SimulatedCluster, trio.Nursery], Awaitable[None]],
    *,
    members: tuple[int, ...] = (1, 2, 3),
    seed: int = 7,
) -> None:
    """Run a program against a cluster that has a leader. All tasks end when the program does."""

    async def main() -> None:
        cluster = SimulatedCluster(Setup(members=members, seed=seed, profile="etcd-3.3"))
        async with trio.open_nursery() as nursery:
            await nursery.start(cluster.run)
            await program(cluster, nursery)
            nursery.cancel_scope.cancel()

    trio.run(main, clock=MockClock(autojump_threshold=0))


class SimulatedCluster:
    """A world whose clock is trio's."""

    def __init__(self, setup: Setup) -> None:
        """Start with newly booted members."""
        self.world = World(setup.with_corrections())
        self.members = setup.members
        self.urls = [url_of(member) for member in self.members]
        self.request_ids = count(1)
        self._began = trio.current_time()
        self._changed = trio.Event()

    async def run(self, *, task_status: trio.TaskStatus[None]) -> None:
        """Run the cluster in the background. The caller waits until all members know a leader."""
        is_starting = True
        while True:
            if is_starting and all(self.world.member(id).known_leader for id in self.members):
                is_starting = False
                task_status.started()
            due = self.world.next_at()
            changed = self._changed
            deadline = inf if due is None else self._began + due / 1000
            with trio.move_on_at(deadline):
                await changed.wait()
                continue  # something else came first, and may have changed what comes next
            decision = self.world.next_decision()
            assert decision is not None
            self.decide(decision)
            await trio.lowlevel.checkpoint()

    @property
    def leader(self) -> int | None:
        """The leader, if any. If there are two, the one with the higher term."""
        return world_queries.leader_of_latest_term(self.world) or None

    def decide(self, decision: Decision) -> None:
        """Execute a decision now."""
        now = int((trio.current_time() - self._began) * 1000)
        due = self.world.next_at()
        if self.world.now < now and (due is None or now <= due):
            self.world.decide(PassTime(now))
        self.world.decide(decision)
        self._changed.set()
        self._changed = trio.Event()

    async def wait_until(
        self, request_id: int, predicate: Callable[[ClientRecord], bool]
    ) -> ClientRecord:
        """Wait until a client has received what it is waiting for."""
        while not predicate(record := self.world.clients[request_id]):
            await self._changed.wait()
        return record


@contextmanager
def response_timeout() -> Iterator[None]:
    """Give up after as long as the client does on a real connection."""
    with trio.move_on_after(RESPONSE_TIMEOUT_S) as scope:
        yield
    if scope.cancelled_caught:
        raise NoResponseError(f"no response within {RESPONSE_TIMEOUT_S:g} s")


def lowercase_headers(response: Result) -> HttpResponse:
    """The response as a client sees it, with lowercase header names."""
    assert isinstance(response, HttpResponse), "no program here has a password"
    headers = tuple((name.lower(), value) for name, value in response.headers)
    return HttpResponse(response.status, headers, response.body)


def url_of(member: int) -> str:
    """The URL at which programs reach a member."""
    return f"http://S{member}"


def member_of(url: str) -> int:
    """The member at a URL."""
    return int(url.removeprefix("http://S"))


class SimulatedTransport:
    """The connection of one program to the members."""

    def __init__(self, cluster: SimulatedCluster, delay_s: float = 0) -> None:
        """Connect to all members, with a one-way delay of `delay_s`.

        trio wakes tasks that are due at the same moment in random order. Giving each program a
        different delay prevents such ties, which makes runs deterministic.
        """
        self.cluster = cluster
        self.delay_s = delay_s
        self.unreachable: set[int] = set()
        """Members that are cut off from this program, in both directions."""
        self.responses_lost_from: set[int] = set()
        """Members that receive this program's requests, but whose responses are lost."""

    def close(self) -> None:
        """Do nothing: there are no sockets."""

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes = b"",
    ) -> HttpResponse:
        """Send a request and wait for its response."""
        with response_timeout():
            result, request_id = await self._send(url, method, path, headers or {}, body)
            if isinstance(result, Submission):
                result = result.respond(await self._wait_for_response(url, request_id))
        return lowercase_headers(result)

    async def start_request(
        self, url: str, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> tuple[HttpResponse, WatchBody]:
        """Send a request that has a streaming response."""
        with response_timeout():
            result, request_id = await self._send(url, method, path, headers, body)
            response = await self._wait_for_response(url, request_id)
        assert isinstance(result, Submission), "the member sends the pieces"
        head = lowercase_headers(result.respond(response))
        return head, WatchBody(self, url, result, request_id, head.body)

    @asynccontextmanager
    async def stream(
        self, url: str, path: str, headers: Mapping[str, str]
    ) -> AsyncIterator[tuple[HttpResponse, WatchBody]]:
        """Like `start_request`, but for GET. The body is closed at the end of the block."""
        head, body = await self.start_request(url, "GET", path, headers, b"")
        try:
            yield head, body
        finally:
            body.close()

    async def _send(
        self, url: str, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> tuple[Result, int]:
        """Hand a request to a member. Return its response or pending submission, and its ID."""
        await trio.sleep(self.delay_s)
        member = member_of(url)
        world = self.cluster.world
        if member in self.unreachable or not world.alive(member):
            raise NotConnectedError(f"connection refused by {url}")
        if path.startswith("/v3/"):
            result: Result = GatewayCall(path, body).submission()
        else:
            path, _, query = path.partition("?")
            lowercase = {name.lower(): value for name, value in headers.items()}
            request = HttpRequest(method, path, query, lowercase, body)
            result = Api(world.member(member), ServerInfo(f"S{member}", 1)).handle(request)
        request_id = next(self.cluster.request_ids)
        if isinstance(result, Submission):
            self.cluster.decide(Submit(member, request_id, result.request))
        elif world.paused(member):
            await trio.sleep_forever()
        return result, request_id

    async def _wait_for_response(self, url: str, request_id: int) -> MemberResponse:
        await self.wait_for_record(url, request_id, lambda client: client.answer is not None)
        try:
            return calls.response_to(self.cluster.world, request_id)
        except calls.NotConnectedError:
            raise NotConnectedError(f"connection refused by {url}") from None
        except calls.ConnectionLostError:
            raise NoResponseError("the connection broke") from None

    async def wait_for_record(
        self, url: str, request_id: int, predicate: Callable[[ClientRecord], bool]
    ) -> ClientRecord:
        """Wait until this program has what it is waiting for. Lost responses are resent."""
        record = await self.cluster.wait_until(request_id, predicate)
        while member_of(url) in self.unreachable | self.responses_lost_from:  # noqa: ASYNC110
            await trio.sleep(RETRANSMIT_DELAY_S)
        await trio.sleep(self.delay_s)
        return record


class WatchBody:
    """A watcher's events, as a streaming body."""

    def __init__(
        self,
        transport: SimulatedTransport,
        url: str,
        submission: Submission,
        request_id: int,
        first: bytes,
    ) -> None:
        self._transport = transport
        self._url = url
        self._submission = submission
        self._request_id = request_id
        self._delivered = 0
        self._first_chunk = first

    async def read_chunk(self) -> bytes:
        """Wait for the next event. Return b"" at the end of the stream."""
        if self._first_chunk:
            chunk = self._first_chunk
            self._first_chunk = b""
            return chunk
        record = await self._transport.wait_for_record(
            self._url,
            self._request_id,
            lambda client: client.has_news(self._delivered) or self._has_lost_leader(),
        )
        if len(record.notices) == self._delivered:
            return b""
        assert self._submission.notice is not None, "a watch has notices"
        event = cast("Event", record.notices[self._delivered])  # of v2 or v3, as the submission is
        self._delivered += 1
        return self._submission.notice(event) or b""

    def _has_lost_leader(self) -> bool:
        """Whether the member has lost its leader, which ends v3 streams that require one."""
        member = self._transport.cluster.world.member(member_of(self._url))
        return isinstance(self._submission.request, V3Request) and not member.known_leader

    def close(self) -> None:
        """Stop watching."""
        with suppress(ImpossibleDecisionError):  # the watch has ended, or the member is gone
            self._transport.cluster.decide(Cancel(member_of(self._url), self._request_id))
