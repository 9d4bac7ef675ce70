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

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from learnetcd.simulator.histories.history import Judged, judged
from learnetcd.simulator.histories.linearizability import Linearizable as Found
from learnetcd.verification.fault_injection.client_history import ClientHistory, Json, Seen, leaves
from learnetcd.verification.fault_injection.deadlines import broken_deadlines
from learnetcd.verification.fault_injection.index_order import Contents, disorder
from learnetcd.verification.fault_injection.v3.checks import findings as v3_findings

STEPS_A_KEY = 300_000


class Judgement(NamedTuple):
    """The result of all checks."""

    findings: tuple[str, ...]
    """The error messages."""
    wrong: tuple[Judged, ...]
    """The histories that are not linearizable, for drawing diagrams."""
    unknown: int
    """How many histories have no verdict."""


def judge(history: ClientHistory, stores: dict[str, Json]) -> Judgement:
    """Run all checks."""
    histories = list(judged(dict(sorted(history.operations.items())), STEPS_A_KEY))
    wrong = tuple(one for one in histories if one.verdict.stuck is not None)
    sentences = (
        f"{key} is not linearizable: no order explains {verdict.stuck}" for key, _, verdict in wrong
    )
    unknown = sum(one.verdict.finding is Found.UNKNOWN for one in histories)
    found = (*findings(history, stores), *v3_findings(history.v3), *sentences)
    return Judgement(found, wrong, unknown)


def findings(history: ClientHistory, stores: dict[str, Json]) -> Iterator[str]:
    """The results of all checks except linearizability."""
    chains = list(history.watched.items())
    for name, seen in chains:
        yield from wrong_order(name, seen)
    (first_name, events), *others = chains
    for name, seen in others:
        yield from differences(first_name, events, name, seen)
    for number, seen in enumerate(history.streams, 1):
        yield from gaps(f"stream {number}", seen, events)
    yield from lost(history.acknowledged, events)
    yield from doubled(events)
    yield from disorder(history.heard, events)
    yield from broken_deadlines(history, stores)
    yield from differing_stores(stores)
    yield from forgotten(events, next(iter(stores.values()))["tree"])


def wrong_order(name: str, seen: Sequence[Seen]) -> Iterator[str]:
    """The events of a chain must have increasing indexes."""
    for one, following in pairwise(seen):
        if following.index <= one.index:
            yield f"{name} saw {following} after {one}"


def differences(name: str, seen: Sequence[Seen], other: str, others: Sequence[Seen]) -> list[str]:
    """Two chains over the same indexes must have the same events."""
    this, that = set(seen), set(others)
    return [
        *(f"{other} missed {one}, which {name} saw" for one in seen if one not in that),
        *(f"{name} missed {one}, which {other} saw" for one in others if one not in this),
    ]


def gaps(name: str, seen: Sequence[Seen], events: Sequence[Seen]) -> Iterator[str]:
    """A stream must be a contiguous part of the history."""
    if seen:
        piece = [one for one in events if seen[0].index <= one.index <= seen[-1].index]
        if piece != list(seen):
            odd = next(
                (pair for pair in zip(seen, piece, strict=False) if pair[0] != pair[1]), seen[-1:]
            )
            yield f"{name} saw {len(seen)} events instead of {len(piece)}; first difference: {odd}"


def lost(acknowledged: Sequence[Seen], events: Sequence[Seen]) -> Iterator[str]:
    """Each acknowledged write must be in the history, with the same index and value."""
    happened = set(events)
    for one in acknowledged:
        if one not in happened:
            yield f"acknowledged but lost: {one}"


def doubled(events: Sequence[Seen]) -> Iterator[str]:
    """Each value belongs to one request, which must be applied at most once."""
    counts = Counter(one.value for one in events if one.value is not None)
    for value, count in counts.items():
        if count > 1:
            yield f"the request that writes {value} was applied {count} times"


def differing_stores(stores: dict[str, Json]) -> Iterator[str]:
    """All members must have equal stores, including the indexes."""
    (first, tree), *others = stores.items()
    for name, other in others:
        if other != tree:
            yield f"the stores of {first} and {name} differ"


def forgotten(events: Sequence[Seen], tree: Json) -> Iterator[str]:
    """The stores must match the events of the history."""
    contents = Contents()
    for one in events:
        contents.follow(one)
    left = contents.all()
    held = {node["key"]: (node["modifiedIndex"], node["value"]) for node in leaves(tree)}
    for key in sorted(left.keys() | held.keys()):
        if left.get(key) != held.get(key):
            yield (
                f"{key} is {left.get(key)} according to the events, but {held.get(key)} in "
                "the stores"
            )
