"""The member list of a simulated member: who has which peer URLs, and who has been removed.

Where a function takes both, `member` is the one whose list is read, and `number` is the one listed.
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.member import identity, standalone
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.stepping.prompt.cluster import endpoints
from learnetcd.stepping.simulator.disks import files
from learnetcd.stepping.simulator.server.listings import has_served, listed_name, listing
from learnetcd.stepping.simulator.world import World

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.shell.scheduler import Scheduler

TOKEN = "learnetcd"
"""The token of the cluster with which a run starts."""


def members(scheduler: Scheduler, member: int) -> tuple[ClusterMember, ...]:
    """A running member's list. Only a member that has served clients has client URLs."""
    world = scheduler.world
    server = world.member(member)

    def describe(number: int) -> ClusterMember:
        urls = listing(server, number).peer_urls
        name = listed_name(world, member, number)
        client_urls = (endpoints.client_url(number),) if has_served(world, member, number) else ()
        _, first_url = _founding(scheduler, member, number)
        is_learner = number in server.raft.configuration.learners
        return ClusterMember(number, name, urls or (first_url,), client_urls, is_learner)

    return tuple(map(describe, sorted(server.raft.configuration.members)))


def etcd_id(scheduler: Scheduler, member: int, number: int) -> int:
    """The ID that etcd would give to a founder of a member's cluster; 0 for one added later."""
    token, url = _founding(scheduler, member, number)
    is_added = listing(scheduler.world.member(member), number).added_at
    return 0 if is_added else identity.member_id([url], token)


def _founding(scheduler: Scheduler, member: int, number: int) -> tuple[str, str]:
    """The token with which a member's cluster was founded, and a founder's peer URL."""
    origin = scheduler.world.machine(member).origin
    token, urls = scheduler.foundings.get(origin.cluster_id, (TOKEN, ()))
    is_alone = origin.members.voters == (number,)
    for url in urls:
        if is_alone or endpoints.peer_at(url) == number:
            return token, url
    return token, endpoints.peer_url(number)


def is_removed(world: World, member: int) -> bool:
    """Whether a member, or a peer that it contacts, knows that it has been removed."""
    if not world.setup.is_strict:
        return False
    origin = world.machine(member).origin
    if world.alive(member):
        configuration = world.member(member).raft.configuration
    else:
        stored = files.readable_part(world.machine(member))
        configuration = standalone.configuration_after(
            stored.snapshot.configuration, stored.entries
        )
    for peer in (member, *configuration.members):
        if not world.can_reach(member, peer):
            continue
        is_same_cluster = world.machine(peer).origin.has_id_of(origin)
        if is_same_cluster and _has_removed(world.member(peer), member, origin.added_at):
            return True
    return False


def _has_removed(peer: Member, member: int, added_at: int) -> bool:
    """Whether a peer knows that the member that was added at this log index has been removed."""
    latest = listing(peer, member).added_at
    log = peer.raft.log
    if latest != added_at or member in peer.raft.configuration.members:
        return latest > added_at  # to be added again, it must have been removed
    # Either it has been removed, or this peer has yet to apply the change that adds it.
    if log.first_index > added_at + 1:
        return True
    removal = Change(ChangeKind.REMOVE, member)
    for entry in log.entries(added_at + 1, max(added_at, peer.applied_index)):
        if isinstance(entry.payload, ConfigChange) and removal in entry.payload.changes:
            return True
    return False
