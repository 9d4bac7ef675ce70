"""Clients of either API on a `Cluster`, whose own `client` method offers only v3."""

import trio

from learnetcd import Cluster


def run_on_cluster(program, *, size=3, seed=7):
    """Run `program(cluster, nursery)` once all members know a leader. Its tasks end with it."""
    cluster = Cluster(size, seed=seed, profile="etcd-3.3")
    cluster.run_until(lambda: all(member.leader for member in cluster))

    async def main():
        async with trio.open_nursery() as nursery:
            result = await program(cluster, nursery)
            nursery.cancel_scope.cancel()
        return result

    return cluster.run_program(main, limit_ms=3_600_000)


def urls_of(cluster):
    return [f"http://{member}" for member in cluster]


def new_transport(cluster, latency_ms=0):
    """The transport of a new client. The cluster's faults take its `name`."""
    name = f"client {len(cluster._runner.world.clients.states) + 1}"
    return cluster.client(name, latency_ms=latency_ms)._transport
