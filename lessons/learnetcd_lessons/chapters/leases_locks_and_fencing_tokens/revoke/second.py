"""This version makes the revision itself, instead of leaving that to a transaction."""

from learnetcd.tiny.v3.api import Delete, Keys, Range, Revoke, only
from learnetcd.tiny.v3.store import Store


def revoke(self: Store, request: Revoke) -> None:
    """Delete the lease's keys one by one, all in the next revision."""
    lease = self.find_lease(request.id)
    revision = self.revision + 1
    for kv in self.range(Range(Keys())).kvs:
        if kv.lease == lease.id:
            self.delete(Delete(only(kv.key)), revision)
            self.revision = revision
    self.leases.pop(lease.id)
