"""A watcher whose run is a scenario.

A failed scenario stops early, so repeating its actions would not show that a fix is complete. The
whole scenario is played again instead, unless the user has added an action of their own.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

from learnetcd.stepping.tiny_cluster.moment import Command, Moment
from learnetcd.stepping.tiny_cluster.replay import MOVES
from learnetcd.stepping.tiny_cluster.scenarios.catalog import TTL_PARTS, Scenario
from learnetcd.stepping.tiny_cluster.scenarios.trial import Trial
from learnetcd.stepping.tiny_cluster.watcher import Watcher


class ScenarioWatcher(Watcher):
    """A folder, and a scenario on its latest code. The run opens at its last step.

    Of a project's parts, it keeps the first that does not pass, or else the last.
    """

    def __init__(
        self,
        folder: Path,
        parts: Sequence[Scenario],
        seed: int = 1,
        snapshot_count: int | None = None,
    ) -> None:
        for scenario in parts:
            super().__init__(folder, seed, snapshot_count or scenario.snapshot_count)
            self._scenario = scenario
            self._trial = Trial(scenario, self.run)
            if self._trial.finish().outcome != "passed":
                break
        self._played = list(self.run.moments)

    @property
    def notice(self) -> str:
        """The verdict, at the scenario's last step."""
        if self.problem or self.run.moment is not self._played[-1]:
            return self.problem
        outcome, reason, _ = self._trial.verdict
        name = self._scenario.name
        if outcome == "passed" and self._scenario in TTL_PARTS:
            return f"The part {name} passes. Run `check tiny` again, with `--scenario ttl`."
        if outcome == "passed":
            return f"The scenario {name} passes."
        if outcome == "skipped":
            return f"The simulator cannot finish the scenario {name} with this code."
        # The stage already shows a violation, or why a member has stopped.
        reason = reason.removeprefix(self.run.moment.beat.after.violation).strip()
        if self.run.moment.failures or not reason:
            reason = "Save a fix to play it again."
        return f"The scenario {name} fails here. {reason}"

    def _replay(self) -> Iterator[str]:
        if self._is_unchanged():
            trial = Trial(self._scenario, self._open_run())
            for number in trial.play():
                yield f"Playing the scenario on the new code: step {number}."
            if self._is_unchanged():  # the user may have gone on with the old run meanwhile
                self._switch_to(trial.run)
                self._finish_replay(script=list(trial.run.moments))
                self._trial = trial
                self._played = list(self.run.moments)
                yield self.notice
                return
        yield from super()._replay()

    def _is_unchanged(self) -> bool:
        return _actions(self.run.moments) == _actions(self._played)


def _actions(moments: list[Moment]) -> list[Command]:
    return [moment.command for moment in moments if moment.command.verb not in MOVES]
