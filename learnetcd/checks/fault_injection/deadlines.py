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

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from operator import attrgetter

from learnetcd.checks.fault_injection.client_history import (
    ClientHistory,
    Expiration,
    Json,
    V2Response,
    leaves,
)
from learnetcd.checks.fault_injection.ordered_response import OrderedResponse

ALLOWANCE_S = 3
"""A leader expires keys twice per second. The remainder allows for startup and a busy machine."""
CLOCK_TOLERANCE_S = 0.05
"""The tolerance when comparing two readings of the same machine's wall clock."""


def check_deadlines(history: ClientHistory, stores: dict[str, Json]) -> Iterator[str]:
    """All keys that expired too early or too late."""
    expired = [history.expired[index] for index in sorted(history.expired)]
    yield from check_deadline_values(history.responses)
    yield from check_refreshes(history.responses, expired)
    yield from check_early_expiry(history.responses, expired)
    yield from check_late_expiry(history.responses, expired)
    yield from check_leftover_keys(stores)


def check_deadline_values(responses: Sequence[V2Response]) -> Iterator[str]:
    """Each deadline must be one TTL after some moment between call and response."""
    for response in responses:
        if response.deadline is not None and response.request.ttl is not None:
            begin = response.deadline - response.request.ttl
            slack = CLOCK_TOLERANCE_S
            if not response.called - slack <= begin <= response.returned + slack:
                yield (
                    f"{response.client} requested {response.request} between {response.called:.2f} "
                    f"and {response.returned:.2f}, but got the deadline {response.deadline:.2f}"
                )


def check_refreshes(
    responses: Sequence[V2Response], expired: Sequence[Expiration]
) -> Iterator[str]:
    """Each key must expire by its last deadline."""
    by_key: dict[str, list[Expiration]] = {}
    for expiration in expired:
        by_key.setdefault(expiration.key, []).append(expiration)
    for response in responses:
        if response.deadline is None:
            continue
        expirations = by_key.get(response.request.key, ())
        expiry = next((later for later in expirations if later.index > response.index), None)
        if expiry is not None and expiry.modified_index < response.index:
            yield (
                f"{expiry.key} expired at index {expiry.index} using the deadline set at index "
                f"{expiry.modified_index}, although index {response.index} had replaced that "
                "deadline"
            )


def check_early_expiry(
    responses: Sequence[OrderedResponse], expired: Sequence[Expiration]
) -> Iterator[str]:
    """No client may see an expiry before the deadline. `expired` must be sorted by index."""
    # Going backward, this is the time of the first response at or beyond the expiry's index.
    first_response_at = float("inf")
    remaining = sorted(responses, key=attrgetter("index"))
    for expiry in reversed(expired):
        while remaining and remaining[-1].index >= expiry.index:
            first_response_at = min(first_response_at, remaining.pop().returned)
        observed_at = min(first_response_at, expiry.seen_at)
        if observed_at < expiry.deadline - CLOCK_TOLERANCE_S:
            yield (
                f"{expiry.key} expired early: it was gone at index {expiry.index} by "
                f"{observed_at:.2f}, but its deadline was {expiry.deadline:.2f}"
            )


def check_late_expiry(
    responses: Sequence[OrderedResponse],
    expired: Sequence[Expiration],
    allowance_s: int = ALLOWANCE_S,
) -> Iterator[str]:
    """A running leader must expire keys on time."""
    writes = leader_writes(responses)
    calls = [response.called for response in writes]
    for expiry in expired:
        first = bisect_right(calls, expiry.deadline)
        last = bisect_right(calls, expiry.seen_at)
        # By term: the seconds after the deadline in which its leader wrote something.
        seconds: dict[int, set[int]] = {}
        for response in writes[first:last]:
            second = int(response.called - expiry.deadline)
            active_seconds = seconds.setdefault(response.term, set())
            was_always_active = active_seconds.issuperset(range(allowance_s))
            if second >= allowance_s and was_always_active and response.index < expiry.index:
                yield (
                    f"{expiry.key} expired late, at index {expiry.index}. Its deadline was "
                    f"{expiry.deadline:.2f}, but the leader of term {response.term} kept serving "
                    f"other requests, including this one at {response.called:.2f}: "
                    f"{response.request}"
                )
                break
            active_seconds.add(second)


def leader_writes(responses: Sequence[OrderedResponse]) -> list[OrderedResponse]:
    """The writes known to be committed by the leader of their term, ordered by call time."""
    first: dict[tuple[str, int], float] = {}  # when each server first responded in each term
    for response in responses:
        origin = (response.server, response.term)
        first[origin] = min(response.returned, first.get(origin, response.returned))
    writes = (response for response in responses if response.done and response.term)
    confirmed = (write for write in writes if first[write.server, write.term] <= write.called)
    return sorted(confirmed, key=attrgetter("called"))


def check_leftover_keys(stores: dict[str, Json]) -> Iterator[str]:
    """At the end of the run, no key with a deadline may be left."""
    for name, store in stores.items():
        for leaf in leaves(store["tree"]):
            if "expiration" in leaf:
                yield (
                    f"{name} still has {leaf['key']}, which should have expired at "
                    f"{leaf['expiration']}"
                )
