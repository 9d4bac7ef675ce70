"""What breaks a cluster breaks it in the way it says."""

import errno
from random import Random

import pytest
import trio
import trio.testing
from trio.testing import wait_all_tasks_blocked

from learnetcd.checks.fault_injection.faults import append_torn_record
from learnetcd.checks.fault_injection.faulty_files import DiskFault, FaultyFiles
from learnetcd.etcd.member import bootstrap, identity
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.server.local.network import RelayNetwork
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.storage.storage import create, open_storage
from learnetcd.etcd.wire.etcdserverpb import Metadata
from tests.support.processes import free_ports, url_of
from tests.support.waiting import TIMEOUT_S

URLS = {"m1": "http://127.0.0.1:1001", "m2": "http://127.0.0.1:1002"}


def test_disk_fault_lasts_while_its_marker_file_exists(tmp_path):
    files: Files = FaultyFiles(tmp_path)
    file = files.open(str(tmp_path / "data"), create=True)
    for fault, operation, error_number in (
        (DiskFault.FULL, lambda: file.write(0, b"x"), errno.ENOSPC),
        (DiskFault.FULL, lambda: file.preallocate(10), errno.ENOSPC),
        (DiskFault.FAILING_SYNC, file.sync, errno.EIO),
    ):
        operation()
        (tmp_path / fault.value).touch()
        with pytest.raises(OSError, match="data") as failed:
            operation()
        assert failed.value.errno == error_number
        (tmp_path / fault.value).unlink()
        operation()
    file.close()


def test_torn_tail_is_truncated_and_synced_entries_survive(tmp_path):
    files = FaultyFiles(tmp_path)
    member = ClusterMember(identity.member_id(["http://m1"], ""), "m1", ("http://m1",))
    initial = bootstrap.initial_stored_state([member])
    cluster_id = identity.cluster_id([member.id])
    data = tmp_path / "m1"
    create(files, str(data), Metadata(member.id, cluster_id), stored=initial).close()
    append_torn_record(data)
    storage, stored = open_storage(files, str(data))
    storage.close()
    assert stored.entries == initial.entries


async def exchange(network, ports, payload):
    """Ask m2 as m1, through the relay, and give what comes back."""
    stream = await trio.open_tcp_stream("127.0.0.1", ports[0])
    sender = f"{identity.member_id([URLS['m1']], 'etcd-cluster'):x}"
    async with stream:
        await stream.send_all(b"GET / HTTP/1.1\r\nX-Server-From: %s\r\n\r\n" % sender.encode())
        await stream.send_all(payload)
        return await stream.receive_some(100)


async def with_relay(scenario):
    """A relay in front of m2, with a server behind it."""
    network, ports = RelayNetwork(URLS, Random(1)), free_ports(2)

    async def handler(stream):
        async with stream:
            async for chunk in stream:
                if b"?" in chunk:
                    await stream.send_all(b"!")

    async with trio.open_nursery() as nursery:
        await nursery.start(lambda task_status: serve(handler, ports[1], task_status))
        nursery.start_soon(network.relay, "m2", *map(url_of, ports))
        with trio.fail_after(TIMEOUT_S):
            await trio.testing.wait_all_tasks_blocked()  # the relay is listening
            await scenario(network, ports)
        nursery.cancel_scope.cancel()


async def serve(handler, port, task_status):
    await trio.serve_tcp(handler, port, host="127.0.0.1", task_status=task_status)


@pytest.mark.parametrize("link", [("m1", "m2"), ("m2", "m1")])
def test_cut_link_blocks_traffic_until_healed(link):
    async def scenario(network, ports):
        assert await exchange(network, ports, b"?") == b"!"
        network.links[link].cut()
        async with trio.open_nursery() as nursery:
            received = []

            async def send():
                received.append(await exchange(network, ports, b"?"))

            nursery.start_soon(send)
            await wait_all_tasks_blocked()
            assert received == []
            network.heal()
        assert received == [b"!"]

    trio.run(with_relay, scenario)


def test_cutting_another_link_does_not_block_a_member():
    async def scenario(network, ports):
        network.links["", "m2"].cut()
        assert await exchange(network, ports, b"?") == b"!"

    trio.run(with_relay, scenario)


def test_lossy_link_breaks_connections():
    async def scenario(network, ports):
        network.links["m2", "m1"].loss = 1.0
        with pytest.raises((AssertionError, trio.BrokenResourceError)):
            assert await exchange(network, ports, b"?")

    trio.run(with_relay, scenario)
