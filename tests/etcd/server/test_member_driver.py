"""The driver: what it promises, in which order it does things, and when it gives up."""

import threading
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from itertools import count
from typing import Any

import pytest
import trio
import trio.testing
from trio.testing import wait_all_tasks_blocked

from learnetcd.etcd.member import bootstrap
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.effects import Effect, SaveSnapshot, WriteWal
from learnetcd.etcd.member.inputs import (
    ApplyDue,
    CampaignAsked,
    Input,
    RequestCancelled,
    RequestSubmitted,
    SnapshotSaved,
    TimerFired,
    WallClockRead,
    WalSynced,
)
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import KeyRequest, MemberResponse, Method, Outcome, WatchRequest
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import NO_MEMBER, Entry, HardState, Snapshot
from learnetcd.etcd.server.gates import Gates
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.storage import storage
from learnetcd.etcd.storage.errors import DiskFailedError
from learnetcd.etcd.storage.memory_files import Fault, MemoryFiles
from learnetcd.etcd.storage.scan import scan
from learnetcd.etcd.wire.etcdserverpb import Metadata
from tests.support.waiting import TIMEOUT_S, eventually

ONLY_MEMBER = ClusterMember(7, "infra0", ("http://127.0.0.1:2380",))
CONFIG = replace(PROFILES["etcd-3.3"], tick_ms=10, request_timeout_ms=1000 * TIMEOUT_S)
PUT = KeyRequest(Method.PUT, "/x", "1")
GET = KeyRequest(Method.GET, "/x")


class RecordingClient:
    """A client that remembers its answers."""

    def __init__(self) -> None:
        self.responses: list[MemberResponse] = []
        self.events: list[Any] = []

    def on_reply(self, response: MemberResponse) -> None:
        self.responses.append(response)

    def on_event(self, event: Any, done: bool) -> None:
        self.events.append((event, done))


class DrivenMember:
    """A member alone, on files in memory."""

    def __init__(self, files: MemoryFiles, **settings: Any) -> None:
        self.files = files
        self.inputs: list[Input] = []
        self.gates = Gates()
        if files.exists("data/member/wal"):
            self.storage, stored = storage.open_storage(files, "data", 1 << 16)
        else:
            stored = bootstrap.initial_stored_state([ONLY_MEMBER])
            self.storage = storage.create(files, "data", Metadata(ONLY_MEMBER.id, 1), 1 << 16)
            self.storage.write(stored.entries, stored.hard_state)
            self.storage.sync()
        member = Member(ONLY_MEMBER.id, replace(CONFIG, **settings), stored, seed=1)
        self.driver = MemberDriver(
            member,
            self.storage,
            request_ids=count(1),
            gates=self.gates,
            observer=self.inputs.append,
        )

    def submit(self, request: Any) -> RecordingClient:
        client = RecordingClient()
        self.driver.submit(self.driver.next_request_id(), request, client)
        return client

    def input_types(self) -> list[type]:
        return [type(input_) for input_ in self.inputs]


def knows_a_leader(member: Member) -> bool:
    return member.raft.leader != NO_MEMBER


async def settle() -> None:
    """A barrier: work that was handed to a thread or a task before this call has had its turn."""
    for _ in range(3):
        await trio.to_thread.run_sync(int)
        await wait_all_tasks_blocked()


async def wait_for_response(client: RecordingClient) -> MemberResponse:
    return (await eventually(lambda: client.responses))[0]


def run(
    test: Callable[[DrivenMember], Awaitable[None]],
    files: MemoryFiles | None = None,
    **settings: Any,
) -> DrivenMember:
    """Run a test beside a member that leads."""

    async def main() -> DrivenMember:
        driven = DrivenMember(files or MemoryFiles(), **settings)
        async with trio.open_nursery() as nursery:
            started = trio.Event()
            nursery.start_soon(driven.driver.run, started)
            await started.wait()
            await driven.driver.wait_until(knows_a_leader)
            await wait_for_response(driven.submit(replace(PUT, path="/first")))
            await test(driven)
            nursery.cancel_scope.cancel()
        driven.storage.close()
        return driven

    return trio.run(main)


@contextmanager
def held(gate: Any) -> Iterator[None]:
    gate.hold()
    yield
    gate.release()


# -- what is promised --------------------------------------------------------------------------


def test_single_member_leads_before_the_first_request():
    async def test(driven: DrivenMember) -> None:
        assert driven.driver.member.raft.leader == ONLY_MEMBER.id
        types = driven.input_types()
        assert not {TimerFired, RequestSubmitted} & {*types[: types.index(CampaignAsked)]}

    run(test)


def test_first_input_is_the_wall_clock():
    async def test(driven: DrivenMember) -> None:
        assert driven.input_types()[0] is WallClockRead
        assert driven.input_types().count(WallClockRead) == 1

    run(test)


def test_write_is_acknowledged_after_its_sync_and_survives_a_power_cut():
    async def test(driven: DrivenMember) -> None:
        driven.gates.synced.hold()
        client = driven.submit(PUT)
        await eventually(lambda: driven.gates.synced.waiting)
        await settle()
        assert client.responses == []
        driven.gates.synced.release()
        assert (await wait_for_response(client)).outcome is Outcome.DONE

    files = run(test).files.after_power_cut(lambda: False)

    async def read(driven: DrivenMember) -> None:
        response = await driven.driver.execute(GET)
        assert response.event is not None
        assert response.event.node.value == "1"

    run(read, files)


def test_writes_that_come_together_share_a_sync():
    async def test(driven: DrivenMember) -> None:
        before = len([call for call in driven.files.calls if call.startswith("sync")])
        clients = [driven.submit(PUT) for _ in range(50)]
        for client in clients:
            await wait_for_response(client)
        after = len([call for call in driven.files.calls if call.startswith("sync")])
        assert 1 <= after - before <= 3

    run(test)


def test_a_write_after_a_barrier_stays_behind_its_hard_state():
    async def test(driven: DrivenMember) -> None:
        raft = driven.driver.member.raft
        first, second = (Entry(raft.log.last_index + step, raft.term) for step in (1, 2))
        state = HardState(raft.term, raft.vote, first.index)
        driven.driver._perform(WriteWal((first,), state, barrier=True))
        driven.driver._perform(WriteWal((second,), None))
        driven.storage.sync()

    driven = run(test)
    records = scan(driven.files, driven.storage.directory, 1 << 16).records
    assert [record.type.name for record in records[-3:]] == ["ENTRY", "STATE", "ENTRY"]


def test_writes_that_share_a_sync_are_acknowledged_in_one_batch():
    """One by one, each answer would wake its client, and the processor that it sleeps on."""

    async def test(driven: DrivenMember) -> None:
        batch_sizes: list[int] = []
        clients: list[RecordingClient] = []

        def in_batch(action: Callable[[], None]) -> None:
            before = sum(len(client.responses) for client in clients)
            action()
            batch_sizes.append(sum(len(client.responses) for client in clients) - before)

        driven.driver.in_batch = in_batch
        driven.gates.synced.hold()
        clients += [driven.submit(PUT)]
        await eventually(lambda: driven.gates.synced.waiting)
        clients += [driven.submit(PUT) for _ in range(3)]
        driven.gates.synced.release()
        await wait_for_response(clients[-1])
        assert [number for number in batch_sizes if number] == [1, 3]

    run(test)


def test_local_read_completes_before_submit_returns():
    async def test(driven: DrivenMember) -> None:
        assert driven.submit(GET).responses

    run(test)


def test_one_shot_watcher_is_notified_once():
    async def test(driven: DrivenMember) -> None:
        watcher = driven.submit(WatchRequest("/x"))
        assert [response.outcome for response in watcher.responses] == [Outcome.WAITING]
        await wait_for_response(driven.submit(PUT))
        await wait_for_response(driven.submit(PUT))
        assert [(event.node.value, done) for event, done in watcher.events] == [("1", True)]

    run(test)


def test_cancelled_client_is_not_notified():
    async def test(driven: DrivenMember) -> None:
        driver, watcher = driven.driver, RecordingClient()
        request_id = driver.next_request_id()
        driver.submit(request_id, WatchRequest("/x"), watcher)
        driver.cancel(request_id)
        await wait_for_response(driven.submit(PUT))
        assert watcher.events == []
        assert driven.inputs.count(RequestCancelled(driven.inputs[-1].at, request_id)) <= 1
        assert RequestCancelled in driven.input_types()

    run(test)


def test_request_timeout_gives_an_unknown_outcome():
    async def test(driven: DrivenMember) -> None:
        with held(driven.gates.synced):
            client = RecordingClient()
            driven.driver.submit(driven.driver.next_request_id(), PUT, client, timeout_ms=20)
            response = await wait_for_response(client)
            assert response.outcome is Outcome.UNKNOWN
        await wait_for_response(driven.submit(PUT))
        assert len(client.responses) == 1

    run(test)


def test_snapshot_is_reported_saved_once_it_is_on_disk():
    async def test(driven: DrivenMember) -> None:
        for _ in range(12):
            await wait_for_response(driven.submit(PUT))
        await eventually(lambda: SnapshotSaved in driven.input_types())
        assert driven.storage.wal.snapshot.index > 10

    run(test, snapshot_entries=10, keep_entries=2)


def test_snapshots_are_saved_one_at_a_time_in_order():
    """The leader may send one while the member's own is on its way to the disk."""
    own_snapshot, leader_snapshot = (Snapshot(index, 1, Configuration(())) for index in (5, 9))
    done: list[str] = []
    may_end = threading.Event()

    def save(snapshot: Snapshot) -> None:
        done.append(f"{snapshot.index} begins")
        if snapshot is own_snapshot:
            assert may_end.wait(TIMEOUT_S)
        done.append(f"{snapshot.index} ends")

    async def test(driven: DrivenMember) -> None:
        driven.storage.save_snapshot = driven.storage.install_snapshot = save
        driven.storage.write = lambda *records: done.append("written")
        effects: list[Effect] = [
            SaveSnapshot(own_snapshot, True),
            SaveSnapshot(leader_snapshot, False),
            WriteWal((), None),
        ]
        driven.driver._effects.run(effects)
        await eventually(lambda: done)
        await settle()
        assert done == ["5 begins"]
        may_end.set()
        await eventually(lambda: len(done) >= 5)
        assert done == ["5 begins", "5 ends", "9 begins", "9 ends", "written"]

    run(test)


# -- gates -------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("gate", "last_input"),
    [
        ("received", None),
        ("proposed", RequestSubmitted),
        ("written", RequestSubmitted),
        ("synced", RequestSubmitted),
        ("committed", WalSynced),
        ("applied", ApplyDue),
    ],
)
def test_a_write_waits_at_each_gate_that_is_held(gate: str, last_input: type | None):
    async def test(driven: DrivenMember) -> None:
        start = len(driven.inputs)
        with held(getattr(driven.gates, gate)):
            client = driven.submit(PUT)
            await eventually(lambda: getattr(driven.gates, gate).waiting)
            await settle()
            assert client.responses == []
            kinds = [kind for kind in driven.input_types()[start:] if kind is not TimerFired]
            assert (kinds[-1] if kinds else None) is last_input
        assert (await wait_for_response(client)).outcome is Outcome.DONE

    run(test)


def test_write_queued_behind_a_sync_waits_at_the_proposed_gate():
    async def test(driven: DrivenMember) -> None:
        with held(driven.gates.synced):
            first = driven.submit(PUT)
            await eventually(lambda: driven.gates.synced.waiting)
            second = driven.submit(replace(PUT, path="/second"))
            last_index = driven.driver.member.raft.log.last_index
            driven.gates.proposed.hold()
        await eventually(lambda: driven.gates.proposed.waiting)
        await settle()
        assert driven.driver.member.raft.log.last_index == last_index + 1  # in memory ...
        assert driven.storage.wal.last_written == last_index  # ... and not on the disk
        assert second.responses == []
        driven.gates.proposed.release()
        assert (await wait_for_response(first)).outcome is Outcome.DONE
        assert (await wait_for_response(second)).outcome is Outcome.DONE

    run(test, hold_proposals=True)


def test_open_gates_do_not_change_the_member_inputs():
    async def test(driven: DrivenMember) -> None:
        client = driven.submit(PUT)
        await wait_for_response(client)
        kinds = [kind for kind in driven.input_types() if kind is not TimerFired]
        assert kinds[-3:] == [RequestSubmitted, WalSynced, ApplyDue]

    run(test)


# -- a disk that fails -------------------------------------------------------------------------


@pytest.mark.parametrize("fault", [Fault.FAILS, Fault.NO_SPACE])
def test_a_disk_that_fails_ends_the_member_and_no_write_is_acknowledged(fault: Fault):
    async def test() -> tuple[DrivenMember, list[RecordingClient]]:
        driven = DrivenMember(MemoryFiles())
        started = trio.Event()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(driven.driver.run, started)
            await driven.driver.wait_until(knows_a_leader)
            await wait_for_response(driven.submit(PUT))
            await settle()
            for call in range(1, 4):
                driven.files.faults[len(driven.files.calls) + call - 1] = fault
            client = driven.submit(PUT)
        late = driven.submit(GET)
        driven.storage.close()
        return driven, [client, late]

    driven, clients = trio.run(test)
    assert isinstance(driven.driver.failure, DiskFailedError)
    assert [client.responses for client in clients] == [[], []]


def test_exception_in_the_member_stops_the_driver():
    async def test() -> DrivenMember:
        driven = DrivenMember(MemoryFiles())
        async with trio.open_nursery() as nursery:
            started = trio.Event()
            nursery.start_soon(driven.driver.run, started)
            await driven.driver.wait_until(knows_a_leader)
            await wait_for_response(driven.submit(PUT))
            driven.driver.feed("no input")  # type: ignore[arg-type]
        driven.storage.close()
        return driven

    assert isinstance(trio.run(test).driver.failure, AttributeError)


def test_the_condition_of_a_cancelled_task_is_not_evaluated_again():
    async def test(driven: DrivenMember) -> None:
        evaluations = []
        with trio.move_on_after(0):
            await driven.driver.wait_until(lambda member: bool(evaluations.append(member)))
        assert evaluations
        evaluations.clear()  # an input may arrive before the cancelled task has woken up
        await wait_for_response(driven.submit(PUT))
        assert evaluations == []

    run(test)
