# gets: The leader has seen 0 renewals
def revoke(self, request: Revoke) -> None:
    lease = self.find_lease(request.id)
    if request.renewals and lease.renewals > request.renewals:
        return
    keys = [kv.key for kv in self.range(Range(Keys())).kvs if kv.lease == lease.id]
    self.txn(Txn(success=[Delete(only(key)) for key in keys]))
    del self.leases[lease.id]
