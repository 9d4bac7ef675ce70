"""What a program is told of its v3 keys."""

import gc
from contextlib import suppress
from random import Random

import psutil
import pytest
import trio
from hypothesis import given, settings
from hypothesis import strategies as st
from trio.testing import MockClock

import learnetcd
from learnetcd import Cluster
from learnetcd.client import ClientError, Mirror, NotEtcdError, OutcomeUnknownError
from learnetcd.client.v3 import Client, Files, Key, LeaseNotFoundError, get, put
from tests.client.faults import heal_all, inject_random_fault
from tests.client.simulation import new_transport, run_on_cluster, urls_of
from tests.client.test_client import NonEtcdServer
from tests.client.v3_scenarios import SCENARIOS
from tests.support.processes import OURS, Process
from tests.support.waiting import eventually


def client_of(cluster) -> Client:
    return Client(urls_of(cluster), new_transport(cluster))


@pytest.mark.parametrize("scenario", SCENARIOS, ids=lambda scenario: scenario.__name__)
def test_v3_scenario_over_a_simulated_cluster(scenario):
    """The oracle runs the same functions against a real etcd."""
    cluster = Cluster(3)
    cluster.run_program(scenario, cluster.client("Ann"))


def test_keep_alive_keeps_a_key_for_longer_than_the_ttl():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        lease = await etcd.grant(2)
        await etcd.put("/here", "me", lease=lease)
        with trio.move_on_after(2 * lease.ttl_s + 1):
            await lease.keep_alive()
        assert (await etcd.get("/here")).value == "me"
        await lease.revoke()
        with pytest.raises(LeaseNotFoundError, match="the lease does not exist"):
            await lease.keep_alive()

    run_on_cluster(program)


def test_keep_alive_renews_at_once_and_fails_one_ttl_after_its_last_renewal():
    async def program(cluster, nursery):
        transport = new_transport(cluster)
        etcd = Client(urls_of(cluster), transport)
        lease = await etcd.grant(6)
        await etcd.put("/here", "me", lease=lease)
        await trio.sleep(5)

        async def cut_off():
            await trio.sleep(3)
            cluster.isolate(transport.name)

        nursery.start_soon(cut_off)
        began = trio.current_time()
        with pytest.raises(LeaseNotFoundError, match="no renewal was confirmed"):
            await etcd.lease(lease.id, 600).keep_alive()  # the cluster's TTL counts
        assert trio.current_time() - began == pytest.approx(2 + 6, abs=0.5)

    run_on_cluster(program)


def test_a_mirror_applies_whole_transactions_and_removes_only_deleted_keys():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        mirror = await Mirror.of(Files(etcd), "/m")
        children = [f"/m/db/{number}" for number in range(9)]
        await etcd.txn(then=[put(key, "1") for key in ("/m/db", *children)])
        nursery.start_soon(mirror.follow)
        await mirror.changed()
        assert len(mirror.files) == 10
        nursery.start_soon(etcd.delete, "/m/db")
        await mirror.changed()
        assert sorted(mirror.files) == children

    run_on_cluster(program)


@pytest.mark.parametrize(
    "arguments",
    [
        lambda: {"when": [0 < Key("k").version < 5]},
        lambda: {"when": [Key("k").version == 0 or Key("k").value == "1"]},
        lambda: {"when": [Key("k") == "1"]},
        lambda: {"when": [Key("k").value == 0]},
        lambda: {"when": [Key("k").version == ""]},
        lambda: {"when": [Key("k").version >= 1]},
        lambda: {"when": [Key("k").version <= 1]},
        lambda: {"then": [put("k", "1", lease=None)]},
        lambda: {"then": ["put k 1"]},
    ],
)
def test_a_transaction_that_cannot_mean_what_it_says_is_an_error(arguments):
    async def program(cluster, nursery):
        with pytest.raises(TypeError, match=r"truth value|expected|must be compared"):
            await client_of(cluster).txn(**arguments())

    run_on_cluster(program)


def test_the_exceptions_of_cluster_catch_those_of_the_client():
    async def program(cluster, nursery):
        transport = new_transport(cluster)
        etcd = Client(urls_of(cluster), transport)
        with pytest.raises(learnetcd.RequestRejectedError):
            await etcd.put("/x", "1", lease=7)
        lease = await etcd.grant(60)
        cluster.cut("S1", transport.name, one_way=True)
        cluster.cut(transport.name, "S2")
        cluster.cut(transport.name, "S3")
        with pytest.raises(learnetcd.OutcomeUnknownError):  # although the last attempt is refused
            await lease.revoke()

    run_on_cluster(program)


def test_v3_scenarios_over_sockets(tmp_path):
    server = Process(OURS, tmp_path / "data").wait_until_ready()

    async def main():
        async with Client([server.url]) as etcd:
            for scenario in SCENARIOS:
                await scenario(etcd)

    try:
        trio.run(main)
    finally:
        server.stop()


# --- when members and connections fail ----------------------------------------------------------


def test_reads_fail_over_but_writes_only_if_undelivered():
    async def program(cluster, nursery):
        transport = new_transport(cluster)
        etcd, other_client = Client(urls_of(cluster), transport), client_of(cluster)
        cluster.cut("S1", transport.name, one_way=True)
        with pytest.raises(OutcomeUnknownError):
            await etcd.put("/x", "once")
        assert (await other_client.get("/x")).pair.version == 1
        cluster.heal(transport.name)
        cluster.cut("S2", transport.name, one_way=True)
        assert (await etcd.get("/x")).value == "once"
        cluster.heal(transport.name)
        cluster.cut("S3", transport.name, one_way=True)
        assert (await etcd.txn(then=[get("/x")])).results[0].value == "once"
        cluster.heal(transport.name)
        cluster.cut(transport.name, "S3")
        await etcd.put("/x", "twice")
        assert (await other_client.get("/x")).pair.version == 2

    run_on_cluster(program)


def test_watch_fails_over_from_a_partitioned_or_paused_member():
    async def program(cluster, nursery):
        transport = new_transport(cluster)
        etcd, writer = Client(urls_of(cluster), transport), Client(urls_of(cluster)[1:], transport)
        changes = etcd.watch("/x", after=(await etcd.get("/x")).revision)
        nursery.start_soon(writer.put, "/x", "0")
        assert (await anext(changes)).pair.value == "0"
        cluster.isolate("S1")
        nursery.start_soon(writer.put, "/x", "1")
        with trio.fail_after(30):
            assert (await anext(changes)).pair.value == "1"
        cluster.heal()
        await trio.sleep(5)
        cluster["S2"].pause()  # the watch is there now
        await trio.sleep(5)
        nursery.start_soon(Client(urls_of(cluster)[2:], transport).put, "/x", "2")
        with trio.fail_after(30):
            assert (await anext(changes)).pair.value == "2"

    run_on_cluster(program)


@settings(max_examples=settings.default.max_examples // 10)
@given(seed=st.integers(0, 2**32))
def test_no_change_is_missed_or_duplicated_under_random_faults(seed):
    async def program(cluster, nursery):
        rng, transport = Random(seed), new_transport(cluster)
        reader, writer = Client(urls_of(cluster), transport), client_of(cluster)
        revisions: list[int] = []

        async def collect(changes):
            async for change in changes:
                revisions.append(change.pair.mod_revision)

        nursery.start_soon(collect, reader.watch("/x/", prefix=True, after=1))
        for number in range(40):
            inject_random_fault(cluster, transport, rng)
            with suppress(ClientError):  # whether it happened is what the others will see
                await writer.put(f"/x/{rng.randrange(5)}", str(number))
                if rng.random() < 0.2:
                    await writer.delete(f"/x/{rng.randrange(5)}")
            await trio.sleep(rng.random())
        await heal_all(cluster)
        last = await writer.put("/x/last", "")
        await trio.sleep(15)
        assert revisions == list(range(2, last.revision + 1))

    run_on_cluster(program, seed=seed)


def test_non_etcd_server_is_reported_immediately():
    async def main():
        etcd = Client(["http://a", "http://b"], NonEtcdServer(404, b"<html>Not here</html>"))
        for request in (
            lambda: etcd.get("/x"),
            lambda: etcd.put("/x", "1"),
            lambda: anext(etcd.watch("/x", after=0)),
        ):
            with pytest.raises(NotEtcdError, match=r"http://[ab] does not serve etcd's v3 API"):
                await request()

    trio.run(main, clock=MockClock(autojump_threshold=0))


def test_breaking_out_of_the_loop_closes_the_watch(tmp_path):
    server = Process(OURS, tmp_path / "data").wait_until_ready()

    async def main():
        async with Client([server.url]) as etcd:
            before = count_sockets(server)
            await etcd.put("/x", "1")
            async for _ in etcd.watch("/x", after=0):
                assert count_sockets(server) == before + 2
                break
            gc.collect()
            while count_sockets(server) != before + 1:  # noqa: ASYNC110  # it tells nobody
                await trio.sleep(0.01)

    try:
        trio.run(main)
    finally:
        server.stop()


def test_leaving_a_client_closes_its_watches_which_can_still_resume(tmp_path):
    server = Process(OURS, tmp_path / "data").wait_until_ready()

    async def main():
        before = count_sockets(server)
        async with Client([server.url]) as etcd:
            await etcd.put("/x", "1")
            watch = etcd.watch("/x", after=0)
            await anext(watch)
            await etcd.put("/x", "2")
        await eventually(lambda: count_sockets(server) == before)
        async with etcd:
            assert (await anext(watch)).pair.value == "2"

    try:
        trio.run(main)
    finally:
        server.stop()


def count_sockets(server: Process) -> int:
    """How many sockets a process has."""
    return len(psutil.Process(server.process.pid).net_connections("tcp"))
