"""A pause or a crash stops a client's whole program, on both clusters."""

import pytest
import trio

from learnetcd import Cluster, TinyCluster, events


@pytest.fixture(params=["full", "tiny"])
def cluster(request):
    cluster = Cluster(1) if request.param == "full" else TinyCluster(size=1, v3=True)
    cluster.wait_for_leader()
    return cluster


async def bill(etcd, invoices):
    async def send_later(name):
        await trio.sleep(0.3)
        invoices[name] = trio.current_time()

    async with trio.open_nursery() as nursery:
        nursery.start_soon(send_later, "child")
        await etcd.put("x", "1")
        with trio.move_on_after(0.4):
            await send_later("parent")


def test_sleeps_and_child_tasks_wait_for_the_resume(cluster):
    async def scenario():
        ann, paused, running = cluster.client("Ann"), {}, {}
        await ann.get("x")  # this does not make the scenario a part of Ann's program
        async with trio.open_nursery() as nursery:
            nursery.start_soon(bill, ann, paused)
            nursery.start_soon(bill, cluster.client("Bob"), running)
            await trio.sleep(0.2)
            ann.pause()
            await trio.sleep(1)
            assert (set(paused), set(running)) == (set(), {"parent", "child"})
            ann.resume()
        assert set(paused) == {"child"}  # the parent's timeout has passed

    cluster.run_program(scenario)


def test_a_crashed_program_does_nothing_more_even_when_it_is_cancelled(cluster):
    async def scenario():
        ann, invoices = cluster.client("Ann"), {}
        with trio.move_on_after(1):
            async with trio.open_nursery() as nursery:
                nursery.start_soon(bill, ann, invoices)
                await trio.sleep(0.2)
                ann.crash()
        return invoices

    assert cluster.run_program(scenario) == {}


def test_a_hook_pauses_even_the_main_task(cluster):
    ann, invoices = cluster.client("Ann"), {}
    cluster.on(events.EntryCommitted, lambda _: ann.pause(), once=True)
    with pytest.raises(TimeoutError, match="Ann is paused"):
        cluster.run_program(bill, ann, invoices, limit_ms=1000)
    assert invoices == {}
