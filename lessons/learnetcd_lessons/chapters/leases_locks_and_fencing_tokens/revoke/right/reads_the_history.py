from learnetcd.tiny.v3.api import Delete, Txn, only


def revoke(self, request):
    lease = self.find_lease(request.id)
    leases = {event.kv.key: event.kv.lease for event in self.history}
    keys = sorted(key for key in leases if leases[key] == lease.id)
    self.apply(Txn(success=[Delete(only(key)) for key in keys]))
    del self.leases[lease.id]
