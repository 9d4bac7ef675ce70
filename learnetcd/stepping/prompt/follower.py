"""Keeps the prompt's shell in step with a session's history. This is not a Raft follower.

A shell is a deterministic function of the decisions that it has observed. It cannot go back, so
after a rewind or on another branch, a new one observes the run from its start.
"""

from learnetcd.stepping.prompt.cluster.monitor import Monitor
from learnetcd.stepping.prompt.shell.shell import Shell
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.simulator.decisions import Decision, Note, TypeLine
from learnetcd.stepping.simulator.timeline import Timeline


class Follower:
    """Holds the shell as `History.jobs`, so that its background jobs act while the user steps."""

    def __init__(self, history: History) -> None:
        self.shell = Shell()
        self.shell.scheduler.monitor = Monitor(history.timeline.decisions_between)

    def wanted_decision(self, history: History) -> Decision | None:
        """What a job does at the current step, such as renewing its lease."""
        return shell_at(history, history.timeline.step).scheduler.wanted_decision()

    def rewind(self, history: History) -> None:
        """Replace a shell that has observed later steps."""
        shell_at(history, history.timeline.step)


def shell_at(history: History, step: int) -> Shell:
    """Return the shell in its state at a step of the current branch."""
    if isinstance(history.jobs, Follower) and history.jobs.shell.step > step:
        history.jobs = None
    return shell_through(history, step)


def shell_through(history: History, step: int) -> Shell:
    """Return a shell that has observed the current branch at least up to a step.

    The shell is kept in `history.jobs`, so that the next call continues from there.
    """
    follower = history.jobs
    if not isinstance(follower, Follower) or not _is_on_current_branch(history, follower.shell):
        follower = Follower(history)
        history.jobs = follower
    timeline = history.timeline
    shell = follower.shell
    shell.branch = timeline.branch
    _observe_until(shell, timeline, step)
    if shell.step == timeline.step:
        shell.scheduler.world = timeline.world
    return shell


def _observe_until(shell: Shell, timeline: Timeline, step: int) -> None:
    """Show the shell each decision that it has missed, with the world after that decision."""
    world = None
    decisions = timeline.decisions_between(shell.step, step)
    if not shell.line_steps and not any(map(_is_typed, decisions)):
        shell.step += len(decisions)  # nothing has been typed yet
        return
    for decision in decisions:
        if not (shell.scheduler.tasks or shell.is_running_line or _is_typed(decision)):
            shell.step += 1
            world = None  # nothing runs, so no world is needed
            continue
        if shell.step + 1 == step == timeline.step:
            world = timeline.world  # the last decision leads to the present, so nothing is replayed
        elif world is None:
            world = timeline.world_at(shell.step + 1)
        else:
            world.decide(decision)
        shell.observe(decision, world)


def _is_typed(decision: Decision) -> bool:
    is_scene_command = isinstance(decision, Note) and bool(decision.typed_command)
    return is_scene_command or isinstance(decision, TypeLine)


def _is_on_current_branch(history: History, shell: Shell) -> bool:
    timeline = history.timeline
    if shell.branch == timeline.branch:
        return True
    is_known = any(branch.name == shell.branch for branch in timeline.branches())
    return is_known and timeline.last_shared_step(shell.branch) >= shell.step
