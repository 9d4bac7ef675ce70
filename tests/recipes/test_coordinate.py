"""A barrier holds each time, and a condition was true when its waiter continues."""

from functools import partial

import pytest
import trio

from learnetcd.client import Client, CompareFailedError
from learnetcd.recipes.coordinate import wait_at_barrier, wait_until
from tests.client.simulation import new_transport, run_on_cluster, urls_of


def test_a_barrier_blocks_until_all_arrive_in_every_round():
    async def program(cluster, nursery):
        arrivals: list[tuple[int, str]] = []

        async def work(name: str, seconds: float) -> None:
            etcd = Client(urls_of(cluster), new_transport(cluster))
            for turn in range(4):
                await trio.sleep(seconds)
                arrivals.append((turn, name))
                await wait_at_barrier(etcd, "start", name, 3)
                assert len([arrival for arrival in arrivals if arrival[0] == turn]) == 3

        async with trio.open_nursery() as parties:
            for name, seconds in (("a", 0), ("b", 1), ("c", 5)):
                parties.start_soon(work, name, seconds)
        assert len(arrivals) == 12

    run_on_cluster(program)


def test_a_restarted_program_counts_once_at_a_barrier():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        for _ in range(2):
            with trio.move_on_after(1) as limit:
                await wait_at_barrier(etcd, "start", "a", 2)
            assert limit.cancelled_caught
        nursery.start_soon(wait_at_barrier, etcd, "start", "a", 2)
        with trio.fail_after(1):
            await wait_at_barrier(etcd, "start", "b", 2)

    run_on_cluster(program)


def test_a_barrier_with_keys_from_an_earlier_version_still_blocks():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        for name in "ab":
            await etcd.set(f"/barriers/start/{name}", "here")
        with trio.move_on_after(5) as limit:
            await wait_at_barrier(etcd, "start", "a", 2)
        assert limit.cancelled_caught

    run_on_cluster(program)


@pytest.mark.parametrize("order", ["ab", "ba"])
def test_a_cancelled_party_no_longer_counts_and_both_pass_when_it_returns(order):
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        passed = []

        async def work(name):
            await wait_at_barrier(etcd, "start", name, 2)
            passed.append(name)

        with trio.move_on_after(1):
            await work("a")
        nursery.start_soon(work, order[0])
        await trio.sleep(5)
        assert passed == []
        nursery.start_soon(work, order[1])
        await trio.sleep(5)
        assert sorted(passed) == ["a", "b"]

    run_on_cluster(program)


def test_a_party_that_crashed_resumes_the_round_that_the_other_has_passed():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        await etcd.set("/barriers/start/a", "1 waiting")
        with trio.fail_after(5):
            for name in "ba":
                await wait_at_barrier(etcd, "start", name, 2)
        with trio.move_on_after(5) as next_round:
            await wait_at_barrier(etcd, "start", "a", 2)
        assert next_round.cancelled_caught

    run_on_cluster(program)


def test_a_party_that_left_the_second_round_does_not_return_to_the_first():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        await etcd.set("/barriers/start/ann", "1 left")
        await etcd.set("/barriers/start/bob", "2 left")
        passed = []

        async def work(name):
            await wait_at_barrier(etcd, "start", name, 2)
            passed.append(name)

        for name in ("bob", "ann"):
            nursery.start_soon(work, name)
            await trio.sleep(5)
        assert passed == ["ann"]

    run_on_cluster(program)


class DelaysArrivals(Client):
    """Never sends the write that says "waiting", but keeps it."""

    async def swap(self, key, value, **condition):
        write = partial(super().swap, key, value, **condition)
        if "waiting" in value:
            self.delayed = write
            await trio.sleep_forever()
        return await write()


def test_a_delayed_arrival_cannot_undo_a_second_withdrawal():
    async def program(cluster, nursery):
        etcd = DelaysArrivals(urls_of(cluster), new_transport(cluster))
        await etcd.set("/barriers/start/a", "1 left")
        with trio.move_on_after(1):
            await wait_at_barrier(etcd, "start", "a", 2)
        with pytest.raises(CompareFailedError):
            await etcd.delayed()

    run_on_cluster(program)


def test_a_party_withdraws_although_its_member_has_crashed():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster), timeout_s=0)
        with trio.move_on_after(1):
            nursery.start_soon(crash_and_restart, cluster)
            await wait_at_barrier(etcd, "start", "a", 2)
        assert (await etcd.get("/barriers/start/a", quorum=True)).node.value == "1 left"

    async def crash_and_restart(cluster):
        await trio.sleep(0.5)
        cluster["S1"].crash()
        await trio.sleep(1)
        cluster["S1"].restart()

    run_on_cluster(program, size=1)


def test_a_condition_is_not_read_from_a_partitioned_member():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        writer = Client(urls_of(cluster)[1:], new_transport(cluster))
        await etcd.set("/mode", "on")
        cluster.isolate("S1")
        await trio.sleep(5)
        await writer.set("/mode", "off")
        with trio.move_on_after(30) as limit:
            await wait_until(etcd, "/mode", lambda mirror: mirror.values() == ["on"])
        assert limit.cancelled_caught

    run_on_cluster(program)


def test_waiting_for_a_condition_outlasts_the_loss_of_the_quorum():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        cluster.partition(*cluster.members)
        with trio.move_on_after(40) as limit:
            await wait_until(etcd, "/mode", lambda mirror: bool(mirror.files))
        assert limit.cancelled_caught

    run_on_cluster(program)
