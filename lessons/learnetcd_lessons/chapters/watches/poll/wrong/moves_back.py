# gets: A poll must not move it back
def poll(self) -> list[Event]:
    since, keys = self.next_revision, self.request.keys
    if since < self.store.compact_revision:
        raise RequestError(COMPACTED)
    self.next_revision = self.store.revision + 1
    return [e for e in self.store.history if e.kv.mod_revision >= since and e.kv.key in keys]
