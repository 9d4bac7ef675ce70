from learnetcd.tiny.v3.api import COMPACTED, FUTURE_REVISION, Event, Keys, Range, RequestError
from learnetcd.tiny.v3.store import Store


def compact(self: Store, revision: int) -> None:
    """Drop whatever no read or watch at `revision` or later can see."""
    self.history = [event for event in self.history if event.kv.mod_revision >= revision]
    self.compact_revision = revision
