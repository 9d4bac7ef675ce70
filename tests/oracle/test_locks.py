"""etcdctl, `learnetcd ctl` and the lock recipe take turns at one lock, on etcd and on learnetcd."""

import subprocess

import pytest
import trio

from learnetcd.client import v3
from learnetcd.recipes.lock import locked
from tests.etcd.etcdctl.running import environment
from tests.etcd.etcdctl.test_v3_locks import start_ctl
from tests.etcd.server.v3.json_calls import queue, wait_for_queue
from tests.support.processes import OURS, PATIENT_V3, REAL, Process
from tests.support.waiting import TIMEOUT_S


@pytest.mark.parametrize("command", [REAL, OURS], ids=["etcd", "learnetcd"])
def test_three_kinds_of_clients_hold_a_lock_in_the_order_of_their_arrival(folder, command):
    server = Process(command, folder / "data", name="n1").wait_until_serving()
    url = server.url
    args = ["etcdctl", *PATIENT_V3, "--endpoints", url, "lock", "--ttl=600", "db"]
    first = subprocess.Popen(args, env=environment(), stdout=subprocess.PIPE, text=True)

    async def second() -> None:
        async with v3.Client([url]) as etcd, locked(etcd, "db", "me", 600) as held:
            keys = [kv.key.decode() for kv in queue(url, b"db")]
            assert keys[0] == held.key
            assert len(keys) == 2

    async def take_turns() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(second)
            await trio.to_thread.run_sync(wait_for_queue, url, b"db", 2)
            with start_ctl(url, "lock", "--ttl=600", "db") as third:
                last = (await trio.to_thread.run_sync(wait_for_queue, url, b"db", 3))[-1]
                first.terminate()
                line = await trio.to_thread.run_sync(third.stdout.readline)
                assert line == f"{last.key.decode()}\n"
                assert queue(url, b"db") == (last,)

    try:
        assert first.stdout.readline().startswith("db/")
        trio.run(take_turns)
    finally:
        first.kill()
        first.communicate(timeout=TIMEOUT_S)
        server.kill()
