"""The real etcdctl at a server whose gates are in our hand."""

from pathlib import Path

import trio

from learnetcd.etcd.server.assembly import Server
from learnetcd.etcd.server.gates import Gates
from tests.etcd.server.test_server import with_server
from tests.support.processes import PATIENT_V2, environment
from tests.support.waiting import TIMEOUT_S, eventually


def test_etcdctl_set_blocks_until_the_sync_gate_is_released(folder: Path):
    gates = Gates()

    async def test(server: Server) -> None:
        gates.synced.hold()
        url = f"http://127.0.0.1:{server.ports.clients[0].getsockname()[1]}"
        done = trio.Event()
        outputs: list[bytes] = []

        async def etcdctl_set() -> None:
            found = await trio.run_process(
                ["etcdctl", *PATIENT_V2, "--endpoints", url, "set", "/greeting", "hello"],
                env={**environment(), "ETCDCTL_API": "2"},
                capture_stdout=True,
            )
            outputs.append(found.stdout)
            done.set()

        async with trio.open_nursery() as nursery:
            nursery.start_soon(etcdctl_set)
            await eventually(lambda: gates.synced.waiting)  # the entry is on the disk
            await trio.run_process(
                ["etcdctl", *PATIENT_V2, "--endpoints", url, "ls"],
                env={**environment(), "ETCDCTL_API": "2"},
            )
            assert not done.is_set()
            assert server.driver.member.store.etcd_index == 3
            gates.synced.release()
            with trio.fail_after(TIMEOUT_S):
                await done.wait()
        assert outputs == [b"hello\n"]
        assert server.driver.member.store.etcd_index == 4

    with_server(folder, test, gates)
