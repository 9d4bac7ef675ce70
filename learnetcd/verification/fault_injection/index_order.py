"""Index order: the etcd index gives each request's position in a total order.

    c1   |-- put /a=1: 57 --|
    q2                         |-- post: /queue/...58 --|
    c3                                                     |-- list /queue at 58: ...58 --|

Every write increments the index, and every response includes the current index. Unlike a general
linearizability check, these checks therefore need no search. A request that starts after another
has completed must not get a lower index, and a read must reflect all events up to its index. This
holds across all keys, and therefore for directories too.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from operator import attrgetter

from learnetcd.verification.fault_injection.client_history import REMOVALS, Heard, Seen
from learnetcd.verification.fault_injection.placed import Placed

NAME_DIGITS = 20


class Contents:
    """The keys that result from the events so far. All are in top-level directories."""

    def __init__(self) -> None:
        """Start with no keys."""
        self.directories: dict[str, dict[str, Seen]] = {}

    def follow(self, seen: Seen) -> bool:
        """Apply one more event; False if it removes a missing key."""
        if seen.action not in REMOVALS:
            self._directory_of(seen.key)[seen.key] = seen
            return True
        if seen.key in self.directories:
            del self.directories[seen.key]
            return True
        return self._directory_of(seen.key).pop(seen.key, None) is not None

    def held(self, key: str) -> frozenset[tuple[str, str | None]]:
        """The key and all keys below it, with their values."""
        one = self._directory_of(key).get(key)
        found = self.directories.get(key, {}).values() if one is None else [one]
        return frozenset((seen.key, seen.value) for seen in found)

    def all(self) -> dict[str, tuple[int, str | None]]:
        """Each key, with the index of its last event and its value."""
        each = self.directories.values()
        return {key: (seen.index, seen.value) for one in each for key, seen in one.items()}

    def _directory_of(self, key: str) -> dict[str, Seen]:
        return self.directories.setdefault(key.rpartition("/")[0], {})


def disorder(heard: Sequence[Heard], history: Sequence[Seen]) -> Iterator[str]:
    """All errors in the order."""
    yield from shared(heard)
    yield from backwards(heard)
    yield from misnamed(history)
    yield from misread(heard, history)


def shared(heard: Sequence[Placed]) -> Iterator[str]:
    """Each index must belong to one request."""
    counts = Counter(one.index for one in heard if one.done is not None)
    for index, count in counts.items():
        if count > 1:
            yield f"{count} responses have the same event index {index}"


def backwards(heard: Sequence[Placed]) -> Iterator[str]:
    """A request that starts after another has completed must not get a lower index."""
    returned = sorted(heard, key=attrgetter("returned"))
    latest, count = None, 0
    for one in sorted(heard, key=attrgetter("called")):
        while returned[count].returned < one.called:
            if latest is None or returned[count].index > latest.index:
                latest = returned[count]
            count += 1
        if latest is not None and one.index < latest.index + (one.done is not None):
            yield (
                f"{one.client} got index {one.index} ({one.asked}), although {latest.client} had "
                f"got index {latest.index} ({latest.asked}) before that request was sent"
            )


def misnamed(history: Sequence[Seen]) -> Iterator[str]:
    """An in-order key must be named after the index of its event."""
    for one in history:
        name = one.key.rpartition("/")[2]
        if len(name) == NAME_DIGITS and one.value is not None and int(name) != one.index:
            yield f"event {one.index} created the key {one.key}"


def misread(heard: Sequence[Heard], history: Sequence[Seen]) -> Iterator[str]:
    """Reads must match the events up to their index, and events must remove existing keys."""
    contents = Contents()
    reads = sorted(heard, key=attrgetter("index"), reverse=True)
    reads = [one for one in reads if one.held is not None]

    def read_before(index: float) -> Iterator[str]:
        while reads and reads[-1].index < index:
            one = reads.pop()
            expected = contents.held(one.asked.key)
            if one.held != expected:
                yield (
                    f"at index {one.index}, {one.client} read {one.asked.key} as "
                    f"{said(one.held)}, but the events up to that index give {said(expected)}"
                )

    for seen in history:
        yield from read_before(seen.index)
        if not contents.follow(seen):
            yield f"event {seen.index} removes {seen.key} ({seen.action}), which does not exist"
    yield from read_before(float("inf"))


def said(held: frozenset[tuple[str, str]] | frozenset[tuple[str, str | None]] | None) -> str:
    """Format keys and their values for an error message."""
    return ", ".join(f"{key}={value}" for key, value in sorted(held or ())) or "nothing"
