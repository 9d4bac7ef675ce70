"""Determinism: removing the chance that trio and Python would add to a program's run."""

import gc
from collections.abc import Iterator, MutableSequence
from contextlib import ExitStack, contextmanager
from random import Random
from threading import RLock
from typing import Any

from trio._core import _run as scheduler

from learnetcd.util.seeded_random import seeded_random

_lock = RLock()
"""The settings below belong to the whole process, so threads take turns to run their programs."""


class OldestFirst(Random):
    """Replaces the random source with which trio orders the tasks that are ready together."""

    def shuffle(self, tasks: MutableSequence[Any]) -> None:
        """Reverse the tasks, since trio has sorted them by age and starts from the end."""
        tasks.reverse()


_OLDEST_FIRST = OldestFirst()


@contextmanager
def deterministic(seed: str) -> Iterator[None]:
    """Make a trio run in this block depend only on the seed."""
    with ordered_scheduling(), seeded_random.set(Random(seed)):
        yield


@contextmanager
def ordered_scheduling() -> Iterator[None]:
    """Make trio run its tasks in the same order each time."""
    # trio has no public switch for this. pytest-trio and Hypothesis use the same two variables.
    settings = {"_ALLOW_DETERMINISTIC_SCHEDULING": True, "_r": _OLDEST_FIRST}
    with _lock, ExitStack() as restore:
        for name, value in settings.items():
            restore.callback(setattr, scheduler, name, getattr(scheduler, name))
            setattr(scheduler, name, value)
        # Collecting an abandoned watch closes it, which would add a step at an arbitrary time.
        if gc.isenabled():
            restore.callback(gc.enable)
            gc.disable()
        yield
