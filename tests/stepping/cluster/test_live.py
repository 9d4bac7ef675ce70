"""`LiveCluster`: the same hooks on real members."""

import json
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection
from select import select
from urllib.request import urlopen

import pytest
import trio

from learnetcd import LiveCluster, UserError, events
from learnetcd.client.v3 import Client

pytestmark = pytest.mark.outside


def put_over_http(member):
    with urlopen(f"{member.url}/v3/kv/put", b'{"key": "eA==", "value": "MQ=="}') as response:
        return int(json.load(response)["header"]["revision"])


def test_a_hook_follows_a_request_from_the_http_server_to_the_store(caplog):
    seen, threads = [], set()
    with LiveCluster(3) as cluster:
        leader = cluster.leader
        cluster.on(lambda event: 1 / 0)
        cluster.on(seen.append, where=lambda event: event.member == leader)
        cluster.on(events.KeyChanged, lambda event: threads.add(threading.current_thread().name))
        assert put_over_http(leader) == 2
    path = ["HttpRequestReceived", "WalWritten", "WalSynced", "KeyChanged", "RequestCompleted"]
    names = iter(event.name for event in seen)
    assert all(name in names for name in path)
    (arrived,) = cluster.trace(events.HttpRequestReceived)
    assert (arrived.method, arrived.path, arrived.request.result()) == ("POST", "/v3/kv/put", 2)
    assert threads == {"autorun"}
    failures = [record for record in caplog.records if record.name == "learnetcd.hooks"]
    assert [record.exc_info[0] for record in failures] == [ZeroDivisionError]
    assert not cluster.folder.exists()
    assert cluster.fork().get("x") == "1"
    with pytest.raises(UserError, match="closed"):
        cluster.put("x", "2")


def test_a_request_waits_at_a_gate_and_a_hook_stops_the_cluster():
    stopped = threading.Event()
    with ThreadPoolExecutor() as pool, LiveCluster(1) as cluster:

        @cluster.on(events.EntryAppended, where=lambda event: event.entry.key == "x")
        def stop(event):
            cluster.autorun = False
            stopped.set()

        leader = cluster.leader
        leader.hold("received")
        client = pool.submit(put_over_http, leader)
        cluster.run_until(cluster._runner.session.waiting_requests)
        assert cluster.get("x") is None
        leader.release("received")
        stopped.wait()
        assert leader.durable_index < leader.last_index
        cluster.run_until(client.done)
        assert client.result() == 2


def test_a_hook_crashes_a_real_leader_and_the_files_keep_the_write(tmp_path):
    with LiveCluster(3, folder=tmp_path, autorun=False) as cluster:
        old = cluster.leader
        watch = cluster.followers[0].watch("x")
        cluster.put("x", "0")
        cluster.on(
            events.EntryCommitted,
            lambda event: old.crash(),
            where=lambda event: event.entry.key == "x",
            once=True,
        )
        assert cluster.put("x", "1", wait=False).wait().status == "unknown"
        assert cluster.get("x") == "1"
        old.restart()
        cluster.run_until(lambda: all(member.store == {"x": "1"} for member in cluster))
        assert [change.value for change in watch.changes] == ["0", "1"]
    with LiveCluster(3, folder=tmp_path) as cluster:
        assert cluster.get("x") == "1"


def test_it_works_inside_trio():
    async def main():
        with LiveCluster(1) as cluster:
            cluster.put("x", "1")
            async with Client(cluster.urls) as etcd:
                assert await etcd.delete("x")
            assert cluster.get("x") is None
            assert cluster.is_linearizable("x")

    trio.run(main)


def test_a_member_that_is_cut_off_forwards_no_renewal():
    def renew(member, lease):
        with urlopen(f"{member.url}/v3/lease/keepalive", b'{"ID": %d}' % lease) as response:
            return int(json.load(response)["result"]["TTL"])

    with ThreadPoolExecutor() as pool, LiveCluster(3, autorun=False) as cluster:
        lease = cluster.grant_lease(600)
        follower = cluster.followers[0]
        cluster.isolate(follower)
        renewal = pool.submit(renew, follower, lease)
        for _ in range(2):  # its server asks the member again after each attempt to forward
            cluster.run_until(events.RequestReceived, where=lambda event: event.member == follower)
        assert {request.member for request in cluster.requests[-2:]} == {follower}
        assert not renewal.done()
        cluster.heal()
        cluster.run_until(renewal.done)


def test_a_paused_member_does_not_even_report_its_version():
    with LiveCluster(3) as cluster:
        paused, running = cluster.followers
        paused.pause()
        with closing(HTTPConnection(paused.url.removeprefix("http://"))) as connection:
            connection.request("GET", "/version")
            assert put_over_http(running) == 2
            readable, _, _ = select([connection.sock], [], [], 0)
            assert not readable
            paused.resume()
            assert connection.getresponse().status == 200


def test_a_member_that_is_cut_off_catches_up_before_it_admits_an_anonymous_write():
    with LiveCluster(3) as cluster:
        leader, follower = cluster.leader, cluster.followers[0]
        cluster.isolate(follower)
        for path, body in (
            ("user/add", b'{"name": "root", "options": {"no_password": true}}'),
            ("user/grant", b'{"user": "root", "role": "root"}'),
            ("enable", b"{}"),
        ):
            urlopen(f"{leader.url}/v3/auth/{path}", body).close()
        cluster.autorun = False
        with closing(HTTPConnection(follower.url.removeprefix("http://"))) as connection:
            connection.request("PUT", "/v2/keys/x?value=1")
            cluster.run_until(events.RequestReceived, where=lambda event: event.member == follower)
            cluster.heal()
            cluster.autorun = True
            assert connection.getresponse().status == 401
