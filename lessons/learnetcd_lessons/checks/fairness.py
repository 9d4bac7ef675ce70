"""The control experiment for a "break it" exercise: the same commands on a correct build.

Some faults, such as wiping a disk, violate an invariant in any Raft implementation. They show
nothing about the disabled rule, so a solution only counts if the correct build survives it.
"""

from contextlib import suppress
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.decisions import SetRule
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.language.scene_file import Scene
from learnetcd.stepping.simulator.language.scene_runner import SceneRunner
from learnetcd.stepping.simulator.world import World
from learnetcd_lessons.checks.run import Run, is_learner_action, run_failed_command_partially


def find_violation_with_all_rules(run: Run) -> str:
    """Return the title of an invariant that the run's faults violate with all rules on, or ""."""
    checker = _replay_actions(run) if run.scene is None else _replay_commands(run.scene)
    return checker.violations[0].title if checker.violations else ""


def _replay_commands(scene: Scene) -> InvariantChecker:
    """Run a scene's commands with all rules on, skipping those that are now impossible."""
    runner = SceneRunner(replace(scene.setup, broken_rules=()))
    for command in (*scene.start, *scene.commands):
        if runner.judge.violations:
            break
        if not command.text.startswith("rule "):
            try:
                runner.execute(command, scene.grain)
            except UserError:
                run_failed_command_partially(runner, command)
    return runner.judge


def _replay_actions(run: Run) -> InvariantChecker:
    """Repeat a recording's actions with all rules on, each at the time when it was taken."""
    original = World(run.setup)
    checker = InvariantChecker()
    correct = World(replace(run.setup, broken_rules=()), judge=checker)
    for decision in run.decisions:
        is_action = is_learner_action(original, decision)
        original.decide(decision)
        if not is_action:
            _advance_to(correct, original.now)
        if not isinstance(decision, SetRule):
            with suppress(UserError):  # the two runs have diverged
                correct.decide(decision)
    return checker


def _advance_to(world: World, time_ms: int) -> None:
    """Let everything happen that is due before this time."""
    while True:
        due = next(iter(world.choices()), None)
        if due is None or due.at >= time_ms:
            return
        world.decide(due.decision)
