"""The script of a scene: the commands that a cluster's `play` and the stage's Next button follow.

The script is recorded ahead of the cluster, so that the stage can show its captions. Once a program
or a hook has intervened, those steps no longer apply, and `play` plans the other commands again.
"""

from collections.abc import Callable, Iterable
from typing import NamedTuple

from learnetcd.errors import TimeLimitError, UserError
from learnetcd.stepping.cluster import commands
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.language.scene_commands import SceneCommand
from learnetcd.stepping.simulator.timeline import Timeline


class RecordedCommand(NamedTuple):
    """One command, and the part of the recorded run that it caused."""

    command: SceneCommand
    start_step: int
    end_step: int
    end_ms: int


class Script:
    """A scene's commands, and the run to which they lead if nobody intervenes."""

    def __init__(self, session: Session, body: Iterable[SceneCommand]) -> None:
        """Record the commands of a session that is at the start of its scene, and return there."""
        timeline = session.history.timeline
        opening_step = timeline.step
        self._commands: list[RecordedCommand] = []
        for command in body:
            start_step = timeline.step
            try:
                session.act(command.line)
            except UserError as error:
                seed = timeline.setup.seed
                raise UserError(
                    f"With seed {seed}, the scene's `{command.line}` fails. {error}"
                ) from None
            recorded = RecordedCommand(command, start_step, timeline.step, timeline.world.now)
            self._commands.append(recorded)
        self._decisions = timeline.decisions()
        self._detour: list[Decision] = []
        """The latest run in which commands had to be planned again."""
        self._detour_ends: tuple[int, ...] = ()
        """The step at which each of those commands ended."""
        session.seek(opening_step)

    def includes(self, timeline: Timeline, step: int) -> bool:
        """Whether the current branch is the recorded run, up to and including a step."""
        if step > len(self._decisions):
            return False
        return timeline.decisions_between(0, step) == self._decisions[:step]

    def play(self, runner: Runner, is_done: Callable[[], bool]) -> None:
        """During a move, play the rest of the script, unless `is_done` becomes true first."""
        runner.forbid_running()
        timeline = runner.cursor.timeline
        while self.includes(timeline, timeline.step):
            if is_done() or timeline.step == len(self._decisions):
                return
            runner.stepper.execute(self._decisions[timeline.step])
        if not is_done():
            self._plan_remaining_commands(runner, is_done)

    def _plan_remaining_commands(self, runner: Runner, is_done: Callable[[], bool]) -> None:
        timeline = runner.cursor.timeline
        left_at = _last_shared_step(timeline, self._decisions)
        remaining = [recorded for recorded in self._commands if recorded.end_step > left_at]
        undone_after = _last_shared_step(timeline, self._detour)
        self._detour_ends = tuple(step for step in self._detour_ends if step <= undone_after)
        for recorded in remaining[len(self._detour_ends) :]:
            line = recorded.command.line
            try:
                if recorded.start_step < left_at:
                    _finish(runner, recorded)
                else:
                    commands.run_scene_command(runner, line)
            except (UserError, TimeLimitError) as error:
                error.add_note(f"The scene's `{line}` no longer works. play() continues after it.")
                raise
            finally:
                self._detour = timeline.decisions_between(0, timeline.step)
                self._detour_ends += (timeline.step,)
            if is_done():
                return


def _last_shared_step(timeline: Timeline, decisions: list[Decision]) -> int:
    taken = timeline.decisions_between(0, min(timeline.step, len(decisions)))
    for step, decision in enumerate(taken):
        if decision != decisions[step]:
            return step
    return len(taken)


def _finish(runner: Runner, recorded: RecordedCommand) -> None:
    """Reach the goal of the command during which the run left the recording."""
    text = recorded.command.text
    if text.startswith("run until "):
        commands.run_scene_command(runner, text)
    elif text.startswith("run "):
        runner.run_to(recorded.end_ms, lambda: None)
    else:
        commands.finish_without_plan(runner, text)
