"""Garbage collection: how each kind of process keeps Python's search for reference cycles short.

A full collection visits every object and blocks everything else. Most of our objects (modules,
logs, stores, a run's history) are long-lived, so it finds almost nothing. The remedies are to
collect less often, and to *freeze* objects so that later collections skip them. Reference counting
still frees frozen objects.

| process | policy | function |
|---|---|---|
| a command or a web page starts | freeze what the imports created | `import_at_startup` |
| a server | freeze a large store, and thaw it occasionally | `tune_for_server` |
| a search for bugs | collect rarely | `tune_for_search` |
| the TUI | collect on a timer, and freeze the rest | `tune_for_tui`, `collect_and_freeze` |

Source: Python's documentation of `gc.freeze`.
"""

import gc
import sys
from collections.abc import Callable
from importlib import import_module
from itertools import count
from types import ModuleType

NEVER = 1 << 30
"""A threshold that is not reached."""

SERVER_THRESHOLDS = 10_000, 3, 1
"""Collect after 10,000 new objects instead of 700, and fully after about 100,000."""
MANY_SURVIVORS = 50_000
"""A server freezes its objects when more than this many survive a full collection."""
FREEZES_BEFORE_THAW = 200
OLDEST_GENERATION = 2

SEARCH_THRESHOLDS = 100_000, 50, 50

TUI_THRESHOLD = 50_000
"""Python's default would start several collections during one key press."""
TUI_INTERVAL_S = 1.0
"""How often the TUI calls `collect_and_freeze`."""

_freezes = count(1)


def import_at_startup(name: str) -> ModuleType:
    """Import a module, and exempt all existing objects from later collections.

    Imports create some hundred thousand objects. The collector visits each of them only once here,
    which frees the temporary classes that `dataclass` leaves behind.
    """
    if name in sys.modules:
        return import_module(name)
    youngest, *older = gc.get_threshold()
    gc.set_threshold(youngest, NEVER, NEVER)
    try:
        return import_module(name)
    finally:
        gc.freeze()
        gc.set_threshold(youngest, *older)


def tune_for_server() -> None:
    """Keep collections short. With 100,000 keys, a full one takes several heartbeat intervals."""
    gc.set_threshold(*SERVER_THRESHOLDS)
    if _freeze_survivors not in gc.callbacks:
        gc.callbacks.append(_freeze_survivors)


def _freeze_survivors(phase: str, info: dict[str, int]) -> None:
    """Freeze the survivors of a full collection, if there are many."""
    is_after_full = phase == "stop" and info["generation"] == OLDEST_GENERATION
    if is_after_full and len(gc.get_objects(OLDEST_GENERATION)) > MANY_SURVIVORS:
        freeze_number = next(_freezes)
        if freeze_number % FREEZES_BEFORE_THAW == 0:
            gc.unfreeze()  # otherwise a frozen cycle, such as a closed connection, would leak
        else:
            gc.freeze()


def tune_for_search() -> None:
    """Collect rarely, which costs about ten megabytes.

    Each collection scans thousands of live worlds, which by default takes a third of the run time.
    """
    gc.set_threshold(*SEARCH_THRESHOLDS)


def tune_for_tui() -> Callable[[], None]:
    """Leave most collections to the TUI's timer. Return a function that undoes this."""
    usual = gc.get_threshold()
    gc.set_threshold(TUI_THRESHOLD)
    return lambda: gc.set_threshold(*usual)


def collect_and_freeze() -> None:
    """Collect garbage among new objects, and exempt the rest from later collections.

    Scanning a run's history of a million objects would delay a key press by 100 ms.
    """
    gc.collect()
    gc.freeze()
