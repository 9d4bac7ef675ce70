# gets: A lease must last for a whole TTL
def expire(self, now):
    leases = self.store.leases
    self.renewed_at = {id_: self.renewed_at[id_] for id_ in leases}
    return [id_ for id_ in leases if self.seconds_left(id_, now) == 0][:MAX_REVOCATIONS]
