"""The final checks: did the cluster lose, repeat or reorder anything?

    acknowledged   put /trial/3/a=c1-9 at index 57
    watched        ... 55, 57 set /trial/3/a=c1-9, 58 ...       it is there, once, and nothing else
    stores         m1 = m2 = m3                                 and the end of what was watched

A watch chain's events form the cluster's complete history, in order. Every acknowledged write must
appear in it exactly as acknowledged, and every value at most once. All chains must see the same
events, and the final stores must match them. The responses to clients must pass `index_order` and
`deadlines`, and each key's history must be linearizable.

If a linearizability search gives up, the result is reported as unknown rather than as a success.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from learnetcd.checks.fault_injection.client_history import (
    ClientHistory,
    Json,
    ObservedEvent,
    leaves,
)
from learnetcd.checks.fault_injection.deadlines import check_deadlines
from learnetcd.checks.fault_injection.index_order import ReplayedKeys, check_index_order
from learnetcd.checks.fault_injection.v3.checks import check_v3_history
from learnetcd.stepping.simulator.histories.history import KeyVerdict, check_histories
from learnetcd.util.linearizability import Linearizable

MAX_STEPS_PER_KEY = 300_000


class FinalCheckResult(NamedTuple):
    """The result of all checks."""

    findings: tuple[str, ...]
    """The error messages."""
    non_linearizable: tuple[KeyVerdict, ...]
    """The histories that are not linearizable, for drawing diagrams."""
    unknown: int
    """How many histories have no verdict."""


def run_final_checks(history: ClientHistory, stores: dict[str, Json]) -> FinalCheckResult:
    """Run all checks."""
    histories = list(check_histories(dict(sorted(history.operations.items())), MAX_STEPS_PER_KEY))
    non_linearizable = tuple(result for result in histories if result.verdict.stuck is not None)
    sentences = (
        f"{key} is not linearizable: no order explains {verdict.stuck}"
        for key, _, verdict in non_linearizable
    )
    unknown = sum(result.verdict.finding is Linearizable.UNKNOWN for result in histories)
    findings = (*check_v2_history(history, stores), *check_v3_history(history.v3), *sentences)
    return FinalCheckResult(findings, non_linearizable, unknown)


def check_v2_history(history: ClientHistory, stores: dict[str, Json]) -> Iterator[str]:
    """The results of all checks except linearizability."""
    chains = list(history.watched.items())
    for name, observed in chains:
        yield from check_event_order(name, observed)
    (first_name, events), *others = chains
    for name, observed in others:
        yield from compare_watch_chains(first_name, events, name, observed)
    for number, observed in enumerate(history.streams, 1):
        yield from check_stream_gaps(f"stream {number}", observed, events)
    yield from check_lost_writes(history.acknowledged, events)
    yield from check_duplicate_writes(events)
    yield from check_index_order(history.responses, events)
    yield from check_deadlines(history, stores)
    yield from compare_stores(stores)
    any_store = next(iter(stores.values()))
    yield from check_store_contents(events, any_store["tree"])


def check_event_order(name: str, observed: Sequence[ObservedEvent]) -> Iterator[str]:
    """The events of a chain must have increasing indexes."""
    for event, following in pairwise(observed):
        if following.index <= event.index:
            yield f"{name} saw {following} after {event}"


def compare_watch_chains(
    name: str, observed: Sequence[ObservedEvent], other: str, others: Sequence[ObservedEvent]
) -> list[str]:
    """Two chains over the same indexes must have the same events."""
    return [*_missed(other, others, name, observed), *_missed(name, observed, other, others)]


def _missed(
    name: str, observed: Sequence[ObservedEvent], other: str, others: Sequence[ObservedEvent]
) -> list[str]:
    seen = set(observed)
    return [f"{name} missed {event}, which {other} saw" for event in others if event not in seen]


def check_stream_gaps(
    name: str, observed: Sequence[ObservedEvent], events: Sequence[ObservedEvent]
) -> Iterator[str]:
    """A stream must be a contiguous part of the history."""
    if not observed:
        return
    expected = [event for event in events if observed[0].index <= event.index <= observed[-1].index]
    if expected == list(observed):
        return
    pairs = zip(observed, expected, strict=False)  # the stream may lack or repeat events
    differences = ((actual, wanted) for actual, wanted in pairs if actual != wanted)
    difference = next(differences, observed[-1:])
    yield (
        f"{name} saw {len(observed)} events instead of {len(expected)}; first difference: "
        f"{difference}"
    )


def check_lost_writes(
    acknowledged: Sequence[ObservedEvent], events: Sequence[ObservedEvent]
) -> Iterator[str]:
    """Each acknowledged write must be in the history, with the same index and value."""
    happened = set(events)
    for event in acknowledged:
        if event not in happened:
            yield f"acknowledged but lost: {event}"


def check_duplicate_writes(events: Sequence[ObservedEvent]) -> Iterator[str]:
    """Each value belongs to one request, which must be applied at most once."""
    counts = Counter(event.value for event in events if event.value is not None)
    for value, count in counts.items():
        if count > 1:
            yield f"the request that writes {value} was applied {count} times"


def compare_stores(stores: dict[str, Json]) -> Iterator[str]:
    """All members must have equal stores, including the indexes."""
    (first, tree), *others = stores.items()
    for name, other in others:
        if other != tree:
            yield f"the stores of {first} and {name} differ"


def check_store_contents(events: Sequence[ObservedEvent], tree: Json) -> Iterator[str]:
    """The stores must match the events of the history."""
    contents = ReplayedKeys()
    for event in events:
        contents.apply(event)
    expected = contents.all()
    actual = {node["key"]: (node["modifiedIndex"], node["value"]) for node in leaves(tree)}
    for key in sorted(expected.keys() | actual.keys()):
        if expected.get(key) != actual.get(key):
            yield (
                f"{key} is {expected.get(key)} according to the events, but {actual.get(key)} in "
                "the stores"
            )
