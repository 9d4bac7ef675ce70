# gets: Only the keys whose current version
def revoke(self: Store, request: Revoke) -> None:
    """End a lease, and delete its keys in one revision."""
    lease = self.find_lease(request.id)
    leased = {event.kv.key: event.kv for event in self.history if event.kv.lease == lease.id}
    kvs = [leased[key] for key in sorted(leased)]
    if kvs:
        self.revision += 1
    for old in kvs:
        self.history.append(Event(KeyValue(old.key, mod_revision=self.revision), old))
    del self.leases[lease.id]
