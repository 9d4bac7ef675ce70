from learnetcd.tiny.v3.leases import MAX_REVOCATIONS


def expire(self, now):
    for lease_id in self.renewed_at.keys() - self.store.leases.keys():
        del self.renewed_at[lease_id]
    deadlines = {id_: at + self.store.leases[id_].ttl for id_, at in self.renewed_at.items()}
    oldest = sorted(deadlines, key=deadlines.get)[:MAX_REVOCATIONS]
    return [id_ for id_ in oldest if deadlines[id_] <= now]
