"""A race of the election timers while it is on the screen.

Its beat has been computed, but the run is *held* before the timeout. The pane, the menus and the
footer therefore cannot know the winner. The run is *released* when the race ends.
"""

from dataclasses import replace

from learnetcd.view_model.facts.race import Race
from learnetcd.view_model.model import Frame, StageView, Stop
from learnetcd.view_model.run import Beats
from learnetcd_tui.painters.state import frame_during
from learnetcd_tui.painters.timing import hop_seconds

WHY = (
    "A member starts an election when its timer runs out. Each timeout is random, so usually one "
    "member is first."
)
CITATION = "Raft §5.2"

REFRESH_MS = 100
"""The diagram and the pane catch up with the timers at this interval of the cluster's time."""

LAG_MS = 25
"""They do so between two rounds of heartbeats, which would flicker below the diagram."""


class ShownRace:
    """The race of a run's current beat. It holds the run at the previous beat."""

    def __init__(self, race: Race, run: Beats) -> None:
        self._race = race
        self._run = run
        self._view = run.view()
        self._elapsed_s = 0.0

    @property
    def now_ms(self) -> int:
        """The cluster's time on the screen."""
        return self._race.time_after(self._elapsed_s)

    @property
    def racers(self) -> tuple[int, ...]:
        """The members that get no heartbeats."""
        return self._race.racers

    @property
    def is_over(self) -> bool:
        """Whether a timer has run out."""
        return self._elapsed_s >= self._race.seconds

    @property
    def animated_s(self) -> float:
        """How much of the beat's usual animation the race replaces."""
        return sum(hop_seconds(self._view.beat)[: self._race.hop + 1])

    def advance(self, seconds: float) -> bool:
        """Drain the timers, and return whether the rest of the screen is due to follow."""
        before_ms = self.now_ms
        self._elapsed_s += seconds
        return (self.now_ms - LAG_MS) // REFRESH_MS != (before_ms - LAG_MS) // REFRESH_MS

    def shown(self, view: StageView) -> StageView:
        """The held run's view with the race's words, clock and timers, and with nothing ahead."""
        frame = self._with_timers(view.beat.after)
        beat = replace(
            view.beat, after=frame, caption=self._race.caption, why=WHY, citation=CITATION
        )
        stops = self._view.stops[: self._view.number]
        if view.number == len(stops):
            stops += (Stop(beat.last, label=""),)
        return replace(view, beat=beat, stops=stops)

    def _with_timers(self, frame: Frame) -> Frame:
        timed = frame_during(self._view.beat, self._race.hops_played(self.now_ms))
        timers = {member.id: member for member in timed.members}
        members = []
        for member in frame.members:
            if member.heartbeat_ms is not None:
                left_ms = max(0, member.heartbeat_ms - (self.now_ms - frame.now_ms))
                members.append(replace(member, heartbeat_ms=left_ms))
            else:
                members.append(timers.get(member.id, member))
        return replace(frame, now_ms=self.now_ms, members=tuple(members))

    @property
    def is_held(self) -> bool:
        """Whether the run is still where `hold` has left it."""
        return self._run.view().number == self._view.number - 1

    def hold(self) -> None:
        """Put the run before the timeout."""
        self._run.seek(self._view.number - 1)

    def release(self) -> None:
        """Put the run at the end of the beat."""
        self._run.seek(self._view.number)
