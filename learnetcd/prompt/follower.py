"""The shell of a history, which follows the timeline.

A shell is a deterministic function of the decisions that it has observed. It cannot go back, so
after a rewind or on another branch, a new one observes the run from its start.
"""

from __future__ import annotations

from learnetcd.prompt.shell import Shell
from learnetcd.session.run_tree import History
from learnetcd.simulator.decisions import TypeLine


def shell_at(history: History, step: int) -> Shell:
    """Return the shell in its state at a step of the current branch."""
    if history.shell is not None and history.shell.step > step:
        history.shell = None
    return shell_through(history, step)


def shell_through(history: History, step: int) -> Shell:
    """Return a shell that has observed the current branch at least up to a step."""
    timeline, shell = history.timeline, history.shell
    if shell is None or not _is_on_current_branch(history, shell):
        shell = history.shell = Shell()
    shell.branch = timeline.branch
    world, decisions = None, timeline.decisions_between(shell.step, step)
    if not shell.line_steps and TypeLine not in map(type, decisions):  # nothing has been typed
        shell.step, decisions = shell.step + len(decisions), []
    for decision in decisions:
        if not (shell.scheduler.tasks or shell.is_running_line or isinstance(decision, TypeLine)):
            shell.step, world = shell.step + 1, None  # nothing runs, so no world is needed
            continue
        if shell.step + 1 == step == timeline.step:
            world = timeline.world
        elif world is None:
            world = timeline.world_at(shell.step + 1)
        else:
            world.decide(decision)
        shell.observe(decision, world)
    if shell.step == timeline.step:
        shell.scheduler.world = timeline.world
    return shell


def _is_on_current_branch(history: History, shell: Shell) -> bool:
    timeline = history.timeline
    if shell.branch == timeline.branch:
        return True
    is_known = any(branch.name == shell.branch for branch in timeline.branches())
    return is_known and timeline.last_shared_step(shell.branch) >= shell.step
