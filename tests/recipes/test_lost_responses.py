"""The recipes when one response is lost, and when someone else changes their keys."""

import pytest
import trio

from learnetcd.client import OutcomeUnknownError, v3
from learnetcd.etcd.net.http_client import NoResponseError
from learnetcd.recipes import coordinate, lock, queue
from learnetcd.recipes.demo.access import Access
from learnetcd.stepping.cluster.programs.transport import SimulatedTransport
from tests.client.simulation import new_transport, run_on_cluster, urls_of

both_apis = pytest.mark.parametrize("use_v3", [False, True], ids=["v2", "v3"])


class LossyTransport(SimulatedTransport):
    """Loses the response that takes `countdown` to zero, and may then be cut off."""

    countdown = 0
    disconnects = False

    def __init__(self, cluster):
        super().__init__(cluster._runner, cluster.client("lossy").name, (0, 0))
        self.cluster = cluster

    async def request(self, *arguments):
        response = await super().request(*arguments)
        self.countdown -= 1
        if self.countdown != 0:
            return response
        if self.disconnects:
            self.cluster.isolate(self.name)
        raise NoResponseError("the response was lost")


async def pass_barrier_twice(lossy, other, name):
    async def party(client, party_name):
        for _ in range(2):
            await coordinate.wait_at_barrier(client, name, party_name, 2)

    async with trio.open_nursery() as nursery:
        nursery.start_soon(party, other, "a")
        nursery.start_soon(party, lossy, "b")
    files, _ = await other.files(f"/barriers/{name}", quorum=True)
    assert [file.value for file in files] == ["2", "2"]


async def complete_job(lossy, other, name):
    job = await queue.put(other, name, "done by Friday")
    async with queue.claimed(lossy, name, "worker") as claimed:
        assert await claimed.mark_done()
    assert not await queue.is_pending(other, job)


async def hand_over_lock(lossy, other, name):
    async with lock.locked(lossy, name, "a") as first:
        assert first.is_valid
    async with lock.locked(other, name, "b") as second:
        assert second.index > first.index


@both_apis
@pytest.mark.parametrize("scenario", [pass_barrier_twice, complete_job, hand_over_lock])
def test_a_recipe_survives_the_loss_of_each_response(scenario, use_v3):
    async def program(cluster, nursery):
        transport = LossyTransport(cluster)
        lossy = Access(use_v3=use_v3).client(urls_of(cluster), transport)
        other = Access(use_v3=use_v3).client(urls_of(cluster), new_transport(cluster))
        position = 0
        while transport.countdown <= 0:
            position += 1
            transport.countdown = position
            with trio.fail_after(30):
                await scenario(lossy, other, f"run{position}")
        assert position > 2

    run_on_cluster(program)


@both_apis
def test_a_worker_that_cannot_check_its_note_reports_an_unknown_outcome(use_v3):
    async def program(cluster, nursery):
        transport = LossyTransport(cluster)
        etcd = Access(use_v3=use_v3).client(urls_of(cluster), transport)
        job = await queue.put(etcd, "mail", "to ann")
        async with queue.claimed(etcd, "mail", "worker") as claimed:
            transport.countdown = 2 if use_v3 else 1  # v3 first gets a lease for the note
            transport.disconnects = True
            with pytest.raises(OutcomeUnknownError):
                await claimed.mark_done()
            cluster.heal(transport.name)
        assert not await queue.is_pending(etcd, job)

    run_on_cluster(program)


def test_a_holder_finds_out_that_its_key_was_deleted():
    async def program(cluster, nursery):
        etcd = v3.Client(urls_of(cluster), new_transport(cluster))
        async with lock.locked(etcd, "db", "a") as first:
            await etcd.delete(first.key)
            async with lock.locked(etcd, "db", "b") as second:
                await trio.sleep(lock.TTL_S / 2)
                assert (first.is_valid, second.is_valid) == (False, True)

    run_on_cluster(program)


class PausesAfterGrant(SimulatedTransport):
    """Pauses once, for longer than the TTL of the lease that it has just received."""

    has_paused = False

    async def request(self, url, method, path, *arguments):
        response = await super().request(url, method, path, *arguments)
        if path.endswith("lease/grant") and not self.has_paused:
            self.has_paused = True
            await trio.sleep(10)
        return response


@pytest.mark.parametrize("method", ["set", "create", "append", "swap"])
def test_a_file_is_written_although_its_first_lease_has_expired(method):
    async def program(cluster, nursery):
        transport = PausesAfterGrant(cluster._runner, cluster.client("slow").name, (0, 0))
        etcd = v3.Files(v3.Client(urls_of(cluster), transport))
        if method == "swap":
            await etcd.set("/x", "old")
        await getattr(etcd, method)("/x", "new", ttl_s=2)
        files, _ = await etcd.files("/x")
        assert [file.value for file in files] == ["new"]
        await trio.sleep(10)
        assert (await etcd.files("/x"))[0] == []

    run_on_cluster(program, size=1)
