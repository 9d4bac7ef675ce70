# gets: returns 20 leases
def expire(self, now):
    leases = self.store.leases
    self.renewed_at = {id_: self.renewed_at[id_] for id_ in leases}
    return [id_ for id_, at in self.renewed_at.items() if now - at >= leases[id_].ttl]
