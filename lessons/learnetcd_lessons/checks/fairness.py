"""The control experiment for a "break it" exercise: the same commands on a correct build.

Some faults, such as wiping a disk, violate an invariant in any Raft implementation. They show
nothing about the disabled rule, so a solution only counts if the correct build survives it.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.simulator.decisions import SetRule
from learnetcd.simulator.invariants import Judge
from learnetcd.simulator.language.scene_file import Scene
from learnetcd.simulator.language.scene_runner import SceneRunner
from learnetcd.simulator.world import World
from learnetcd_lessons.checks.run import Run, is_an_act, run_briefly


def violated_by_correct_build(run: Run) -> str:
    """Return the title of an invariant that the run's faults violate with all rules on, or ""."""
    judge = _same_actions(run) if run.scene is None else _same_commands(run.scene)
    return judge.violations[0].title if judge.violations else ""


def _same_commands(scene: Scene) -> Judge:
    """Run a scene's commands with all rules on, skipping those that are now impossible."""
    runner = SceneRunner(replace(scene.setup, broken_rules=()))
    for act in (*scene.start, *scene.acts):
        if runner.judge.violations:
            break
        if not act.text.startswith("rule "):
            try:
                runner.do(act, scene.grain)
            except UserError:
                run_briefly(runner, act)
    return runner.judge


def _same_actions(run: Run) -> Judge:
    """Repeat a recording's actions with all rules on, each at the time when it was taken."""
    original, judge = World(run.setup), Judge()
    correct = World(replace(run.setup, broken_rules=()), judge=judge)
    for decision in run.decisions:
        is_action = is_an_act(original, decision)
        original.decide(decision)
        if not is_action:
            while (due := next(iter(correct.choices()), None)) and due.at < original.now:
                correct.decide(due.decision)
        if not isinstance(decision, SetRule):
            with suppress(UserError):  # the two runs have diverged
                correct.decide(decision)
    return judge
