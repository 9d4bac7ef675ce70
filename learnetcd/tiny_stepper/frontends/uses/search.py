"""The search for the fewest faults that break a system.

1. Run it without faults, to learn its *moments*: each request, response and call of the outside.
2. Try each kind of fault at each moment, beginning with lines that no fault has hit yet.
3. A run that has done something new gets variants, which are tried in between. In a variant, the
   last fault ends just before or after one of the events that it has caused, such as the end of a
   lease. Or a second fault strikes at one of the moments that the first has brought about.
4. Once a guarantee fails, drop each fault that it also fails without.

The number of runs is the budget, so the same seed finds the same faults on every machine.
"""

from collections import Counter, deque
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import dropwhile, pairwise
from math import inf
from pathlib import Path
from random import Random

from learnetcd.errors import UserError
from learnetcd.recipes.system.definition import System
from learnetcd.recipes.system.history import LEADER, Event, Fault, Place, Verdict
from learnetcd.recipes.system.mistakes import checking_lines, mistake
from learnetcd.tiny_stepper.frontends.uses.simulation import (
    HANDOVER_S,
    HEARTBEAT_MS,
    MEMBER_OF,
    Simulation,
    simulated_sources,
)

RUNS = 100
MAX_FAULTS = 4
MARGIN_S = 0.005
"""Less than a request takes."""
FAILOVER_S = 7
"""By then, a watch has left a member that is cut off."""
PATIENCE = 3
"""A final guarantee must still fail if the programs get this many times as long."""

type Plan = tuple[Fault, ...]


@dataclass(frozen=True)
class Attempt:
    """One run."""

    plan: Plan
    size: int
    events: Sequence[Event]
    verdict: Verdict


class FaultSearch:
    """`run` yields after each run, so that its caller can show the progress, or give up."""

    def __init__(
        self, system: System, folder: Path | None = None, seed: int = 1, runs: int = RUNS
    ) -> None:
        self.system, self.folder, self.seed = system, folder, seed
        self.budget = runs
        self.runs = 0
        self.result: Attempt
        """The simplest run that fails, or else the one without faults."""
        self.found_in = 0
        """The number of the first run that has failed."""
        self._sources = {size: simulated_sources(folder, size) for size in (1, 3)}
        self._random = Random(seed)
        self._lines: set[Place] = set()
        self._behaviors: set[object] = set()
        self._tried: set[Plan] = set()
        self._longest_ttl_s = 0
        self._has_called = False

    def run(self, suspect: Plan = ()) -> Iterator[None]:
        """Search, beginning with any plan that is given. Raise `UserError` for a mistake."""
        attempt = self.result = self._try(())
        if attempt.verdict.held is None:
            raise UserError(f"{attempt.verdict.observed}.")
        first_faults = deque(filter(None, [suspect, *self._first_faults(attempt.events)]))
        self._is_new(attempt)
        parents = [attempt]
        for number in range(self.budget - 1):
            if attempt.verdict.held is False:
                break
            if self.runs == RUNS:  # a longer search need not wait for this
                self._check_guarantees_ran()
            yield
            is_variant = not first_faults or (number % 3 == 2 and len(parents) > 1)
            plan = self._new_variant(parents) if is_variant else first_faults.popleft()
            attempt = self._try(plan)
            if self._is_new(attempt) and len(plan) < MAX_FAULTS:
                parents.append(attempt)
        if attempt.verdict.held is False:
            self.found_in = self.runs
            self.result = self._on_three_members(self._shrink(attempt))
        else:
            self._check_guarantees_ran()

    def _try(self, plan: Plan, patience: int = 1) -> Attempt:
        is_of_programs = all(
            one.target in self.system.programs or one.verb == "compact" for one in plan
        )
        size = 1 if is_of_programs else 3
        simulation = Simulation(self.system, plan, self._sources[size], self.seed)
        simulation.runner.seconds = patience * max(
            self.system.seconds, self._longest_ttl_s + HANDOVER_S
        )
        verdict = simulation.play()
        if simulation.has_stopped:  # the runs that are left would prove nothing
            raise UserError(f"{verdict.observed}.")
        if verdict.is_final and patience == 1 and (later := self._try(plan, PATIENCE)).verdict.held:
            return later
        events = simulation.runner.events
        self.runs += patience == 1
        self._tried.add(plan)
        self._lines |= simulation.lines
        self._longest_ttl_s = max(self._longest_ttl_s, simulation.longest_ttl_s)
        self._has_called |= any(event.kind == "result" for event in events)
        return Attempt(plan, size, events, verdict)

    def _is_new(self, attempt: Attempt) -> bool:
        """Whether some program has gone from one line or outcome to another for the first time."""
        count = len(self._behaviors)
        for name in self.system.programs:
            own = (one for one in attempt.events if one.actor == name and one.kind != "notice")
            self._behaviors.update(pairwise((*_moment(one), one.has_failed) for one in own))
        return len(self._behaviors) > count

    # -- plans ------------------------------------------------------------------------------------

    def _first_faults(self, events: Sequence[Event]) -> list[Plan]:
        """A line's first moment comes before any line's second, and costly faults come later."""
        seen: Counter[object] = Counter()
        ranked = []
        for number, event in enumerate(events):
            repeats = seen[_moment(event), event.actor]
            for cost, plan in self._faults_at(events, number):
                ranked.append((cost + seen[_moment(event)] / 4 + repeats, number, plan))
            seen.update([_moment(event), (_moment(event), event.actor)])
        return [plan for *_, plan in sorted(ranked)]

    def _faults_at(self, events: Sequence[Event], number: int) -> Iterator[tuple[float, Plan]]:
        """What can happen at an event, each with how long it can wait."""
        event, allowed = events[number], self.system.faults
        name = event.actor
        long_s = self._longest_ttl_s + HANDOVER_S
        at = anchored(events, number)._replace(target=name, lasts_s=long_s)
        demands_progress = "final_guarantee" in self.system.guarantees
        pause, cut = at._replace(verb="pause"), at._replace(verb="cut")
        options: list[tuple[str, float, Plan]] = []
        if event.kind in ("call", "request"):
            compact = at._replace(verb="compact", target=LEADER, delay_s=long_s - 0.1, lasts_s=inf)
            is_watch = event.label == "watch"
            cost = 0 if event.kind == "call" else 0.5
            options += [
                ("pause", cost, (pause,)),
                ("kill", cost, (at._replace(lasts_s=1),)),
                ("kill", cost if demands_progress else cost + 1, (at._replace(lasts_s=inf),)),
                ("cut", 1, (cut,)),
                ("compact", 0.5 if is_watch else 3, (pause if is_watch else cut, compact)),
                ("members", 2, (cut._replace(target=name + MEMBER_OF),)),
                ("members", 3, (at._replace(target=LEADER),)),
                ("members", 4, (cut._replace(target=LEADER),)),
            ]
        elif event.kind == "response":
            lose = at._replace(verb="lose", lasts_s=inf)
            options += [("lose", 0 if event.is_write else 3, (lose,)), ("pause", 3, (pause,))]
            for other in self.system.programs if event.is_write else ():
                if other != name:  # it misses whatever follows
                    options.append(("cut", 2, (cut._replace(target=other),)))
                    options.append(("members", 2, (cut._replace(target=other + MEMBER_OF),)))
                    reads_stale = any(one.is_serializable and one.actor == other for one in events)
                    if reads_stale and "kill" in allowed:
                        options.append(("members", 0, _restart_at_lagging_member(at, other)))
        elif event.kind == "result":
            options.append(("kill", 1, (at._replace(lasts_s=1),)))
        is_last = not any(later.actor == name for later in events[number + 1 :])
        if event.kind in ("response", "notice", "result", "print") and is_last:  # it now waits
            options += [("kill", 1, (at._replace(lasts_s=inf),)), ("pause", 2, (pause,))]
        return ((cost, plan) for kind, cost, plan in options if kind in allowed)

    def _new_variant(self, parents: Sequence[Attempt]) -> Plan:
        plan: Plan = ()
        for _ in range(20):  # a small system may have no plans left
            plan = self._variant(self._random.choice(parents))
            if plan not in self._tried:
                break
        return plan

    def _variant(self, parent: Attempt) -> Plan:
        events, plan = parent.events, parent.plan
        struck = [at for at, event in enumerate(events) if event.fault in plan]
        start = struck[-1] if struck else 0
        last = events[start].fault
        if last and last.lasts_s < inf and self._random.random() < 0.5:
            delays = (event.time_s - events[start].time_s for event in events[start:])
            delay_s = self._random.choice(sorted({one for one in delays if one <= last.lasts_s}))
            lasts_s = max(MARGIN_S, delay_s + self._random.choice((-MARGIN_S, MARGIN_S)))
            return tuple(one._replace(lasts_s=lasts_s) if one == last else one for one in plan)
        options: dict[object, tuple[float, Plan]] = {}
        for number in range(start, len(events)):
            for position, option in enumerate(self._faults_at(events, number)):
                options.setdefault(
                    (_moment(events[number]), events[number].actor, position), option
                )
        if not options:
            return plan
        # A program that has just suffered a fault is in the least usual state.
        # But if it has then left the work to another, everything depends on that one.
        victim = _successor(events[start:], last.target) if last else ""
        weights = [
            2**-cost * (4 if one[0].target == victim else 1) for cost, one in options.values()
        ]
        ((_, addition),) = self._random.choices(list(options.values()), weights)
        return (*plan, *addition)

    def _shrink(self, attempt: Attempt) -> Attempt:
        for fault in attempt.plan if len(attempt.plan) > 1 else ():
            simpler = self._try(tuple(other for other in attempt.plan if other != fault))
            if simpler.verdict.held is False:
                return self._shrink(simpler)
        return attempt

    def _on_three_members(self, attempt: Attempt) -> Attempt:
        """That is the better run to show, if it fails too."""
        if attempt.size == 3:
            return attempt
        simulation = Simulation(self.system, attempt.plan, self._sources[3], self.seed)
        verdict = simulation.play()
        if (verdict.held, verdict.place) != (False, attempt.verdict.place):
            return attempt
        return Attempt(attempt.plan, 3, simulation.runner.events, verdict)

    def _check_guarantees_ran(self) -> None:
        system = self.system
        if not self._has_called and "guarantee" in system.guarantees:
            restarts = (event for event in self.result.events if event.has_failed)
            cause = "".join(f" {event.text}." for event in list(restarts)[-1:])
            raise UserError(
                f"The guarantee could never fail, because no program called {system.outside} "
                f"within SECONDS = {system.seconds:g}.{cause}"
            )
        for name, function in system.guarantees.items():
            lines = checking_lines(function, system.texts)
            if lines and not self._lines.intersection(lines):
                problem = f"`{name}` could never fail, because no run reached this line."
                raise mistake(lines[0], system.texts, problem)


def anchored(events: Sequence[Event], number: int) -> Fault:
    """A fault that strikes at an event, in every run that has the same past."""
    text = events[number].opening
    count = sum(event.text.startswith(text) for event in events[: number + 1])
    return Fault("kill", "", text, count)


def _successor(events: Sequence[Event], name: str) -> str:
    """Whoever calls the outside next once a program has finished, or else that program."""
    later = dropwhile(
        lambda one: (one.kind, one.actor, one.has_failed) != ("exit", name, False), events
    )
    return next((event.actor for event in later if event.kind == "result"), name)


def _restart_at_lagging_member(at: Fault, name: str) -> Plan:
    """A program sees newer values at another member, and then reads its own member's again."""
    # The member first learns that the write is committed, so that it has a value to go back to.
    cut = at._replace(verb="cut", target=name + MEMBER_OF, lasts_s=FAILOVER_S + 2)
    cut = cut._replace(delay_s=HEARTBEAT_MS / 1000 + MARGIN_S)
    return cut, at._replace(verb="kill", target=name, delay_s=FAILOVER_S, lasts_s=1)


def _moment(event: Event) -> tuple[object, ...]:
    """What the events of one line have in common."""
    return event.kind, event.place, event.label.partition(" ")[0]
