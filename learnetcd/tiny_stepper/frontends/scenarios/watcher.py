"""A watcher whose run is a scenario.

A failed scenario stops early, so repeating its actions would not show that a fix is complete. The
whole scenario is played again instead, unless the user has added an action of their own.
"""

from collections.abc import Generator, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import chain
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import LAB, TTL_PARTS
from learnetcd.tiny_stepper.frontends.scenarios.reasons import find_purpose
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial
from learnetcd.tiny_stepper.narration.beats.moment import Command, Moment
from learnetcd.tiny_stepper.runs.edits.difference import describe_other, with_explanation
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.runs.replay import MOVES
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.tiny_stepper.simulator.loading.changes import Change, view_of_changes
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.run import Bookmark

NEARBY_LINES = 5
FIRST_EFFECT = "This is the first step that your edit changes."
FIRST_DIFFERENCE = "This is the first step that any of your edits changes. It may not be the cause."
HIDDEN_EFFECT = "The picture does not show what your edit has changed, but Code shows the edit."


class ScenarioWatcher(Watcher):
    """A folder, and a scenario on its latest code. The run opens where something first goes wrong.

    Of a project's parts, it keeps the first that does not pass, or else the last.
    """

    def __init__(
        self,
        folder: Path | None,
        parts: Sequence[Scenario],
        seed: int = 1,
        snapshot_count: int | None = None,
        *,
        plays: bool = True,
        v3: bool = False,
    ) -> None:
        """Unless it `plays` at once, the caller must exhaust `play`."""
        self._seed = seed
        self._culprit: Change | None = None
        self._point: Moment | None = None
        for scenario in parts:
            count = snapshot_count or scenario.snapshot_count
            is_v3 = v3 or scenario.v3
            super().__init__(
                folder,
                seed,
                count,
                scenario.size,
                scenario.max_entries,
                v3=is_v3,
                layers=scenario.layers,
                presets={"logs": scenario.logs},
                edit=scenario.edit,
            )
            self.scenario = scenario
            self._trial = Trial(scenario, self.run)
            for _ in self.play() if plays else ():
                pass
            if self._trial.verdict.outcome != "passed":
                break

    def play(self) -> Iterator[int]:
        """Play the scenario. If an edit fails it, find the step at which that begins."""
        yield from _play(self._trial)
        yield from self._find_cause(self._trial)
        self._open_on_point()

    def _open_on_point(self) -> None:
        """A scenario may go on after a violation, to show the harm that follows from it."""
        moments = self.run.moments
        if _is_broken_by_edit(self._trial):
            numbers = (at for at, moment in enumerate(moments) if moment.beat.after.violation)
            point = next(numbers, len(moments) - 1)
            moments[point] = replace(moments[point], ends_round=True)
            self.run.seek(point)
            self._point = moments[point]
        self._played = list(moments)

    @property
    def has_passed(self) -> bool:
        """Whether the scenario has passed on the latest code."""
        return self._trial.verdict.outcome == "passed"

    @property
    def knows_cause(self) -> bool:
        """Whether one edit is to blame for the failure."""
        is_alone = self._culprit is not None or _is_one_edit(self.run.sources.changes)
        return is_alone and _is_broken_by_edit(self._trial)

    def _find_cause(self, trial: Trial) -> Iterator[int]:
        """Play the original until it differs, and show the edit at that step."""
        self.purpose = ""
        if not _is_broken_by_edit(trial):
            return
        run = trial.run
        end = run.moments[-1]
        if not run.code(end.beat).lines:
            edit = view_of_changes(run.sources.changes, run.sources.texts)
            run.moments[-1] = with_explanation(end, end.beat.why, edit)
        changes = run.sources.changes
        self._culprit = None
        if len(changes) > 1:
            self._culprit = yield from self._find_culprit(run.sources)
        cause = self._culprit
        if not cause and _is_one_edit(changes):
            cause = next((change for change in changes if change.deleted), changes[0])
        self.purpose = _explain(run.sources, cause) if cause else ""
        sources = run.sources.without(self._culprit) if self._culprit else run.sources.original()
        version = "this edit undone" if self._culprit else "the original code"
        # Our own code gets fuller captions than an edit, which would count as a difference.
        sources = replace(sources, edited=run.sources.edited, is_control=True)
        original = TinyRun(sources, self._seed)
        for number in chain([0], Trial(self.scenario, original).play()):
            if number == len(run.moments):
                break
            if instead := describe_other(version, original.moment, run.moments, number):
                reason = f"The original's reason: {original.moment.beat.why}"
                if original.moment.beat.caption == run.moments[number].beat.caption:
                    reason = run.moments[number].beat.why  # its rule is not what has changed
                opening = FIRST_EFFECT if cause else FIRST_DIFFERENCE
                why = f"{opening} {instead}\n{self.purpose or reason}"
                self._show_edit(run, number, instead, why)
                return
            yield number
        edited = [number for number, moment in enumerate(run.moments) if moment.edited_code]
        self._show_edit(run, max(edited, default=run.number), HIDDEN_EFFECT, HIDDEN_EFFECT)

    def _find_culprit(self, sources: Sources) -> Generator[int, None, Change | None]:
        """Of several changes, the only one without which the scenario passes, if there is one."""
        needed = []
        for change in sources.changes:
            with suppress(UserError, SyntaxError):  # another change may depend on it
                trial = Trial.unwatched(self.scenario, sources.without(change), self._seed)
                yield from trial.play()
                if trial.verdict.outcome == "passed":
                    needed.append(change)
        return needed[0] if len(needed) == 1 else None

    def _show_edit(self, run: TinyRun, number: int, instead: str, why: str) -> None:
        moment = run.moments[number]
        code = _latest_edited_code(run, number)
        if self._culprit:
            code = view_of_changes([self._culprit], run.sources.texts)
        if moment.failures:
            why = f"{moment.beat.why}\n{why}"
        run.moments[number] = with_explanation(moment, why, code)
        self.difference = number
        self.instead = instead
        self.changed_part = None

    @property
    def failure(self) -> str:
        """A scenario also has demands of its own."""
        outcome, reason, _ = self._trial.verdict
        is_there = outcome == "failed" and self.run.moment is self._played[-1]
        if is_there and not self.run.moment.failures:
            return reason.partition("\n")[0]
        return super().failure

    @property
    def is_untouched(self) -> bool:
        """Whether the user has added no action of their own."""
        return _actions(self.run.moments) == _actions(self._played)

    @property
    def has_left_script(self) -> bool:
        """An action after the scenario's end replaces nothing."""
        script = _actions(self._played)
        return _actions(self.run.moments)[: len(script)] != script

    def start_again(self, opening: int) -> None:
        """The scenario lies ahead again, unless it was played on earlier code."""
        if self._trial.run is self.run:
            self.run.return_to(Bookmark(opening, tuple(self._played)))
        else:
            super().start_again(opening)

    @property
    def notice(self) -> str:
        """The verdict, where the run opens and at its last step."""
        moment = self.run.moment
        if self.problem or not (moment is self._point or moment is self._played[-1]):
            return self.problem
        outcome, reason, _ = self._trial.verdict
        name = self.scenario.name
        if outcome == "passed" and self.scenario in TTL_PARTS:
            return f"The part {name} passes. Run `check tiny` again, with `--scenario ttl`."
        if outcome == "passed" and self.scenario.title:
            return "The scene ends here. Press → to let the cluster go on."
        title = f"The test “{self.scenario.summary}”"
        if outcome == "passed" and (self._point or name == LAB):
            return f"{title} passes."
        if outcome == "passed":
            return f"The scenario {name} passes."
        if outcome == "skipped":
            return f"The simulator cannot finish the scenario {name} with this code."
        if _is_broken_by_edit(self._trial):
            target = "the cause" if self.knows_cause else "the first difference"
            # It has no title, because it may fail long before it gets to its own subject.
            return f"This run fails here. Press F for {target}."
        # The caption already says what has gone wrong, or why a member has stopped.
        reason = reason.removeprefix(self.failure).strip()
        if self.run.moment.failures or not reason:
            reason = "Save a fix to play it again."
        return f"The scenario {name} fails here. {reason}"

    def _replay(self) -> Iterator[str]:
        if self.is_untouched:
            trial = Trial(self.scenario, self._open_run())
            for number in _play(trial):
                yield f"Playing the scenario on the new code: step {number}."
            for _ in self._find_cause(trial):
                yield "Comparing the run with the original code's."
            if self.is_untouched:  # the user may have gone on with the old run meanwhile
                if _is_broken_by_edit(trial):
                    self.run = trial.run
                else:
                    self._switch_to(trial.run)
                self._finish_replay(script=list(trial.run.moments))
                self._trial = trial
                self._open_on_point()
                yield self.notice
                return
        yield from super()._replay()


def _explain(sources: Sources, change: Change) -> str:
    """What the edited line is for, and any bug that etcd has had there."""
    from learnetcd.tiny_stepper.frontends.scenarios.v3.etcd_bugs import (
        find_history,  # lazy: the tour has no edit
    )

    return f"{find_purpose(sources, change)} {find_history(sources, change)}".strip()


def _play(trial: Trial) -> Iterator[int]:
    """Play a trial, and make Next stop at its verdict."""
    yield from trial.play()
    moments = trial.run.moments
    moments[-1] = replace(moments[-1], ends_round=True)


def _latest_edited_code(run: TinyRun, number: int) -> CodeView:
    """A step may depend on an edit that ran before it, or on a constant."""
    if code := run.moments[number].edited_code:
        return code
    for moment in reversed(run.moments[:number]):
        if code := moment.edited_code:
            return replace(code, summary=f"This ran in an earlier step. {code.summary}".strip())
    return view_of_changes(run.sources.changes, run.sources.texts)


def _is_one_edit(changes: Sequence[Change]) -> bool:
    """To move a line, or to change two that are close, is one edit."""
    is_one_file = len({change.path for change in changes}) == 1
    return is_one_file and changes[-1].line - changes[0].line <= NEARBY_LINES


def _is_broken_by_edit(trial: Trial) -> bool:
    return trial.verdict.outcome == "failed" and bool(trial.run.sources.changes)


def _actions(moments: list[Moment]) -> list[Command]:
    return [moment.command for moment in moments if moment.command.verb not in MOVES]
