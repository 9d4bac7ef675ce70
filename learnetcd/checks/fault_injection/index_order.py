"""Index order: the etcd index gives each request's position in a total order.

    c1   |-- put /a=1: 57 --|
    q2                         |-- post: /queue/...58 --|
    c3                                                     |-- list /queue at 58: ...58 --|

Every write increments the index, and every response includes the current index. Unlike a general
linearizability check, these checks therefore need no search. A request that starts after another
has completed must not get a lower index, and a read must reflect all events up to its index. This
holds across all keys, and therefore for directories too.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from operator import attrgetter

from learnetcd.checks.fault_injection.client_history import (
    REMOVALS,
    ObservedEvent,
    V2Response,
)
from learnetcd.checks.fault_injection.ordered_response import OrderedResponse

NAME_DIGITS = 20
"""The length of an in-order key's name, which is an index padded with zeros."""


class ReplayedKeys:
    """The keys that result from the events so far, grouped by their parent directories."""

    def __init__(self) -> None:
        self.directories: dict[str, dict[str, ObservedEvent]] = {}

    def apply(self, event: ObservedEvent) -> bool:
        """Apply one more event; False if it removes a missing key."""
        if event.action not in REMOVALS:
            self._directory_of(event.key)[event.key] = event
            return True
        if event.key in self.directories:
            del self.directories[event.key]
            return True
        return self._directory_of(event.key).pop(event.key, None) is not None

    def subtree(self, key: str) -> frozenset[tuple[str, str | None]]:
        """The key and all keys below it, with their values."""
        parent, _, _ = key.rpartition("/")
        exact = self.directories.get(parent, {}).get(key)
        events = self.directories.get(key, {}).values() if exact is None else [exact]
        return frozenset((event.key, event.value) for event in events)

    def all(self) -> dict[str, tuple[int, str | None]]:
        """Each key, with the index of its last event and its value."""
        directories = self.directories.values()
        return {
            key: (event.index, event.value)
            for directory in directories
            for key, event in directory.items()
        }

    def _directory_of(self, key: str) -> dict[str, ObservedEvent]:
        """Return the directory that holds a key, creating it if necessary."""
        parent, _, _ = key.rpartition("/")
        return self.directories.setdefault(parent, {})


def check_index_order(
    responses: Sequence[V2Response], history: Sequence[ObservedEvent]
) -> Iterator[str]:
    """All errors in the order."""
    yield from check_unique_indexes(responses)
    yield from check_monotonic_indexes(responses)
    yield from check_in_order_names(history)
    yield from check_reads(responses, history)


def check_unique_indexes(responses: Sequence[OrderedResponse]) -> Iterator[str]:
    """Each index must belong to one request."""
    counts = Counter(response.index for response in responses if response.done is not None)
    for index, count in counts.items():
        if count > 1:
            yield f"{count} responses have the same event index {index}"


def check_monotonic_indexes(responses: Sequence[OrderedResponse]) -> Iterator[str]:
    """A request that starts after another has completed must not get a lower index."""
    by_return = sorted(responses, key=attrgetter("returned"))
    completed = 0
    latest = None  # the completed request with the highest index
    for response in sorted(responses, key=attrgetter("called")):
        # This stops at `response` at the latest, which cannot return before it is called.
        while by_return[completed].returned < response.called:
            if latest is None or by_return[completed].index > latest.index:
                latest = by_return[completed]
            completed += 1
        if latest is None:
            continue
        # A write increments the index, whereas a read may repeat it.
        lowest_valid = latest.index if response.done is None else latest.index + 1
        if response.index < lowest_valid:
            yield (
                f"{response.client} got index {response.index} ({response.request}), although "
                f"{latest.client} had got index {latest.index} ({latest.request}) before that "
                "request was sent"
            )


def check_in_order_names(history: Sequence[ObservedEvent]) -> Iterator[str]:
    """An in-order key must be named after the index of its event."""
    for event in history:
        name = event.key.rpartition("/")[2]
        if len(name) == NAME_DIGITS and event.value is not None and int(name) != event.index:
            yield f"event {event.index} created the key {event.key}"


def check_reads(responses: Sequence[V2Response], history: Sequence[ObservedEvent]) -> Iterator[str]:
    """Reads must match the events up to their index, and events must remove existing keys."""
    contents = ReplayedKeys()
    reads = sorted(responses, key=attrgetter("index"), reverse=True)
    reads = [response for response in reads if response.contents is not None]

    def check_reads_before(index: float) -> Iterator[str]:
        while reads and reads[-1].index < index:
            response = reads.pop()
            expected = contents.subtree(response.request.key)
            if response.contents != expected:
                yield (
                    f"at index {response.index}, {response.client} read {response.request.key} as "
                    f"{format_keys(response.contents)}, but the events up to that index give "
                    f"{format_keys(expected)}"
                )

    for event in history:
        yield from check_reads_before(event.index)
        if not contents.apply(event):
            yield f"event {event.index} removes {event.key} ({event.action}), which does not exist"
    yield from check_reads_before(float("inf"))


def format_keys(
    subtree: frozenset[tuple[str, str]] | frozenset[tuple[str, str | None]] | None,
) -> str:
    """Format keys and their values for an error message."""
    return ", ".join(f"{key}={value}" for key, value in sorted(subtree or ())) or "nothing"
