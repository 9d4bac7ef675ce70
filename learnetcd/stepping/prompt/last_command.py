"""Where the user's last command began: a typed line with all its input, or a click or a key.

This is read from the run, so it also works for one that has been reloaded or that a program made.
"""

from learnetcd.etcd.tracing import discard
from learnetcd.stepping.prompt.follower import shell_at
from learnetcd.stepping.prompt.shell.shell import PS1
from learnetcd.stepping.session.changes import is_intervention
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Note


def step_before_last_command(session: Session, opening: int) -> int:
    """Return the step at which the last command was given, or `opening` if none came after it."""
    history = session.history
    timeline = history.timeline
    shell = shell_at(history, timeline.step)
    start = end_of_lines = opening
    for steps in shell.line_steps:
        if shell.ps1_at(steps.start - 1) == PS1:  # otherwise, the line is a command's input
            start = steps.start - 1
        end_of_lines = steps[-1]

    # Scene commands and clicks bypass the shell. Each is a series of interventions in one move.
    ends_of_moves = history.stops(timeline.branch).by_step
    world = timeline.world_at(end_of_lines).fork(tracer=discard)
    is_within_command = False
    for decision in timeline.decisions_between(end_of_lines, timeline.step):
        if isinstance(decision, Note) and decision.typed_command:
            start = world.step
            is_within_command = not decision.outcome  # a rejected command has no further steps
        elif is_intervention(world, decision):
            if not is_within_command:
                start = world.step
            is_within_command = world.step + 1 not in ends_of_moves
        else:
            is_within_command = False
        world.decide(decision)
    return max(start, opening)
