"""While a member works on a large request, it keeps its timers and serves other clients."""

import threading
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from itertools import pairwise
from typing import Any

import pytest
import trio

from learnetcd.etcd.member.api_v3 import v3_reads
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.inputs import ApplyDue, TimerFired
from learnetcd.etcd.server import applier
from learnetcd.etcd.server.v3 import member_requests, watch
from learnetcd.etcd.server.v3.large_reads import LargeReadExecutor
from learnetcd.etcd.store_v3.account_rules import ANONYMOUS
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    CompareResult,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseRevokeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchProgressRequest
from tests.etcd.server.test_member_driver import DrivenMember, held, run, wait_for_response
from tests.etcd.server.v3.test_watch import AnonymousAuth, FakeWatchCall
from tests.support.waiting import TIMEOUT_S, eventually

STEP = 50
KEYS = [b"k%03d" % number for number in range(200)]
ALL = b"k", b"l"
READ_ALL = RequestOp(request_range=RangeRequest(*ALL))
ALL_EXIST = Compare(CompareResult.GREATER, key=b"k", range_end=b"l", version=0)
LEASE = 7


async def execute(driven: DrivenMember, message: Any) -> Any:
    with trio.fail_after(TIMEOUT_S):
        if isinstance(message, RangeRequest | TxnRequest):
            return await LargeReadExecutor(driven.driver).execute(message, ANONYMOUS)
        return await member_requests.execute(driven.driver, message)


async def fill(driven: DrivenMember) -> None:
    """Write all keys, ten in each of the revisions 2 to 21."""
    await execute(driven, LeaseGrantRequest(3600, LEASE))
    for first in range(0, len(KEYS), 10):
        puts = (PutRequest(key, b"v", LEASE) for key in KEYS[first : first + 10])
        await execute(driven, TxnRequest(success=tuple(RequestOp(request_put=put) for put in puts)))


@asynccontextmanager
async def paused_in(module: Any, name: str, start: Callable[[], Any]) -> AsyncIterator[None]:
    """Start a job. The block runs while a worker thread is stopped in this function."""
    original, started, may_end = getattr(module, name), threading.Event(), threading.Event()

    def paused(*arguments: Any) -> Any:
        if threading.current_thread() is not threading.main_thread():
            started.set()
            may_end.wait(TIMEOUT_S)
        return original(*arguments)

    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(module, name, paused)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(start)
            try:
                await eventually(started.is_set)
                yield
            finally:
                may_end.set()


async def next_timer(driven: DrivenMember) -> None:
    start = len(driven.inputs)
    await eventually(lambda: TimerFired in driven.input_types()[start:])


@pytest.mark.parametrize("message", [RangeRequest(*ALL), TxnRequest((ALL_EXIST,), (READ_ALL,))])
def test_a_large_read_sees_one_revision_while_writes_continue(message):
    async def test(driven: DrivenMember) -> None:
        await fill(driven)
        expected = (await driven.driver.execute(V3Request(message))).response  # in one step
        responses = []

        async def read() -> None:
            responses.append(await execute(driven, message))

        async with paused_in(v3_reads, "read_from", read):
            await next_timer(driven)
            assert (await execute(driven, DeleteRangeRequest(KEYS[0]))).deleted == 1
        assert responses == [expected]

    run(test, step_work=STEP)


def test_a_large_read_waits_for_committed_writes_unless_it_is_serializable():
    async def test(driven: DrivenMember) -> None:
        await fill(driven)
        counts = []

        async def count(**options: bool) -> None:
            counts.append((await execute(driven, RangeRequest(*ALL, **options))).count)

        async with trio.open_nursery() as nursery:
            with held(driven.gates.committed):
                driven.submit(V3Request(PutRequest(b"k")))
                await eventually(lambda: driven.gates.committed.waiting)
                nursery.start_soon(count)
                await eventually(lambda: driven.driver.member.fresh_reads)
                await count(serializable=True)
        assert counts == [200, 201]

    run(test, step_work=STEP)


@pytest.mark.parametrize(
    "message",
    [
        DeleteRangeRequest(*ALL),
        LeaseRevokeRequest(LEASE),
        TxnRequest((ALL_EXIST,), (RequestOp(request_delete_range=DeleteRangeRequest(*ALL)),)),
    ],
)
def test_a_large_write_is_invisible_until_it_is_complete_and_later_writes_follow_it(message):
    async def test(driven: DrivenMember) -> None:
        await fill(driven)
        raft = driven.driver.member.raft
        async with paused_in(applier, "prepare", lambda: execute(driven, message)):
            await next_timer(driven)
            index = raft.log.commit_index
            later = driven.submit(V3Request(PutRequest(KEYS[0])))
            await eventually(lambda: raft.log.commit_index > index)
            assert (await execute(driven, RangeRequest(*ALL, serializable=True))).count == 200
            assert not later.responses
        await wait_for_response(later)
        (kv,) = (await execute(driven, RangeRequest(*ALL))).kvs
        assert (kv.key, kv.version, kv.mod_revision) == (KEYS[0], 1, 23)

    run(test, step_work=STEP)


def test_a_large_transaction_that_reads_a_future_revision_writes_nothing():
    async def test(driven: DrivenMember) -> None:
        await fill(driven)
        read = RequestOp(request_range=RangeRequest(b"k", revision=99))
        message = TxnRequest((ALL_EXIST,), (RequestOp(request_put=PutRequest(b"a")), read))
        with pytest.raises(errors.RpcError) as raised:
            await execute(driven, message)
        assert raised.value.status == errors.FUTURE_REVISION
        assert driven.driver.member.v3.store.revision == 21

    run(test, step_work=STEP)


def test_many_committed_entries_are_applied_in_batches():
    async def test(driven: DrivenMember) -> None:
        with held(driven.gates.synced):
            puts = [driven.submit(V3Request(PutRequest(key))) for key in KEYS]
        await wait_for_response(puts[-1])
        ends = [input_.through for input_ in driven.inputs if isinstance(input_, ApplyDue)]
        assert max(later - earlier for earlier, later in pairwise(ends)) <= 10

    run(test, step_work=STEP)


def test_a_physical_compaction_returns_when_the_records_have_left_the_database():
    async def test(driven: DrivenMember) -> None:
        await fill(driven)
        await execute(driven, DeleteRangeRequest(*ALL))
        await execute(driven, CompactionRequest(22))
        await driven.driver.database.save()
        with driven.storage.backend.read() as reader:
            revisions = [revision for revision, _ in reader.bucket(b"key").items()]
        # Only the tombstones of the compaction's own revision stay, for watchers that start there.
        assert [(int.from_bytes(each[:8]), each[-1:]) for each in revisions] == [(22, b"t")] * len(
            KEYS
        )

    run(test, step_work=STEP)


def test_progress_is_reported_only_after_the_events_of_a_watcher_that_catches_up():
    async def test(driven: DrivenMember) -> None:
        await fill(driven)
        client = FakeWatchCall()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(watch.watch, driven.driver, AnonymousAuth(driven.driver), client)
            with held(driven.gates.due):
                await client.send_request(create_request=WatchCreateRequest(*ALL, start_revision=2))
                await client.send_request(progress_request=WatchProgressRequest())
            await eventually(lambda: client.responses and client.responses[-1].watch_id == -1)
            nursery.cancel_scope.cancel()
        assert [event.kv.key for response in client.responses for event in response.events] == KEYS
        assert max(len(response.events) for response in client.responses) <= STEP

    run(test, step_work=STEP)


def test_progress_does_not_overtake_a_watcher_whose_request_was_held():
    async def test(driven: DrivenMember) -> None:
        await fill(driven)
        client = FakeWatchCall()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(watch.watch, driven.driver, AnonymousAuth(driven.driver), client)
            with held(driven.gates.due), held(driven.gates.received):
                await client.send_request(create_request=WatchCreateRequest(*ALL, start_revision=2))
                await client.send_request(progress_request=WatchProgressRequest())
            await eventually(lambda: client.responses and client.responses[-1].watch_id == -1)
            nursery.cancel_scope.cancel()
        assert [event.kv.key for response in client.responses for event in response.events] == KEYS

    run(test, step_work=STEP)


@pytest.mark.parametrize(("start", "reported"), [(2, [21, 22]), (22, [22])])
def test_a_watcher_without_events_gets_progress_from_its_start_revision_on(start, reported):
    async def test(driven: DrivenMember) -> None:
        def progress() -> list[int]:
            return [
                response.header.revision for response in client.responses if response.watch_id == -1
            ]

        await fill(driven)
        client = FakeWatchCall()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(watch.watch, driven.driver, AnonymousAuth(driven.driver), client)
            await client.send_request(
                create_request=WatchCreateRequest(b"other", start_revision=start)
            )
            await client.send_request(progress_request=WatchProgressRequest())
            await eventually(lambda: progress() == reported[:-1])
            await execute(driven, PutRequest(b"k", b"v"))
            await client.send_request(progress_request=WatchProgressRequest())
            await eventually(lambda: 22 in progress())
            nursery.cancel_scope.cancel()
        assert progress() == reported

    run(test, step_work=STEP)
