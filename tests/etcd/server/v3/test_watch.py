"""A stream with watchers: their ids, and a client that takes less than it gets."""

from collections.abc import Awaitable, Callable
from types import SimpleNamespace
from typing import Any

import pytest
import trio
from trio.testing import MockClock, wait_all_tasks_blocked

from learnetcd.etcd.api_v2.meters import Meters
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import Outcome, V3MemberResponse
from learnetcd.etcd.server.v3 import watch
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.server.v3.callers import Client
from learnetcd.etcd.store_v3.errors import EMPTY_WATCH
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError, Status
from learnetcd.etcd.wire.rpcpb.values import Event, KeyValue, ResponseHeader
from learnetcd.etcd.wire.rpcpb.watch import (
    WatchCancelRequest,
    WatchCreateRequest,
    WatchProgressRequest,
    WatchRequest,
    WatchResponse,
)

NOW = ResponseHeader(revision=9)


class FakeWatchDriver:
    """A member that tells watchers what the test wants."""

    def __init__(self) -> None:
        self.watchers: dict[int, Any] = {}
        self.create_requests: list[WatchCreateRequest] = []
        self.meters = Meters()
        self.member = SimpleNamespace(v3=SimpleNamespace(store=Mvcc()))
        self._ids = iter(range(1, 1000))

    def next_request_id(self) -> int:
        return next(self._ids)

    def submit(self, request_id: int, request: V3Request, client: Any) -> None:
        message = request.message
        if isinstance(message, WatchProgressRequest):
            client.on_reply(V3MemberResponse(Outcome.DONE, response=WatchResponse(NOW)))
        elif isinstance(message, WatchCreateRequest) and message.range_end == b"a":
            client.on_reply(V3MemberResponse(Outcome.REFUSED, refused=RpcError(EMPTY_WATCH)))
        else:
            assert isinstance(message, WatchCreateRequest)
            self.create_requests.append(message)
            self.watchers[request_id] = client
            client.on_reply(
                V3MemberResponse(Outcome.WAITING, response=WatchResponse(NOW, created=True))
            )

    def cancel(self, request_id: int) -> None:
        self.watchers.pop(request_id, None)

    def is_waiting(self, request_id: int) -> bool:
        return request_id in self.watchers

    def is_catching_up(self, request_id: int) -> bool:
        return False

    def put(self, revision: int) -> None:
        """Tell all watchers of a new value."""
        event = Event(kv=KeyValue(b"b", mod_revision=revision))
        for watcher in list(self.watchers.values()):
            watcher.on_watch_response(
                WatchResponse(ResponseHeader(revision=revision), events=(event,))
            )


class AnonymousAuth:
    """Knows no users."""

    def __init__(self, driver: FakeWatchDriver) -> None:
        self._driver = driver

    async def client(self, call: Call) -> Client:
        return Client(self._driver, "")


class FakeWatchCall(Call):
    """A client that takes responses while `has_room` is set."""

    certificate_name = ""

    def __init__(self) -> None:
        self.metadata = {}
        self.to_server, self._requests = trio.open_memory_channel[WatchRequest](100)
        self.has_room = trio.Event()
        self.has_room.set()
        self.responses: list[WatchResponse] = []

    async def next_request(self) -> Message | None:
        try:
            return await self._requests.receive()
        except trio.EndOfChannel:
            return None

    async def send(self, response: Message) -> None:
        await self.has_room.wait()
        assert isinstance(response, WatchResponse)
        self.responses.append(response)

    def end(self, status: Status | None = None) -> None:
        raise AssertionError("a stream does not end itself")

    async def send_request(self, **request: Any) -> None:
        await self.to_server.send(WatchRequest(**request))
        await wait_all_tasks_blocked()

    def take_responses(self) -> list[WatchResponse]:
        responses, self.responses = self.responses, []
        return responses


def run_scenario(
    scenario: Callable[[FakeWatchDriver, FakeWatchCall], Awaitable[None]],
) -> FakeWatchDriver:
    """Play a scene on a stream, and give the driver as it is when the client has left."""
    driver, client = FakeWatchDriver(), FakeWatchCall()

    async def main() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(watch.watch, driver, AnonymousAuth(driver), client)
            await scenario(driver, client)
            nursery.cancel_scope.cancel()

    trio.run(main, clock=MockClock(autojump_threshold=0.01))
    return driver


def test_watch_ids_count_from_0_and_skip_client_assigned_ids():
    async def scenario(driver: FakeWatchDriver, client: FakeWatchCall) -> None:
        for watch_id in (0, 1, 0, 1):
            await client.send_request(create_request=WatchCreateRequest(b"b", watch_id=watch_id))
        await client.send_request(create_request=WatchCreateRequest(b"b", range_end=b"a"))
        results = [
            (response.watch_id, response.canceled, response.cancel_reason)
            for response in client.take_responses()
        ]
        assert results == [
            (0, False, ""),
            (1, False, ""),
            (2, False, ""),
            (-1, True, watch.DUPLICATE_ID),
            (-1, True, "mvcc: watcher range is empty"),
        ]
        await client.send_request(cancel_request=WatchCancelRequest(1))
        await client.send_request(cancel_request=WatchCancelRequest(7))
        assert client.take_responses() == [WatchResponse(NOW, watch_id=1, canceled=True)]
        assert len(driver.watchers) == 2

    assert not run_scenario(scenario).watchers, "a client that has left watches nothing"


def test_stalled_client_has_a_bounded_buffer_and_misses_no_events():
    async def scenario(driver: FakeWatchDriver, client: FakeWatchCall) -> None:
        await client.send_request(create_request=WatchCreateRequest(b"b"))
        client.take_responses()
        client.has_room = trio.Event()
        for revision in range(10, 1000):
            driver.put(revision)
            await trio.lowlevel.checkpoint()
        assert not driver.watchers, "it has left the member"
        await client.send_request(progress_request=WatchProgressRequest())
        client.has_room.set()
        await wait_all_tasks_blocked()
        responses = client.take_responses()
        last = responses[-2].events[0].kv
        assert last is not None
        assert len(responses) - 1 <= watch.MAX_UNSENT_RESPONSES + 1
        assert responses[-1] == WatchResponse(NOW, watch_id=-1)
        assert [create.start_revision for create in driver.create_requests] == [
            0,
            last.mod_revision + 1,
        ]
        driver.put(1000)
        await wait_all_tasks_blocked()
        assert [
            response.events[0].kv.mod_revision
            for response in client.take_responses()
            if response.events[0].kv
        ] == [1000]

    run_scenario(scenario)


@pytest.mark.parametrize("ending", ["reads", "cancels", "leaves"])
def test_a_watcher_counts_as_slow_while_its_client_is_stalled(ending):
    async def scenario(driver: FakeWatchDriver, client: FakeWatchCall) -> None:
        await client.send_request(create_request=WatchCreateRequest(b"b"))
        client.has_room = trio.Event()
        for revision in range(10, 10 + 2 * watch.MAX_UNSENT_RESPONSES):
            driver.put(revision)
        assert len(driver.meters.paused_watchers) == 1
        if ending == "leaves":
            return
        if ending == "cancels":
            await client.send_request(cancel_request=WatchCancelRequest(0))
        else:
            client.has_room.set()
            await wait_all_tasks_blocked()
        assert not driver.meters.paused_watchers

    assert not run_scenario(scenario).meters.paused_watchers


@pytest.mark.parametrize("progress_notify", [True, False])
def test_idle_watcher_gets_progress_notifications_if_requested(progress_notify):
    async def scenario(driver: FakeWatchDriver, client: FakeWatchCall) -> None:
        create = WatchCreateRequest(b"b", progress_notify=progress_notify)
        await client.send_request(create_request=create)
        await trio.sleep(watch.PROGRESS_S + 1)
        assert client.take_responses()[1:] == [WatchResponse(NOW)] * progress_notify
        driver.put(10)
        await trio.sleep(watch.PROGRESS_S)
        assert len(client.take_responses()) == 1, "it had an event since"

    run_scenario(scenario)
