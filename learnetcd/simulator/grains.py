"""Step sizes (grains): how far one key press advances, from one effect to the next major change.

    EFFECT    one decision: a delivery, a sync, an apply or a timer
    MESSAGE   until a message arrives or an election timer fires; that member's disk and store
              then finish immediately, so only messages, timers and clients remain
    TURN      everything that is due now at the member whose turn it is
    CHANGE    until a *landmark*: a member starts an election, wins, steps down, commits...

Suppose S2's election timer fires. One EFFECT step shows S2 writing its vote, and the next shows the
sync. MESSAGE shows both at once ("votes 1 of 2"), and CHANGE would have skipped ahead to this
point.

To find where to stop, a *scout* runs ahead on a fork of the world and records its decisions. The
caller then executes them and can display each one. After a step back, the scout follows the
recorded decisions, so the run retraces the same path.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from enum import IntEnum

from learnetcd.core.raft.roles import Leader
from learnetcd.core.tracing import TraceEvent
from learnetcd.core.tracing.clients import RequestAnswered, RequestTimedOut
from learnetcd.core.tracing.elections import LeaderLearned
from learnetcd.simulator import world_queries
from learnetcd.simulator.decisions import Decision, Deliver, FireTimer
from learnetcd.simulator.world import Due, World

NO_STOP = (RequestAnswered, RequestTimedOut, LeaderLearned)
"""Landmarks that appear on the timeline but do not stop a `CHANGE` step."""


class Grain(IntEnum):
    """How far one key press advances. Coarser step sizes compare greater."""

    EFFECT = 0
    MESSAGE = 1
    TURN = 2
    CHANGE = 3


def plan(world: World, grain: Grain, recorded: Iterable[Decision] = ()) -> list[Decision]:
    """List the decisions for one key press, following `recorded` first. `world` is unchanged."""
    scout = Scout(world, recorded)
    _HOW_FAR[grain](scout)
    return scout.decisions


def plan_after_act(world: World, member: int, recorded: Iterable[Decision] = ()) -> list[Decision]:
    """List the disk and store work that completes immediately after a user action on a member."""
    scout = Scout(world, recorded)
    _finish_local_work(scout, {member})
    return scout.decisions


class Scout:
    """Runs ahead on a fork of the world and records its decisions."""

    def __init__(self, world: World, recorded: Iterable[Decision] = ()) -> None:
        """Start from `world`, following the `recorded` decisions first."""
        self.decisions: list[Decision] = []
        self.landmarks: dict[int, list[TraceEvent]] = {}
        """The landmarks produced by the latest decision, by member."""
        self.world = world.fork(tracer=self._note)
        self.recorded = iter(recorded)
        self.next_recorded = next(self.recorded, None)

    def _note(self, member: int, event: TraceEvent) -> None:
        if event.landmark and not isinstance(event, NO_STOP):
            self.landmarks.setdefault(member, []).append(event)

    @property
    def follows(self) -> bool:
        """Whether any recorded decisions remain."""
        return self.next_recorded is not None

    def next(self) -> Decision | None:
        """The next recorded decision, or else the one that is due first."""
        return self.next_recorded if self.follows else self.world.next_decision()

    def decide(self, decision: Decision) -> None:
        """Execute a decision on the fork and record it."""
        self.landmarks = {}
        self.world.decide(decision)
        self.decisions.append(decision)
        if self.follows:
            self.next_recorded = next(self.recorded, None)

    def find(self, wanted: Callable[[Due], bool]) -> Decision | None:
        """The first possible decision that is `wanted`. On a recorded path, only the next
        counts.
        """
        for due in self.world.choices():
            if wanted(due) and (not self.follows or due.decision == self.next_recorded):
                return due.decision
        return None


# --- how far each step size advances --------------------------------------------------------------


def _one_effect(scout: Scout) -> None:
    decision = scout.next()
    if decision is not None:
        scout.decide(decision)


def _one_message(scout: Scout) -> None:
    """Advance to the next event that a user would call a step, then finish its local work."""
    limit = _Limit(scout)
    while (decision := scout.next()) is not None and not limit.reached():
        is_a_step = _is_a_step(scout.world, decision)
        scout.decide(decision)
        member = world_queries.member_of(decision)
        if is_a_step or scout.landmarks:
            _finish_local_work(scout, {member})
            return


def _is_a_step(world: World, decision: Decision) -> bool:
    """Whether to stop here. Leader timers, messages lost in a partition and disk work
    don't count.
    """
    match decision:
        case Deliver():
            return True
        case FireTimer(member=member):
            return not isinstance(world.member(member).raft.role, Leader)
        case _:
            return not world_queries.happens_by_itself(world, decision)


def _one_turn(scout: Scout) -> None:
    decision = scout.next()
    if decision is None:
        return
    scout.decide(decision)
    member, now = world_queries.member_of(decision), scout.world.now
    while decision := scout.find(
        lambda due: due.at <= now and world_queries.member_of(due.decision) == member
    ):
        scout.decide(decision)


def _one_change(scout: Scout) -> None:
    """Advance to the next landmark, and finish everything else that is due at that instant.

    If there is no landmark, stop when the work in progress completes, or after two election
    timeouts at most.
    """
    limit = _Limit(scout)
    before = _what_members_hold(scout.world)
    while (decision := scout.next()) is not None and not limit.reached():
        is_act = not world_queries.happens_by_itself(scout.world, decision)
        scout.decide(decision)
        if scout.landmarks or is_act or limit.broke_a_rule():
            _finish_instant(scout, set(scout.landmarks) | {world_queries.member_of(decision)})
            return
        if world_queries.is_quiet(scout.world) and _what_members_hold(scout.world) != before:
            _finish_instant(scout, set())
            return


class _Limit:
    """Limits one key press to two election timeouts."""

    def __init__(self, scout: Scout) -> None:
        self.scout = scout
        world = scout.world
        configs = [world.config(member) for member in world_queries.members(world)]
        self.until = world.now + 2 * max(c.election_ticks * c.tick_ms for c in configs)
        self.violations = _violations(world)

    def reached(self) -> bool:
        return self.scout.world.now >= self.until

    def broke_a_rule(self) -> bool:
        return _violations(self.scout.world) > self.violations


def _violations(world: World) -> int:
    return len(world.judge.violations) if world.judge is not None else 0


def _what_members_hold(world: World) -> tuple[object, ...]:
    """The state whose changes a user notices: each member's leader, term, vote, log and commit."""
    held = []
    for member in world_queries.living(world):
        raft, log = member.raft, member.raft.log
        who = (raft.id, raft.leader, raft.term, raft.vote)
        held.append((who, log.last_index, log.last_term, log.commit_index))
    return tuple(held)


def _finish_instant(scout: Scout, members: set[int]) -> None:
    """Finish everything due in this millisecond, then the local work of the members involved.

    If three timers expire together, all three fire, because stopping between them would show a
    state that never existed.
    """
    now = scout.world.now
    members = set(members)
    while decision := scout.find(lambda due: due.at <= now):
        scout.decide(decision)
        members |= set(scout.landmarks)
    _finish_local_work(scout, members)


def _finish_local_work(scout: Scout, members: set[int]) -> None:
    known = sorted(members & set(scout.world.member_ids))
    while (decision := world_queries.local_work(scout.world, known)) is not None:
        if scout.follows and decision != scout.next_recorded:
            return
        scout.decide(decision)


_HOW_FAR: dict[Grain, Callable[[Scout], None]] = {
    Grain.EFFECT: _one_effect,
    Grain.MESSAGE: _one_message,
    Grain.TURN: _one_turn,
    Grain.CHANGE: _one_change,
}
