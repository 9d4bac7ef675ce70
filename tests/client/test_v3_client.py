"""What a program is told of its v3 keys."""

import gc
import os
from contextlib import suppress
from pathlib import Path
from random import Random

import pytest
import trio
from hypothesis import given, settings
from hypothesis import strategies as st
from trio.testing import MockClock

from learnetcd.client import ClientError, NotAnEtcd, Unknown
from learnetcd.client.v3 import Client, get
from learnetcd.recipes.demo.simulated_cluster import SimulatedTransport, play
from learnetcd.simulator.decisions import Cut, Heal, Pause
from tests.client.faults import break_or_mend, mend_all
from tests.client.test_client import Website
from tests.client.v3_uses import USES
from tests.processes import OURS, Process


def client_of(cluster) -> Client:
    return Client(cluster.urls, SimulatedTransport(cluster))


@pytest.mark.parametrize("use", USES, ids=lambda use: use.__name__)
def test_over_a_simulated_cluster(use):
    async def program(cluster, nursery):
        await use(client_of(cluster))

    play(program)


def test_over_sockets(tmp_path):
    server = Process(OURS, tmp_path / "data").wait_until_ready()

    async def main():
        async with Client([server.url]) as etcd:
            for use in USES:
                await use(etcd)

    try:
        trio.run(main)
    finally:
        server.end()


# --- when members and connections fail ----------------------------------------------------------


def test_a_read_goes_to_the_next_member_and_a_write_only_if_none_can_have_got_it():
    async def program(cluster, nursery):
        transport = SimulatedTransport(cluster)
        etcd, another = Client(cluster.urls, transport), client_of(cluster)
        transport.stops_hearing.add(1)
        with pytest.raises(Unknown):
            await etcd.put("/x", "once")
        assert (await another.get("/x")).pair.version == 1
        transport.stops_hearing = {2}
        assert (await etcd.get("/x")).value == "once"
        transport.stops_hearing = {3}
        assert (await etcd.txn(then=[get("/x")])).answers[0].value == "once"
        transport.stops_hearing.clear()
        transport.unreachable.add(3)
        await etcd.put("/x", "twice")
        assert (await another.get("/x")).pair.version == 2

    play(program)


def test_a_watch_at_a_member_that_was_cut_off_or_paused_goes_on_at_the_next_one():
    async def program(cluster, nursery):
        transport = SimulatedTransport(cluster)
        etcd, writer = Client(cluster.urls, transport), Client(cluster.urls[1:], transport)
        changes = etcd.watch("/x", after=(await etcd.get("/x")).revision)
        nursery.start_soon(writer.put, "/x", "0")
        assert (await anext(changes)).pair.value == "0"
        cluster.decide(Cut(((1, 2), (1, 3), (2, 1), (3, 1))))
        nursery.start_soon(writer.put, "/x", "1")
        with trio.fail_after(30):
            assert (await anext(changes)).pair.value == "1"
        cluster.decide(Heal())
        await trio.sleep(5)
        cluster.decide(Pause(2))  # the watch is there now
        await trio.sleep(5)
        nursery.start_soon(Client(cluster.urls[2:], transport).put, "/x", "2")
        with trio.fail_after(30):
            assert (await anext(changes)).pair.value == "2"

    play(program)


@settings(max_examples=settings.default.max_examples // 10)
@given(seed=st.integers(0, 2**32))
def test_no_change_is_missed_or_doubled_while_members_and_links_come_and_go(seed):
    async def program(cluster, nursery):
        chance, transport = Random(seed), SimulatedTransport(cluster)
        reader, writer = Client(cluster.urls, transport), client_of(cluster)
        seen: list[int] = []

        async def look(changes):
            async for change in changes:
                seen.append(change.pair.mod_revision)

        nursery.start_soon(look, reader.watch("/x/", prefix=True, after=1))
        for number in range(40):
            break_or_mend(cluster, transport, chance)
            with suppress(ClientError):  # whether it happened is what the others will see
                await writer.put(f"/x/{chance.randrange(5)}", str(number))
                if chance.random() < 0.2:
                    await writer.delete(f"/x/{chance.randrange(5)}")
            await trio.sleep(chance.random())
        await mend_all(cluster, transport)
        last = await writer.put("/x/last", "")
        await trio.sleep(15)
        assert seen == list(range(2, last.revision + 1))

    play(program, seed=seed)


def test_a_server_that_is_no_etcd_is_named_at_once():
    async def main():
        etcd = Client(["http://a", "http://b"], Website(404, b"<html>Not here</html>"))
        for ask in (
            lambda: etcd.get("/x"),
            lambda: etcd.put("/x", "1"),
            lambda: anext(etcd.watch("/x", after=0)),
        ):
            with pytest.raises(NotAnEtcd, match=r"http://[ab] does not serve etcd's v3 API"):
                await ask()

    trio.run(main, clock=MockClock(autojump_threshold=0))


def test_a_loop_that_was_left_ends_its_watch(tmp_path):
    server = Process(OURS, tmp_path / "data").wait_until_ready()

    async def main():
        async with Client([server.url]) as etcd:
            before = connections_of(server)
            await etcd.put("/x", "1")
            async for _ in etcd.watch("/x", after=0):
                assert connections_of(server) == before + 2
                break
            gc.collect()
            while connections_of(server) != before + 1:  # noqa: ASYNC110  # it tells nobody
                await trio.sleep(0.01)

    try:
        trio.run(main)
    finally:
        server.end()


def connections_of(server: Process) -> int:
    """How many sockets a process has."""
    files = Path(f"/proc/{server.process.pid}/fd").iterdir()
    return sum(os.readlink(file).startswith("socket:") for file in files)
