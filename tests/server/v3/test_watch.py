"""A stream with watchers: their ids, and a client that takes less than it gets."""

from collections.abc import Awaitable, Callable
from typing import Any

import pytest
import trio
from trio.testing import MockClock, wait_all_tasks_blocked

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.request import Outcome, V3Answer
from learnetcd.core.mvcc.account_rules import NOBODY, Caller
from learnetcd.core.mvcc.errors import EMPTY_WATCH
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import Refused, Status
from learnetcd.core.wire.rpcpb.values import Event, KeyValue, ResponseHeader
from learnetcd.core.wire.rpcpb.watch import (
    WatchCancelRequest,
    WatchCreateRequest,
    WatchProgressRequest,
    WatchRequest,
    WatchResponse,
)
from learnetcd.server.v3 import watch
from learnetcd.server.v3.call import Call

NOW = ResponseHeader(revision=9)


class Driver:
    """A member that tells watchers what the test wants."""

    def __init__(self) -> None:
        self.watchers: dict[int, Any] = {}
        self.asked: list[WatchCreateRequest] = []
        self._ids = iter(range(1, 1000))

    def next_request_id(self) -> int:
        return next(self._ids)

    def submit(self, request_id: int, request: V3Request, client: Any) -> None:
        message = request.message
        if isinstance(message, WatchProgressRequest):
            client.replied(V3Answer(Outcome.DONE, response=WatchResponse(NOW)))
        elif isinstance(message, WatchCreateRequest) and message.range_end == b"a":
            client.replied(V3Answer(Outcome.REFUSED, refused=Refused(EMPTY_WATCH)))
        else:
            assert isinstance(message, WatchCreateRequest)
            self.asked.append(message)
            self.watchers[request_id] = client
            client.replied(V3Answer(Outcome.WAITING, response=WatchResponse(NOW, created=True)))

    def cancel(self, request_id: int) -> None:
        self.watchers.pop(request_id, None)

    def waits(self, request_id: int) -> bool:
        return request_id in self.watchers

    def is_catching_up(self, request_id: int) -> bool:
        return False

    def put(self, revision: int) -> None:
        """Tell all watchers of a new value."""
        event = Event(kv=KeyValue(b"b", mod_revision=revision))
        for watcher in list(self.watchers.values()):
            watcher.responded(WatchResponse(ResponseHeader(revision=revision), events=(event,)))


class Anybody:
    """Knows no users."""

    async def of(self, call: Call) -> Caller:
        return NOBODY


class Client(Call):
    """A client that takes responses while `has_room` is set."""

    certificate_name = ""

    def __init__(self) -> None:
        self.metadata = {}
        self.to_server, self._requests = trio.open_memory_channel[WatchRequest](100)
        self.has_room = trio.Event()
        self.has_room.set()
        self.got: list[WatchResponse] = []

    async def next_request(self) -> Message | None:
        try:
            return await self._requests.receive()
        except trio.EndOfChannel:
            return None

    async def send(self, answer: Message) -> None:
        await self.has_room.wait()
        assert isinstance(answer, WatchResponse)
        self.got.append(answer)

    def end(self, status: Status | None = None) -> None:
        raise AssertionError("a stream does not end itself")

    async def ask(self, **request: Any) -> None:
        await self.to_server.send(WatchRequest(**request))
        await wait_all_tasks_blocked()

    def taken(self) -> list[WatchResponse]:
        got, self.got = self.got, []
        return got


def play(scene: Callable[[Driver, Client], Awaitable[None]]) -> Driver:
    """Play a scene on a stream, and give the driver as it is when the client has left."""
    driver, client = Driver(), Client()

    async def main() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(watch.watch, driver, Anybody(), client)
            await scene(driver, client)
            nursery.cancel_scope.cancel()

    trio.run(main, clock=MockClock(autojump_threshold=0.01))
    return driver


def test_ids_count_from_0_and_pass_over_those_that_the_client_has_chosen():
    async def scene(driver: Driver, client: Client) -> None:
        for watch_id in (0, 1, 0, 1):
            await client.ask(create_request=WatchCreateRequest(b"b", watch_id=watch_id))
        await client.ask(create_request=WatchCreateRequest(b"b", range_end=b"a"))
        told = [(one.watch_id, one.canceled, one.cancel_reason) for one in client.taken()]
        assert told == [
            (0, False, ""),
            (1, False, ""),
            (2, False, ""),
            (-1, True, watch.DUPLICATE_ID),
            (-1, True, "mvcc: watcher range is empty"),
        ]
        await client.ask(cancel_request=WatchCancelRequest(1))
        await client.ask(cancel_request=WatchCancelRequest(7))
        assert client.taken() == [WatchResponse(NOW, watch_id=1, canceled=True)]
        assert len(driver.watchers) == 2

    assert not play(scene).watchers, "a client that has left watches nothing"


def test_a_client_that_takes_nothing_costs_little_and_misses_nothing():
    async def scene(driver: Driver, client: Client) -> None:
        await client.ask(create_request=WatchCreateRequest(b"b"))
        client.taken()
        client.has_room = trio.Event()
        for revision in range(10, 1000):
            driver.put(revision)
            await trio.lowlevel.checkpoint()
        assert not driver.watchers, "it has left the member"
        await client.ask(progress_request=WatchProgressRequest())
        client.has_room.set()
        await wait_all_tasks_blocked()
        got = client.taken()
        last = got[-2].events[0].kv
        assert last is not None
        assert len(got) - 1 <= watch.MOST_UNSENT + 1
        assert got[-1] == WatchResponse(NOW, watch_id=-1)
        assert [one.start_revision for one in driver.asked] == [0, last.mod_revision + 1]
        driver.put(1000)
        await wait_all_tasks_blocked()
        assert [one.events[0].kv.mod_revision for one in client.taken() if one.events[0].kv] == [
            1000
        ]

    play(scene)


@pytest.mark.parametrize("wants_to_know", [True, False])
def test_a_quiet_watcher_hears_how_far_the_store_is(wants_to_know):
    async def scene(driver: Driver, client: Client) -> None:
        create = WatchCreateRequest(b"b", progress_notify=wants_to_know)
        await client.ask(create_request=create)
        await trio.sleep(watch.PROGRESS_S + 1)
        assert client.taken()[1:] == [WatchResponse(NOW)] * wants_to_know
        driver.put(10)
        await trio.sleep(watch.PROGRESS_S)
        assert len(client.taken()) == 1, "it had an event since"

    play(scene)
