from learnetcd.tiny.v3.api import COMPACTED, Keys, Range, RequestError


def compact(self, revision):
    kvs = self.range(Range(Keys(), revision=revision)).kvs
    if revision == self.compact_revision:
        raise RequestError(COMPACTED)
    self.history[:] = [e for e in self.history if e.kv in kvs or e.kv.mod_revision >= revision]
    self.compact_revision = revision
