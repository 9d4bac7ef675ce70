"""Deadlines: no key expires too early, and none stays long after its deadline.

    set for 2 s        called 10.0   answered 10.1: until 12.05
    refresh for 2 s    called 11.2   answered 11.3: until 13.25
    expire             at index 71, event at a watcher at 13.6

The deadline in a response must equal the TTL plus some moment between the call and the response. By
the time any client sees index 71 or later, the deadline must have passed, and it must be the
deadline from the most recent refresh.

Only a leader can expire a key, and electing one takes time. A late expiration therefore counts as a
failure only if a single leader committed other writes in each of the `ALLOWANCE_S` seconds after
the deadline, and then one more.

The terms in the responses prove that it was the same leader. A member in term 7 accepts entries
only from the leader of term 7, and there is only one:

    member 2    |-- put: term 7 --|          |-- put: term 7 --|
                it is in term 7              so the leader of term 7 committed this

A refresh that got no response is inconclusive, since it may or may not have been applied.
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from operator import attrgetter

from learnetcd.verification.fault_injection.client_history import (
    ClientHistory,
    Expired,
    Heard,
    Json,
    leaves,
)
from learnetcd.verification.fault_injection.placed import Placed

ALLOWANCE_S = 3
"""A leader expires keys twice per second. The remainder allows for startup and a busy machine."""
CLOCK_S = 0.05
"""The tolerance when comparing two readings of the same machine's wall clock."""


def broken_deadlines(history: ClientHistory, stores: dict[str, Json]) -> Iterator[str]:
    """All keys that expired too early or too late."""
    expired = [history.expired[index] for index in sorted(history.expired)]
    yield from miscounted(history.heard)
    yield from forgotten_refreshes(history.heard, expired)
    yield from early(history.heard, expired)
    yield from late(history.heard, expired)
    yield from left_over(stores)


def miscounted(heard: Sequence[Heard]) -> Iterator[str]:
    """Each deadline must be one TTL after some moment between call and response."""
    for one in heard:
        if one.deadline is not None and one.asked.ttl is not None:
            begin = one.deadline - one.asked.ttl
            if not one.called - CLOCK_S <= begin <= one.returned + CLOCK_S:
                yield (
                    f"{one.client} requested {one.asked} between {one.called:.2f} and "
                    f"{one.returned:.2f}, but got the deadline {one.deadline:.2f}"
                )


def forgotten_refreshes(heard: Sequence[Heard], expired: Sequence[Expired]) -> Iterator[str]:
    """Each key must expire by its last deadline."""
    ends: dict[str, list[Expired]] = {}
    for one in expired:
        ends.setdefault(one.key, []).append(one)
    for given in heard:
        later = (one for one in ends.get(given.asked.key, ()) if one.index > given.index)
        if given.deadline is None or (end := next(later, None)) is None:
            continue
        if end.modified_index < given.index:
            yield (
                f"{end.key} expired at index {end.index} using the deadline set at index "
                f"{end.modified_index}, although index {given.index} had replaced that deadline"
            )


def early(heard: Sequence[Placed], expired: Sequence[Expired]) -> Iterator[str]:
    """No client may see an expiry before the deadline."""
    first_told = float("inf")
    later = sorted(heard, key=attrgetter("index"))
    for end in reversed(expired):
        while later and later[-1].index >= end.index:
            first_told = min(first_told, later.pop().returned)
        told = min(first_told, end.seen)
        if told < end.deadline - CLOCK_S:
            yield (
                f"{end.key} expired early: it was gone at index {end.index} by {told:.2f}, but "
                f"its deadline was {end.deadline:.2f}"
            )


def late(
    heard: Sequence[Placed], expired: Sequence[Expired], allowance_s: int = ALLOWANCE_S
) -> Iterator[str]:
    """A running leader must expire keys on time."""
    led = done_by_leaders(heard)
    calls = [one.called for one in led]
    for end in expired:
        first, last = (bisect_right(calls, moment) for moment in (end.deadline, end.seen))
        seconds: dict[int, set[int]] = {}
        """By term: the seconds after the deadline in which its leader wrote something."""
        for one in led[first:last]:
            second = int(one.called - end.deadline)
            alive = seconds.setdefault(one.term, set())
            was_always_there = alive.issuperset(range(allowance_s))
            if second >= allowance_s and was_always_there and one.index < end.index:
                yield (
                    f"{end.key} expired late, at index {end.index}. Its deadline was "
                    f"{end.deadline:.2f}, but the leader of term {one.term} kept serving other "
                    f"requests, including this one at {one.called:.2f}: {one.asked}"
                )
                break
            alive.add(second)


def done_by_leaders(heard: Sequence[Placed]) -> list[Placed]:
    """The writes known to be committed by the leader of their term, ordered by call time."""
    first: dict[tuple[str, int], float] = {}
    for one in heard:
        place = (one.server, one.term)
        first[place] = min(one.returned, first.get(place, one.returned))
    writes = (one for one in heard if one.done and one.term)
    sure = (one for one in writes if first[one.server, one.term] <= one.called)
    return sorted(sure, key=attrgetter("called"))


def left_over(stores: dict[str, Json]) -> Iterator[str]:
    """At the end of the run, no key with a deadline may be left."""
    for name, store in stores.items():
        for leaf in leaves(store["tree"]):
            if "expiration" in leaf:
                yield (
                    f"{name} still has {leaf['key']}, which should have expired at "
                    f"{leaf['expiration']}"
                )
