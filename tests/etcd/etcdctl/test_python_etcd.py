"""python-etcd, a client that others wrote, does its work on our server."""

from concurrent.futures import ThreadPoolExecutor

import etcd
import pytest

from tests.support.waiting import TIMEOUT_S


@pytest.fixture
def client(our_cluster):
    host, _, port = our_cluster.clients[0].removeprefix("http://").partition(":")
    client = etcd.Client(host=host, port=int(port), read_timeout=TIMEOUT_S)
    yield client
    for child in client.read("/").children:
        if child.key not in (None, "/"):
            client.delete(child.key, recursive=True, dir=child.dir)
    client.http.clear()


def test_python_etcd_writes_and_reads(client):
    assert client.write("/k", "v").action == "set"
    assert client.read("/k").value == "v"
    assert client.read("/k", quorum=True).value == "v"
    assert client.get("/k").modifiedIndex > 0
    with pytest.raises(etcd.EtcdKeyNotFound):
        client.read("/nothing")


def test_python_etcd_lists_directories_in_order(client):
    for name in "cab":
        client.write(f"/dir/{name}", name)
    found = client.read("/dir", recursive=True, sorted=True)
    assert [child.key for child in found.children] == ["/dir/a", "/dir/b", "/dir/c"]
    with pytest.raises(etcd.EtcdNotFile):
        client.write("/dir", "x")


def test_python_etcd_compare_and_swap_and_delete(client):
    client.write("/k", "one")
    assert client.test_and_set("/k", "two", "one").value == "two"
    with pytest.raises(etcd.EtcdCompareFailed):
        client.write("/k", "three", prevValue="one")
    with pytest.raises(etcd.EtcdAlreadyExist):
        client.write("/k", "three", prevExist=False)
    with pytest.raises(etcd.EtcdCompareFailed):
        client.delete("/k", prevValue="one")
    assert client.delete("/k", prevValue="two").action == "compareAndDelete"


def test_python_etcd_sets_and_refreshes_ttls(client):
    client.write("/mortal", "v", ttl=100)
    assert 95 <= client.read("/mortal").ttl <= 100
    client.refresh("/mortal", ttl=50)
    refreshed = client.read("/mortal")
    assert (refreshed.value, 45 <= refreshed.ttl <= 50) == ("v", True)


def test_python_etcd_creates_in_order_keys(client):
    created = [client.write("/queue", text, append=True) for text in ("first", "second")]
    values = [child.value for child in client.read("/queue", sorted=True).children]
    assert values == ["first", "second"]
    assert created[0].key < created[1].key


def test_python_etcd_watches_past_and_future_events(client):
    before = client.write("/w/k", "past").modifiedIndex
    assert client.watch("/w/k", index=before, timeout=TIMEOUT_S).value == "past"
    with ThreadPoolExecutor(1) as executor:
        future = executor.submit(client.watch, "/w", recursive=True, timeout=TIMEOUT_S)
        for number in range(1000):
            client.write("/w/k", f"new {number}")
            if future.done():
                break
        event = future.result(TIMEOUT_S)
    assert (event.action, event.key) == ("set", "/w/k")


def test_python_etcd_lock_is_exclusive(client):
    mine, yours = etcd.Lock(client, "room"), etcd.Lock(client, "room")
    assert mine.acquire(blocking=False, lock_ttl=60)
    assert not yours.acquire(blocking=False, lock_ttl=60)
    mine.release()
    assert yours.acquire(blocking=True, lock_ttl=60, timeout=TIMEOUT_S)
    yours.release()


def test_python_etcd_finds_the_members_and_the_leader(client, our_cluster):
    (member,) = client.members.values()
    assert (member["name"], member["peerURLs"]) == ("n1", our_cluster.peers)
    assert client.leader["clientURLs"] == our_cluster.clients
    assert client.machines == our_cluster.clients
    assert client.stats["name"] == "n1"
    assert client.leader_stats["leader"] == member["id"]
    sets = client.store_stats["setsSuccess"]
    client.write("/counted", "1")
    assert client.store_stats["setsSuccess"] > sets
