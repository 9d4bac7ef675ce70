"""Branching: a session's histories, and the branches within each.

    main            0---1---2---3---4---5
    crash at 2              +---3'--4'          started by an action at an earlier step

A branch shares its parent's steps up to the point where they diverge. Each scene, profile or
recording is a separate history with its own branches, and branch names are unique across all
histories.
"""

from dataclasses import replace

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.stepping.session import comparison
from learnetcd.stepping.session.comparison import Comparison
from learnetcd.stepping.session.cursor import Cursor
from learnetcd.stepping.session.run_tree import History, Position
from learnetcd.stepping.session.views import BranchView
from learnetcd.stepping.simulator.timeline import Timeline


def branch_views(cursor: Cursor) -> tuple[BranchView, ...]:
    """All branches, of all histories."""
    views = []
    for history_index, history in enumerate(cursor.histories):
        is_current_history = history_index == cursor.history_index
        views += [
            BranchView(
                name=branch.name,
                parent=branch.parent,
                parts_at=branch.fork_step,
                length=branch.length,
                current=is_current_history and branch.name == cursor.timeline.branch,
            )
            for branch in history.timeline.branches()
        ]
    return tuple(views)


def switch(cursor: Cursor, name: str) -> None:
    """Go to the step where the user left a branch, or else as near as possible to this step."""
    history_index, length = _find_branch(cursor, name)
    timeline = cursor.histories[history_index].timeline
    step = timeline.step if timeline.branch == name else min(cursor.timeline.step, length)
    with cursor.move():
        cursor.go_to(Position(history_index, name, step))


def rename(cursor: Cursor, old: str, new: str) -> None:
    """Rename a branch."""
    history_index, _ = _find_branch(cursor, old)
    new = new.strip()
    if not new or new in _branch_names(cursor):
        raise UserError(f"Cannot name a branch {new!r}: the name is empty or already in use.")
    cursor.histories[history_index].rename(old, new)
    for stack in (cursor.undo_stack, cursor.redo_stack):
        for index, position in enumerate(stack):
            if position.history == history_index and position.branch == old:
                stack[index] = replace(position, branch=new)
    cursor.ran_to = None  # it may refer to the old name


def compare(cursor: Cursor, left: str, right: str) -> Comparison:
    """Two branches side by side, with the first difference."""
    left_index, _ = _find_branch(cursor, left)
    right_index, _ = _find_branch(cursor, right)
    left_history = cursor.histories[left_index]
    right_history = cursor.histories[right_index]
    # Comparing moves the timelines, so note where they are and put them back afterward.
    here = cursor.position
    timelines = [cursor.histories[index].timeline for index in {left_index, right_index}]
    positions = [(timeline, timeline.branch, timeline.step) for timeline in timelines]
    try:
        return comparison.compare(left_history, left, right_history, right)
    finally:
        for timeline, branch, step in positions:
            timeline.switch(branch, step)
        cursor.go_to(here)


def copy_branch(cursor: Cursor, name: str) -> Timeline:
    """An independent timeline that has only this branch, and is at its end."""
    history_index, length = _find_branch(cursor, name)
    timeline = cursor.histories[history_index].timeline
    position = (timeline.branch, timeline.step)
    try:
        timeline.switch(name, length)
        return timeline.fork()
    finally:
        timeline.switch(*position)


def set_profile(cursor: Cursor, name: str) -> None:
    """Start a history from the same origin with another profile, and go to it."""
    if name not in PROFILES:
        raise unknown_name_error("profile", name, PROFILES)
    with cursor.move():
        branch = cursor.unique_branch_name(name)
        history = cursor.history.with_profile(name)
        history.rename(history.timeline.branch, branch)
        cursor.histories.append(history)
        cursor.go_to(Position(len(cursor.histories) - 1, branch, history.timeline.step))


def adopt(cursor: Cursor, other: Cursor) -> None:
    """Take over the histories of another cursor, and go to its position."""
    position = other.position
    first_adopted = len(cursor.histories)
    has_unsaved = other.unsaved
    with cursor.move():
        for history in other.histories:
            _adopt_history(cursor, history)
        if not has_unsaved:
            cursor.saved |= cursor.branch_lengths(*other.histories)
        history_index = first_adopted + position.history
        branch = cursor.histories[history_index].timeline.branch  # it may have been renamed
        cursor.go_to(replace(position, history=history_index, branch=branch))


def _adopt_history(cursor: Cursor, history: History) -> None:
    """Add a history, naming its first branch after its scene and making all names unique."""
    existing = set(_branch_names(cursor))
    cursor.histories.append(history)
    for branch in history.timeline.branches():
        name = branch.name
        if not branch.parent and history.origin.title:
            name = history.origin.title
        if name != branch.name or name in existing:
            history.rename(branch.name, cursor.unique_branch_name(name))


def _branch_names(cursor: Cursor) -> list[str]:
    return [branch.name for branch in branch_views(cursor)]


def _find_branch(cursor: Cursor, name: str) -> tuple[int, int]:
    """The index of the history that contains this branch, and the branch's length."""
    for history_index, history in enumerate(cursor.histories):
        for branch in history.timeline.branches():
            if branch.name == name:
                return history_index, branch.length
    raise unknown_name_error("branch", name, _branch_names(cursor))
