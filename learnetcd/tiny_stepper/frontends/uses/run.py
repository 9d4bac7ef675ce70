"""A system's run for the views: one of the seven uses, or the run that a search has found.

    run = UseRun("lock")
    run.next().beat.caption
    run.inject(UseFault("kill", "Alice"))

A run is determined by its faults. It is played to its end at once, and again for each new fault.
"""

from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.recipes.demo.demos import DEMOS, read_use_file
from learnetcd.recipes.system.definition import System
from learnetcd.tiny.raft import Log
from learnetcd.tiny_stepper.drawing.frames.drawing import Animation
from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.uses.search import PATIENCE, FaultSearch, Plan
from learnetcd.tiny_stepper.frontends.uses.simulation import simulated_sources
from learnetcd.tiny_stepper.frontends.uses.steps import Narration, UseFault, UseStep
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.code.view import NO_CODE
from learnetcd.view_model.focus.boards import with_boards
from learnetcd.view_model.model import Beat, StageView
from learnetcd.view_model.run import Bookmark, Film

NOTHING_TO_SHOW = replace(NO_CODE, summary="This step has no code to show.")


class UseMoment(NamedTuple):
    """A step, with the user's fault that it shows, if any."""

    fault: UseFault | None
    step: UseStep
    beat: Beat
    narration: Narration


class SystemRun(Film):
    """The steps of a system under some faults, and the current one."""

    use = ""
    """The name of a shipped system."""

    def __init__(
        self,
        system: System,
        plan: Plan,
        folder: Path | None,
        seed: int,
        size: int = 3,
        own: Plan = (),
    ) -> None:
        """The user's own faults are added to those of the plan."""
        super().__init__(system.title, ())
        self.plan, self.folder, self.seed, self.size = plan, folder, seed, size
        self.sources = simulated_sources(folder, size)
        self.moments: tuple[UseMoment, ...] = ()
        self.call = 0
        """Which of the current step's calls `code` shows."""
        self._play(system, own)

    @staticmethod
    def found_by(search: FaultSearch, otherwise: Plan = ()) -> SystemRun:
        """The run in which a search has found a failure, or else one with other faults."""
        result = search.result
        plan, size = (result.plan, result.size) if search.found_in else (otherwise, 3)
        return SystemRun(search.system, plan, search.folder, search.seed, size)

    @property
    def system(self) -> System:
        """What runs."""
        return self.moments[0].narration.runner.system

    @property
    def step(self) -> UseStep:
        """The current step."""
        return self.moments[self._number].step

    @property
    def own_faults(self) -> Plan:
        """Those that the user has added."""
        return tuple(one.step.cause for one in self.moments if one.fault and one.step.cause)

    def start_again(self) -> None:
        """Go to the first step, and drop the user's faults."""
        self._play(self.system, ())
        self.seek(0)

    def finish(self) -> None:
        """Go to the verdict."""
        self.seek(len(self.moments) - 1)

    def inside(self) -> ProgramRun:
        """What etcd's members do in the current step."""
        return self.moments[0].narration.inside(self.step)

    def beats_with_code(self) -> list[Beat]:
        """For a page without `e`: each step with its first call, and again with the store's."""
        steps = []
        for moment in self.moments:
            step = moment.step
            steps.append(step)
            for call in [call for call in step.calls[1:] if call.member == "etcd"][:1]:
                reason = f"etcd's store serves the request in {call.function}()."
                steps.append(replace(step, reason=reason, calls=(call,)))
        pairs = zip(steps, _beats(steps), strict=True)
        return [replace(beat, code=step.calls[0] if step.calls else None) for step, beat in pairs]

    def inject(self, fault: UseFault) -> None:
        """Cause a fault after the current step, in place of the user's faults ahead."""
        if fault not in self.step.faults:
            raise UserError(f"It is not possible to {fault.verb} {fault.target} at this step.")
        number = self._number
        earlier = (one.step.cause for one in self.moments[: number + 1] if one.fault)
        new = self.step.anchor._replace(verb=fault.verb, target=fault.target, is_users=True)
        self._play(self.system, (*filter(None, earlier), new))
        self.seek(number + 1)

    def _play(self, system: System, own: Plan) -> None:
        narrate = partial(Narration, system, (*own, *self.plan), self.sources, self.seed, self.use)
        narration = narrate()
        if narration.play().is_final and not self.use:  # it must agree with the search
            patient = narrate()
            patient.runner.seconds = PATIENCE * narration.runner.seconds
            if patient.play().held:
                narration = patient
        moments = []
        for step, beat in zip(narration.steps, _beats(narration.steps), strict=True):
            cause = step.cause
            fault = UseFault(cause.verb, cause.target) if cause and cause.is_users else None
            moments.append(UseMoment(fault, step, beat, narration))
        self.return_to(Bookmark(0, tuple(moments)))

    def seek(self, number: int) -> StageView:
        """Go to a step, and to its first call."""
        self.call = 0
        return super().seek(number)

    def code(self, beat: Beat) -> CodeView:
        """The selected call of the current step."""
        return self.step.calls[self.call] if self.step.calls else NOTHING_TO_SHOW

    def bookmark(self) -> Bookmark:
        """The current place."""
        return Bookmark(self._number, self.moments)

    def return_to(self, bookmark: Bookmark) -> None:
        """Go to a place, with the steps that were ahead of it."""
        self.moments = bookmark.moments
        self._beats = tuple(moment.beat for moment in self.moments)
        self.seek(bookmark.number)


class UseRun(SystemRun):
    """One of the seven uses, under the fault that it must survive."""

    def __init__(
        self,
        use: str,
        folder: Path | None = None,
        seed: int = 1,
        *,
        naive: bool = False,
        insists: bool = False,
    ) -> None:
        system = read_use_file(use, naive=naive)
        self.use = use
        self._places: dict[bool, Bookmark] = {}
        """Where `switch` has left the naive version (True) and the correct one."""
        plan = DEMOS[use].plan(DEMOS[use].default_fault)
        super().__init__(system, tuple(one._replace(insists=insists) for one in plan), folder, seed)

    @property
    def is_naive(self) -> bool:
        """Which version it shows."""
        return self.moments[0].narration.is_naive

    def switch(self) -> None:
        """Go to the other version, at the place where it was left."""
        self._places[self.is_naive] = self.bookmark()
        if place := self._places.get(not self.is_naive):
            self.return_to(place)
        else:
            self._play(read_use_file(self.use, naive=not self.is_naive), ())

    def view(self) -> StageView:
        """The title names the version."""
        title = f"{self.use}, the naive version" if self.is_naive else self.use
        return replace(super().view(), title=title)


def _beats(steps: list[UseStep]) -> list[Beat]:
    # A beat needs a frame even below a board, but a timeline shows no members.
    animation = Animation(["etcd"])
    frame = animation.frame([animation.member("etcd", "leader", 1, "", Log(), 0)])
    beats = []
    for previous, step in zip([steps[0], *steps], steps, strict=False):
        animation.add("response", step.caption, frame, why=step.reason, label="", focus="")
        beat = replace(animation.beats[-1], aside=step.reason)
        beats.append(with_boards(beat, previous.board, step.board))
    return beats
