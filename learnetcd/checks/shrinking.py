"""Shrinking: reproduce an invariant violation with as few decisions as possible.

    284 decisions   ->   142   ->   ...   ->   11        a person can follow 11, not 284

The shrinker removes some decisions and replays the rest. If the same invariant is still violated,
those decisions were unnecessary. It removes halves first, then quarters, and finally single
decisions, working backward until nothing more can be removed (*delta debugging*).

Decisions that become impossible without the removed ones are skipped. Removal also renumbers
things, so that the fifth message on a link may become the fourth. The shrinker therefore replays
*portable* decisions, which have no numbers: deliver the oldest append on the link S1>S2, or have
any client put 2.

Finally it tries removing every pair, because an unnecessary election and its sync can only be
removed together. Even so, the result may not be the shortest possible run.

Source: Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input" (2002).
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import combinations

from learnetcd.etcd.raft.messages import Message
from learnetcd.stepping.simulator.decisions import Decision, Deliver, Drop, Duplicate, Submit
from learnetcd.stepping.simulator.invariants.checker import InvariantChecker
from learnetcd.stepping.simulator.invariants.invariant import Violation
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import ImpossibleDecisionError, World

MAX_LENGTH_FOR_PAIRS = 40
"""The longest run for which all pairs are also tried, which takes a few hundred replays."""


@dataclass(frozen=True, slots=True)
class PortableDecision:
    """A decision described independently of any one run's numbering."""

    decision: Decision
    kind: type[Message] | None = None
    """The type of message that the decision applies to, if any."""

    def resolve(self, world: World) -> Decision | None:
        """Return the matching decision in this world, or None if there is no such message."""
        decision = self.decision
        match decision:
            case Deliver() | Drop() | Duplicate():
                link = (decision.sender, decision.receiver)
                matching = [
                    (number, copy)
                    for (sender, receiver, number, copy), packet in world.network.packets.items()
                    if (sender, receiver) == link
                    and type(packet.message) is self.kind
                    and (copy > 0) == (decision.copy > 0)  # both originals, or both duplicates
                ]
                if not matching:
                    return None
                number, copy = min(matching)
                return type(decision)(*link, number, copy)
            case Submit():
                return replace(decision, request_id=world.clients.last_id + 1)
            case _:
                return decision


@dataclass(frozen=True, slots=True)
class ViolatingRun:
    """A run, truncated at the point where it violates an invariant."""

    decisions: tuple[Decision, ...]
    violation: Violation


def shrink(setup: Setup, decisions: Sequence[Decision], invariant: str) -> ViolatingRun:
    """Remove every decision that is not needed to violate this invariant."""
    steps = to_portable(setup, decisions)
    size = len(steps)
    while size > 1:
        steps = remove_blocks(setup, steps, invariant, size)
        size //= 2
    while True:  # each removal may make another decision unnecessary
        fewer = remove_blocks(setup, steps, invariant, size=1)
        if len(fewer) == len(steps):
            fewer = remove_pair(setup, steps, invariant)
        if len(fewer) == len(steps):
            break
        steps = fewer
    run = replay_until_violation(setup, steps, invariant)
    assert run is not None, f"replaying the run did not violate {invariant} again"
    return run


def remove_blocks(
    setup: Setup, steps: list[PortableDecision], invariant: str, size: int
) -> list[PortableDecision]:
    """Remove blocks of this size, last first, as long as the violation remains."""
    low = len(steps)
    while low > 0:
        low -= size
        fewer = [*steps[: max(0, low)], *steps[low + size :]]
        if replay_until_violation(setup, fewer, invariant) is not None:
            steps = fewer
    return steps


def remove_pair(
    setup: Setup, steps: list[PortableDecision], invariant: str
) -> list[PortableDecision]:
    """Remove a pair that only depend on each other, such as an election and its sync."""
    if len(steps) > MAX_LENGTH_FOR_PAIRS:
        return steps
    for pair in combinations(reversed(range(len(steps))), 2):
        fewer = [step for position, step in enumerate(steps) if position not in pair]
        if replay_until_violation(setup, fewer, invariant) is not None:
            return fewer
    return steps


def to_portable(setup: Setup, decisions: Iterable[Decision]) -> list[PortableDecision]:
    """Convert a run to portable decisions."""
    world = World(setup)
    steps = []
    for decision in decisions:
        kind = None
        if isinstance(decision, Deliver | Drop | Duplicate):
            kind = type(world.packet(decision.key).message)
        steps.append(PortableDecision(decision, kind))
        world.decide(decision)
    return steps


def replay_until_violation(
    setup: Setup, steps: Iterable[PortableDecision], invariant: str = ""
) -> ViolatingRun | None:
    """Replay steps until the given invariant (by default, any) is violated, or return None."""
    checker = InvariantChecker()
    world = World(setup, judge=checker)
    decisions = list[Decision]()
    for step in steps:
        decision = step.resolve(world)
        if decision is None:
            continue
        try:
            world.decide(decision)
        except ImpossibleDecisionError:
            continue
        decisions.append(decision)
        if checker.violations:
            violation = checker.violation(invariant) if invariant else checker.violations[0]
            return None if violation is None else ViolatingRun(tuple(decisions), violation)
    return None
