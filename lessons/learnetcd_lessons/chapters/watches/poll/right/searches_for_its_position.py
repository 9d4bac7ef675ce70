from bisect import bisect_left

from learnetcd.tiny.v3 import api


def poll(self):
    if self.store.compact_revision > self.next_revision:
        raise api.RequestError(api.COMPACTED)
    if self.next_revision > self.store.revision:
        return []
    start = bisect_left(self.store.history, self.next_revision, key=lambda e: e.kv.mod_revision)
    self.next_revision = self.store.revision + 1
    return [event for event in self.store.history[start:] if event.kv.key in self.request.keys]
