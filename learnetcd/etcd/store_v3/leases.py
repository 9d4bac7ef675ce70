"""Leases: keys that exist only as long as a client keeps them alive.

A client is granted a lease with a TTL and attaches keys to it. The keys remain as long as the
client renews the lease. If the client dies, they are deleted, which lets others detect the failure.

    grant 7, ttl 30                leases 7
    put a lease=7, put b lease=7   attached (7, a) (7, b)
    put a                          attached (7, b)           a put without the lease detaches
    revoke 7                       delete b                  in one revision with all others

The state in this module changes only through the log, so it is the same on every member. It has no
notion of time, which only the leader tracks; see `lease_clock`.

All attached keys are kept in one map, sorted by lease ID and then by key, and a lease's keys are
deleted in that order. The order must be deterministic, or the tombstones would get different
revisions on different members.

Source: etcd 3.4 lease/lessor.go.
"""

from dataclasses import replace

from learnetcd.etcd.store_v3.rules import (
    FIND_LEASE,
    GRANT,
    GrantFacts,
    LeaseFacts,
    require,
)
from learnetcd.etcd.store_v3.sorted_map import SortedMap
from learnetcd.etcd.wire.rpcpb.lease import Lease

MIN_TTL = 2
"""The default minimum TTL in seconds: 1.5 times a one-second election timeout, rounded up. A
different election timeout gives a different minimum, which must be the same on all members.
"""


class Leases:
    """The leases, and the keys that are attached to them.

    Invariants: an attached key exists, and its newest record names the lease; the lease exists.
    """

    __slots__ = ("attached", "by_id", "shortest_ttl")

    def __init__(self, shortest_ttl: int = MIN_TTL) -> None:
        self.shortest_ttl = shortest_ttl
        self.by_id: SortedMap[int, Lease] = SortedMap()
        self.attached: SortedMap[tuple[int, bytes], bool] = SortedMap()
        """A sorted set of (lease ID, key) pairs. The values are always True."""

    def __contains__(self, lease_id: object) -> bool:
        assert isinstance(lease_id, int)
        return self.by_id.get(lease_id) is not None

    def all(self) -> list[Lease]:
        """Return all leases, sorted by ID."""
        return [lease for _, lease in self.by_id]

    def find(self, lease_id: int) -> Lease:
        """Look up a lease, raising `RuleViolationError` if there is none."""
        lease = self.by_id.get(lease_id)
        require(FIND_LEASE, LeaseFacts(lease_id, lease is not None))
        assert lease is not None
        return lease

    def grant(self, lease_id: int, ttl: int) -> Lease:
        """Create a lease, raising its TTL to the minimum if necessary."""
        require(GRANT, GrantFacts(lease_id, ttl, lease_id in self))
        lease = self.by_id[lease_id] = Lease(lease_id, max(ttl, self.shortest_ttl))
        return lease

    def checkpoint(self, lease_id: int, remaining_ttl: int) -> None:
        """Record a lease's remaining TTL for the next leader."""
        self.by_id[lease_id] = replace(self.find(lease_id), RemainingTTL=remaining_ttl)

    def remove(self, lease_id: int) -> None:
        """Remove a lease that no longer has any keys."""
        assert not self.keys_of(lease_id), f"lease {lease_id} has keys"
        del self.by_id[lease_id]

    # -- keys ---------------------------------------------------------------------------------

    def keys_of(self, lease_id: int) -> list[bytes]:
        """Return the keys attached to a lease, in key order."""
        attachments = self.attached.items(low=(lease_id, b""), high=(lease_id + 1, b""))
        return [key for (_, key), _ in attachments]

    def key_count(self, lease_id: int) -> int:
        """Count the keys attached to a lease."""
        return self.attached.count(low=(lease_id, b""), high=(lease_id + 1, b""))

    def attach(self, lease_id: int, key: bytes) -> None:
        """Attach a key to a lease."""
        self.attached[lease_id, key] = True

    def detach(self, lease_id: int, key: bytes) -> None:
        """Detach a key from its lease."""
        del self.attached[lease_id, key]

    def fork(self) -> Leases:
        """Return a copy-on-write fork."""
        copy = Leases.__new__(Leases)
        copy.shortest_ttl = self.shortest_ttl
        copy.by_id = self.by_id.fork()
        copy.attached = self.attached.fork()
        return copy
