"""The watch hub: tracks a member's watchers and decides which to notify of each event.

The store is identical on every member, but each member has its own watchers, so the hub is separate
from the store. It receives every event and returns a notice for each matching watcher:

    hub.watch(7, store, "/queue", recursive=True)      nothing yet: watcher 7 waits
    before = store.root
    event = store.set("/queue/job", "mow")
    hub.notify(event, before)                          [Notice(7, event)]; 7 is removed

Four rules determine which of a key's watchers are notified:

    an event on the key itself                   all of them
    below the key, with no hidden component      the recursive ones
    the removal of an ancestor directory         all, if the key existed (hence `before`)
    any of these before a watcher's since_index  not that watcher: it asked for later events

An ordinary watcher is removed after its first event, whereas a *stream* receives every event. If
the history already contains a matching event, the watch returns it immediately and never waits in
the hub.

Source: etcd 2.3 store/watcher_hub.go, store/watcher.go.

Left out: the 100-event channel between the hub and the client, and dropping a watcher whose channel
is full. The server decides how much to buffer for a slow client.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.path import ROOT, child, clean, is_below, is_hidden_from, split_key
from learnetcd.etcd.store_v2.tree import Directory, find
from learnetcd.util.fast_dataclass import fast_dataclass

if TYPE_CHECKING:
    from learnetcd.etcd.store_v2.store import Store


@fast_dataclass(frozen=True, slots=True)
class Watcher:
    """A client that is waiting for events on a key."""

    id: int
    """Chosen by the caller to identify the watcher in notices."""

    key: str

    recursive: bool
    """Whether to include events on keys below this one."""

    stream: bool
    """Whether the watcher stays registered after it receives an event."""

    since_index: int
    """Events with a lower index are ignored."""


@fast_dataclass(frozen=True, slots=True)
class Notice:
    """An event to be delivered to a watcher."""

    watcher_id: int
    event: Event


class WatcherHub:
    """All of one member's watchers."""

    __slots__ = ("_keys", "_watchers")

    def __init__(self) -> None:
        self._watchers: dict[str, dict[int, Watcher]] = {}
        """The watchers by key and then by ID, in registration order."""
        self._keys: dict[int, str] = {}
        """The watched key for each watcher ID."""

    def __len__(self) -> int:
        return len(self._keys)

    def __iter__(self) -> Iterator[Watcher]:
        """Iterate over the watchers in registration order."""
        return (self._watchers[key][watcher_id] for watcher_id, key in self._keys.items())

    def __contains__(self, watcher_id: object) -> bool:
        return watcher_id in self._keys

    def fork(self) -> WatcherHub:
        """Return an independent copy, for time travel."""
        copy = WatcherHub.__new__(WatcherHub)
        copy._watchers = {key: key_watchers.copy() for key, key_watchers in self._watchers.items()}
        copy._keys = self._keys.copy()
        return copy

    # -- adding and removing watchers ---------------------------------------------------------

    def watch(
        self,
        watcher_id: int,
        store: Store,
        path: str,
        *,
        recursive: bool = False,
        stream: bool = False,
        since_index: int = 0,
    ) -> Notice | None:
        """Watch a key starting at `since_index`, or at the next write if that is 0.

        The key need not exist. If the history contains a matching event, return its notice without
        registering a watcher. This applies even to streams: as in etcd, a stream that starts with a
        past event delivers only that event.
        """
        assert watcher_id not in self._keys, f"watcher {watcher_id} already exists"
        key = clean(path)
        since_index = since_index or store.etcd_index + 1
        event = store.history.scan(key, since_index, recursive=recursive)
        if event is not None:
            return Notice(watcher_id, event)
        watcher = Watcher(watcher_id, key, recursive, stream, since_index)
        self._watchers.setdefault(key, {})[watcher_id] = watcher
        self._keys[watcher_id] = key
        return None

    def cancel(self, watcher_id: int) -> None:
        """Remove a watcher that has disconnected or has received its one event."""
        key = self._keys.pop(watcher_id, None)
        if key is not None:
            del self._watchers[key][watcher_id]
            if not self._watchers[key]:
                del self._watchers[key]

    # -- notifying watchers -------------------------------------------------------------------

    def notify(self, event: Event, before: Directory) -> list[Notice]:
        """Return a notice for each matching watcher. `before` is the tree before the event."""
        if event.is_refresh or not self._keys:
            return []
        key = event.node.key
        notices: list[Notice] = []
        # etcd reports a removal once for each removed node, and again as it does any other event. A
        # stream therefore receives the removal of its own key twice.
        for removed_key in self._removed_watched_keys(event, before):
            notices += self._notify(removed_key, event, notify_all=True)
        for watched in ancestors_and_self(key):
            if watched == key or not is_hidden_from(watched, key):
                notices += self._notify(watched, event, notify_all=watched == key)
        return notices

    def _removed_watched_keys(self, event: Event, before: Directory) -> list[str]:
        """The watched keys that an event removed, with children before their parents."""
        key = event.node.key
        if not event.removed_directory:
            return [key] if event.is_removal else []
        removed = []
        for watched in self._watchers:
            is_in_subtree = watched == key or is_below(watched, key)
            if is_in_subtree and find(before, watched) is not None:
                removed.append(watched)
        return sorted(removed, reverse=True)

    def _notify(self, key: str, event: Event, *, notify_all: bool) -> list[Notice]:
        """Notify all watchers of `key` or only the recursive ones, and remove the one-time ones."""
        notified = [
            watcher
            for watcher in self._watchers.get(key, {}).values()
            if (notify_all or watcher.recursive)
            and event.node.modified_index >= watcher.since_index
        ]
        for watcher in notified:
            if not watcher.stream:
                self.cancel(watcher.id)
        return [Notice(watcher.id, event) for watcher in notified]


def ancestors_and_self(key: str) -> list[str]:
    """The root, each of a key's other ancestors, and the key itself: `/`, `/a`, `/a/b`."""
    keys = [ROOT]
    for name in split_key(key):
        keys.append(child(keys[-1], name))
    return keys
