"""A watcher group: watchers, indexed by the keys that they watch.

    group.add(Watcher(7, key_range(b"/jobs/", b"/jobs0"), ...))
    group.watchers_of(b"/jobs/1")   [watcher 7]
    group.watchers_of(b"/users/1")  []

Single-key watchers are kept in a dictionary and range watchers in an interval tree, so a write
never has to examine the watchers of other keys.

Source: etcd 3.4 mvcc/watcher_group.go.
"""

from learnetcd.etcd.store_v3 import interval_tree
from learnetcd.etcd.store_v3.interval_tree import Interval, Tree
from learnetcd.etcd.store_v3.key_range import KeyRange
from learnetcd.etcd.wire.rpcpb.values import EventType
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Watcher:
    """A client that waits for events."""

    id: int
    """Chosen by the caller, for the notices."""
    keys: KeyRange
    unwanted: frozenset[EventType]
    """The types of event that the client has filtered out."""
    prev_kv: bool
    """Whether events should include the previous key-value pair."""


class WatcherGroup:
    """The index of a hub's watchers."""

    __slots__ = ("_added", "_by_key", "_by_number", "_intervals", "_tree")

    def __init__(self) -> None:
        self._by_key: dict[bytes, dict[int, Watcher]] = {}
        self._tree: Tree | None = None
        self._added = 0
        """Range watchers are numbered in the order in which they were added."""
        self._by_number: dict[int, Watcher] = {}
        self._intervals: dict[int, Interval] = {}
        """Each range watcher's interval in the tree, by watcher ID."""

    def add(self, watcher: Watcher, *, is_range: bool) -> None:
        """Add a watcher of one key, or of a range."""
        if not is_range:
            self._by_key.setdefault(watcher.keys.low, {})[watcher.id] = watcher
            return
        self._added += 1
        self._by_number[self._added] = watcher
        interval = self._intervals[watcher.id] = Interval(watcher.keys, self._added)
        self._tree = interval_tree.insert(self._tree, interval)

    def remove(self, watcher: Watcher) -> None:
        """Remove a watcher, which must be in the group."""
        interval = self._intervals.pop(watcher.id, None)
        if interval is not None:
            del self._by_number[interval.number]
            self._tree = interval_tree.remove(self._tree, interval)
            return
        key_watchers = self._by_key[watcher.keys.low]
        del key_watchers[watcher.id]
        if not key_watchers:
            del self._by_key[watcher.keys.low]

    def watchers_of(self, key: bytes) -> list[Watcher]:
        """Return this key's single-key watchers, then its range watchers, each oldest first."""
        numbers = sorted(interval_tree.find_containing(self._tree, key))
        key_watchers = list(self._by_key.get(key, {}).values())
        range_watchers = [self._by_number[number] for number in numbers]
        return key_watchers + range_watchers

    def fork(self) -> WatcherGroup:
        """Return an independent copy, for time travel."""
        copy = WatcherGroup.__new__(WatcherGroup)
        copy._by_key = {key: key_watchers.copy() for key, key_watchers in self._by_key.items()}
        copy._tree = self._tree
        copy._added = self._added
        copy._by_number = self._by_number.copy()
        copy._intervals = self._intervals.copy()
        return copy
