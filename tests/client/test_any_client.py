"""What a recipe needs of a client is the same in both APIs."""

import pytest
import trio

from learnetcd import UserError
from learnetcd.client import (
    CompareFailedError,
    HistoryCompactedError,
    KeyExistsError,
    KeyNotFoundError,
    Mirror,
)
from learnetcd.client.v3 import Client
from learnetcd.recipes.demo.access import Access
from tests.client.simulation import new_transport, run_on_cluster, urls_of


@pytest.fixture(params=[False, True], ids=["v2", "v3"])
def make_client(request):
    """Makes a client for a simulated cluster."""
    access = Access(use_v3=request.param)
    return lambda cluster: access.client(urls_of(cluster), new_transport(cluster))


def test_conditional_writes_check_their_conditions(make_client):
    async def program(cluster, nursery):
        client = make_client(cluster)
        created = await client.create("/x", "1")
        assert created.node.created_index == created.node.modified_index == created.etcd_index
        with pytest.raises(KeyExistsError):
            await client.create("/x", "2")
        swapped = await client.swap("/x", "3", index=created.node.modified_index)
        assert (swapped.previous.value, swapped.node.created_index) == ("1", created.etcd_index)
        with pytest.raises(CompareFailedError):
            await client.swap("/x", "4", index=created.node.modified_index)
        with pytest.raises(CompareFailedError):
            await client.delete("/x", previous="4")
        with pytest.raises(CompareFailedError):
            await client.delete("/x", previous="4", recursive=True)
        for request in (client.swap("/x", "4", index=0), client.delete("/x", index=0)):
            with pytest.raises((UserError, CompareFailedError)):
                await request
        assert (await client.get("//x/", quorum=True)).node == swapped.node
        assert (await client.delete("/x", previous="3")).previous.value == "3"
        for request in (
            client.get("/x", quorum=True),
            client.swap("/x", "1", index=1),
            client.refresh("/x", 1),
            client.delete("/x"),
            client.delete("/x", recursive=True),
        ):
            with pytest.raises(KeyNotFoundError):
                await request

    run_on_cluster(program)


def test_directory_contains_only_its_own_files(make_client):
    async def program(cluster, nursery):
        client = make_client(cluster)
        await client.set("/jobs-of-others/1", "no")
        created = [(await client.append("/jobs", text)).node for text in "abc"]
        files, index = await client.files("/jobs", quorum=True)
        assert files == created
        assert [file.name for file in created] == sorted(file.name for file in created)
        assert index == await client.now() == created[-1].modified_index
        changes = client.watch("/jobs", after=created[0].modified_index - 1)
        assert [(await anext(changes)).node for _ in created] == created
        await client.set("/jobs-of-others/2", "no")
        await client.delete("/jobs", recursive=True)
        assert (await anext(changes)).is_removal
        assert (await client.files("/jobs", quorum=True))[0] == []

    run_on_cluster(program)


def test_refresh_sets_a_new_ttl(make_client):
    async def program(cluster, nursery):
        client = make_client(cluster)
        await client.create("/short", "1", ttl_s=2)
        await client.set("/long", "1")
        for key in ("/short", "/long"):
            with pytest.raises(CompareFailedError):
                await client.refresh(key, 10, previous="2")
            await client.refresh(key, 10, previous="1")
        await trio.sleep(8)
        assert len((await client.files("/"))[0]) == 2
        await trio.sleep(4)
        assert (await client.files("/"))[0] == []

    run_on_cluster(program)


def test_a_mirror_reads_again_after_a_compaction():
    async def program(cluster, nursery):
        client = Access(use_v3=True).client(urls_of(cluster), new_transport(cluster))
        mirror = await Mirror.of(client, "/x")
        last = [await client.set("/x/1", text) for text in "ab"][-1]
        await Client(urls_of(cluster), new_transport(cluster)).compact(last.etcd_index)
        with pytest.raises(HistoryCompactedError):
            await anext(client.watch("/x", after=mirror.etcd_index))
        nursery.start_soon(mirror.follow)
        await trio.sleep(1)
        assert mirror.values() == ["b"]

    run_on_cluster(program)
