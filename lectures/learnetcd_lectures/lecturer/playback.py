"""Play on a detour: whether the cluster is running, and how fast.

Only a browser knows how long a beat's animation takes. Each of the lecturer's pages therefore
reports the step that it has finished playing, and the first report advances the run for all.
The end of a race of the timers is reported in the same way.
"""

from dataclasses import dataclass

SLOWEST = 0.25
FASTEST = 8

MAX_BEATS = 1_000
"""Play then pauses, because the room keeps every beat, and sends them to each page that joins."""


@dataclass
class Playback:
    """The state of the Play button."""

    speed: float = 1
    beats_left: int = 0
    is_held: bool = False
    """Whether a page has a menu open, under which the cluster must not change."""
    race_step: int | None = None
    """The last step of the beat whose race the pages are showing."""

    @property
    def is_playing(self) -> bool:
        """Whether Play is on, even if it is held."""
        return self.beats_left > 0

    @property
    def race_speed(self) -> float | None:
        """How fast the pages show the race: 0 while it is frozen, and None without one."""
        if self.race_step is None:
            return None
        return self.speed if self.is_playing and not self.is_held else 0

    def play(self) -> None:
        """Turn Play on."""
        self.beats_left = MAX_BEATS
        self.is_held = False

    def pause(self) -> None:
        """Turn Play off."""
        self.beats_left = 0

    def change_speed(self, factor: float) -> None:
        """Multiply the speed, within the range of the player in a notebook."""
        self.speed = max(SLOWEST, min(self.speed * factor, FASTEST))
