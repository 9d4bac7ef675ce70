"""Removed members, whose servers exit as soon as they find out.

    S1 applies the removal of S3      S3 exits, because S1 rejects its connections
    S3 is restarted                   it exits again
    S3 is cut off from the others     it keeps running, unless it has applied the removal itself

In Raft alone, a removed member would keep starting elections (Raft §6).

Source: etcd 3.4 etcdserver/server.go (Process, applyConfChange).

Left out: new member IDs. A simulated member's ID is its machine's, so it can be added again.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import MembershipRequest
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.stepping.simulator.decisions import Crash, Decision
from learnetcd.stepping.simulator.machine import EXIT, DueKey

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.world import World


def record(world: World, member: Member, before: Configuration) -> None:
    """Note who has left the configuration with the entries that a member has just applied."""
    after = member.raft.configuration
    if after is before:
        return
    machine = world.writable_machine(member.id)
    machine.removed_ids = machine.removed_ids.union(before.members).difference(after.members)
    world.removed_ids |= machine.removed_ids


def is_removed(world: World, member: int) -> bool:
    """Whether a running member knows of its removal, from its own log or from a peer."""
    if member not in world.removed_ids or not world.alive(member):
        return False
    if not world.member(member).raft.log.last_index:
        return False  # with an empty disk, it is a new member on the same machine
    if _is_forced_out(world, member):
        return True
    origin = world.machine(member).origin
    witnesses = [
        world.member(peer)
        for peer in world.alive_ids
        if world.can_reach(member, peer) and world.machine(peer).origin == origin
    ]
    if any(_is_changing(witness, member) for witness in witnesses):
        return False  # a client awaits the response to its removal, or is adding it again
    # One that is behind may not know that the member has been added again.
    latest = max(witnesses, key=lambda witness: witness.applied_index, default=None)
    if latest is None or member in latest.raft.configuration.members:
        return False
    return any(member in world.machine(witness.id).removed_ids for witness in witnesses)


def _is_forced_out(world: World, member: int) -> bool:
    """Whether a member reaches a peer that has dropped it with `--force-new-cluster`."""
    origin = world.machine(member).origin
    peers = world.member(member).raft.configuration.members
    machines = (world.machine(peer) for peer in peers if world.can_reach(member, peer))
    return any(
        machine.origin.has_id_of(origin)
        and machine.origin.forced_in > origin.forced_in
        and member in machine.removed_ids
        for machine in machines
    )


def _is_changing(witness: Member, member: int) -> bool:
    """Whether a client of `witness` waits for a membership change that concerns a member."""
    return any(
        change.member == member
        for pending in witness.waiting.values()
        if isinstance(pending.request, MembershipRequest)
        for change in pending.request.change.changes
    )


def due_decisions(world: World) -> Iterator[tuple[DueKey, Decision, int]]:
    """Yield the exit of each removed member that still runs, like `routing.due_decisions`."""
    for member in sorted(world.removed_ids):
        if not is_removed(world, member) or world.paused(member):
            continue
        disk = world.disk(member)
        shutdown = Crash(member, disk.written - disk.synced, is_clean=True, is_removed=True)
        yield (world.now, EXIT, member), shutdown, 0
