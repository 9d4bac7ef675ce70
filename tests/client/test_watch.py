"""A watch misses no change, also when members and connections fail."""

from contextlib import asynccontextmanager
from random import Random

import pytest
import trio
from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.client import Client, ClientError, HistoryCompactedError, Mirror
from learnetcd.client.client import RESPONSE_TIMEOUT_S
from learnetcd.client.watch import POLL_TIMEOUT_S
from learnetcd.stepping.cluster.programs.transport import SimulatedTransport
from tests.client.faults import SilentBody, heal_all, inject_random_fault
from tests.client.simulation import new_transport, run_on_cluster, urls_of


def client_of(cluster) -> Client:
    return Client(urls_of(cluster), new_transport(cluster))


def test_watch_delivers_changes_made_between_polls():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        after = await etcd.now()
        for number in range(5):
            await etcd.set(f"/x/{number}", "1")
        changes = etcd.watch("/x", after=after)
        assert [(await anext(changes)).node.name for _ in range(5)] == list("01234")

    run_on_cluster(program)


def test_watch_of_an_idle_key_does_not_lag_behind_writes_to_other_keys():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        changes = etcd.watch("/quiet", after=await etcd.now())
        values: list[str] = []

        async def collect():
            values.append((await anext(changes)).node.value or "")

        nursery.start_soon(collect)
        for _ in range(2):
            for number in range(1100):
                await etcd.set("/busy", str(number))
            await trio.sleep(POLL_TIMEOUT_S + 1)
        await etcd.set("/quiet", "at last")
        await trio.sleep(1)
        assert values == ["at last"]

    run_on_cluster(program, size=1)


class FallsSilentOnce(SimulatedTransport):
    """Passes on only the head of its first stream."""

    streams = 0

    def __init__(self, cluster):
        super().__init__(cluster._runner, cluster.client("silent").name, (0, 0))

    @asynccontextmanager
    async def stream(self, *arguments):
        self.streams += 1
        async with super().stream(*arguments) as (head, body):
            yield head, SilentBody() if self.streams == 1 else body


@pytest.mark.parametrize("backlog", [6, 101])
def test_watch_keeps_its_backlog_if_a_response_ends_after_its_head(backlog):
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), FallsSilentOnce(cluster))
        changes = etcd.watch("/x", after=await etcd.now())
        for number in range(backlog):
            await etcd.append("/x", str(number))
        with trio.fail_after(2 * POLL_TIMEOUT_S):
            assert (await anext(changes)).node.value == "0"

    run_on_cluster(program, size=1)


def test_watch_raises_if_a_silent_connection_may_have_lost_an_event():
    async def program(cluster, nursery):
        etcd, writer = Client(urls_of(cluster), FallsSilentOnce(cluster)), client_of(cluster)
        changes = etcd.watch("/x", after=await etcd.now())

        async def write():
            await trio.sleep(1)
            await writer.set("/x", "1")
            await writer.delete("/x")
            for _ in range(1100):
                await writer.set("/busy", "")

        nursery.start_soon(write)
        with pytest.raises(HistoryCompactedError), trio.fail_after(3 * POLL_TIMEOUT_S):
            await anext(changes)

    run_on_cluster(program, size=1)


@pytest.mark.parametrize("fault", ["silent connection", "partitioned member"])
def test_idle_watch_gives_up_an_open_request_that_has_missed_a_deletion(fault):
    async def program(cluster, nursery):
        is_silent = fault == "silent connection"
        etcd = Client(urls_of(cluster), (FallsSilentOnce if is_silent else new_transport)(cluster))
        writer = Client(urls_of(cluster)[1:], new_transport(cluster))
        changes = etcd.watch("/x", after=(await writer.set("/x", "1")).node.modified_index)
        for _ in range(200):
            await writer.set("/busy", "")

        async def delete_later():
            await trio.sleep(POLL_TIMEOUT_S + 1)
            if not is_silent:
                cluster.isolate("S1")
            await trio.sleep(5)
            await writer.delete("/x")

        nursery.start_soon(delete_later)
        with trio.fail_after(3 * POLL_TIMEOUT_S):
            assert (await anext(changes)).is_removal

    run_on_cluster(program)


@pytest.mark.parametrize("exists", [False, True])
def test_idle_watch_survives_its_members_crash_after_its_start_has_left_the_history(exists):
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        writer = Client(urls_of(cluster)[1:], new_transport(cluster))
        if exists:
            await writer.set("/x", "old")
        changes = etcd.watch("/x", after=await writer.now())

        async def write_other_keys_and_crash():
            for _ in range(2):
                for _ in range(520):
                    await writer.set("/busy", "")
                await trio.sleep(2 * POLL_TIMEOUT_S)
            cluster["S1"].crash()
            await trio.sleep(5)
            await writer.set("/x", "new")

        nursery.start_soon(write_other_keys_and_crash)
        assert (await anext(changes)).node.value == "new"

    run_on_cluster(program)


def test_watch_fails_over_from_a_partitioned_member():
    async def program(cluster, nursery):
        transport = new_transport(cluster)
        etcd, writer = Client(urls_of(cluster), transport), Client(urls_of(cluster)[1:], transport)
        changes = etcd.watch("/x", after=await etcd.now())
        cluster.isolate("S1")
        nursery.start_soon(writer.set, "/x", "news")
        with trio.fail_after(POLL_TIMEOUT_S + 1):
            assert (await anext(changes)).node.value == "news"

    run_on_cluster(program)


def test_cancelled_watch_poll_fails_over_to_the_next_member():
    async def program(cluster, nursery):
        transport = new_transport(cluster)
        etcd, writer = Client(urls_of(cluster), transport), Client(urls_of(cluster)[1:], transport)
        changes = etcd.watch("/x", after=await etcd.now())
        cluster.isolate("S1")
        nursery.start_soon(writer.set, "/x", "news")
        with trio.move_on_after(1) as limit:
            await anext(changes)
        assert limit.cancelled_caught
        with trio.fail_after(1):
            assert (await anext(changes)).node.value == "news"

    run_on_cluster(program)


def test_lagging_mirror_resyncs_with_a_quorum_read():
    """The member that was cut off would say again what it said before."""

    async def program(cluster, nursery):
        transport = new_transport(cluster)
        etcd, writer = Client(urls_of(cluster), transport), Client(urls_of(cluster)[1:], transport)
        mirror = await Mirror.of(etcd, "/x")
        cluster.isolate("S1")
        for number in range(1002):
            await writer.set("/x", str(number))
        nursery.start_soon(mirror.follow)
        await trio.sleep(POLL_TIMEOUT_S + RESPONSE_TIMEOUT_S + 1)
        assert mirror.values() == ["1001"]

    run_on_cluster(program)


def test_watch_from_a_compacted_index_raises():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        for number in range(1002):
            await etcd.set("/busy", str(number))
        with pytest.raises(HistoryCompactedError):
            await anext(etcd.watch("/busy", after=1))

    run_on_cluster(program, size=1)


@settings(max_examples=settings.default.max_examples // 10)
@given(seed=st.integers(0, 2**32))
def test_no_change_is_missed_or_duplicated_under_random_faults(seed):
    async def program(cluster, nursery):
        rng, transport = Random(seed), new_transport(cluster)
        reader, writer = Client(urls_of(cluster), transport), client_of(cluster)
        indexes: list[int] = []
        mirror = await Mirror.of(reader, "/x")
        nursery.start_soon(mirror.follow)

        async def collect(changes):
            async for change in changes:
                indexes.append(change.node.modified_index)

        nursery.start_soon(collect, reader.watch("/x", after=await reader.now()))
        for number in range(40):
            inject_random_fault(cluster, transport, rng)
            try:
                await writer.set(f"/x/{rng.randrange(5)}", str(number))
                if rng.random() < 0.2:
                    await writer.delete(f"/x/{rng.randrange(5)}")
            except ClientError:
                pass  # whether it happened is what the others will see
            await trio.sleep(rng.random())
        await heal_all(cluster)
        last = await writer.set("/x/last", "")
        await trio.sleep(3)
        assert indexes == list(range(1, last.node.modified_index + 1))
        tree = await writer.get("/x", recursive=True, quorum=True)
        assert mirror.files == {file.key: file for file in tree.node.files()}

    run_on_cluster(program, seed=seed)
