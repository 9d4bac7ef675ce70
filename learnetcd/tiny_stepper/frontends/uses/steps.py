"""A system's run as the views show it: one step for each event of its story, and the verdict."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from types import FrameType
from typing import NamedTuple

from learnetcd.recipes.system.definition import System
from learnetcd.recipes.system.history import Event, Fault, Verb, Verdict
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_stepper.drawing.frames.v3_labels import requests_in
from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.uses import captions
from learnetcd.tiny_stepper.frontends.uses.code import own_views, recipe_views, store_views
from learnetcd.tiny_stepper.frontends.uses.search import anchored
from learnetcd.tiny_stepper.frontends.uses.simulation import Simulation
from learnetcd.tiny_stepper.frontends.uses.timeline import Sight, draw_timeline
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.model.board import Board


class UseFault(NamedTuple):
    """What the user does to a program or to a member."""

    verb: Verb
    target: str


@dataclass(frozen=True)
class UseStep:
    """What one press of Next shows."""

    caption: str
    reason: str
    board: Board
    now_ms: int
    members: str
    """The state of each of etcd's members."""
    calls: tuple[CodeView, ...]
    faults: tuple[UseFault, ...]
    """Those that are possible now. The program that the step is about comes first."""
    verdict: Verdict | None
    cause: Fault | None
    """The fault that it shows."""
    anchor: Fault
    """A fault that would strike at this step."""
    raft: range
    """The numbers of the cluster's own steps that lie behind it."""


class Narration(Simulation):
    """A simulation that keeps its steps."""

    def __init__(
        self, system: System, plan: Sequence[Fault], sources: Sources, seed: int, use: str = ""
    ) -> None:
        """`use` is the name of a shipped system, whose steps have reasons of their own."""
        super().__init__(system, plan, sources, seed)
        self.steps: list[UseStep] = []
        self._system, self._use = system, use
        self.is_naive = bool(use and system.execute()["NAIVE"])
        self._code = load(Path(sources.paths["v3.store"]).parents[1])
        self._sights: list[Sight] = []
        self.start_ms = self.now_ms
        """The members' time when the programs start."""

    def observe(self, event: Event, frames: Sequence[FrameType]) -> None:
        """Add a step, unless the event is routine."""
        if event.is_routine:
            return
        system, processes = self._system, self.runner.processes
        conditions = {
            name: "finished" if processes[name].has_returned else self.runner.fault_of(name)
            for name in processes
        }
        leases = {id_: self.owners[id_] for id_ in self.leases_with_keys(self.store)}
        self._sights.append(Sight(event, conditions, leases))
        caption = f"{event.text}."
        reason = captions.reason_for(
            event, conditions.get(event.actor), self._use, naive=self.is_naive
        )
        calls = own_views(system, event, frames)
        if event.kind == "start":
            caption, reason = system.summary, f"The guarantee: {system.promise()}."
            if self._use:
                reason = captions.opening_reason(self._use, naive=self.is_naive)
        elif event.kind == "response" and self.request and self.request.response.v3:
            calls += recipe_views(event.actor)
            calls += self._store_views(self.request.message, self.request.response.index)
        elif event.kind == "expiry":
            calls = self._store_views(api.Revoke(self.expired), self.store.revision)
        if not self.is_available():
            reason = captions.NO_MAJORITY
        if self.steps and (waited_s := event.time_s - self.steps[-1].now_ms / 1000) >= 1:
            caption = f"{waited_s:.1f} s later, {caption}"
        self._add_step(caption, reason, event, calls, None)

    def finish(self, verdict: Verdict | None, frames: Sequence[FrameType]) -> None:
        """Add the verdict."""
        if verdict:
            caption = f"The guarantee {captions.OUTCOMES[verdict.held]}. {verdict.observed}."
            event = Event("exit", "", "", time_s=self.runner.time_s)
            calls = own_views(self._system, event, frames)
            self._add_step(
                caption, f"The goal was that {verdict.guarantee}.", event, calls, verdict
            )
        super().finish(verdict, frames)

    def _add_step(
        self,
        caption: str,
        reason: str,
        event: Event,
        calls: list[CodeView],
        verdict: Verdict | None,
    ) -> None:
        faults = sorted(self._possible_faults(), key=lambda fault: fault.target != event.actor)
        events = self.runner.events
        self.steps.append(
            UseStep(
                caption,
                reason,
                draw_timeline(self._system, self._sights, verdict),
                round(1000 * event.time_s),
                ", ".join(f"{name} {state}" for name, state in self.describe_members().items()),
                tuple(calls),
                () if verdict else tuple(faults),
                verdict,
                event.fault,
                anchored(events, len(events) - 1),
                self._raft_steps(),
            )
        )

    def _possible_faults(self) -> Iterator[UseFault]:
        for name in self._system.programs:
            yield from (UseFault(verb, name) for verb in self.runner.possible_verbs(name))
        for name, state in self._run.moment.states.items():
            yield UseFault("kill" if state.is_up else "resume", name)
            yield UseFault("heal" if name in self._isolated else "cut", name)

    def _raft_steps(self) -> range:
        """From a request's arrival, or else from the first step at this time."""
        moments, request = self._run.moments, self.request
        if request:
            first = next(at for at, one in enumerate(moments) if len(one.requests) >= request.id)
        else:
            first = next(
                at for at, one in enumerate(moments) if one.beat.after.now_ms == self.now_ms
            )
        return range(first, len(moments))

    def inside(self, step: UseStep) -> ProgramRun:
        """The members' own run up to the end of a step, at the step's beginning."""
        self._run.move_to(step.raft[-1])
        run = self._run.fork()
        run.title = "Inside etcd"
        run.seek(step.raft[0])
        return run

    def _store_views(self, request: object, revision: int) -> list[CodeView]:
        state = self.furthest
        applied = (entry for entry in state.log.entries if entry.index <= state.applied_index)
        log = [one for entry in applied for one in requests_in(entry.command)]
        return store_views(self._code, self._run.sources.folds, log, request, revision)
