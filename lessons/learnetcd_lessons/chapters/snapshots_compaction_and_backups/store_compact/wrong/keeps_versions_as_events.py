# gets: each item of `self.history` must be Event, not KeyValue
def compact(self, revision: int) -> None:
    if revision <= self.compact_revision:
        raise RequestError(api.COMPACTED)
    visible = self.range(Range(Keys(), revision)).kvs
    older = [kv for kv in visible if kv.mod_revision < revision]
    newer = [event for event in self.history if event.kv.mod_revision >= revision]
    self.history = older + newer
    self.compact_revision = revision
