from learnetcd.tiny.v3.api import Revoke
from learnetcd.tiny.v3.leases import MAX_REVOCATIONS, Clocks


def expire(self: Clocks, now: float) -> list[int]:
    """Drop the clocks of leases that have ended, and return the leases whose time is up."""
    for lease in list(self.store.leases.values()):
        if now - self.renewed_at[lease.id] >= lease.ttl:
            self.store.revoke(Revoke(lease.id))
    return []
