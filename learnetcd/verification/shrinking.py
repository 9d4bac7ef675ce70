"""Shrinking: reproduce an invariant violation with as few decisions as possible.

    284 decisions   ->   142   ->   ...   ->   11        a person can follow 11, not 284

The shrinker removes some decisions and replays the rest. If the same invariant is still violated,
those decisions were unnecessary. It removes halves first, then quarters, and finally single
decisions, working backward until nothing more can be removed (*delta debugging*).

Decisions that become impossible without the removed ones are skipped. Removal also renumbers
things, so that the fifth message on a link may become the fourth. The shrinker therefore replays
*wishes*, which describe decisions without numbers: deliver the oldest append on the link S1>S2, or
have any client put 2.

Finally it tries removing every pair, because an unnecessary election and its sync can only be
removed together. Even so, the result may not be the shortest possible run.

Source: Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input" (2002).
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import combinations

from learnetcd.core.raft.messages import Message
from learnetcd.simulator.decisions import Decision, Deliver, Drop, Duplicate, Submit
from learnetcd.simulator.invariants.invariant import Violation
from learnetcd.simulator.invariants.judge import Judge
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.world import Impossible, World

PAIRED = 40
"""The longest run for which all pairs are also tried, which takes a few hundred replays."""


@dataclass(frozen=True, slots=True)
class Wish:
    """A decision described independently of any one run's numbering."""

    decision: Decision
    kind: type[Message] | None = None
    """The type of message that the decision applies to, if any."""

    def in_world(self, world: World) -> Decision | None:
        """Return the matching decision in this world, or None if there is no such message."""
        decision = self.decision
        match decision:
            case Deliver() | Drop() | Duplicate():
                link = (decision.sender, decision.receiver)
                fitting = [
                    (number, copy)
                    for (sender, receiver, number, copy), packet in world.network.packets.items()
                    if (sender, receiver) == link
                    and type(packet.message) is self.kind
                    and (copy > 0) == (decision.copy > 0)
                ]
                if not fitting:
                    return None
                number, copy = min(fitting)
                return type(decision)(*link, number, copy)
            case Submit():
                return replace(decision, request_id=world.clients.last_id + 1)
            case _:
                return decision


@dataclass(frozen=True, slots=True)
class Broken:
    """A run, truncated at the point where it violates an invariant."""

    decisions: tuple[Decision, ...]
    violation: Violation


def shrink(setup: Setup, decisions: Sequence[Decision], invariant: str) -> Broken:
    """Remove every decision that is not needed to violate this invariant."""
    wishes = wishes_of(setup, decisions)
    size = len(wishes)
    while size:
        fewer = without_some(setup, wishes, invariant, size)
        if size > 1 or len(fewer) == len(wishes):  # repeat until no single one can be removed
            size //= 2
        wishes = fewer if size else without_two(setup, fewer, invariant)
        if len(wishes) < len(fewer):
            size = 1
    broken = breaks(setup, wishes, invariant)
    assert broken is not None, f"replaying the run did not violate {invariant} again"
    return broken


def without_some(setup: Setup, wishes: list[Wish], invariant: str, size: int) -> list[Wish]:
    """Remove blocks of this size, last first, as long as the violation remains."""
    low = len(wishes)
    while low > 0:
        low -= size
        fewer = [*wishes[: max(0, low)], *wishes[low + size :]]
        if breaks(setup, fewer, invariant) is not None:
            wishes = fewer
    return wishes


def without_two(setup: Setup, wishes: list[Wish], invariant: str) -> list[Wish]:
    """Remove a pair that only depend on each other, such as an election and its sync."""
    pairs = combinations(range(len(wishes) - 1, -1, -1), 2) if len(wishes) <= PAIRED else ()
    for pair in pairs:
        fewer = [wish for place, wish in enumerate(wishes) if place not in pair]
        if breaks(setup, fewer, invariant) is not None:
            return fewer
    return wishes


def wishes_of(setup: Setup, decisions: Iterable[Decision]) -> list[Wish]:
    """Convert a run to wishes."""
    world, wishes = World(setup), []
    for decision in decisions:
        kind = None
        if isinstance(decision, Deliver | Drop | Duplicate):
            key = (decision.sender, decision.receiver, decision.number, decision.copy)
            kind = type(world.packet(key).message)
        wishes.append(Wish(decision, kind))
        world.decide(decision)
    return wishes


def breaks(setup: Setup, wishes: Iterable[Wish], invariant: str = "") -> Broken | None:
    """Replay wishes until the given invariant (by default, any) is violated, or return None."""
    judge = Judge()
    world, decisions = World(setup, judge=judge), list[Decision]()
    for wish in wishes:
        decision = wish.in_world(world)
        if decision is None:
            continue
        try:
            world.decide(decision)
        except Impossible:
            continue
        decisions.append(decision)
        if judge.violations:
            violation = judge.violation(invariant) if invariant else judge.violations[0]
            return None if violation is None else Broken(tuple(decisions), violation)
    return None
