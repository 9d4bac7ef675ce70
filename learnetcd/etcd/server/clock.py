"""A member's clock: monotonic time since startup, and the time of day.

    clock.now_ms           1240            since the member was started; never goes back
    clock.wall_ms          1784793600000   since 1970; an administrator may set it
    await clock.sleep(60)                  wait for 60 ms

This is the only source of time for a member and its driver, used for timers, request timeouts and
key expiry. A held cluster (`held_cluster`) replaces it in order to pause the member's time.
Connections use the system clock instead, for example for idle timeouts.
"""

import time

import trio


class Clock:
    """The real clock of this machine."""

    def __init__(self) -> None:
        self._began = time.monotonic()

    @property
    def now_ms(self) -> int:
        """Milliseconds since the start."""
        return int((time.monotonic() - self._began) * 1000)

    @property
    def wall_ms(self) -> int:
        """The time of day, in milliseconds since 1970."""
        return time.time_ns() // 1_000_000

    async def sleep(self, ms: int) -> None:
        """Sleep for `ms` milliseconds."""
        await trio.sleep(ms / 1000)
