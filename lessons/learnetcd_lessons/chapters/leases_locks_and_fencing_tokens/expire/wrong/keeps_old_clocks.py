# gets: never drops that clock
def expire(self, now):
    leases = self.store.leases
    return [id_ for id_ in leases if now - self.renewed_at[id_] >= leases[id_].ttl][:16]
