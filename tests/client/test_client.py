"""What a program is told: by a cluster that is well, and by one that is not."""

import socket
from contextlib import asynccontextmanager

import pytest
import trio
from trio.testing import MockClock

from learnetcd.client import (
    Client,
    ClusterUnreachableError,
    CompareFailedError,
    KeyExistsError,
    KeyNotFoundError,
    OutcomeUnknownError,
)
from learnetcd.client.client import RESPONSE_TIMEOUT_S
from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.net.http_client import HttpClient, NotConnectedError
from learnetcd.etcd.server.options.raft_config import TIMEOUT_MS
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.recipes.lock import locked
from tests.client.simulation import new_transport, run_on_cluster, urls_of
from tests.support.processes import OURS, Process


def client_of(cluster) -> Client:
    return Client(urls_of(cluster), new_transport(cluster))


async def check_every_operation(etcd: Client) -> None:
    set_result = await etcd.set("/x", "ä 1&2")
    assert (await etcd.get("/x")).node.value == "ä 1&2"
    with pytest.raises(KeyExistsError) as taken:
        await etcd.create("/x", "2")
    assert taken.value.cause == "/x"
    index = set_result.node.modified_index
    swapped = await etcd.swap("/x", "3", index=index)
    assert swapped.previous is not None
    assert swapped.previous.value == "ä 1&2"
    with pytest.raises(CompareFailedError):
        await etcd.swap("/x", "4", index=index)
    with pytest.raises(CompareFailedError):
        await etcd.delete("/x", previous="4")
    assert (await etcd.delete("/x", index=swapped.node.modified_index)).is_removal
    with pytest.raises(KeyNotFoundError):
        await etcd.get("/x", quorum=True)
    first, second = await etcd.append("/q", "a"), await etcd.append("/q", "b")
    assert first.node.key < second.node.key
    read = await etcd.get("/q", recursive=True, in_order=True)
    assert [file.value for file in read.node.files()] == ["a", "b"]
    assert read.node.nodes[0].name == first.node.name
    assert (await etcd.set("/t", "1", ttl_s=100)).node.ttl_s == 100
    assert (await etcd.refresh("/t", 200)).node.ttl_s == 200
    assert (await etcd.get("/t")).node.value == "1"
    assert (await etcd.delete("/q", recursive=True)).is_removal


def test_every_operation_over_a_simulated_cluster():
    async def program(cluster, nursery):
        await check_every_operation(client_of(cluster))

    run_on_cluster(program)


def test_every_operation_over_sockets(tmp_path):
    server = Process(OURS, tmp_path / "data").wait_until_ready()

    async def main():
        async with Client([server.url]) as etcd:
            await check_every_operation(etcd)

    try:
        trio.run(main)
    finally:
        server.stop()


def test_write_skips_a_crashed_member():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        cluster["S1"].crash()
        await trio.sleep(5)
        start = trio.current_time()
        await etcd.set("/x", "1")
        assert trio.current_time() - start < 0.5
        assert (await etcd.get("/x")).node.value == "1"

    run_on_cluster(program)


def test_read_is_retried_after_no_response():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        await etcd.set("/x", "1")
        cluster["S1"].pause()
        assert (await etcd.get("/x", quorum=True)).node.value == "1"

    run_on_cluster(program)


def test_delivered_write_is_never_retried():
    async def program(cluster, nursery):
        transport = new_transport(cluster)
        etcd, other_client = Client(urls_of(cluster), transport), client_of(cluster)
        cluster.cut("S1", transport.name, one_way=True)
        with pytest.raises(OutcomeUnknownError):
            await etcd.append("/q", "once")
        assert len((await other_client.get("/q")).node.nodes) == 1

    run_on_cluster(program)


def test_lost_response_to_create_or_delete_is_an_unknown_outcome():
    async def program(cluster, nursery):
        transport = new_transport(cluster)
        etcd, other_client = Client(urls_of(cluster), transport), client_of(cluster)
        cluster.cut("S1", transport.name, one_way=True)
        with pytest.raises(OutcomeUnknownError):
            await etcd.create("/x", "1")
        assert (await other_client.get("/x")).node.value == "1"
        cluster.heal(transport.name)
        cluster.cut("S2", transport.name, one_way=True)
        with pytest.raises(OutcomeUnknownError):
            await etcd.delete("/x")
        with pytest.raises(KeyNotFoundError):
            await other_client.get("/x")

    run_on_cluster(program)


def test_handshake_timeout_counts_as_not_connected():
    async def main():
        with socket.create_server(("127.0.0.1", 0)) as silent_server:
            url = f"https://127.0.0.1:{silent_server.getsockname()[1]}"  # no handshake comes about
            async with HttpClient(timeout_s=10) as client:
                with pytest.raises(NotConnectedError, match="timed out after 9 s"):
                    await client.request(url, "PUT", "/v2/keys/x")

    trio.run(main, clock=MockClock(autojump_threshold=0))


def test_client_timeout_exceeds_the_server_timeout():
    assert TIMEOUT_MS + 2 * Settings().election_timeout_ms < 1000 * RESPONSE_TIMEOUT_S


@pytest.mark.parametrize(
    "urls",
    [
        ["127.0.0.1:2379", "http://localhost:1"],
        ["http://127.0.0.1:2379,http://localhost:1"],
        "127.0.0.1:2379, localhost:1",
    ],
)
def test_urls_are_normalized(urls):
    assert Client(urls)._members.urls == ("http://127.0.0.1:2379", "http://localhost:1")


@pytest.mark.parametrize(
    "url", ["", "http://", "ftp://127.0.0.1:2379", "127.0.0.1:port", "http://127.0.0.1:99999"]
)
def test_invalid_url_is_rejected_immediately(url):
    with pytest.raises(UserError, match="is not a member URL"):
        Client([url])


def test_key_is_normalized_to_avoid_a_redirect():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        await etcd.set("/a//b/../c/", "1")
        assert (await etcd.get("a/./c")).node.key == "/a/c"
        with trio.fail_after(1):
            assert (await anext(etcd.watch("//a//c", after=0))).node.value == "1"

    run_on_cluster(program)


class NonEtcdServer:
    """It answers all questions alike, and knows nothing of keys."""

    def __init__(self, status, page):
        self.status, self.page = status, page

    async def request(self, url, method, path, headers=None, body=b""):
        return HttpResponse(self.status, (), self.page)

    @asynccontextmanager
    async def stream(self, url, path, headers):
        yield await self.request(url, "GET", path), FakeResponseBody(self.page)

    async def start_request(self, url, method, path, headers, body):
        return await self.request(url, method, path), FakeResponseBody(self.page)


class FakeResponseBody:
    def __init__(self, page):
        self.pieces = [b"", page]

    async def read_chunk(self):
        return self.pieces.pop()

    def close(self):
        pass


@pytest.mark.parametrize(
    ("status", "page"), [(404, b"<html>Not here</html>"), (301, b""), (200, b"")]
)
def test_non_etcd_server_fails_without_retries(status, page):
    async def main():
        etcd = Client(["http://a", "http://b"], NonEtcdServer(status, page))
        for request in (
            lambda: etcd.get("/x"),
            lambda: etcd.create("/x", "1"),
            lambda: anext(etcd.watch("/x", after=0)),
            lambda: locked(etcd, "x", "me").__aenter__(),
        ):
            start = trio.current_time()
            with pytest.raises(
                ClusterUnreachableError, match=rf"http://[ab] does not serve .* with {status}"
            ):
                await request()
            assert trio.current_time() == start

    trio.run(main, clock=MockClock(autojump_threshold=0))


def test_after_a_cancelled_request_the_next_one_goes_to_another_member():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        await etcd.set("/x", "1")
        cluster["S1"].pause()
        with pytest.raises(trio.TooSlowError), trio.fail_after(1):
            await etcd.set("/x", "2")
        await trio.sleep(5)  # if it was the leader, there is another one now
        with trio.fail_after(1):
            await etcd.set("/x", "3")

    run_on_cluster(program)


def test_concurrent_failures_move_to_the_next_member_only_once():
    async def program(cluster, nursery):
        etcd = Client(urls_of(cluster)[:2], new_transport(cluster))
        cluster["S1"].crash()
        await trio.sleep(5)
        for _ in range(2):
            nursery.start_soon(etcd.set, "/x", "1")
        await trio.sleep(1)
        assert etcd._members.current == urls_of(cluster)[1]

    run_on_cluster(program)


def test_read_waits_for_an_election():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        cluster.leader.crash()
        await etcd.get("/", quorum=True)

    run_on_cluster(program)


def test_client_times_out_when_all_members_are_down():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        for member in cluster.members:
            member.crash()
        with pytest.raises(ClusterUnreachableError, match="http://S3: connection refused"):
            await etcd.set("/x", "1")
        with pytest.raises(ClusterUnreachableError):
            await etcd.get("/x")

    run_on_cluster(program)


def test_write_outcome_is_unknown_when_a_majority_is_paused():
    async def program(cluster, nursery):
        etcd = client_of(cluster)
        cluster["S2"].pause()
        cluster["S3"].pause()
        with pytest.raises(OutcomeUnknownError, match="timed out"):
            await etcd.set("/x", "1")
        cluster["S2"].resume()
        cluster["S3"].resume()
        await trio.sleep(5)
        await etcd.set("/y", "1")

    run_on_cluster(program)
