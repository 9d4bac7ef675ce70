# gets: which is an error: COMPACTED
def poll(self) -> list[Event]:
    since, keys = self.next_revision, self.request.keys
    self.next_revision = max(since, self.store.revision + 1)
    return [e for e in self.store.history if e.kv.mod_revision >= since and e.kv.key in keys]
