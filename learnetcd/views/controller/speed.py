"""Playback speed: how many milliseconds of cluster time pass per second of real time.

    1 s = 50 ms        twenty times slower than real time: a message takes a fifth of a second
    1 s = 1,000 ms     real time
    as fast as possible

Until the user selects a speed, it is `1 s = 50 ms or more`: the cluster runs at 50 ms per second
while messages are in flight, and in real time otherwise. The first election therefore starts about
a second after `space` is pressed, and then plays in slow motion.
"""

from __future__ import annotations

from learnetcd.util.text import format_ms

SPEEDS = (1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 0)
"""The speeds, starting at a thousandth of real time; 0 means as fast as possible."""

REAL_TIME = 1_000

DEFAULT_LEVEL = SPEEDS.index(50)


class PlaybackSpeed:
    """Converts real seconds to whole milliseconds of cluster time, carrying over fractions."""

    def __init__(self) -> None:
        """Start at a speed slow enough to follow individual messages."""
        self.level = DEFAULT_LEVEL
        self.is_user_set = False
        self.remainder_ms = 0.0

    def __str__(self) -> str:
        """Format the speed for display."""
        if self.is_unlimited:
            return "as fast as possible"
        text = f"1 s = {format_ms(SPEEDS[self.level])}"
        return text if self.is_user_set else f"{text} or more"

    @property
    def is_unlimited(self) -> bool:
        """Whether the speed is "as fast as possible"."""
        return SPEEDS[self.level] == 0

    def change(self, by: int) -> None:
        """Change the speed by `by` levels, staying within the available range."""
        self.level = max(0, min(len(SPEEDS) - 1, self.level + by))
        self.remainder_ms = 0.0
        self.is_user_set = True

    def cluster_ms_for(self, seconds: float, idle_ms: int = 0) -> int:
        """Return the milliseconds of cluster time that correspond to `seconds` of real time.

        The next `idle_ms` contain no events, so they pass in real time unless the user has
        selected a speed.
        """
        self.remainder_ms += seconds * SPEEDS[self.level]
        due = int(self.remainder_ms)
        self.remainder_ms -= due
        if self.is_user_set:
            return due
        return max(due, min(idle_ms, int(seconds * REAL_TIME)))
