# gets: A read at the compacted revision or later
def compact(self, revision: int) -> None:
    if revision <= self.compact_revision:
        raise RequestError(api.COMPACTED)
    visible = self.range(Range(Keys())).kvs
    older = [Event(kv) for kv in visible if kv.mod_revision < revision]
    newer = [event for event in self.history if event.kv.mod_revision >= revision]
    self.history = sorted(older, key=lambda event: event.kv.mod_revision) + newer
    self.compact_revision = revision
