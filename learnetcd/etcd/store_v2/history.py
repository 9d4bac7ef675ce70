"""The event history: the last 1,000 events, for watches that start in the past.

A client that watches a key receives one event and then sends a new request for the next. To avoid
missing events between the two requests, it specifies the index at which to start, and the store
searches its history:

    events     ... 1041 1042 1043 1044         watch /x from 1042: scan from there, return 1043
                   /y   /y   /x   /z           watch /x from 1045: nothing yet, wait
                                               watch /x from   40: error 401, already discarded

Every write produces one event and increments the index by one. Event indexes are therefore
consecutive, and an event's position can be found by subtraction.

Events are stored in blocks. Forking the history shares the full blocks and copies only the last,
partially filled one.

Source: etcd 2.3 store/event_history.go, store/event_queue.go (a ring buffer of 1,000 slots).
"""

from collections.abc import Iterator

from learnetcd.etcd.store_v2.errors import EVENT_INDEX_CLEARED, EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.path import is_below

CAPACITY = 1000
BLOCK_SIZE = 50


class History:
    """The events with etcd indexes from `start_index` to `last_index`.

    Invariants: there are at most `capacity` events, and their indexes are consecutive.
    """

    __slots__ = (
        "_blocks",
        "_first_block_index",
        "_last_block",
        "capacity",
        "last_index",
        "start_index",
    )

    def __init__(self) -> None:
        self.capacity = CAPACITY
        self.start_index = 0
        """The index of the oldest event, or 0 if there are no events."""
        self.last_index = 0
        """The index of the newest event, or 0 if there are no events."""
        self._blocks: tuple[tuple[Event, ...], ...] = ()
        self._last_block: list[Event] = []
        self._first_block_index = 0
        """The index of the first block's first event, which may be older than `start_index`."""

    def __len__(self) -> int:
        return self.last_index - self.start_index + 1 if self.last_index else 0

    def __iter__(self) -> Iterator[Event]:
        indexes = range(self.start_index, self.start_index + len(self))
        return (self.event(index) for index in indexes)

    def add(self, event: Event) -> None:
        """Append the next event, discarding the oldest if the history is full."""
        index = event.node.modified_index
        if not self.last_index:
            self.start_index = self._first_block_index = index
        else:
            assert index == self.last_index + 1, f"after {self.last_index} came {index}"
        self.last_index = index
        self._last_block.append(event)
        if len(self._last_block) == BLOCK_SIZE:
            self._blocks = (*self._blocks, tuple(self._last_block))
            self._last_block = []
        self._trim()

    def set_capacity(self, capacity: int) -> None:
        """Set the maximum number of events to retain."""
        self.capacity = capacity
        self._trim()

    def _trim(self) -> None:
        """Discard the oldest events until the history is within its capacity."""
        while len(self) > self.capacity:
            self.start_index += 1
            if self.start_index == self._first_block_index + BLOCK_SIZE:
                self._blocks = self._blocks[1:]
                self._first_block_index += BLOCK_SIZE

    def event(self, index: int) -> Event:
        """Return the event at `index`, which must still be in the history."""
        block, position = divmod(index - self._first_block_index, BLOCK_SIZE)
        if block < len(self._blocks):
            return self._blocks[block][position]
        return self._last_block[position]

    def scan(self, key: str, since_index: int, *, recursive: bool) -> Event | None:
        """Return the first event at or after `since_index` that matches a watch, or None."""
        if since_index < self.start_index:
            cause = f"the requested history has been cleared [{self.start_index}/{since_index}]"
            raise EtcdError(EVENT_INDEX_CLEARED, cause, self.last_index)
        for index in range(since_index, self.last_index + 1):
            event = self.event(index)
            if not event.is_refresh and matches_watch(event, key, recursive=recursive):
                return event
        return None

    def fork(self) -> History:
        """Return an independent copy. Only the last block needs to be copied."""
        copy = History.__new__(History)
        copy.capacity = self.capacity
        copy.start_index = self.start_index
        copy.last_index = self.last_index
        copy._blocks = self._blocks
        copy._last_block = self._last_block.copy()
        copy._first_block_index = self._first_block_index
        return copy


def matches_watch(event: Event, key: str, *, recursive: bool) -> bool:
    """Whether an event in the history matches a watch on `key`.

    See etcd 2.3 store/event_history.go, scan. A scan of the history matches more events than a
    waiting watcher receives (see `watch`). It includes events on hidden keys, and the removal of a
    directory `/a` matches every watched key with that prefix, whether or not the key ever existed:
    not only `/a/b`, but also `/ab`.
    """
    event_key = event.node.key
    if event_key == key or (recursive and is_below(event_key, key)):
        return True
    return event.removed_directory and key.startswith(event_key)
