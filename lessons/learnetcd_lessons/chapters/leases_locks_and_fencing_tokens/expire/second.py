"""This version goes through the clocks, and drops each as soon as it has no further use."""

from learnetcd.tiny.v3.leases import MAX_REVOCATIONS, Clocks


def expire(self: Clocks, now: float) -> list[int]:
    """Return the leases whose deadlines have passed."""
    overdue: list[int] = []
    for lease_id, renewed in list(self.renewed_at.items()):
        lease = self.store.leases.get(lease_id)
        if lease is None:
            del self.renewed_at[lease_id]
        elif now > renewed + lease.ttl and len(overdue) < MAX_REVOCATIONS:
            overdue.append(lease_id)
            del self.renewed_at[lease_id]
    return overdue
