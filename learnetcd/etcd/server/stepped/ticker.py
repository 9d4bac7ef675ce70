"""A ticker: a thread that calls a function with the real time, until it is stopped.

A stepped cluster has no clock of its own that runs. The ticker lets it serve background requests
while the user is not looking, or is looking at its past.
"""

import threading
import time
from collections.abc import Callable

INTERVAL_S = 0.02
"""The pause between two calls, in which other threads can take the locks that the function uses."""


class Ticker:
    """Calls a function again and again, with the seconds of a monotonic clock."""

    def __init__(self, tick: Callable[[float], None]) -> None:
        """Create the thread, without starting it."""
        self._tick = tick
        self._is_stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, name="ticker", daemon=True)

    def start(self) -> None:
        """Start calling."""
        self._thread.start()

    def _run(self) -> None:
        while not self._is_stopped.wait(INTERVAL_S):
            self._tick(time.monotonic())

    def stop(self) -> None:
        """Make no further calls. A call in progress still finishes."""
        self._is_stopped.set()
