# gets: even a delete
def compact(self, revision: int) -> None:
    if revision <= self.compact_revision:
        raise RequestError(api.COMPACTED)
    visible = self.range(Range(Keys(), revision)).kvs
    older = [Event(kv) for kv in visible]
    newer = [event for event in self.history if event.kv.mod_revision > revision]
    self.history = sorted(older, key=lambda event: event.kv.mod_revision) + newer
    self.compact_revision = revision
