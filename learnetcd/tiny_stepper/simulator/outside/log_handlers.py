"""The handlers that a simulated process has added to `logging`.

Python has one set of loggers for all members and for the user's own program. A process's handlers
are attached only while it runs, so each member configures logging as if it were alone.
"""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from logging import FileHandler, Handler, Logger, getLogger
from pathlib import Path
from threading import Thread, current_thread
from weakref import WeakKeyDictionary

from learnetcd.tiny_stepper.simulator.system.hiding import hidden, is_hidden

_attached: WeakKeyDictionary[Thread, list[LogHandlers]] = WeakKeyDictionary()
"""By thread, with the innermost last."""
_add_handler = Logger.addHandler


class LogHandlers:
    """Those of one process, or of the modules that all members share."""

    def __init__(self) -> None:
        self.added: list[tuple[Logger, Handler]] = []

    def attach(self) -> None:
        """Add the handlers to their loggers, and collect those that this thread adds next."""
        _attached.setdefault(current_thread(), []).append(self)
        for logger, handler in self.added:
            _add_handler(logger, handler)

    def detach(self) -> None:
        """Reverse `attach`, and forget the handlers that the code itself has removed."""
        _attached[current_thread()].pop()
        self.added = [
            (logger, handler) for logger, handler in self.added if handler in logger.handlers
        ]
        for logger, handler in self.added:
            logger.removeHandler(handler)

    @contextmanager
    def attached(self) -> Iterator[None]:
        """Attach the handlers for a block."""
        self.attach()
        try:
            yield
        finally:
            self.detach()


def get_logger(name: str | None = None) -> Logger:
    """`logging.getLogger`. A private module's `__name__` stands for one such as `mine.raft`."""
    if isinstance(name, str) and name.startswith("tiny_run_") and name in sys.modules:
        path = Path(str(sys.modules[name].__file__))
        name = f"{path.parent.name}.{path.stem}"
    return getLogger(name)


def add_handler(logger: Logger, hdlr: Handler) -> None:
    """`Logger.addHandler`."""
    if is_hidden() and isinstance(hdlr, FileHandler):
        hdlr.mode = "a"  # with `delay=True`, it opens its file only after the replay
    owners = _attached.get(current_thread())
    if owners and hdlr not in logger.handlers:
        owners[-1].added.append((logger, hdlr))
    _add_handler(logger, hdlr)


def remove_handlers_of(thread: Thread) -> None:
    """Clean up after a thread that is blocked, and may never detach its handlers."""
    for owner in list(_attached.get(thread, ())):
        for logger, handler in owner.added:
            logger.removeHandler(handler)


@contextmanager
def hidden_process() -> Iterator[None]:
    """Hide a block, and discard the handlers that it adds."""
    with hidden(), LogHandlers().attached():
        yield
