"""Silent members, which accept connections but read nothing: they are paused, or not ready yet.

    pause S2
    Ann puts x=Ann at S2     the request waits in S2's socket, and S2 cannot time it out
    Ann gives up             its outcome is unknown
    Bob puts x=Bob at S1     done
    resume S2                S2 reads the request and the disconnection, and may propose x=Ann

In etcd, the request's handler races with its cancellation. Here, the seed decides which one wins.
All of this needs `Setup.follows_etcd`. Otherwise, the server times such a request out and drops it.

Left out: a new gRPC connection, which sends no request before its handshake. See `Connection.reach`
for the prompt, where every command makes one.
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.stepping.simulator.clients import ClientRecord

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.world import World

CANCELLATION = 700
"""The stream of random numbers that decides the race."""
CLIENT_MARGIN_MS = 1000
"""A client waits this much longer than a working member would take to report a timeout."""


def client_deadline(world: World, record: ClientRecord) -> int | None:
    """When a client gives up on a silent member. That of a program has a deadline of its own."""
    if record.client in world.clients.states:
        return None
    return record.asked_at + world.config(record.member).request_timeout_ms + CLIENT_MARGIN_MS


def queue_pending(world: World, member: int) -> None:
    """Queue the requests of a member that is being paused, so that their clients can give up."""
    if world.setup.follows_etcd:
        for request_id in world.member(member).waiting:
            if request_id in world.clients.pending:
                world.clients.enqueue(world.clients[request_id])


def abandon(world: World, request_id: int) -> None:
    """Let a client stop waiting. A request that its member has yet to read may stay behind."""
    clients = world.clients
    record = clients.queued.get(request_id)
    if record and world.setup.follows_etcd and _outlives_its_client(world, record):
        clients.unread = clients.unread | {request_id: record}
    clients.abandon(request_id, world.now, world.step)


def _outlives_its_client(world: World, record: ClientRecord) -> bool:
    if not world.paused(record.member) or not world.machine(record.member).is_ready:
        return False  # an etcd that was still starting has never been seen to execute one
    if record.request_id in world.member(record.member).waiting:
        return False  # the member already has it
    return draw(world.setup.seed, CANCELLATION, record.request_id, 2) == 0
