"""This version needs no `range`: it finds each key's last change up to the revision by itself."""

from learnetcd.tiny.v3.api import COMPACTED, FUTURE_REVISION, RequestError
from learnetcd.tiny.v3.store import Store


def compact(self: Store, revision: int) -> None:
    """Filter the history."""
    if not self.compact_revision < revision <= self.revision:
        raise RequestError(FUTURE_REVISION if revision > self.revision else COMPACTED)
    last = {e.kv.key: e for e in self.history if e.kv.mod_revision <= revision}
    self.history = [
        event
        for event in self.history
        if event.kv.mod_revision >= revision or (event is last[event.kv.key] and event.kv.version)
    ]
    self.compact_revision = revision
