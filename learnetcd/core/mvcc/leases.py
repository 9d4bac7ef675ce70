"""Leases: keys that live only as long as a client takes care of them.

A client is granted a lease for some seconds, and puts keys with its id. As long as it renews the
lease, the keys stay. When it dies they go: so others see that it is gone.

    grant 7, ttl 30                leases 7
    put a lease=7, put b lease=7   attached (7, a) (7, b)
    put a                          attached (7, b)           a put without the lease detaches
    revoke 7                       delete b                  in one revision with all others

What is here is the same on every member, because only the log changes it. It knows no time: the
leader alone measures that, see `lease_clock`.

The keys of all leases lie in one sorted map, under their lease and their name. So those of one
lease lie together, and in the order of their names. That is the order in which they are deleted: if
it were another on each member, so would be the revisions of the tombstones.

Source: etcd 3.4 lease/lessor.go.
"""

from __future__ import annotations

from dataclasses import replace

from learnetcd.core.mvcc.rules import (
    FIND_LEASE,
    GRANT,
    GrantFacts,
    LeaseFacts,
    require,
)
from learnetcd.core.mvcc.sorted_map import SortedMap
from learnetcd.core.wire.rpcpb.lease import Lease

SHORTEST_TTL = 2
"""Seconds: one and a half election timeouts of a second, rounded up. Members with another election
timeout have another shortest time, which must then be the same on all."""

LOWEST_ID = -(1 << 63)


class Leases:
    """The leases, and the keys that are attached to them.

    Invariants: an attached key exists, and its newest record names the lease; the lease exists.
    """

    __slots__ = ("attached", "by_id", "shortest_ttl")

    def __init__(self, shortest_ttl: int = SHORTEST_TTL) -> None:
        """Begin without any."""
        self.shortest_ttl = shortest_ttl
        self.by_id: SortedMap[int, Lease] = SortedMap()
        self.attached: SortedMap[tuple[int, bytes], bool] = SortedMap()
        """Lease and key."""

    def __contains__(self, lease_id: object) -> bool:
        assert isinstance(lease_id, int)
        return self.by_id.get(lease_id) is not None

    def all(self) -> list[Lease]:
        """Every lease, by its id."""
        return [lease for _, lease in self.by_id.items(LOWEST_ID)]

    def find(self, lease_id: int) -> Lease:
        """The lease with an id; `RefusedByRule` if there is none."""
        lease = self.by_id.get(lease_id)
        require(FIND_LEASE, LeaseFacts(lease_id, lease is not None))
        assert lease is not None
        return lease

    def grant(self, lease_id: int, ttl: int) -> Lease:
        """Make a lease. A time that is too short to renew it is made longer."""
        require(GRANT, GrantFacts(lease_id, ttl, lease_id in self))
        lease = self.by_id[lease_id] = Lease(lease_id, max(ttl, self.shortest_ttl))
        return lease

    def checkpoint(self, lease_id: int, remaining_ttl: int) -> None:
        """Remember how long a lease has still to live, in case of a new leader."""
        self.by_id[lease_id] = replace(self.find(lease_id), RemainingTTL=remaining_ttl)

    def remove(self, lease_id: int) -> None:
        """Forget a lease that has no keys any more."""
        assert not self.keys_of(lease_id), f"lease {lease_id} has keys"
        del self.by_id[lease_id]

    # -- keys ---------------------------------------------------------------------------------

    def keys_of(self, lease_id: int) -> list[bytes]:
        """The keys that end with a lease, in the order of their names."""
        return [key for (_, key), _ in self.attached.items((lease_id, b""), (lease_id + 1, b""))]

    def key_count(self, lease_id: int) -> int:
        """How many keys end with a lease."""
        return self.attached.count((lease_id, b""), (lease_id + 1, b""))

    def attach(self, lease_id: int, key: bytes) -> None:
        """Let a key end with a lease."""
        self.attached[lease_id, key] = True

    def detach(self, lease_id: int, key: bytes) -> None:
        """Let a key live on without its lease."""
        del self.attached[lease_id, key]

    def fork(self) -> Leases:
        """Copy them, sharing all."""
        copy = Leases.__new__(Leases)
        copy.shortest_ttl = self.shortest_ttl
        copy.by_id = self.by_id.fork()
        copy.attached = self.attached.fork()
        return copy
