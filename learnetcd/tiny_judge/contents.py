"""What both stores hold after each step of a failing run. It explains a verdict, but makes none."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.comparison import Difference
from learnetcd.tiny_judge.implementation import released
from learnetcd.tiny_judge.replay import Replay, Step

MAX_STEPS = 200
"""Copying the stores is slow, so only the end of a long recording is inspected."""


@dataclass(frozen=True)
class Contents:
    """A store and its watchers."""

    revision: int = 1
    compact_revision: int = 0
    history: list[api.KeyValue] = field(default_factory=list)
    leases: Mapping[int, int] = field(default_factory=dict)
    """The TTL of each."""
    positions: Mapping[str, int] = field(default_factory=dict, compare=False)
    """The `next_revision` of each watcher."""


class StepPair(NamedTuple):
    """One request on both stores, and their contents after it."""

    expected: Step
    found: Step
    ours: Contents
    theirs: Contents | None
    """None for a store that has another shape, or values of a wrong type."""


def step_pairs(difference: Difference) -> Iterator[StepPair]:
    """Play a failing run again."""
    recording = difference.recording
    ours, theirs = (Replay(recording.snapshot, code) for code in (released(), difference.code))
    items = recording.items[: difference.found.number + 1]
    for expected, found in zip(ours.play(items), theirs.play(items), strict=True):
        if len(items) - expected.number <= MAX_STEPS:
            try:
                contents = _contents(theirs)
            except AttributeError, TypeError, ValueError:
                contents = None
            yield StepPair(expected, found, _contents(ours), contents)


def find_origin(pairs: list[StepPair]) -> int:
    """The position of the first step that differs, if only in what it leaves in the store."""
    for position, pair in enumerate(pairs):
        if pair.theirs and pair.ours != pair.theirs:
            return position
    return len(pairs) - 1


def _contents(replay: Replay) -> Contents:
    store = replay.store
    leases = {lease.id: lease.ttl for lease in store.leases.values()}
    positions = {name: int(one.next_revision) for name, one in replay.watchers.items()}
    compacted = max(store.compact_revision or 0, 0)
    return Contents(int(store.revision), compacted, replay.history(), leases, positions)
