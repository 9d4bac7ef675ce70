# gets: A revoked lease is gone
def revoke(self, request: Revoke) -> None:
    lease = self.find_lease(request.id)
    keys = [kv.key for kv in self.range(Range(Keys())).kvs if kv.lease == lease.id]
    self.txn(Txn(success=[Delete(only(key)) for key in keys]))
