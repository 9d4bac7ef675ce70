"""Which tasks stop with a paused or crashed client.

A task belongs to the client through which it has last sent a request. One that has sent none
belongs with the task that started it. A task that calls `pause` or `crash` stands for the outside
world, so neither it nor its ancestors stop.

A stopped task can still be cancelled from outside, or the nursery around it could never end.
"""

from collections.abc import Iterator
from math import inf
from typing import NamedTuple, Protocol
from weakref import WeakKeyDictionary

import trio
from trio.lowlevel import Task

from learnetcd.hooks.freezer import Freezer


class Owner(Protocol):
    """A client's transport."""

    @property
    def is_running(self) -> bool:
        """Whether the client is neither paused nor crashed."""


class Stop(NamedTuple):
    """A task that stands still, with those that it has started."""

    owner: Owner
    freezer: Freezer
    scopes: list[trio.CancelScope]
    """Those through which another task can cancel it."""


class Processes:
    """The tasks of one call of `run_program`, by their clients."""

    def __init__(self) -> None:
        self._owners: WeakKeyDictionary[Task, Owner] = WeakKeyDictionary()
        self._stops: dict[Task, Stop] = {}

    def adopt(self, owner: Owner) -> None:
        """Note that the running task uses a client."""
        self._owners[trio.lowlevel.current_task()] = owner

    def stop(self, owner: Owner, caller: Task | None) -> None:
        """Stop a client's tasks."""
        spared = set(_lineage(caller))
        own = [task for task, its in self._owners.items() if its is owner and task not in spared]
        for root in own:
            is_alive = root.parent_nursery and root in root.parent_nursery.child_tasks
            if is_alive and root not in self._stops and len({*_lineage(root)} & {*own}) == 1:
                self._stop_tree(root, owner)

    def _stop_tree(self, root: Task, owner: Owner) -> None:
        def is_frozen(task: Task) -> bool:
            lineage = list(_lineage(task))
            owners = (self._owners[one] for one in lineage if one in self._owners)
            return root in lineage and next(owners) is owner

        self._stops[root] = Stop(owner, Freezer(is_frozen), list(_outside_scopes(root)))

    def release(self, *, everything: bool = False) -> None:
        """Let the tasks run whose client has resumed, or which have been cancelled."""
        for root, stop in list(self._stops.items()):
            is_cancelled = any(scope.cancel_called for scope in stop.scopes)
            if everything or is_cancelled or stop.owner.is_running:
                self._stops.pop(root).freezer.thaw()


def _lineage(task: Task | None) -> Iterator[Task]:
    """A task, and its ancestors."""
    while task:
        yield task
        task = task.parent_nursery.parent_task if task.parent_nursery else None


def _outside_scopes(task: Task) -> Iterator[trio.CancelScope]:
    """The cancel scopes around a task's current line, except for the task's own timeouts."""
    assert task.parent_nursery
    is_own = True
    status = task._cancel_status  # trio has no public way to list them
    while True:
        scope = status._scope
        is_own = is_own and scope is not task.parent_nursery.cancel_scope
        if not (is_own and (scope.deadline < inf or scope.cancel_called)):
            yield scope
        if status.parent is None:
            return
        status = status.parent
