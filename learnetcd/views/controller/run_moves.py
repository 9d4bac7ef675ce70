"""The keys that move through a run without a session, as `acts/stepping.py` does for a session."""

from collections.abc import Callable
from functools import partial

from learnetcd.util.progress import checkpoint
from learnetcd.view_model.model import Frame
from learnetcd.view_model.run import Run, nearest_mark

MAX_SEARCHED_BEATS = 100


def step(run: Run) -> None:
    """Play the recorded beat, or else take the smallest step."""
    steps = [action for action in run.actions() if action.verb == "step"]
    if steps and run.view().at_end:
        steps[0].perform("")
    else:
        run.next()


def go_to_mark(run: Run, direction: int) -> None:
    """Go to the next (1) or previous (-1) mark on the timeline, or else to that end."""
    view = run.view()
    end = len(view.stops) - 1 if direction > 0 else 0
    run.seek(nearest_mark(view, direction) or end)


def run_to_change(run: Run, summarize: Callable[[Frame], object]) -> None:
    """Play beats until the cluster's summary changes, or nothing more happens."""
    start = summarize(run.view().beat.after)
    for _ in range(MAX_SEARCHED_BEATS):
        view = run.next()
        if summarize(view.beat.after) != start or (view.at_end and view.beat.kind == "idle"):
            return
        checkpoint("Running the cluster", view.number)


def _member_states(frame: Frame) -> object:
    states = []
    for member in frame.members:
        on_disk = [tile.index for tile in member.log if tile.state != "memory"]
        states.append((member.role, member.term, member.commit_index, on_disk[-1:]))
    return states


def _elections_and_commits(frame: Frame) -> object:
    members = frame.members
    term = max(member.term for member in members)
    commit_index = max(member.commit_index for member in members)
    return [member.role for member in members], term, commit_index


MOVES: dict[str, Callable[[Run], object]] = {
    "step": step,
    "enter": lambda run: run.next(),
    "first": lambda run: run.seek(0),
    "last": lambda run: run.seek(len(run.view().stops) - 1),
    "next_change": partial(run_to_change, summarize=_member_states),
    "next_event": partial(run_to_change, summarize=_elections_and_commits),
    "landmark_before": partial(go_to_mark, direction=-1),
    "landmark_after": partial(go_to_mark, direction=+1),
}
"""The function for each key, by `Key.action`."""
