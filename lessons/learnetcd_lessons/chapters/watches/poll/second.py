"""This version advances one revision at a time, so it cannot move back or skip one."""

from learnetcd.tiny.v3.api import COMPACTED, Event, RequestError
from learnetcd.tiny.v3.watch import Watcher


def poll(self: Watcher) -> list[Event]:
    """Catch up with the store."""
    if self.next_revision < self.store.compact_revision:
        raise RequestError(COMPACTED)
    events = []
    while self.next_revision <= self.store.revision:
        events += [e for e in self.store.history if e.kv.mod_revision == self.next_revision]
        self.next_revision += 1
    return [event for event in events if event.kv.key in self.request.keys]
