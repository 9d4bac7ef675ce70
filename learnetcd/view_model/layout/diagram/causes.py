"""Causes: what led to an occurrence, and which heartbeats led to nothing."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby

from learnetcd.view_model.model.occurrences import Occurrence, Transit

ENDS = ("arrived", "lost")


def with_causes(occurrences: Sequence[Occurrence], effects: Iterable[str]) -> set[str]:
    """Return the IDs of some effects, and of every occurrence on which they depend."""
    found = set(effects)
    wanted: set[str] = set()
    for occurrence in reversed(occurrences):
        if occurrence.id in wanted or not wanted.isdisjoint(occurrence.names):
            found.add(occurrence.id)
            wanted.difference_update(occurrence.names)  # a name means its latest bearer
        if occurrence.id in found:
            wanted.update(occurrence.causes)
    return found


def is_routine(occurrence: Occurrence) -> bool:
    """Whether an occurrence needs no row of its own, unless something depends on it."""
    return isinstance(occurrence, Transit) and occurrence.is_routine


def condense(occurrences: Iterable[Occurrence]) -> Iterator[Occurrence]:
    """Replace the thousands of heartbeats in a long wait by one of each kind, with a count."""
    for is_wait, group in groupby(occurrences, is_routine):
        if is_wait:
            yield from _condense_wait([item for item in group if isinstance(item, Transit)])
        else:
            yield from group


def _condense_wait(transits: Sequence[Transit]) -> Iterator[Transit]:
    # What follows can depend only on the last arrival, or on a message that is still in flight.
    unpaired = [id_ for id_, count in Counter(item.id for item in transits).items() if count == 1]
    kept = with_causes(transits, [*unpaired, transits[-1].id])
    alike: dict[tuple[object, ...], list[str]] = {}
    for end in transits:
        if end.phase in ENDS and end.id not in kept:
            alike.setdefault((end.sender, end.receiver, end.kind, end.phase), []).append(end.id)
    repeats = {ids[0]: len(ids) for ids in alike.values()}
    for transit in transits:
        if transit.id in kept:
            yield transit
        elif transit.id in repeats:
            yield transit._replace(repeats=repeats[transit.id])
