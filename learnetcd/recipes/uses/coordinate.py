"""Bob must start as soon as Alice sets a key in etcd to yes."""

from functools import partial

import trio

from learnetcd.client import Mirror
from learnetcd.client.failover import retry_through_outage
from learnetcd.client.v3 import Client, Files
from learnetcd.recipes import coordinate
from learnetcd.recipes.system import fault_of

NAIVE = False
"""In the naive version, Bob reads the key, and later waits for a new change."""
SECONDS = 8
KEY = "/config/start"


class Machine:
    """What Bob starts."""

    def __init__(self) -> None:
        self.has_started = False

    async def start(self) -> None:
        """Start it."""
        self.has_started = True

    def __str__(self) -> str:
        return "Bob has started" if self.has_started else "Bob has not started"


async def signal(etcd: Client, machine: Machine, name: str) -> None:
    """Give the signal after a second."""
    await trio.sleep(1)
    await retry_through_outage(partial(Files.of(etcd).set, KEY, "yes"))


async def wait(etcd: Client, machine: Machine, name: str) -> None:
    """Start the machine once the signal is there."""

    async def prepare() -> None:
        print("finds no signal: not yet")
        await trio.sleep(1.5)

    def is_signaled(mirror: Mirror) -> bool:
        if not mirror.files:
            print("finds no signal: not yet")
        return mirror.values() == ["yes"]

    if NAIVE:
        await coordinate.wait_until_naively(Files.of(etcd), KEY, "yes", prepare)
    else:
        await coordinate.wait_until(Files.of(etcd), KEY, is_signaled)
    await machine.start()


PROGRAMS = {"Alice": signal, "Bob": wait}
OUTSIDE = Machine


async def final_guarantee(etcd: Client, machine: Machine) -> None:
    """Bob starts once the signal is there, unless his own fault lasts."""
    signals, _ = await Files.of(etcd).files(KEY, quorum=True)
    if signals and not fault_of("Bob"):
        assert machine.has_started, "Bob still waits for a signal that has already been sent"
