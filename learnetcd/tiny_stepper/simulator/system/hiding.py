"""Whether the code that a thread runs is hidden, and output that respects this."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from io import StringIO
from threading import RLock, local
from typing import Any, TextIO

_thread = local()


def is_hidden() -> bool:
    """Whether the code that is running must have no effect outside the simulation."""
    return getattr(_thread, "is_hidden", False)


@contextmanager
def hidden() -> Iterator[None]:
    """Hide what this thread does in a block, in all of its tasks."""
    previous = is_hidden()
    _thread.is_hidden = True
    try:
        yield
    finally:
        _thread.is_hidden = previous


def unless_hidden(function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a function, so that a hidden call does nothing."""

    def call(*arguments: object, **options: object) -> object:
        return None if is_hidden() else function(*arguments, **options)

    return call


class Output(StringIO):
    """A run's stdout or stderr. It lasts as long as the run, because a log handler keeps it."""

    def __init__(self) -> None:
        super().__init__()
        self.destination: TextIO | None = None
        """Where to pass text on at once, instead of keeping it."""
        self._lock = RLock()

    def write(self, text: str) -> int:
        """Keep the text, unless it is hidden."""
        if is_hidden():
            return len(text)
        if self.destination:
            print(text, end="", file=self.destination, flush=True)
            return len(text)
        with self._lock:
            return super().write(text)

    def take(self) -> str:
        """Return what has been written, and forget it."""
        with self._lock:
            text = self.getvalue()
            self.seek(0)
            self.truncate()
        return text
