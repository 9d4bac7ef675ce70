"""What a simulated member records about the others, beyond Raft's configuration.

A simulated member's ID is the number of its machine. etcd gives a new ID to a member that is
removed and added again. Here, the log index at which it was added tells the two apart. That index
and the peer URLs are replicated through the v2 store, as in etcd, so each member knows only as much
as it has applied.

Where a function takes both, `member` is the one whose list is read, and `number` is the one listed.
"""

from typing import TYPE_CHECKING, NamedTuple

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.namespace import CLUSTER
from learnetcd.etcd.member.request import ClusterRequest
from learnetcd.etcd.store_v2.tree import find, node_of
from learnetcd.etcd.tracing import member_name

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.world import World


class Listing(NamedTuple):
    """What `member add` and `member update` record about a member."""

    added_at: int
    """0 for a member that founded the cluster, or that started by itself when it was added."""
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


def latest_addition(world: World, number: int) -> int:
    """The latest `added_at` that any running member has for a machine."""
    listings = (listing(world.member(member), number) for member in world.alive_ids)
    return max((found.added_at for found in listings), default=0)


def has_served(world: World, member: int, number: int) -> bool:
    """Whether a listed member is known to have served clients."""
    added_at = listing(world.member(member), number).added_at
    return (number, added_at) in world.machine(member).origin.published or not world.setup.is_strict


def listed_name(world: World, member: int, number: int) -> str:
    """A listed member's name. One that was added has none until it starts."""
    origin = world.machine(member).origin
    is_added = (
        number not in origin.members.members or listing(world.member(member), number).added_at
    )
    is_founder = not is_added and not origin.is_restored
    return member_name(number) if is_founder or has_served(world, member, number) else ""
