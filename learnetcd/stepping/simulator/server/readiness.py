"""Readiness: a member that starts serves no clients until it has published itself.

etcd publishes a member's name and URLs through the log, and waits until it has applied that entry.
So even a serializable read reflects every write that was committed before the member started, and a
member that starts without a quorum serves nobody.

Source: etcd 3.4 etcdserver/server.go (publish), embed/serve.go.

Left out: the entry itself, which would shift the indexes of all later ones.
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.raft.raft import Raft
from learnetcd.stepping.simulator.disks.files import publish
from learnetcd.stepping.simulator.machine import Machine
from learnetcd.stepping.simulator.server.routing import reachable_leader

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.world import World


def update(world: World, machine: Machine) -> None:
    """Let a member that is not ready serve clients, if its latest step has made it ready."""
    member = world.member(machine.id)
    if not world.setup.follows_etcd:
        if member.raft.leader:
            publish(world, machine)
        return
    leader = reachable_leader(world, machine.id)
    if not leader or not _reaches_a_quorum(world, world.member(leader).raft):
        return
    index = _last_index_to_commit(world.member(leader).raft)
    # Keep the first index, or a steady load would stay ahead. A new leader may have a shorter log.
    machine.ready_index = min(machine.ready_index, index)
    if member.applied_index >= machine.ready_index:
        publish(world, machine)


def _reaches_a_quorum(world: World, leader: Raft) -> bool:
    voters = leader.configuration.voters
    return sum(world.can_reach(leader.id, voter) for voter in voters) >= majority(len(voters))


def _last_index_to_commit(leader: Raft) -> int:
    """Raft §5.4.2: without an entry of its own term, a leader commits nothing more."""
    has_own_entry = leader.log.last_term == leader.term
    return leader.log.last_index if has_own_entry else leader.log.commit_index
