"""Each recipe works on the tiny edition. `tests/tiny_stepper/test_uses.py` adds the faults."""

from contextlib import aclosing

from learnetcd import TinyCluster
from learnetcd.client import v3
from learnetcd.recipes import balance, coordinate, discovery, election, lock, pubsub, queue


def test_each_recipe_runs_on_a_tiny_cluster():
    async def main(etcd):
        files = v3.Files(etcd)
        async with discovery.registered(files, "web", "a", "10.0.0.1"):
            balancer = balance.Balancer(await discovery.instances(files, "web"))
            assert balancer.choose().address == "10.0.0.1"
        await coordinate.wait_until(files, discovery.service("web"), lambda list_: not list_.files)

        index = await pubsub.publish(files, "news", "hello")
        async with aclosing(pubsub.messages(files, "news", after=index - 1)) as messages:
            assert (await anext(messages)).value == "hello"

        await queue.put(files, "mail", "to Ann")
        async with queue.claimed(files, "mail", "Bob") as claim:
            assert claim.job.value == "to Ann"
            assert await claim.mark_done()

        async with (
            lock.locked(etcd, "db", "Ann") as held,
            election.leading(etcd, "web", "Ann") as led,
        ):
            return held.token < led.token

    cluster = TinyCluster(v3=True)
    cluster.wait_for_leader()
    assert cluster.run_program(main, cluster.client("Ann"))
