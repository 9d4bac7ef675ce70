from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.api import RequestError, Result


def range(self, request):
    if request.revision and request.revision < self.compact_revision:
        raise RequestError(api.COMPACTED)
    if self.revision < request.revision:
        raise RequestError(api.FUTURE_REVISION)
    seen = {}
    for position in range(len(self.history) - 1, -1, -1):  # Python's `range`, as in a class
        kv = self.history[position].kv
        if kv.key in request.keys and (not request.revision or kv.mod_revision <= request.revision):
            seen.setdefault(kv.key, kv)
    kvs = [kv for _, kv in sorted(seen.items()) if kv.version]
    return Result(kvs[: request.limit or len(kvs)], len(kvs))
