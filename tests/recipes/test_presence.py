"""What a caller may rely on while a recipe keeps a key beside its work."""

import sys
import time

import pytest
import trio

from learnetcd.client import Client, KeyExistsError
from learnetcd.client.client import RESPONSE_TIMEOUT_S
from learnetcd.client.watch import POLL_TIMEOUT_S
from learnetcd.recipes import coordinate, discovery, election, lock, queue
from learnetcd.recipes.presence import Presence
from learnetcd.util.seeded_random import seeded_random
from tests.client.simulation import new_transport, run_on_cluster, urls_of

RECIPES = {
    "lock": lambda etcd: lock.locked(etcd, "db", "me"),
    "election": lambda etcd: election.leading(etcd, "web", "me"),
    "queue": lambda etcd: queue.claimed(etcd, "mail", "me"),
    "discovery": lambda etcd: discovery.registered(etcd, "web", "a", "10.0.0.1:80"),
}


@pytest.mark.parametrize("name", RECIPES)
@pytest.mark.parametrize(
    "error",
    [
        KeyError("mine"),
        KeyExistsError(105, "Key already exists", "/mine", 7),
        ExceptionGroup("mine", [ValueError("1"), KeyError("2")]),
        StopAsyncIteration("mine"),
        SystemExit(3),
    ],
    ids=lambda error: type(error).__name__,
)
def test_the_callers_exception_propagates_unchanged(name, error):
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        await queue.put(etcd, "mail", "to ann")

        async def work() -> None:
            async with RECIPES[name](etcd):
                await trio.sleep(3)
                raise error

        with pytest.raises(type(error)) as raised:
            await work()
        assert raised.value is error
        assert error.__context__ is None

    run_on_cluster(program)


def test_an_exception_in_a_condition_propagates_unchanged():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        with pytest.raises(ZeroDivisionError):
            await coordinate.wait_until(etcd, "/x", lambda mirror: 1 / len(mirror.files) > 0)

    run_on_cluster(program)


def test_cancellation_while_holding_a_lock_raises_nothing_else():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))
        with trio.move_on_after(3) as limit:
            async with lock.locked(etcd, "db", "me"):
                await trio.sleep_forever()
        assert limit.cancelled_caught

    run_on_cluster(program)


def test_an_exception_during_cancellation_propagates_unchanged():
    async def program(cluster, nursery):
        async def work() -> None:
            etcd = Client(urls_of(cluster), new_transport(cluster))
            with trio.move_on_after(3):
                async with lock.locked(etcd, "db", "me"):
                    try:
                        await trio.sleep_forever()
                    finally:
                        raise KeyError("too late")

        for _ in range(8):  # whether the block or what runs beside it is cancelled first is chance
            with pytest.raises(KeyError, match="too late"):
                await work()

    run_on_cluster(program)


def test_a_presence_whose_key_is_taken_raises_from_the_block():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster), new_transport(cluster))

        async def work() -> None:
            async with discovery.registered(etcd, "web", "a", "10.0.0.1:80"):
                await etcd.set("/services/web/a", "10.0.0.2:80")
                await trio.sleep_forever()

        with pytest.raises(KeyExistsError):
            await work()

    run_on_cluster(program)


def test_a_waiter_on_a_partitioned_member_still_gets_the_lock():
    async def program(cluster, nursery):
        transport = new_transport(cluster)
        waiting, holding = (
            Client(urls_of(cluster), transport),
            Client(urls_of(cluster)[1:], transport),
        )
        async with lock.locked(holding, "db", "a"):
            is_held = trio.Event()

            async def wait() -> None:
                async with lock.locked(waiting, "db", "b") as held:
                    assert held.is_valid
                    is_held.set()

            nursery.start_soon(wait)
            await trio.sleep(1)
            cluster.isolate("S1")
            await trio.sleep(5)
        with trio.fail_after(POLL_TIMEOUT_S + RESPONSE_TIMEOUT_S):
            await is_held.wait()

    run_on_cluster(program)


def test_presence_is_uncertain_after_a_system_suspend(monkeypatch):
    """Its monotonic clock, which is trio's, stood still; one clock of the machine did not."""
    running_clock = {"linux": "CLOCK_BOOTTIME", "darwin": "CLOCK_MONOTONIC"}[sys.platform]

    async def program(cluster, nursery):
        seeded_random.set(None)  # so that the machine's clocks count
        presence = Presence(Client(urls_of(cluster), new_transport(cluster)), "/here", "me", 6)
        await presence.create()
        assert presence.is_valid
        clock, ahead = time.clock_gettime, {getattr(time, running_clock): 7}
        monkeypatch.setattr(time, "clock_gettime", lambda which: clock(which) + ahead.get(which, 0))
        assert not presence.is_valid

    run_on_cluster(program)
