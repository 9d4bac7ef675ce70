"""trio programs on a `TinyCluster`: `run_program` and `client`."""

import pytest
import trio

from learnetcd import TimeLimitError, TinyCluster, UserError
from learnetcd.client import ClusterUnreachableError
from learnetcd.client.v3 import Key, LeaseNotFoundError, get, put
from learnetcd.recipes.lock import locked


@pytest.fixture
def cluster():
    cluster = TinyCluster(v3=True)
    cluster.wait_for_leader()
    return cluster


def test_etcd_rejects_the_write_of_a_paused_lock_holder(cluster):
    async def write(etcd):
        async with locked(etcd, "lock", etcd.name, ttl_s=2) as lock:
            await trio.sleep(1)
            fence = Key(lock.key).create_revision == lock.index
            outcomes[etcd.name] = bool(await etcd.txn(when=[fence], then=[put("x", etcd.name)]))

    async def main():
        ann = cluster.client("Ann")
        async with trio.open_nursery() as nursery:
            nursery.start_soon(write, ann)
            await trio.sleep(0.5)
            ann.pause()
            await write(cluster.client("Bob"))
            ann.resume()

    outcomes = {}
    cluster.run_program(main)
    assert outcomes == {"Bob": True, "Ann": False}
    assert cluster.fork().get("x") == "Bob"  # it replays the commands, without the program


def test_reads_are_sorted_and_errors_are_the_clients_own(cluster):
    async def main(etcd):
        for key in "bac":
            await etcd.put(f"k/{key}", key)
        oldest = await etcd.get("k/", prefix=True, order_by="create_revision", limit=1)
        done = await etcd.txn(then=[get("k/", prefix=True, descending=True, limit=2)])
        with pytest.raises(LeaseNotFoundError):
            await etcd.put("x", "1", lease=7)
        with pytest.raises(LeaseNotFoundError):
            await etcd.lease(7, 2).renew()
        return oldest.value, [pair.value for pair in done.results[0]]

    assert cluster.run_program(main, cluster.client("Ann")) == ("b", ["c", "b"])


@pytest.mark.parametrize("fault", ["crash", "isolate"])
def test_a_watch_moves_to_another_member(cluster, fault):
    async def main():
        follower = next(member for member in cluster if member != cluster.leader)
        watch = cluster.client("Ann", follower).watch("x", after=1)
        bob = cluster.client("Bob", cluster.leader)
        await bob.put("x", "1")
        first = await anext(watch)
        if fault == "crash":
            follower.crash()
        else:
            cluster.isolate(follower)
        await bob.put("x", "2")
        return first.pair.value, (await anext(watch)).pair.value

    assert cluster.run_program(main) == ("1", "2")


def test_a_client_that_is_cut_off_reaches_nobody_until_it_is_healed(cluster):
    async def main(etcd):
        cluster.isolate(etcd)
        with pytest.raises(ClusterUnreachableError):
            await etcd.put("x", "1")
        cluster.heal(etcd)
        return (await etcd.get("x")).value

    assert cluster.run_program(main, cluster.client("Ann")) is None


def test_the_time_limit_names_a_paused_client(cluster):
    ann = cluster.client("Ann")
    ann.pause()
    with pytest.raises(TimeLimitError, match="Ann is paused"):
        cluster.run_program(ann.get, "x", limit_ms=300)


def test_a_client_needs_v3():
    with pytest.raises(UserError, match="v3=True"):
        TinyCluster().client("Ann")
