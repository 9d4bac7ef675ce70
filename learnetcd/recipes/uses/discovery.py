"""Two servers add themselves to a list in etcd, where Carol looks them up."""

import trio

from learnetcd.client.v3 import Client, Files
from learnetcd.recipes import discovery
from learnetcd.recipes.system import fault_of

NAIVE = False
"""In the naive version, each server writes a key that has no lease."""
TTL_S = 4
SECONDS = 8
ADDRESSES = {"web1": "10.0.0.1", "web2": "10.0.0.2"}


class Screen:
    """Where Carol shows the servers."""

    def __init__(self) -> None:
        self.names = "nothing"

    async def show(self, names: str) -> None:
        """Replace the list."""
        self.names = names

    def __str__(self) -> str:
        return f"Carol last found {self.names}"


async def serve(etcd: Client, screen: Screen, name: str) -> None:
    """Stay in the list while running."""
    await trio.sleep(0.2 if name == "web2" else 0)
    if NAIVE:
        await discovery.register_naively(Files.of(etcd), "web", name, ADDRESSES[name])
        print("serves")
        await trio.sleep_forever()
    async with discovery.registered(Files.of(etcd), "web", name, ADDRESSES[name], TTL_S):
        print("serves")
        await trio.sleep_forever()


async def look_up(etcd: Client, screen: Screen, name: str) -> None:
    """Read the list now and then."""
    await trio.sleep(0.5)
    while True:
        await screen.show(" and ".join(await listed(etcd)) or "nothing")
        await trio.sleep(3)


async def listed(etcd: Client) -> list[str]:
    """Read the list linearizably, because a member that lags would return an old one."""
    files, _ = await Files.of(etcd).files(discovery.service("web"), quorum=True)
    return sorted(file.name for file in files)


PROGRAMS = {"web1": serve, "web2": serve, "Carol": look_up}
OUTSIDE = Screen


async def final_guarantee(etcd: Client, screen: Screen) -> None:
    """Exactly the servers that run and can reach etcd are listed."""
    names = await listed(etcd)
    for name in ADDRESSES:
        if fault := fault_of(name):
            assert name not in names, f"{name} is {fault}, but still listed"
        else:
            assert name in names, f"{name} runs, but is not listed"
