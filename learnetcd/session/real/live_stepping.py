"""Live stepping: choosing the next step of real members, and applying it.

Two things differ from a simulated session. Real clients send requests at any time, and these wait
at the members' gates until a step admits them. And each decision is applied twice: first to the
members, then to their simulated copy (`lockstep`).
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from learnetcd.core.member.inputs import (
    RequestSubmitted,
)
from learnetcd.core.member.request import ClusterRequest, Request
from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError
from learnetcd.server.stepped.cluster_thread import ClusterThread
from learnetcd.server.stepped.held_cluster import HeldCluster
from learnetcd.session.lock import locked
from learnetcd.session.real.forward_only import ForwardOnlySession, refuse_what_no_server_does
from learnetcd.session.real.lockstep import Lockstep, Noted, as_decisions, followed
from learnetcd.session.views import Choice
from learnetcd.simulator import grains, world_queries
from learnetcd.simulator.decisions import (
    Crash,
    Decision,
    Deliver,
    Drop,
    FireTimer,
    Impossible,
    PassTime,
    Restart,
    Submit,
)
from learnetcd.simulator.grains import Grain
from learnetcd.simulator.live_recorder import decision_of
from learnetcd.simulator.words import request_text

MAX_ADMITTED = 8
"""At most this many requests are admitted before the messages in flight get their turn."""

MAX_CLUSTER_STEPS = 50
"""If the cluster never becomes idle, its turn ends after this many messages and timers."""


class LiveStepping(ForwardOnlySession):
    """The stepping half of a `LiveSession`, which starts the members and sets these attributes."""

    _cluster: HeldCluster
    _thread: ClusterThread
    _lockstep: Lockstep
    _at_the_door: list[tuple[int, RequestSubmitted]]
    """The requests waiting at the gates, each with its member, in order of arrival."""
    _trouble: str
    """An error that occurred between two actions; the next action raises it."""
    _admitted: tuple[tuple[int, Request], ...] = ()
    """The client requests admitted since the cluster was last idle, with their members."""
    _cluster_steps = 0
    """The number of messages and timers since the first of those requests was admitted."""

    @locked
    def choices(self) -> tuple[Choice, ...]:
        """List the possible next steps, with admissible requests first and held requests last."""
        first, door = self._admissible(), self._door()
        held = [one for one in self._at_the_door if one not in door and self._world.alive(one[0])]
        return (
            *(taking(*one) for one in first),
            *super().choices(),
            *(taking(*one) for one in door if one not in first),
            *(replace(taking(*one), text=f"held: {taking(*one).text}") for one in held),
        )

    @locked
    def at_the_door(self) -> tuple[RequestSubmitted, ...]:
        """The requests that wait at the members' gates, in the order of arrival."""
        self._catch_up()
        return tuple(request for _, request in self._at_the_door)

    def _door(self) -> list[tuple[int, RequestSubmitted]]:
        """Return the waiting requests whose member is able to accept them."""
        world = self._world
        return [
            (member, one)
            for member, one in self._at_the_door
            if world.alive(member) and not world.paused(member)
            if "received" not in world.machine(member).held
        ]

    def _admissible(self) -> list[tuple[int, RequestSubmitted]]:
        """Return the waiting requests that the next step may admit.

        A polling client must not starve the cluster, so a request that is repeated or exceeds the
        limit waits until the messages in flight have arrived.
        """
        door = self._door()
        if self._world.next_decision() is None:
            return door
        if len(self._admitted) >= MAX_ADMITTED:
            return []
        return [(at, one) for at, one in door if (at, one.request) not in self._admitted]

    def _count_turn(self, decision: Decision) -> None:
        """Count an admitted request or a step of the cluster's turn."""
        if isinstance(decision, Submit) and not isinstance(decision.request, ClusterRequest):
            if any(one.request_id == decision.request_id for _, one in self._at_the_door):
                self._admitted += ((decision.member, decision.request),)
        elif isinstance(decision, Deliver | Drop | FireTimer) and self._admitted:
            world = self._world
            is_busy = any(not packet.held for packet in world.packets())
            is_busy |= world_queries.local_work(world, list(world.member_ids)) is not None
            self._cluster_steps += 1
            if not is_busy or self._cluster_steps >= MAX_CLUSTER_STEPS:
                self._admitted, self._cluster_steps = (), 0

    # -- advancing ------------------------------------------------------------------------------

    @locked
    def advance(self, ms: int) -> None:
        """Advance the members' time by `ms`, running everything that becomes due."""
        self._raise_trouble()
        super().advance(ms)

    def _next_decision(self) -> Decision | None:
        """Prefer a waiting request, since its client has been blocked while the cluster paused."""
        self._catch_up()
        for member, one in self._door():
            return Submit(member, one.request_id, one.request)
        return super()._next_decision()

    def _plan(self, grain: Grain) -> list[Decision]:
        return self._waiting_request(grain) or super()._plan(grain)

    def _plan_change(self) -> tuple[list[Decision], str]:
        if request := self._waiting_request(Grain.CHANGE):
            return request, request[0].text()
        return super()._plan_change()

    def _waiting_request(self, grain: Grain) -> list[Decision]:
        """Return the decisions that admit the oldest admissible request, if there is one."""
        self._catch_up()
        for member, one in self._admissible():
            taken: Decision = Submit(member, one.request_id, one.request)
            trial = self._world.fork()
            trial.decide(taken)
            rest = [] if grain is Grain.EFFECT else grains.plan_after_act(trial, member)
            return [taken, *rest]
        return []

    def _carry_out(self, decisions: list[Decision]) -> None:
        """Apply the decisions, stopping early if a planned one has become impossible."""
        for place, decision in enumerate(decisions):
            try:
                self._decide(decision)
            except Impossible:
                if place == 0:
                    raise
                return

    @contextmanager
    def _move(self, grain: Grain | None) -> Iterator[None]:
        """Treat the block as a single move, which can't be undone on real members."""
        self._raise_trouble()
        self._catch_up()
        before, step = self._world.fork(), self._timeline.step
        yield
        if self._timeline.step != step and grain is not None:
            self._before = before
            self._history.stop(grain)

    def _raise_trouble(self) -> None:
        trouble, self._trouble = self._trouble, ""
        if trouble:
            raise UserError(trouble)

    def _numbered(self, decisions: list[Decision]) -> list[Decision]:
        """Give a scene's requests IDs that no other client uses."""
        return [
            replace(one, request_id=next(self._cluster.request_ids))
            if isinstance(one, Submit)
            else one
            for one in decisions
        ]

    def _submit(self, member: int, request: Request, *first: Decision) -> int:
        number = next(self._cluster.request_ids)
        with self.lock:
            self._act(*first, Submit(member, number, request), member=member)
        return number

    # -- one step -------------------------------------------------------------------------------

    def _decide(self, decision: Decision, verb: str = "") -> None:
        """Apply a decision to the members, and then to the simulated copy."""
        refuse_what_no_server_does(decision)
        trial, told = self._world.fork(), Noted()
        trial.observer = lambda world, member, input, effects: told.append((member, input))
        trial.decide(decision)  # an impossible decision must fail before the members move
        wanted, decision = decision, self._lockstep.do(decision, self._world, trial, told)
        noted = self._lockstep.notes()
        if told and not noted and not isinstance(decision, Crash | Restart | Drop):
            raise UserError(
                f"Cannot send {decision.text()!r} to {member_name(told[0][0])}: it is not "
                "responding."
            )
        if wanted != decision and trial.now > self._world.now:
            self._take_in(PassTime(trial.now), verb)  # a lost message took its time, too
        came = as_decisions(decision, noted)
        trial.observer = None
        for one in came:
            self._take_in(one, verb, trial if came == [wanted] else None)
        self._count_turn(wanted)
        self._lockstep.compare({member for member, _ in noted}, self._world)

    def _catch_up(self) -> None:
        """Handle events that no step causes: disconnected clients and unreachable peers."""
        cluster, world = self._cluster, self._world
        for member, place in cluster.places.items():
            if place.failure is not None and world.alive(member):
                self._decide(Crash(member))
                raise UserError(f"{member_name(member)} has stopped: {place.failure}")
        for member, about in self._thread.do(cluster.by_themselves):
            decision = decision_of(member, about)
            try:
                self._decide(decision)
            except Impossible:
                # The simulated copy isn't expecting this input, so it has no effect.
                if not self._world.paused(member):
                    self._thread.do(cluster.forget, member, about)
        self._at_the_door = self._thread.do(cluster.at_the_door)

    def _record_what_followed(self) -> None:
        """Record the members' startup inputs that the simulated copy doesn't generate itself."""
        for decision in followed(self._lockstep.notes()):
            self._take_in(decision, "")


def taking(member: int, request: RequestSubmitted) -> Choice:
    """Return the choice that admits a waiting request to a member."""
    who, number = member_name(member), request.request_id
    taken = Submit(member, number, request.request)
    return Choice(f"{who} receives c{number}: {request_text(request.request)}", taken, 0)
