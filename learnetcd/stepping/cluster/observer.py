"""Observing one step: what the members trace, and what the step is about to overwrite."""

from collections.abc import Callable
from dataclasses import dataclass

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.messages import AppendEntries
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.tracing import TraceEvent
from learnetcd.stepping.simulator.decisions import ApplyCommitted, Decision, Link
from learnetcd.stepping.simulator.decisions.decision import MessageDecision
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.world import World


@dataclass(slots=True)
class ObservedStep:
    """One step. It refers to the world after it, so it is valid only until the next one."""

    decision: Decision
    world: World
    traced: list[tuple[int, TraceEvent]]
    """The trace events, each with the ID of the member that emitted it."""
    cuts_before: frozenset[Link]
    open_requests_before: tuple[int, ...]
    packet: Packet | None = None
    """The message that the decision is about."""
    actor: Member | None = None
    """The member that the decision is about, if it was running. It may have stopped since."""
    last_index_before: int = 0
    """The end of that member's log, if the step can add entries."""
    revision_before: int = 0
    """The revision of that member's store, if the step applies entries."""
    store_before: Mvcc | None = None
    """A copy of that store, if the step applies several entries."""


class Observer:
    """A tracer that keeps only the observed steps, and not those of a view that looks ahead."""

    def __init__(self) -> None:
        self._traced: list[tuple[int, TraceEvent]] | None = None

    def __call__(self, member: int, event: TraceEvent) -> None:
        """Receive a trace event."""
        if self._traced is not None:
            self._traced.append((member, event))

    def observe(
        self, world: World, decision: Decision, decide: Callable[[Decision], None]
    ) -> ObservedStep:
        """Call `decide`, which executes the decision in `world`, and return what happened."""
        world.set_tracer(self)
        step = _capture_state_before(world, decision)
        self._traced = step.traced
        try:
            decide(decision)
        finally:
            self._traced = None
        return step


def _capture_state_before(world: World, decision: Decision) -> ObservedStep:
    """Begin the record of a step with the state that the decision may overwrite."""
    step = ObservedStep(
        decision,
        world,
        traced=[],
        cuts_before=world.cuts,
        open_requests_before=world.clients.open_ids(),
    )
    if isinstance(decision, MessageDecision):
        step.packet = world.packet(decision.key)
        member = decision.receiver
    else:
        member = getattr(decision, "member", NO_MEMBER)
    if not world.alive(member):
        return step
    # Machines are copied on write. Take the copy that the step will change.
    actor = world.writable_machine(member).member
    assert actor is not None
    step.actor = actor
    if isinstance(decision, ApplyCommitted):
        step.revision_before = actor.v3.store.revision
        if len(actor.apply_queue) > 1:
            step.store_before = actor.v3.store.fork()
    elif step.packet is None or isinstance(step.packet.message, AppendEntries):
        step.last_index_before = actor.raft.log.last_index
    return step
