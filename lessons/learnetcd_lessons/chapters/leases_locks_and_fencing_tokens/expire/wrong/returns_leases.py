# gets: should return a list of IDs
def expire(self, now):
    leases = self.store.leases.values()
    return [lease for lease in leases if now - self.renewed_at[lease.id] >= lease.ttl]
