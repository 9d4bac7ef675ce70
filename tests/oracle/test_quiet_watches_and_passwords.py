"""What etcd must do for an idle v2 watch to advance, and what it needs of a new password."""

import pytest
import trio

from learnetcd.client import Client, watch
from learnetcd.etcd.net.credentials import Credentials
from tests.etcd.conformance.clusters import Cluster
from tests.etcd.server.secured_server import file
from tests.etcd.server.v3.test_promises import ENABLE, add_administrator, administer, log_in
from tests.support.processes import OURS, REAL, Process, free_url
from tests.support.waiting import TIMEOUT_S, eventually


@pytest.mark.parametrize("scheme", ["http", "https"])
@pytest.mark.parametrize("command", [OURS, REAL], ids=["ours", "etcd"])
def test_an_idle_v2_watch_advances_past_other_writes(tmp_path, monkeypatch, command, scheme):
    monkeypatch.setattr(watch, "POLL_TIMEOUT_S", 0.2)
    url = free_url().replace("http", scheme)
    urls = (f"--listen-client-urls={url}", f"--advertise-client-urls={url}")
    tls = (f"--cert-file={file('server')}", f"--key-file={file('server-key')}")
    server = Process(command, tmp_path / "data", *urls, *tls)

    async def program():
        async with Client([url], timeout_s=TIMEOUT_S, credentials=Credentials(file("ca"))) as etcd:
            changes = etcd.watch("/quiet", after=await etcd.now())

            async def write():
                for _ in range(2):
                    index = (await etcd.set("/busy", "")).node.modified_index
                    await eventually(lambda index=index: changes.after == index)
                await etcd.set("/quiet", "at last")

            async with trio.open_nursery() as nursery:
                nursery.start_soon(write)
                assert (await anext(changes)).node.value == "at last"

    try:
        server.wait_until_ready()
        trio.run(program)
    finally:
        server.kill()


@pytest.mark.parametrize("is_etcd_down", [False, True])
def test_a_password_works_at_an_etcd_member(tmp_path, is_etcd_down):
    cluster = Cluster(tmp_path, [OURS, OURS, REAL])
    try:
        cluster.wait_until_they_serve()
        cluster.put(3, "/x", "1")
        if is_etcd_down:
            cluster.kill(3)
            cluster.put(1, "/x", "2")
        administer(cluster.clients[0], "", *add_administrator("root"), ENABLE)
        if is_etcd_down:
            cluster.start(3).wait_until_serving()
        cluster.put(3, "/x", "3")  # etcd has applied the user by then
        assert all(log_in(url, "root") for url in cluster.clients)
    finally:
        cluster.kill_all()
