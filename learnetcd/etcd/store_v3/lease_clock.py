"""The lease clock: when each lease expires, according to the leader.

Because members' clocks differ, only the leader's is used. Deadlines are not in the log. The leader
keeps them in memory and proposes revoking a lease when it expires:

    10:00:00   lease 7 is granted, 30 s             ends at 10:00:30
    10:00:10   a client renews it                   ends at 10:00:40     nothing goes into the log
    10:00:40   the leader proposes: revoke 7        all members delete its keys

A new leader does not know when each lease was last renewed, so it gives every lease its full TTL
plus one election timeout. A lease may therefore expire late, but never early: a client that renews
in time keeps its keys, and a lock never has two owners.

A *checkpoint* limits this extension. An etcd leader can record a lease's remaining TTL in the log,
and the next leader then starts from that value.

All times are in nanoseconds, on a single clock that the caller reads.

Source: etcd 3.4 lease/lessor.go (Promote, Renew, Demote, Checkpoint).

Left out: after an election, etcd spreads the expiry of a thousand or more leases over several
seconds.
"""

from collections.abc import Iterable
from itertools import islice

from learnetcd.etcd.store_v3.sorted_map import SortedMap
from learnetcd.etcd.wire.rpcpb.lease import Lease

SECOND_NS = 1_000_000_000
MAX_REVOKE_BATCH = 500
"""The maximum number of leases that a leader revokes in one batch."""
_LOWEST_LEASE_ID = -(1 << 63)


class LeaseClock:
    """The deadlines of all leases. Only the leader has a lease clock.

    Invariant: both maps hold the same leases.
    """

    __slots__ = ("_by_deadline", "_deadlines")

    def __init__(self, leases: Iterable[Lease] = (), now_ns: int = 0, extra_ns: int = 0) -> None:
        """Start timing leases, as a new leader that has applied the first entry of its term.

        `extra_ns` is the election timeout, during which clients may have been unable to renew.
        """
        self._deadlines: SortedMap[int, int] = SortedMap()
        """The deadline of each lease, by lease ID."""
        self._by_deadline: SortedMap[tuple[int, int], Lease] = SortedMap()
        """The leases, keyed by (deadline, lease ID)."""
        for lease in leases:
            remaining_s = lease.RemainingTTL or lease.TTL  # the former is 0 without a checkpoint
            self._set(lease, now_ns + extra_ns + remaining_s * SECOND_NS)

    def __len__(self) -> int:
        return len(self._deadlines)

    def _set(self, lease: Lease, deadline_ns: int) -> None:
        self.forget(lease.ID)
        self._deadlines[lease.ID] = deadline_ns
        self._by_deadline[deadline_ns, lease.ID] = lease

    def forget(self, lease_id: int) -> None:
        """Stop timing a revoked lease."""
        deadline = self._deadlines.get(lease_id)
        if deadline is not None:
            del self._deadlines[lease_id]
            del self._by_deadline[deadline, lease_id]

    def renew(self, lease: Lease, now_ns: int) -> int:
        """Give a new or renewed lease its full TTL, and return that TTL in seconds.

        Return 0 if the lease has already expired, since its revocation may have been proposed.
        """
        if self.has_expired(lease.ID, now_ns):
            return 0
        self.restart(lease, now_ns)
        return lease.TTL

    def restart(self, lease: Lease, now_ns: int) -> None:
        """Give a lease its full TTL, even if it has expired."""
        deadline = now_ns + lease.TTL * SECOND_NS
        if deadline != self._deadlines.get(lease.ID):
            self._set(lease, deadline)

    def has_expired(self, lease_id: int, now_ns: int) -> bool:
        """Whether a lease's deadline is at or before this time."""
        deadline = self._deadlines.get(lease_id)
        return deadline is not None and deadline <= now_ns

    def remaining_seconds(self, lease_id: int, now_ns: int) -> int:
        """How many whole seconds a lease has left; -1 if there is no such lease."""
        deadline = self._deadlines.get(lease_id)
        return -1 if deadline is None else max(0, deadline - now_ns) // SECOND_NS

    def deadline_ns(self, lease_id: int) -> int | None:
        """When a lease expires; None if there is no such lease."""
        return self._deadlines.get(lease_id)

    def expired(self, now_ns: int) -> list[int]:
        """Return the expired leases, oldest first, for the leader to revoke."""
        first_not_due = (now_ns + 1, _LOWEST_LEASE_ID)
        due = self._by_deadline.items(low=(0, 0), high=first_not_due)
        return [lease_id for (_, lease_id), _ in islice(due, MAX_REVOKE_BATCH)]

    def ids_by_expiry(self) -> list[int]:
        """Return all lease IDs, soonest to expire first."""
        return [lease_id for (_, lease_id), _ in self._by_deadline.items(low=(0, 0))]

    def fork(self) -> LeaseClock:
        """Return an independent copy, for time travel."""
        copy = LeaseClock.__new__(LeaseClock)
        copy._deadlines = self._deadlines.fork()
        copy._by_deadline = self._by_deadline.fork()
        return copy
