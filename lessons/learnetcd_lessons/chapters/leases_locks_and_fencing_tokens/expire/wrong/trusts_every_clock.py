# gets: A client has revoked lease 1
def expire(self, now):
    leases = self.store.leases
    overdue = [id_ for id_, at in self.renewed_at.items() if now - at >= leases[id_].ttl]
    for id_ in overdue[:MAX_REVOCATIONS]:
        del self.renewed_at[id_]
    return overdue[:MAX_REVOCATIONS]
