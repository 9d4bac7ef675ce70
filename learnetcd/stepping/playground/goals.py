"""The playground's goals, easiest first. Each is explained once the reader has caused it."""

from collections.abc import Callable
from dataclasses import dataclass

from learnetcd.stepping.playground.settings import SLOW_MS, Settings
from learnetcd.stepping.playground.timings import Timing


@dataclass(frozen=True, slots=True)
class Outcome:
    """A write that was sent under the present settings."""

    settings: Settings
    write: Timing
    deposed: int
    """The previous leader, if it lost its leadership although nothing but disks had changed."""

    @property
    def slow_disks(self) -> set[int]:
        """The running members whose disks are slow."""
        members = self.settings.members
        return {member.id for member in members if member.is_up and member.disk_ms >= SLOW_MS}

    @property
    def has_distant_member(self) -> bool:
        """Whether a running member is far away."""
        members = self.settings.members
        return any(member.is_up and member.distance_ms >= SLOW_MS for member in members)

    @property
    def delaying_disks(self) -> set[int]:
        """The members whose disks made the write slow."""
        return {part.disk for part in self.write.parts if part.disk and part.ms >= SLOW_MS}

    @property
    def is_fast(self) -> bool:
        """Whether the write took little longer than in a healthy cluster."""
        return self.write.latency_ms < SLOW_MS // 2


@dataclass(frozen=True, slots=True)
class Goal:
    """Something to try, and what it shows."""

    text: str
    explanation: str
    is_reached: Callable[[Outcome], bool]


GOALS = (
    Goal(
        "Slow a disk without slowing writes",
        "A write needs only a majority of the members. The fast ones are enough, so the leader "
        "does not wait. A client that is connected to the slow follower still would.",
        lambda outcome: bool(outcome.slow_disks) and outcome.is_fast,
    ),
    Goal(
        "Slow every write with one disk",
        "Every write passes through the leader, which sends nothing and responds to nobody "
        "while it waits for its disk. It stays the leader unless an fsync outlasts the "
        "election timeout.",
        lambda outcome: outcome.write.leader in outcome.delaying_disks,
    ),
    Goal(
        "Drag a member far away at no cost",
        "Like a slow disk, distance costs nothing while the nearby members are a majority, "
        "except to the distant member's own clients. What if a nearby one crashes?",
        lambda outcome: outcome.is_fast and outcome.has_distant_member,
    ),
    Goal(
        "Make writes wait for a follower's disk",
        "Too few fast members are left for a majority, so the leader needs a slow one.",
        lambda outcome: bool(outcome.delaying_disks - {outcome.write.leader}),
    ),
    Goal(
        "Cause an election with one disk",
        "The leader sent no heartbeat during its fsync, so the followers' timers ran out. "
        "As a follower, the same slow member delays only its own clients.",
        lambda outcome: outcome.deposed in outcome.slow_disks,
    ),
)
