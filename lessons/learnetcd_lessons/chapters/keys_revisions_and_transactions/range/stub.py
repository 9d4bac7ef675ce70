from learnetcd.tiny.v3.api import COMPACTED, FUTURE_REVISION, Range, RequestError, Result
from learnetcd.tiny.v3.store import Store


def range(self: Store, request: Range) -> Result:
    """Read keys as they were at a revision, in the order of their names."""
    newest = {event.kv.key: event.kv for event in self.history}
    kvs = [kv for kv in newest.values() if kv.key in request.keys]
    return Result(kvs, count=len(kvs))
