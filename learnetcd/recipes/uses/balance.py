"""A proxy spreads its calls over the servers that are listed in etcd."""

import trio

from learnetcd.client import Mirror
from learnetcd.client.v3 import Client, Files
from learnetcd.recipes import discovery
from learnetcd.recipes.background import in_background
from learnetcd.recipes.balance import Balancer
from learnetcd.recipes.system import fault_of

NAIVE = False
"""In the naive version, the proxy reads the list only once."""
TTL_S = 4
SECONDS = 8
SERVERS = ("web1", "web2")


class Network:
    """Carries the proxy's calls, which do not go through etcd."""

    def __init__(self) -> None:
        self.called_at: dict[str, float] = {}

    async def call(self, server: str) -> bool:
        """Return whether a server responds."""
        self.called_at[server] = trio.current_time()
        return fault_of(server) in ("", "cut off")

    def recent(self) -> list[str]:
        """The servers that were called in the last round."""
        return [name for name, time in self.called_at.items() if trio.current_time() - time < 2.5]

    def __str__(self) -> str:
        return f"Last round of calls: {' and '.join(self.recent()) or 'none'}"


async def serve(etcd: Client, network: Network, name: str) -> None:
    """Stay in the list while running."""
    await trio.sleep(0.2 if name == "web2" else 0)
    async with discovery.registered(Files.of(etcd), "web", name, name, TTL_S):
        print("serves")
        await trio.sleep_forever()


async def forward(etcd: Client, network: Network, name: str) -> None:
    """Call the servers in turn."""
    await trio.sleep(0.5)
    servers = Mirror(Files.of(etcd), discovery.service("web"))
    await servers.read(quorum=True)
    balancer = Balancer(servers)
    async with in_background(trio.sleep_forever if NAIVE else servers.follow):
        while True:
            if backend := balancer.choose():
                has_responded = await network.call(backend.address)
                if not has_responded and not NAIVE:
                    balancer.mark_failed(backend)
            await trio.sleep(1)


PROGRAMS = {"web1": serve, "web2": serve, "proxy": forward}
OUTSIDE = Network


async def final_guarantee(etcd: Client, network: Network) -> None:
    """A proxy that can reach etcd stops calling a server whose key has expired."""
    if not fault_of("proxy"):
        for name in SERVERS:
            fault = fault_of(name)
            assert not (fault and name in network.recent()), f"{name} is {fault}, but still called"
