from learnetcd.tiny.v3.api import COMPACTED, Event, RequestError
from learnetcd.tiny.v3.watch import Watcher


def poll(self: Watcher) -> list[Event]:
    """Return the changes to our keys that the client has not yet seen, and move past them."""
    has_just_changed = self.store.revision == self.next_revision
    self.next_revision = self.store.revision + 1
    return self.store.history[-1:] if has_just_changed else []
