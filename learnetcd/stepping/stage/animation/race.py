"""The race of the election timers, which Play shows in slow motion.

    S1 ━━━━━━━━━━━━━━━━  →  ━━━━────────────
    S3 ━━━━━━━━━━━━      →  ────────────        S3 times out

A race is the first part of a timeout's beat. That beat has been computed by then, so a view must
hold back whatever names the winner.
"""

from __future__ import annotations

from bisect import bisect_right
from typing import NamedTuple

from learnetcd.stepping.stage.model import Beat

CAPTION = "Without heartbeats, the election timers run down."
ONE_TIMER_CAPTION = "Without heartbeats, an election timer runs down."

FULL_TIMER_S = 4.0
"""How long the winner's timer takes if it is full. The rest of a race thus keeps its rate."""

MIN_RACE_MS = 60
"""A timeout that comes sooner has been forced, or belongs to the previous race."""


class Race(NamedTuple):
    """The hops of a beat up to its timeout. The cluster's clock runs at one rate through them."""

    times_ms: tuple[int, ...]
    """The cluster's time at the start of each hop, and last at the timeout."""
    seconds: float
    """How long it takes to show at normal speed."""
    caption: str

    @property
    def hop(self) -> int:
        """The number of the hop in which the timer runs out."""
        return len(self.times_ms) - 2

    @property
    def start_ms(self) -> int:
        """The cluster's time at the start of the beat."""
        return self.times_ms[0]

    @property
    def end_ms(self) -> int:
        """The cluster's time at the timeout."""
        return self.times_ms[-1]

    def time_after(self, seconds: float) -> int:
        """The cluster's time once the race has been shown for a while. It stays before the end."""
        passed_ms = int((self.end_ms - self.start_ms) * seconds / self.seconds)
        return min(self.start_ms + passed_ms, self.end_ms - 1)

    def hops_played(self, now_ms: int) -> float:
        """How far the beat is at a time before the end: 1.5 in the middle of its second hop."""
        hop = bisect_right(self.times_ms, now_ms) - 1
        start_ms, end_ms = self.times_ms[hop : hop + 2]
        return hop + (now_ms - start_ms) / (end_ms - start_ms)


def race_of(beat: Beat) -> Race | None:
    """The race with which a beat starts, if it has one and its picture has timers."""
    if beat.kind != "timeout" or beat.board or beat.after.log_grid:
        return None
    starts_ms = []
    for hop in beat.hops:
        starts_ms.append(hop.before.now_ms)
        expired = [member for member in hop.ready.members if member.timer == 0]
        if not expired:
            continue
        waited_ms = hop.ready.now_ms - beat.before.now_ms
        if waited_ms < MIN_RACE_MS:
            return None
        seconds = FULL_TIMER_S * waited_ms / max(waited_ms, expired[0].timeout_ms)
        earlier = {member.id: member.timer_ms or 0 for member in beat.before.members}
        drained = [
            member
            for member in hop.ready.members
            if earlier.get(member.id, 0) - (member.timer_ms or 0) > waited_ms / 2
        ]
        caption = CAPTION if len(drained) > 1 else ONE_TIMER_CAPTION
        return Race((*starts_ms, hop.ready.now_ms), seconds, caption)
    return None
