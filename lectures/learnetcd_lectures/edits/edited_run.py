"""The failing run of an edit, and how much of it a lecture has shown.

A `show:` line and the options of a prediction name a step of that run by a *condition*:

    BecameLeader                    the next event of this type
    MemberCrashed S2                or that of one member
    3 RequestCompleted              or the third from here
    violates leader completeness    the violation of an invariant
    the end                         the scenario's failure, such as a wrong response
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from functools import lru_cache
from itertools import islice

from learnetcd import events
from learnetcd.errors import UserError, did_you_mean
from learnetcd.stepping.simulator import invariants
from learnetcd.tiny_stepper.api.alternatives import TINY_EVENTS
from learnetcd.tiny_stepper.beats.bare import BareRecorder
from learnetcd.tiny_stepper.beats.recorder import Recorder
from learnetcd.tiny_stepper.loading.imports import module_name
from learnetcd.tiny_stepper.loading.sources import released_sources, with_changes
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.tiny_stepper.scenarios.catalog import (
    SCENARIOS,
    STORIES,
    V3_SCENARIOS,
    Scenario,
)
from learnetcd.tiny_stepper.scenarios.trial import Trial
from learnetcd.tiny_stepper.v3.data import with_data
from learnetcd.view_model.model import Beat, map_frames
from learnetcd_lectures.edits.beats import join_moments, with_caption
from learnetcd_lectures.edits.edit import Edit

END = "the end"
VIOLATES = "violates "
COUNTED = re.compile(r"(?P<count>[1-9]\d{0,3}) (?P<condition>.+)")
ALL_SCENARIOS = (*SCENARIOS, *STORIES, *V3_SCENARIOS)


class InvalidEditError(UserError):
    """A mistake in an edit's lines that no change of the tiny edition can have caused."""


class EditedRun:
    """A run that is shown piece by piece."""

    def __init__(self, edit: Edit) -> None:
        self.edit = edit
        trial = _record(replace(edit, number=0))
        self._moments = trial.run.moments
        self._failure = trial.verdict.reason
        self._is_v3 = trial.run.sources.is_v3
        self.last = len(self._moments) - 1
        self.shown = -1
        """The number of the last moment that the class has seen."""

    @property
    def is_over(self) -> bool:
        """Whether the class has seen the failure."""
        return self.shown == self.last

    def find(self, condition: str) -> int | None:
        """The number of the next moment at which a condition holds."""
        counted = COUNTED.fullmatch(condition)
        skipped = int(counted["count"]) - 1 if counted else 0
        condition = _validate(counted["condition"] if counted else condition)
        ahead = range(self.shown + 1, len(self._moments))
        found = (number for number in ahead if condition in self._conditions(number))
        return next(islice(found, skipped, None), None)

    def show(self, condition: str, caption: str, why: str) -> Beat:
        """Play up to a condition. The first beat begins there, without what has led to it."""
        last = self.find(condition)
        if last is None:
            raise UserError(f"`{condition}` does not occur in the rest of this run. {self.outlook}")
        first = self.shown + 1 if self.shown >= 0 else self._moments[last].round_start
        self.shown = last
        beat = join_moments(self._moments[first : last + 1])
        if self._is_v3:
            beat = replace(with_data(beat, self._moments[: last + 1]), aside="")
        elif self.edit.file != "store.py":  # as in a lecture's scene, which must ask for them
            beat = map_frames(beat, lambda frame: replace(frame, stores=None, needs=()))
        if self.is_over and not beat.after.violation:
            beat = replace(beat, after=replace(beat.after, violation=self._failure))
        if caption:
            beat = with_caption(beat, caption)
        return replace(beat, why=why, citation="") if why else beat

    @property
    def outlook(self) -> str:
        """For an error: the conditions that lie ahead."""
        ahead = range(self.shown + 1, len(self._moments))
        found = (condition for number in ahead for condition in self._conditions(number))
        general = [one for one in found if " " not in one or one.startswith((VIOLATES, END))]
        counts = Counter(general).items()
        names = (name if count == 1 else f"{count} {name}" for name, count in counts)
        return f"It still has: {', '.join(names) or 'nothing'}."

    @property
    def violated(self) -> list[str]:
        """The invariants that the class has seen violated."""
        seen = (event for moment in self._moments[: self.shown + 1] for event in moment.events)
        return [event.invariant for event in seen if isinstance(event, events.InvariantViolated)]

    def _conditions(self, number: int) -> Iterator[str]:
        for event in self._moments[number].events:
            if isinstance(event, events.InvariantViolated):
                yield VIOLATES + invariants.title_of(event.invariant)
            yield event.name
            yield f"{event.name} {event.member}"
        if number == self.last:
            yield END


def _validate(condition: str) -> str:
    """Return a condition in its usual spelling. One with a typo would merely never hold."""
    if condition.startswith(VIOLATES):
        condition = VIOLATES + invariants.title_of(condition.removeprefix(VIOLATES))
    known = [END, *(VIOLATES + one.title for one in invariants.catalogue())]
    known.append(f"{VIOLATES}linearizability")  # the tiny edition's own name for it
    for name in sorted(kind.__name__ for kind in TINY_EVENTS):
        known += [name, *(f"{name} S{number}" for number in (1, 2, 3))]
    if condition not in known:
        expected = "an event such as `BecameLeader`, `violates` and an invariant, or `the end`"
        hint = did_you_mean(condition, known)
        raise InvalidEditError(f"expected {expected}, but found {condition!r}. {hint}".rstrip())
    return condition


@lru_cache(maxsize=8)
def _record(edit: Edit) -> Trial:
    """Play an edit's scenario up to its failure, or else name one that does fail."""
    text = edit.apply()
    needs_v3 = edit.file.startswith("v3/")
    scenarios = {one.name: one for one in ALL_SCENARIOS if one.v3 or not needs_v3}
    if scenario := scenarios.get(edit.scenario):
        trial = _play(scenario, edit.file, text, Recorder)
        if _shows_fault(trial):
            return trial
        if trial.run.moment.failures:
            problem = "this edit raises an exception, which is not a violation."
            raise UserError(f"{problem} {trial.verdict.reason}")
        problem = f"the edited code does not fail the scenario {scenario.name}."
    elif edit.scenario:
        problem = f"{edit.file} has no scenario {edit.scenario!r}."
    else:
        problem = "an edit needs a `scenario:` line below it."
    error = UserError if edit.scenario else InvalidEditError
    for name, scenario in scenarios.items():
        if _shows_fault(_play(scenario, edit.file, text, BareRecorder)):
            raise error(f"{problem} Try `scenario: {name}`, which it fails.")
    raise error(f"{problem} No scenario shows a violation for this edit, so choose another.")


def _play(scenario: Scenario, file: str, text: str, recorder: type[Recorder]) -> Trial:
    ours = released_sources(v3=scenario.v3)
    path = ours.paths.get(module_name(file))
    if path is None:
        raise UserError(f"no scenario runs {file}, which only real members need.")
    sources = with_changes(replace(ours, texts={**ours.texts, path: text}))
    trial = Trial(scenario, TinyRun(scenario.configure(sources), seed=1, recorder=recorder))
    trial.finish()
    return trial


def _shows_fault(trial: Trial) -> bool:
    return trial.verdict.outcome == "failed" and not trial.run.moment.failures
