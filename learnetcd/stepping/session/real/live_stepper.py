"""The live stepper: it chooses the next step of real members, and applies it.

Two things differ from a simulated session. Real clients send requests at any time, and these wait
at the members' gates until a step admits them. And each decision is applied twice: first to the
members, then to their simulated copy (`lockstep`).
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.member.inputs import Input, RequestSubmitted
from learnetcd.etcd.member.request import ClusterRequest, Request
from learnetcd.etcd.server.stepped.cluster_thread import ClusterThread
from learnetcd.etcd.server.stepped.held_cluster import HeldCluster
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.cursor import Cursor
from learnetcd.stepping.session.real.lockstep import (
    Lockstep,
    MemberInputs,
    as_decisions,
    follow_up_decisions,
)
from learnetcd.stepping.session.stepper import Stepper
from learnetcd.stepping.session.views import Choice
from learnetcd.stepping.simulator import step_sizes, world_queries
from learnetcd.stepping.simulator.decisions import (
    Cancel,
    CommitBackend,
    Crash,
    Decision,
    Deliver,
    Drop,
    FailDisk,
    FireTimer,
    ImpossibleDecisionError,
    PassTime,
    Restart,
    SetProfile,
    SetRule,
    StartMember,
    Submit,
)
from learnetcd.stepping.simulator.decisions.files import FileDecision
from learnetcd.stepping.simulator.formatting import request_text
from learnetcd.stepping.simulator.live_recorder import input_to_decision
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd.stepping.simulator.world import World

MAX_ADMITTED = 8
"""At most this many requests are admitted before the messages in flight get their turn."""

MAX_CLUSTER_STEPS = 50
"""If the cluster never becomes idle, its turn ends after this many messages and timers."""

WaitingRequest = tuple[int, RequestSubmitted]
"""A member, and a request that waits at its gate."""


class LiveStepper(Stepper):
    """Advances real members and their simulated copy together."""

    def __init__(self, cursor: Cursor, cluster: HeldCluster, thread: ClusterThread) -> None:
        """Step the members of `cluster`, whose simulated copy is the cursor's world."""
        super().__init__(cursor)
        self._cluster = cluster
        self._thread = thread
        self._lockstep = Lockstep(cluster, thread)
        self.waiting_requests: list[WaitingRequest] = []
        """In order of arrival."""
        self.pending_error = ""
        """An error that occurred between two actions; the next action raises it."""
        self.abandoned_request = ""
        """What became of a request whose client has given up, until the next one arrives."""
        self.request_filter: Callable[[list[WaitingRequest]], list[WaitingRequest]] = list
        """Selects the requests that the user's steps admit: by default, all (see `filtered`)."""
        self.catch_up_scope: Callable[[], AbstractContextManager[None]] = nullcontext
        """Surrounds the steps that `catch_up` takes by itself."""
        self._admitted: tuple[tuple[int, Request], ...] = ()
        """The client requests admitted since the cluster was last idle, with their members."""
        self._cluster_steps = 0
        """The number of messages and timers since the first of those requests was admitted."""

    # -- admitting requests -----------------------------------------------------------------------

    def choices(self, simulated: tuple[Choice, ...]) -> tuple[Choice, ...]:
        """List the possible next steps, with admissible requests first and held requests last."""
        admissible = self._admissible_requests()
        steppable = self._steppable_requests()
        choices = [admit_choice(*waiting) for waiting in admissible]
        choices += simulated
        choices += [admit_choice(*waiting) for waiting in steppable if waiting not in admissible]
        for member, submitted in self.waiting_requests:
            if (member, submitted) not in steppable and self.cursor.world.alive(member):
                choice = admit_choice(member, submitted)
                choices.append(replace(choice, text=f"held: {choice.text}"))
        return tuple(choices)

    def deliverable_requests(self) -> list[WaitingRequest]:
        """Return the waiting requests whose member is able to accept them."""
        return [
            (member, submitted)
            for member, submitted in self.waiting_requests
            if self._accepts_requests(member)
        ]

    def _accepts_requests(self, member: int) -> bool:
        world = self.cursor.world
        if not world.alive(member) or world.paused(member):
            return False
        return "received" not in world.machine(member).held

    def _steppable_requests(self) -> list[WaitingRequest]:
        return self.request_filter(self.deliverable_requests())

    def _admissible_requests(self) -> list[WaitingRequest]:
        """Return the waiting requests that the next step may admit.

        A polling client must not starve the cluster, so a request that is repeated or exceeds the
        limit waits until the messages in flight have arrived.
        """
        waiting = self._steppable_requests()
        if self.cursor.world.next_decision() is None:
            return waiting
        if len(self._admitted) >= MAX_ADMITTED:
            return []
        return [
            (member, submitted)
            for member, submitted in waiting
            if (member, submitted.request) not in self._admitted
        ]

    def _count_turn(self, decision: Decision) -> None:
        """Count an admitted request or a step of the cluster's turn."""
        if isinstance(decision, Submit) and not isinstance(decision.request, ClusterRequest):
            waiting_ids = {submitted.request_id for _, submitted in self.waiting_requests}
            if decision.request_id in waiting_ids:
                self._admitted += ((decision.member, decision.request),)
        elif isinstance(decision, Deliver | Drop | FireTimer) and self._admitted:
            self._cluster_steps += 1
            if self._is_cluster_idle() or self._cluster_steps >= MAX_CLUSTER_STEPS:
                self._admitted = ()
                self._cluster_steps = 0

    def _is_cluster_idle(self) -> bool:
        world = self.cursor.world
        if any(not packet.held for packet in world.packets()):
            return False
        return world_queries.local_work(world, list(world.member_ids)) is None

    def next_decision(self) -> Decision | None:
        """Prefer a waiting request, since its client has been blocked while the cluster paused."""
        self.catch_up()
        if waiting := self._steppable_requests():
            member, submitted = waiting[0]
            return Submit(member, submitted.request_id, submitted.request)
        return super().next_decision()

    def next_decision_by(self, deadline: int) -> Decision | None:
        """Admit a request, or else take what is due by `deadline`."""
        if admission := self._plan_admission(StepSize.EFFECT):
            return admission[0]
        return super().next_decision_by(deadline)

    def plan_step(self, step_size: StepSize) -> list[Decision]:
        """Admit a request, or else step as a simulation does."""
        return self._plan_admission(step_size) or super().plan_step(step_size)

    def plan_change(self) -> tuple[list[Decision], str]:
        """Admit a request, or else run to the next change."""
        if admission := self._plan_admission(StepSize.CHANGE):
            return admission, admission[0].text()
        return super().plan_change()

    def _plan_admission(self, step_size: StepSize) -> list[Decision]:
        """Return the decisions that admit the oldest admissible request, if there is one."""
        self.catch_up()
        admissible = self._admissible_requests()
        if not admissible:
            return []
        member, submitted = admissible[0]
        submit = Submit(member, submitted.request_id, submitted.request)
        trial = self.cursor.world.fork()
        trial.decide(submit)
        if step_size is StepSize.EFFECT:
            return [submit]
        return [submit, *step_sizes.plan_local_work(trial, member)]

    def next_request_id(self) -> int:
        """An ID that no other client uses."""
        return next(self._cluster.request_ids)

    def assign_request_ids(self, decisions: list[Decision]) -> list[Decision]:
        """Give a scene's requests IDs that no other client uses."""
        return [self._with_new_request_id(decision) for decision in decisions]

    def _with_new_request_id(self, decision: Decision) -> Decision:
        if isinstance(decision, Submit):
            return replace(decision, request_id=self.next_request_id())
        return decision

    # -- executing --------------------------------------------------------------------------------

    @contextmanager
    def move(self, step_size: StepSize) -> Iterator[None]:
        """Treat the block as a single move, which can't be undone on real members."""
        self.raise_pending_error()
        self.catch_up()
        before = self.cursor.world.fork()
        step = self.cursor.timeline.step
        yield
        if self.cursor.timeline.step != step:
            self.cursor.before = before
            self.cursor.history.record_stop(step_size)

    def raise_pending_error(self) -> None:
        """Raise the error that has occurred since the last action, if any."""
        error, self.pending_error = self.pending_error, ""
        if error:
            raise UserError(error)

    def check(self, decisions: Sequence[Decision]) -> None:
        """Also reject what only a simulation supports."""
        for decision in decisions:
            reject_simulation_only(decision)
        super().check(decisions)

    def execute_all(self, decisions: Iterable[Decision]) -> None:
        """Apply the decisions, stopping early if a planned one has become impossible."""
        for index, decision in enumerate(decisions):
            try:
                self.execute(decision)
            except ImpossibleDecisionError:
                if index == 0:
                    raise
                return
            if self.is_plan_outdated:
                return

    def execute(self, decision: Decision, verb: str = "") -> None:
        """Apply a decision to the members, and then to the simulated copy."""
        reject_simulation_only(decision)
        trial, expected_inputs = self._simulate(decision)  # if impossible, no member moves
        outcome = self._lockstep.apply(decision, self.cursor.world, trial, expected_inputs)
        actual_inputs = self._lockstep.take_inputs()
        has_no_effect = expected_inputs and not actual_inputs
        if has_no_effect and not isinstance(outcome, Crash | Restart | Drop):
            receiver, _ = expected_inputs[0]
            raise UserError(
                f"Cannot send {outcome.text()!r} to {member_name(receiver)}: it is not responding."
            )
        if outcome != decision and trial.now > self.cursor.world.now:
            self.cursor.record(PassTime(trial.now), verb)  # a lost message took its time, too
        applied = as_decisions(outcome, actual_inputs, has_inputs=bool(expected_inputs))
        reusable_trial = trial if applied == [decision] else None
        for recorded in applied:
            self.cursor.record(recorded, verb, reusable_trial)
        self._count_turn(decision)
        self._lockstep.compare({member for member, _ in actual_inputs}, self.cursor.world)
        self._notify_listener()

    def _simulate(self, decision: Decision) -> tuple[World, MemberInputs]:
        """Execute a decision on a fork of the copy. Return the fork and its members' inputs."""
        inputs: MemberInputs = []

        def record_input(_world: World, member: int, member_input: Input, _effects: object) -> None:
            inputs.append((member, member_input))

        trial = self.cursor.world.fork()
        trial.observer = record_input
        trial.decide(decision)
        trial.observer = None
        return trial, inputs

    def catch_up(self) -> None:
        """Handle events that no step causes: disconnected clients and unreachable peers."""
        with self.catch_up_scope():
            cluster = self._cluster
            world = self.cursor.world
            for member, slot in cluster.slots.items():
                if slot.failure is not None and world.alive(member):
                    self.execute(Crash(member))
                    raise UserError(f"{member_name(member)} has stopped: {slot.failure}")
            for member, external_input in self._thread.call(cluster.external_inputs):
                decision = input_to_decision(member, external_input)
                pending = self.cursor.world.clients.pending
                if isinstance(decision, Cancel) and decision.request_id in pending:
                    self.abandoned_request = "The client gave up, but a write may still commit."
                try:
                    self.execute(decision)
                except ImpossibleDecisionError:
                    # The simulated copy isn't expecting this input, so it has no effect.
                    if not self.cursor.world.paused(member):
                        self._thread.call(cluster.drop_input, member, external_input)
            self._update_waiting_requests(self._thread.call(cluster.waiting_requests))

    def _update_waiting_requests(self, waiting: list[WaitingRequest]) -> None:
        """Notice the clients that have left a gate without being admitted, and the new ones."""
        before = {request.request_id: member for member, request in self.waiting_requests}
        now = {request.request_id for _, request in waiting}
        world = self.cursor.world
        for request_id in before.keys() - now:
            was_admitted = world.clients.get(request_id) is not None
            if not was_admitted and world.alive(before[request_id]):
                self.abandoned_request = "The client gave up, and its request was discarded."
        if now - before.keys():  # a new request ends the notice
            self.abandoned_request = ""
        self.waiting_requests = waiting

    def record_startup_inputs(self) -> None:
        """Record the members' startup inputs that the simulated copy doesn't generate itself."""
        for decision in follow_up_decisions(self._lockstep.take_inputs()):
            self.cursor.record(decision, "")


def admit_choice(member: int, request: RequestSubmitted) -> Choice:
    """Return the choice that admits a waiting request to a member."""
    name = member_name(member)
    number = request.request_id
    submit = Submit(member, number, request.request)
    return Choice(f"{name} receives c{number}: {request_text(request.request)}", submit, in_ms=0)


def reject_simulation_only(decision: Decision) -> None:
    """Raise `UserError` for a decision that only a simulated cluster supports."""
    match decision:
        case SetRule():
            raise UserError(
                "Real members cannot disable a safety rule. Press v to open their past as a "
                "simulation, and disable it there."
            )
        case CommitBackend(ms=ms) if ms:
            raise UserError(
                "Only a simulated member can make a slow backend commit. Press v to open the past "
                "as a simulation."
            )
        case SetProfile():
            raise UserError("Real members keep the profile that they were started with.")
        case FailDisk():
            raise UserError(
                "Disk faults cannot be injected into real members. Press v to open their past as "
                "a simulation, and try it there."
            )
        case _ if isinstance(decision, FileDecision):
            raise UserError("A live session cannot change the files of real members.")
        case StartMember():
            raise UserError(
                "A live session cannot start a new member. Set the cluster size at startup: "
                "--live --size 5."
            )
        case _:
            pass
