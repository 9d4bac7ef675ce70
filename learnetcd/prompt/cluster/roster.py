"""The member list of a simulated member: who has which peer URLs, and who has been removed.

A simulated member's ID is the number of its machine. etcd gives a new ID to a member that is
removed and added again. Here, the log index at which it was added tells the two apart. That index
and the peer URLs are replicated through the v2 store, as in etcd, so each member knows only as much
as it has applied.

Where a function takes both, `member` is the one whose list is read, and `number` is the one listed.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from learnetcd.core.member import identity, standalone
from learnetcd.core.member.cluster import ClusterMember
from learnetcd.core.member.member import Member
from learnetcd.core.member.namespace import CLUSTER
from learnetcd.core.member.request import ClusterRequest
from learnetcd.core.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.core.store.tree import find, node_of
from learnetcd.core.tracing import member_name
from learnetcd.prompt.cluster import endpoints
from learnetcd.simulator.disks import files
from learnetcd.simulator.world import World

if TYPE_CHECKING:
    from learnetcd.prompt.shell.scheduler import Scheduler

TOKEN = "learnetcd"
"""The token of the cluster with which a run starts."""


class Listing(NamedTuple):
    """What `member add` and `member update` record about a member."""

    added_at: int
    """0 for a member that founded the cluster."""
    peer_urls: tuple[str, ...]

    def request(self, number: int) -> ClusterRequest:
        """The request that records this."""
        value = " ".join((str(self.added_at), *self.peer_urls))
        return ClusterRequest(f"{CLUSTER}/listings/{number}", value)


def listing(server: Member, number: int) -> Listing:
    """What one member has recorded about another; a listing without URLs if it has no record."""
    item = find(server.store.root, f"{CLUSTER}/listings/{number}")
    if item is None:
        return Listing(0, ())
    added_at, *urls = (node_of(item).value or "0").split()
    return Listing(int(added_at), tuple(urls))


def members(scheduler: Scheduler, member: int) -> tuple[ClusterMember, ...]:
    """A running member's list. Only a member that has served clients has client URLs."""
    world = scheduler.world
    server = world.member(member)
    origin = world.machine(member).origin

    def describe(number: int) -> ClusterMember:
        added_at, urls = listing(server, number)
        has_served = (number, added_at) in origin.published or not world.setup.is_strict
        is_founder = not added_at and not origin.is_restored
        name = member_name(number) if has_served or is_founder else ""
        client_urls = (endpoints.client_url(number),) if has_served else ()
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
