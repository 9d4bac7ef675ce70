from learnetcd.tiny.v3.api import Event, Keys, KeyValue, Range, Revoke
from learnetcd.tiny.v3.store import Store


def revoke(self: Store, request: Revoke) -> None:
    """End a lease, and delete its keys in one revision."""
    lease = self.find_lease(request.id)
    del self.leases[lease.id]
