"""Graceful shutdown: what a server does between a signal and its exit.

After a restart, a member still has every write that it acknowledged, because each was on disk
first. This is true however it stopped; a graceful shutdown merely spares clients some errors.

Source: etcd 3.4 embed/etcd.go; pkg/osutil/interrupt_unix.go for re-raising the signal.
"""

import signal

import trio

from learnetcd.etcd.api_v2.member_changes import choose_transferee
from learnetcd.etcd.member.inputs import TransferAsked
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.server.http.server import HttpServer
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.ports import Ports

STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)


async def stop_gracefully(driver: MemberDriver, clients: HttpServer, ports: Ports) -> None:
    """Let the clients finish while transferring leadership, so that slow ones do not delay it."""
    async with trio.open_nursery() as nursery:
        nursery.start_soon(clients.stop, ports.clients)
        nursery.start_soon(transfer_leadership, driver)


async def transfer_leadership(driver: MemberDriver) -> None:
    """Transfer leadership before stopping, so that no client waits for an election timeout."""
    raft = driver.member.raft
    successor = choose_transferee(raft)
    if successor is None:
        return
    driver.feed(TransferAsked(driver.now_ms, successor))
    tick_s = driver.member.config.tick_ms / 1000
    with trio.move_on_after(driver.member.config.election_ticks * tick_s):
        # Stay until there is a new leader: the election may need our vote.
        await driver.wait_until(lambda member: member.raft.leader not in {member.id, NO_MEMBER})
        # Other members may learn of it later. Until then we forward their requests.
        await trio.sleep(tick_s)


def exit_with_signal(number: int) -> None:
    """Terminate this process with a signal, so that its parent sees the cause."""
    signal.signal(number, signal.SIG_DFL)
    signal.raise_signal(number)
