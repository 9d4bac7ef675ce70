"""Recorded cases with a TTL of a few seconds, on a machine that may stall for longer.

A recording shows a key before its TTL of one second ends. Our server's clock therefore stops just
before that moment, until the case reaches the step that expects the expiry. Any mismatch fails.

The real etcd's clock cannot be stopped. If the run is late, the key is rightly gone, so the case
ends at that step. Its earlier steps have been compared, and nothing is played again.
"""

import math
import time
from collections.abc import Iterable

from tests.support.warm import WarmProcess

SHORT_S = 10
"""A stall may outlast a timer that is shorter than this."""
MARGIN_S = 0.1


class LateRunError(AssertionError):
    """A timer may have ended before a step that the recording has before its end."""


class ShortTimers:
    """The short timers that a case has started, and whose end it has not reached yet."""

    def __init__(self, processes: Iterable[object]) -> None:
        """`processes` are the members. A server on a simulated clock has none."""
        members = list(processes)
        self._ours = [member for member in members if isinstance(member, WarmProcess)]
        self._can_be_late = len(self._ours) < len(members)
        self._timers: list[tuple[float, float]] = []
        """The length of each, and the earliest time at which it can end."""

    def start(self, seconds: float) -> None:
        """Call this before the request that starts a timer."""
        if 0 < seconds < SHORT_S:
            now = min(time.monotonic(), self._limit())
            self._keep([*self._timers, (seconds, now + seconds)])

    def forget_all_but_the_last(self) -> None:
        """Call this after the request that renews a timer."""
        self._keep(self._timers[-1:])

    def clear(self) -> None:
        """The case now expects the timers to end."""
        self._keep([])

    def all_end_within(self, seconds: float) -> bool:
        """Whether there are timers, and a pause of this length is meant to outlast them."""
        return bool(self._timers) and all(length < seconds for length, _ in self._timers)

    def raise_if_late(self, details: str) -> None:
        if self._can_be_late and time.monotonic() >= self._limit():
            raise LateRunError(details)

    def _limit(self) -> float:
        return min((end - MARGIN_S for _, end in self._timers), default=math.inf)

    def _keep(self, timers: list[tuple[float, float]]) -> None:
        self._timers = timers
        for member in self._ours:
            member.clock_limit.value = self._limit()
