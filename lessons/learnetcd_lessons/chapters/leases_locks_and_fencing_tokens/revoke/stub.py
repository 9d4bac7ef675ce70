from learnetcd.tiny.v3.api import Delete, Keys, Range, Revoke, Txn, only
from learnetcd.tiny.v3.store import Store


def revoke(self: "Store", request: Revoke) -> None:
    """End a lease, and delete its keys in one revision."""
    lease = self.find_lease(request.id)
    keys = sorted({event.kv.key for event in self.history if event.kv.lease == lease.id})
    self.txn(Txn(success=[Delete(only(key)) for key in keys]))
    del self.leases[lease.id]
