"""A history: one start, all branches that grew from it, and the steps at which the user stopped.

    main       0---1---2-------5---6-----------9        stops at 2 (message), 6 (change), 9
    cut at 5                   +---6'---8'               its own stops; before 5 those of main

*Back* leads to the previous stop of the same grain. So stops are written down: if one press of a
key took three effects, one press takes all three back. A loaded recording and a free run have no
such stops; there *back* goes message by message.

The `Timeline` keeps the branches themselves. A session may have several histories, because another
profile or another scene is another start.

Left out: the order in which the user moved. *Undo* keeps that, in `navigation`.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from learnetcd.session.build_views.narration import Story
from learnetcd.simulator.class_vote import ClassVote
from learnetcd.simulator.decisions import Deliver, Drop, FireTimer
from learnetcd.simulator.grains import Grain
from learnetcd.simulator.invariants import Judge
from learnetcd.simulator.language.acts import Act
from learnetcd.simulator.recording import Recording
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.timeline import Timeline
from learnetcd.simulator.world_queries import LOCAL_WORK


@dataclass(frozen=True, slots=True)
class Position:
    """A place in the histories of a session: *undo* goes back to one."""

    history: int
    branch: str
    step: int
    later_ms: int = 0
    """Time that has passed on the screen since the last decision."""
    follows: bool = True
    """Whether *forward* repeats the recorded steps ahead."""


@dataclass(slots=True)
class Stops:
    """The steps at which the user stopped on one branch."""

    by_step: dict[int, Grain] = field(default_factory=lambda: {0: Grain.CHANGE})
    loose: list[tuple[int, int]] = field(default_factory=list)
    """(first, last): steps of free runs and recordings, where the user could not stop."""

    def up_to(self, step: int) -> Stops:
        """The stops that are left for a branch that parts at this step."""
        shared = {at: grain for at, grain in self.by_step.items() if at <= step}
        loose = [(first, min(last, step)) for first, last in self.loose if first <= step]
        return Stops(shared, loose)


@dataclass(frozen=True, slots=True)
class Origin:
    """The start of a history, apart from its setup."""

    title: str = ""
    """The scene's name, or the recording's title."""
    acts: tuple[Act, ...] = ()
    """Played before the user sees the cluster."""
    grain: Grain = Grain.MESSAGE
    """At EFFECT, no work of a member's own follows these acts."""
    watch: str = ""
    """The expression that the scene watches."""
    hides_rules: bool = False
    """Whether the user is to find out which rule is off: no view names it."""


Beginning = Origin
"""Its old name, for programs that import it."""


def begin(setup: Setup, beginning: Origin) -> History:
    """Start a history from a setup, and play the acts of its origin."""
    timeline = Timeline(setup, Judge())
    for act in beginning.acts:
        for decision in act.plan(timeline.world, beginning.grain):
            timeline.decide(decision)
    return History(timeline, beginning)


class History:
    """One start, its branches, its story, and the stops on it."""

    def __init__(self, timeline: Timeline, beginning: Origin) -> None:
        """Take a timeline; the steps that it has already count as a free run."""
        self.timeline = timeline
        self.beginning = beginning
        self.missing = ""
        """Why a recording could not be played to its end; empty if it could."""
        self.recording: Recording | None = None
        """The recording that is played little by little."""
        self.class_votes: tuple[ClassVote, ...] = ()
        """What a class was asked over the first branch."""
        self._times: dict[int, int] = {}
        self.story = Story(timeline)
        self._stops: dict[str, Stops] = {}
        self.loosen(1, timeline.length)

    @staticmethod
    def of(recording: Recording) -> History:
        """Put a recording ahead: its steps are played when they are needed, or by `play_on`."""
        history = History(Timeline(recording.setup, Judge()), Origin(recording.title))
        history.recording, history.class_votes = recording, recording.class_votes
        history.story.read(recording)
        history.loosen(1, history.timeline.length)
        history.play_on(0)
        return history

    def play_on(self, steps: int) -> None:
        """Play more steps of the recording; at its end, find out whether it is whole."""
        timeline = self.timeline
        timeline.play_to(timeline.recorded_to + steps)
        if self.recording is not None and timeline.is_played:
            self.missing = self.recording.ends_early(timeline.difference, timeline.recorded_to)
            self.recording = None

    def stops(self, branch: str) -> Stops:
        """The stops on a branch; a new branch begins with those that it shares with its parent."""
        if branch not in self._stops:
            record = next(one for one in self.timeline.branches() if one.name == branch)
            parent = self.stops(record.parent) if record.parent else Stops()
            self._stops[branch] = parent.up_to(record.parts_at)
        return self._stops[branch]

    def stop(self, grain: Grain) -> None:
        """Note that the user stopped here; the coarsest grain counts."""
        timeline = self.timeline
        by_step = self.stops(timeline.branch).by_step
        by_step[timeline.step] = max(grain, by_step.get(timeline.step, grain))

    def loosen(self, first: int, last: int) -> None:
        """Note that these steps were a free run."""
        if first > last:
            return
        loose = self.stops(self.timeline.branch).loose
        if loose and loose[-1][1] == first - 1:
            loose[-1] = (loose[-1][0], last)
        else:
            loose.append((first, last))

    def stop_before(self, step: int, grain: Grain) -> int:
        """The previous stop of a grain, on the current branch."""
        if step <= 0:
            return 0
        if grain is Grain.EFFECT:
            return step - 1
        stops = self.stops(self.timeline.branch)
        written = [at for at, of in stops.by_step.items() if at < step and of >= grain]
        # The end of a free run is a stop too: the start of a scene is one.
        stood = [last for _, last in stops.loose if last < step]
        stop = max([*written, *stood], default=0)
        loose = next((span for span in stops.loose if span[0] < step <= span[1] + 1), None)
        if loose is None:
            return stop
        return max(stop, self._natural_stop(step, grain, loose[0] - 1))

    def stop_after(self, step: int, grain: Grain) -> int:
        """The next stop of a grain ahead on the current branch, or its end."""
        by_step = self.stops(self.timeline.branch).by_step
        ahead = (at for at, of in by_step.items() if at > step and of >= grain)
        return min(ahead, default=self.timeline.length)

    def _natural_stop(self, step: int, grain: Grain, lowest: int) -> int:
        """The stop that a user would have made before `step` in this free run."""
        if grain is Grain.CHANGE:
            return max((stop for stop in self.story.stops() if stop < step), default=lowest)
        timeline = self.timeline
        step -= 1
        while step > lowest and isinstance(timeline.decision(step + 1), (*LOCAL_WORK, Drop)):
            step -= 1
        # Timers go with the message after them: most are heartbeats.
        while (
            step > lowest
            and isinstance(timeline.decision(step + 1), Deliver)
            and (isinstance(timeline.decision(step), FireTimer))
        ):
            step -= 1
        return step

    def votes_here(self) -> tuple[ClassVote, ...]:
        """Those that the current branch shares with the first one."""
        if not self.class_votes:
            return ()
        shared = self.timeline.same_until(self.timeline.branches()[0].name)
        return tuple(one for one in self.class_votes if one.answered_at <= shared)

    def time_of(self, step: int) -> int:
        """The cluster's clock at a step that the current branch shares with the first one."""
        if step not in self._times:
            self._times[step] = self.timeline.world_at(step).now
        return self._times[step]

    def in_profile(self, profile: str) -> History:
        """The same start with members of another profile."""
        return begin(replace(self.timeline.setup, profile=profile), self.beginning)

    def rename(self, old: str, new: str) -> None:
        """Give a branch a better name."""
        self.timeline.rename(old, new)
        self.story.renamed(old, new)
        if old in self._stops:
            self._stops[new] = self._stops.pop(old)
