"""The watch hub: the watchers of one member, and what they are told.

A watcher names a range of keys, and the revision from which on it wants their events. It gets each
event once, in order, and all events of one revision together.

    hub.watch(7, WatchCreateRequest(b"a", start_revision=3), store.keys)
    hub.catch_up(store.keys)        [Notice(7, events of revisions 3 ... 9)]
    store.apply(...)                put a: revision 10
    hub.notify(store.keys)          [Notice(7, the event of revision 10)]

So a watcher is either *behind* the store, and reads the past, or it is up to date and hears of each
change as it happens. If the past that it wants is forgotten, it is told so and is gone.

**Bounded work.** A hub has a budget, in the units of `work`, that its member refills for each step.
When the budget is spent, reading stops, even in the middle of a revision, and `catch_up` continues
in a later step. The events of such a revision are held back until it is complete.

The store is the same on every member, but each member has its own watchers. So the hub is no part
of the store.

Source: etcd 3.4 mvcc/watchable_store.go, mvcc/watcher.go.

Left out: the ids within a stream, answers that are cut because they are large, and slow clients.
These are the server's: it sends the notices. A watcher whose client can't follow may `fall_behind`.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator

from learnetcd.core.mvcc.errors import EMPTY_WATCH
from learnetcd.core.mvcc.key_range import key_range
from learnetcd.core.mvcc.key_space import KeySpace, Record
from learnetcd.core.mvcc.revision import Revision
from learnetcd.core.mvcc.watcher_group import Watcher, WatcherGroup
from learnetcd.core.mvcc.work import OPERATION
from learnetcd.core.wire.rpcpb.errors import Refused
from learnetcd.core.wire.rpcpb.values import Event, EventType, KeyValue
from learnetcd.core.wire.rpcpb.watch import FilterType, WatchCreateRequest
from learnetcd.fast_dataclass import fast_dataclass

MOST_REVISIONS = 1000
"""How far a watcher gets at a time when it catches up."""
NO_LIMIT = 1 << 62

__all__ = ["MOST_REVISIONS", "Notice", "Watcher", "WatcherHub", "before", "event_of"]


@fast_dataclass(frozen=True, slots=True)
class Notice:
    """What a watcher is to be told."""

    watcher_id: int
    events: tuple[Event, ...]
    """Without any, it only says how far the store is."""
    revision: int
    """That of the store, for the header. A client that resumes goes on after its last event."""
    compact_revision: int = 0
    """Above 0: what the watcher wants is forgotten up to here, and the watcher is gone."""


@fast_dataclass(slots=True)
class Cursor:
    """How far a watcher that is behind has read."""

    position: Revision
    """The next record to read."""
    has_begun: bool = False
    """Whether its start was checked against the last compaction."""


class WatcherHub:
    """All watchers of one member.

    Invariants: a watcher has had all events before `_next`; if it is not in `_behind`, also all
    events of the revisions before `_position`.
    """

    __slots__ = (
        "_behind",
        "_group",
        "_held",
        "_is_lagging",
        "_next",
        "_position",
        "_watchers",
        "budget",
    )
    NOT_STATE = ("budget",)

    def __init__(self, revision: int = 0) -> None:
        """Begin without watchers, for a store with this revision."""
        self.budget = NO_LIMIT
        """The units of work that are left in this step."""
        self._watchers: dict[int, Watcher] = {}
        self._group = WatcherGroup()
        self._next: dict[int, int] = {}
        """The first revision whose events a watcher still wants."""
        self._behind: dict[int, Cursor] = {}
        """The watchers that read the past, each from its own position."""
        self._position = Revision(revision + 1)
        """The next record to read for all other watchers."""
        self._is_lagging = False
        """Whether that record exists already, because the budget was spent."""
        self._held: dict[int, list[Event]] = {}
        """By watcher: events that were read, and not yet delivered."""

    def __len__(self) -> int:
        return len(self._watchers)

    def __contains__(self, watcher_id: object) -> bool:
        return watcher_id in self._watchers

    @property
    def some_are_behind(self) -> bool:
        """Whether `catch_up` has something to do."""
        return self._is_lagging or bool(self._behind)

    @property
    def unsynced_count(self) -> int:
        """How many watchers read the past."""
        return len(self._behind)

    def is_behind(self, watcher_id: int) -> bool:
        """Whether the store may have events that a watcher has not received."""
        return self._is_lagging or watcher_id in self._behind

    def oldest_wanted(self) -> int | None:
        """The oldest revision that a watcher is reading; None if no watcher reads the past."""
        begun = [one.position.main for one in self._behind.values() if one.has_begun]
        if self._is_lagging:
            begun.append(self._position.main)
        return min(begun, default=None)

    def progress_of_all(self) -> Iterator[tuple[Watcher, int]]:
        """Each watcher, and up to which revision it has had all events."""
        for watcher_id, watcher in self._watchers.items():
            yield watcher, max(self._next[watcher_id], self._position_of(watcher_id).main) - 1

    def _position_of(self, watcher_id: int) -> Revision:
        cursor = self._behind.get(watcher_id)
        return self._position if cursor is None else cursor.position

    # -- coming and going ---------------------------------------------------------------------

    def watch(self, watcher_id: int, request: WatchCreateRequest, keys: KeySpace) -> None:
        """Add a watcher; `Refused` if there can't be a key in its range."""
        assert watcher_id not in self._watchers, f"watcher {watcher_id} waits already"
        watched = key_range(request.key or b"\0", request.range_end)
        if watched.high is not None and watched.high <= watched.low:
            raise Refused(EMPTY_WATCH)
        names = {FilterType.NOPUT: EventType.PUT, FilterType.NODELETE: EventType.DELETE}
        unwanted = frozenset(names[one] for one in request.filters if one in names)
        watcher = Watcher(watcher_id, watched, unwanted, request.prev_kv)
        self._watchers[watcher_id] = watcher
        self._group.add(watcher, is_range=bool(request.range_end))
        self._next[watcher_id] = request.start_revision or keys.revision + 1
        if self._next[watcher_id] <= keys.revision:
            self.fall_behind(watcher_id, self._next[watcher_id])

    def cancel(self, watcher_id: int) -> None:
        """Forget a watcher, if it is there."""
        watcher = self._watchers.pop(watcher_id, None)
        if watcher is None:
            return
        del self._next[watcher_id]
        self._behind.pop(watcher_id, None)
        self._held.pop(watcher_id, None)
        self._group.remove(watcher)

    def fall_behind(self, watcher_id: int, next_revision: int) -> None:
        """Let a watcher read the past from a revision on, because its client missed the events."""
        self._next[watcher_id] = next_revision
        self._behind[watcher_id] = Cursor(Revision(next_revision))
        self._held.pop(watcher_id, None)

    # -- telling ------------------------------------------------------------------------------

    def notify(self, keys: KeySpace) -> list[Notice]:
        """Tell what has just happened. Call it after each entry that was applied."""
        first = self._position.main
        if first > keys.revision:
            return []
        has_gap = not keys.has_changes_from(first) if self._is_lagging else first < keys.revision
        if has_gap:
            # A snapshot took the place of the store: the watchers go on from where they were.
            for watcher_id in self._watchers.keys() - self._behind.keys():
                self.fall_behind(watcher_id, max(first, self._next[watcher_id]))
        if len(self._watchers) == len(self._behind):
            self._position, self._is_lagging = Revision(keys.revision + 1), False
            return []
        self._position = self._read(keys, self._position, keys.revision, behind=False)
        self._is_lagging = self._position.main <= keys.revision
        return self._deliver(keys)

    def catch_up(self, keys: KeySpace) -> list[Notice]:
        """Tell those behind what they missed, a part at a time; also that it is forgotten."""
        if self._is_lagging:
            return self.notify(keys)
        notices = self._cancel_compacted(keys)
        if not self._behind:
            return notices
        start = min(cursor.position for cursor in self._behind.values())
        last = min(start.main + MOST_REVISIONS - 1, keys.revision)
        stopped_at = self._read(keys, start, last, behind=True)
        for watcher_id, cursor in list(self._behind.items()):
            cursor.position = max(cursor.position, stopped_at)
            self._next[watcher_id] = cursor.position.main
            if cursor.position.main > keys.revision:
                del self._behind[watcher_id]
        return notices + self._deliver(keys)

    def _cancel_compacted(self, keys: KeySpace) -> list[Notice]:
        """End the watchers whose events are compacted."""
        notices = []
        for watcher_id, cursor in sorted(self._behind.items()):
            # A watcher that has begun may finish, as long as the sweep waits for it.
            if cursor.has_begun and keys.has_changes_from(cursor.position.main):
                continue
            cursor.has_begun = True
            if self._next[watcher_id] < keys.compact_revision:
                notices.append(Notice(watcher_id, (), keys.revision, keys.compact_revision))
                self.cancel(watcher_id)
        return notices

    def progress(self, watcher_id: int, keys: KeySpace) -> Notice | None:
        """How far the store is, for a watcher that has had all events up to there."""
        return None if self.is_behind(watcher_id) else Notice(watcher_id, (), keys.revision)

    def _read(self, keys: KeySpace, start: Revision, last: int, *, behind: bool) -> Revision:
        """Collect events up to revision `last`, for the watchers that are behind or for the others.

        Return the position of the first record that was not read.
        """
        end = Revision(last + 1)
        for position, record in keys.records.items(start, end):
            if self.budget <= 0:
                return position
            watchers = self._group.watching(record.kv.key)
            self.budget -= 1 + len(watchers)
            made: dict[bool, Event] = {}  # watchers share the event, with or without `prev_kv`
            for watcher in watchers:
                if not self._wants(watcher, record, behind=behind):
                    continue
                if watcher.prev_kv not in made:
                    made[watcher.prev_kv] = event_of(record, keys if watcher.prev_kv else None)
                if watcher.id not in self._held:
                    self._held[watcher.id] = []
                    self.budget -= OPERATION
                self._held[watcher.id].append(made[watcher.prev_kv])
        return end

    def _deliver(self, keys: KeySpace) -> list[Notice]:
        """Make notices of the collected events, as far as their revisions are complete."""
        notices = []
        for watcher_id, events in list(self._held.items()):
            end = bisect_left(events, self._position_of(watcher_id).main, key=revision_of)
            if end:
                notices.append(Notice(watcher_id, tuple(events[:end]), keys.revision))
                del events[:end]
            if not events:
                del self._held[watcher_id]
        return notices

    def _wants(self, watcher: Watcher, record: Record, *, behind: bool) -> bool:
        """Whether a watcher of the record's key has yet to receive its event."""
        if watcher.unwanted and type_of(record) in watcher.unwanted:
            return False
        cursor = self._behind.get(watcher.id)
        if cursor is None:
            return not behind and record.revision.main >= self._next[watcher.id]
        return behind and record.revision >= cursor.position

    def fork(self) -> WatcherHub:
        """Copy it, for time travel."""
        copy = WatcherHub.__new__(WatcherHub)
        copy._position = self._position
        copy._is_lagging = self._is_lagging
        copy._held = {watcher_id: events.copy() for watcher_id, events in self._held.items()}
        copy._watchers = self._watchers.copy()
        copy._next = self._next.copy()
        copy._behind = {
            watcher_id: Cursor(cursor.position, cursor.has_begun)
            for watcher_id, cursor in self._behind.items()
        }
        copy._group = self._group.fork()
        copy.budget = self.budget
        return copy


def event_of(record: Record, keys: KeySpace | None = None) -> Event:
    """What a watcher is told of a change; with `keys`, also what was there before."""
    return Event(type_of(record), record.kv, None if keys is None else before(record, keys))


def type_of(record: Record) -> EventType:
    """Whether a record is a put or a delete."""
    return EventType.DELETE if record.is_tombstone else EventType.PUT


def revision_of(event: Event) -> int:
    """The revision at which an event happened."""
    assert event.kv is not None, "an event has a key"
    return event.kv.mod_revision


def before(record: Record, keys: KeySpace) -> KeyValue | None:
    """The pair before a change; None if the key was created by it, or if that is forgotten."""
    # etcd 3.4 etcdserver/api/v3rpc/watch.go: as it was at the revision before.
    revision = record.revision.main - 1
    if record.kv.create_revision > revision or revision < keys.compact_revision:
        return None
    previous = keys.back_to(revision, record)
    return None if previous is None or previous.is_tombstone else previous.kv
