"""This version replays the history as a plain map would: a tombstone removes its key."""

from learnetcd.tiny.v3.api import COMPACTED, FUTURE_REVISION, Range, RequestError, Result
from learnetcd.tiny.v3.store import Store


def range(self: Store, request: Range) -> Result:
    """Rebuild the store of that revision."""
    versions = [event.kv for event in self.history if event.kv.key in request.keys]
    if request.revision:
        if not self.compact_revision <= request.revision <= self.revision:
            raise RequestError(FUTURE_REVISION if request.revision > self.revision else COMPACTED)
        versions = [kv for kv in versions if kv.mod_revision <= request.revision]
    alive = {}
    for kv in versions:
        alive[kv.key] = kv
        if kv.version == 0:
            del alive[kv.key]
    kvs = sorted(alive.values(), key=lambda kv: kv.key)
    return Result(kvs[: request.limit] if request.limit else kvs, count=len(alive))
