"""The race of the election timers, which Play shows in slow motion.

    S1 ━━━━━━━━━━━━━━━━  →  ━━━━────────────
    S3 ━━━━━━━━━━━━      →  ────────────        S3 times out

A race is the first part of a timeout's beat. That beat has been computed by then, so a view must
hold back whatever names the winner.
"""

from bisect import bisect_right
from collections.abc import Sequence
from typing import NamedTuple

from learnetcd.util.text import join_with_and
from learnetcd.view_model.model import Beat, Hop, Member

CAPTION = "Without heartbeats, the election timers run down."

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
    racers: tuple[int, ...]
    """The members that get no heartbeats."""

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
        winner = _timed_out_in(hop)
        if winner is None:
            continue
        waited_ms = hop.ready.now_ms - beat.before.now_ms
        if waited_ms < MIN_RACE_MS:
            return None
        seconds = FULL_TIMER_S * waited_ms / max(waited_ms, winner.timeout_ms)
        timed = [member for member in hop.ready.members if member.timer is not None]
        racers = [member for member in timed if member is winner or _is_racing(member, winner)]
        caption = _caption(racers, is_everyone=racers == timed)
        ids = tuple(member.id for member in racers)
        return Race((*starts_ms, hop.ready.now_ms), seconds, caption, ids)
    return None


def _timed_out_in(hop: Hop) -> Member | None:
    """The member whose timer runs out in a hop.

    Its timer may not be empty in `ready`, if the hop begins with a message a moment earlier.
    """
    after = {member.id: member for member in hop.after.members}
    for member in hop.ready.members:
        later = after.get(member.id, member)
        has_restarted = (later.timer_ms or 0) > (member.timer_ms or 0)
        is_campaigning = later.status in ("candidate", "pre-vote")
        if member.timer == 0 or (member.timer and has_restarted and is_campaigning):
            return member
    return None


def _is_racing(member: Member, winner: Member) -> bool:
    """Whether a timer has run for longer than it would between two heartbeats."""
    return member.timeout_ms - (member.timer_ms or 0) > winner.timeout_ms / 2


def _caption(racers: Sequence[Member], *, is_everyone: bool) -> str:
    names = join_with_and(member.name for member in racers)
    is_retry = any(member.role in ("candidate", "pre-candidate") for member in racers)
    cause = "Without a majority of votes" if is_retry else "Without heartbeats"
    if len(racers) == 1:
        return f"{cause}, the election timer of {names} runs down."
    if is_everyone:
        return f"{cause}, the election timers run down." if is_retry else CAPTION
    return f"{cause}, the election timers of {names} run down."
