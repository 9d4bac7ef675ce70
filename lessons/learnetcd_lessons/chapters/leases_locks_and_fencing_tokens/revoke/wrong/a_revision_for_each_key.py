# gets: deleted in one revision
def revoke(self, request: Revoke) -> None:
    lease = self.find_lease(request.id)
    keys = [kv.key for kv in self.range(Range(Keys())).kvs if kv.lease == lease.id]
    for key in keys:
        self.apply(Delete(only(key)))
    del self.leases[lease.id]
