"""The watch hub: the watchers of one member, and which of them hear of an event.

The store is the same on every member, but each member has its own watchers. So the hub is no part
of the store. It gets every event, and returns a notice for each watcher of it:

    hub.watch(7, store, "/queue", recursive=True)      nothing yet: watcher 7 waits
    before = store.root
    event = store.set("/queue/job", "mow")
    hub.notify(event, before)                          [Notice(7, event)]; and 7 is gone

Four kinds of event are told to a watcher of a key:

    at the key itself                            all watchers of the key
    below it, no name on the way hidden          the recursive ones
    above it: its directory is removed           all, if the key was there (so: the tree before)
    any of these before its since_index          none: it asked for later events

A plain watcher gets one event and is forgotten; a *stream* gets every event. A watcher that asks
for an index in the past gets its event from the history at once, and never waits here.

Source: etcd 2.3 store/watcher_hub.go, store/watcher.go.

Left out: the channel of 100 events between hub and client, and dropping a watcher whose channel is
full. The server decides how much it holds for a slow client.

Next page: `core.member.inputs`.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from learnetcd.core.store.event import Event
from learnetcd.core.store.path import ROOT, child, clean, is_below, is_hidden_from, names_in
from learnetcd.core.store.tree import Directory, find
from learnetcd.fast_dataclass import fast_dataclass

if TYPE_CHECKING:
    from learnetcd.core.store.store import Store


@fast_dataclass(frozen=True, slots=True)
class Watcher:
    """A client that waits for events of a key."""

    id: int
    """Chosen by the caller, for the notices."""

    key: str

    recursive: bool
    """Whether events below the key are wanted too."""

    stream: bool
    """Whether it stays when it was told of an event."""

    since_index: int
    """Events with a lower index are not wanted."""


@fast_dataclass(frozen=True, slots=True)
class Notice:
    """A watcher is to be told of an event."""

    watcher_id: int
    event: Event


class WatcherHub:
    """All watchers of one member."""

    __slots__ = ("_keys", "_watchers")

    def __init__(self) -> None:
        """Begin without watchers."""
        self._watchers: dict[str, dict[int, Watcher]] = {}
        """By key and id, in the order of asking."""
        self._keys: dict[int, str] = {}
        """What each of them watches."""

    def __len__(self) -> int:
        return len(self._keys)

    def __iter__(self) -> Iterator[Watcher]:
        """All of them, in the order of asking."""
        return (self._watchers[key][watcher_id] for watcher_id, key in self._keys.items())

    def __contains__(self, watcher_id: object) -> bool:
        return watcher_id in self._keys

    def fork(self) -> WatcherHub:
        """Copy it, for time travel."""
        copy = WatcherHub.__new__(WatcherHub)
        copy._watchers = {key: here.copy() for key, here in self._watchers.items()}
        copy._keys = self._keys.copy()
        return copy

    # -- coming and going ---------------------------------------------------------------------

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
        """Add a watcher of a key, from `since_index` on, or from now on if it is 0.

        The key need not exist. If the history has such an event, return its notice and add no
        watcher, not even for a stream: a stream from the past is one event long, in etcd too.
        """
        assert watcher_id not in self._keys, f"watcher {watcher_id} waits already"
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
        """Forget a watcher that went away, or that has had its one event."""
        key = self._keys.pop(watcher_id, None)
        if key is not None:
            del self._watchers[key][watcher_id]
            if not self._watchers[key]:
                del self._watchers[key]

    # -- telling ------------------------------------------------------------------------------

    def notify(self, event: Event, before: Directory) -> list[Notice]:
        """A notice for each watcher of an event that has just happened to the tree `before`."""
        if event.is_refresh or not self._keys:
            return []
        key = event.node.key
        notices: list[Notice] = []
        # etcd notifies of a removal once for each removed node, and once as of any other event. So
        # a stream gets the removal of its own key twice.
        for gone in self._watched_and_gone(event, before):
            notices += self._tell(gone, event, all_of_them=True)
        for watched in on_the_way_to(key):
            if watched == key or not is_hidden_from(watched, key):
                notices += self._tell(watched, event, all_of_them=watched == key)
        return notices

    def _watched_and_gone(self, event: Event, before: Directory) -> list[str]:
        """The watched keys that an event took away, what was in a directory before itself."""
        key = event.node.key
        if event.removed_directory:
            watched = [one for one in self._watchers if one == key or is_below(one, key)]
            return sorted((one for one in watched if find(before, one) is not None), reverse=True)
        return [key] if event.is_removal else []

    def _tell(self, key: str, event: Event, *, all_of_them: bool) -> list[Notice]:
        """Notices for the watchers at a key: for all of them, or for the recursive ones."""
        notified = [
            watcher
            for watcher in self._watchers.get(key, {}).values()
            if (all_of_them or watcher.recursive)
            and event.node.modified_index >= watcher.since_index
        ]
        for watcher in notified:
            if not watcher.stream:
                self.cancel(watcher.id)
        return [Notice(watcher.id, event) for watcher in notified]


def on_the_way_to(key: str) -> list[str]:
    """The root, the directories on the way to a key, and the key: `/`, `/a`, `/a/b`."""
    keys = [ROOT]
    for name in names_in(key):
        keys.append(child(keys[-1], name))
    return keys
