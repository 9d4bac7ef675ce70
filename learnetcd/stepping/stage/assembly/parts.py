"""The division of a run into parts, each of which is one cause and its effect in Raft.

    steps    submit fsync deliver fsync deliver ...
    parts    |- request -|--- stored ---|- commit ...

No part spans two written captions, or two typed lines. A long run is divided only within a window
around the current step, and a part that the current branch shares with the previous one is kept.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator

from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.session import StepSize
from learnetcd.stepping.simulator.decisions import (
    ChangeSettings,
    MeasureDatabase,
    PassTime,
    Submit,
    TypeLine,
)
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.assembly.background import only_closes_connections
from learnetcd.stepping.stage.pictures.inside import waits
from learnetcd.stepping.stage.steps.memory import BeatPart, Memory, opening_memory
from learnetcd.stepping.stage.steps.spans import Span, recorded_span
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.util.progress import checkpoint

WINDOW = 1_500
"""A long run is divided into beats only within this many steps of the current one."""

WIDEST_WINDOW = 10_000

BRIEF_MS = 400
"""A shorter wait within a typed command gets no beat."""

RECOVERY_KINDS = ("restart", "snapshot", "compact")
RECOVERY_PARTS = 8


class Parts:
    """The parts of the current branch of one history, from the world `origin` on."""

    def __init__(self, history: History, opening: int, *, hides_watchers: bool = False) -> None:
        """The steps up to `opening` only set the scene."""
        self.history = history
        self.opening = opening
        self.hides_watchers = hides_watchers
        self.shows_disks = history.origin.step_size is StepSize.EFFECT
        self.storyboard = history.storyboard.for_run(())
        """As much of the history's storyboard as this branch follows."""
        self.stops_at_waits = False
        self.parts: list[BeatPart] = []
        self._client_names: dict[int, str] = {}
        """The names that the run itself has, by request ID."""
        self._background_until = 0
        self._typed_lines: list[range] = []
        """The steps that each line typed at the prompt has caused. No beat spans two commands."""
        self._origin: World | None = None
        self._origin_memory = Memory()
        self._branch = history.timeline.branch
        self._length = -1  # unlike any real length, so that the first update reads the branch

    def update(self) -> None:
        """Follow the timeline to its current branch and step."""
        timeline = self.history.timeline
        if (timeline.branch, timeline.played_to) != (self._branch, self._length):
            self._follow_branch()
        self._move_window(timeline.step)
        self._add_parts(timeline.step + WINDOW)

    def cover(self, steps: range) -> None:
        """Move the window ahead to exactly these steps. It keeps its memory of the earlier ones."""
        timeline = self.history.timeline
        is_next = bool(self.parts) and self.end.step == steps.start - 1
        world = self.end if is_next else timeline.world_at(steps.start - 1)
        if self.parts:
            self._origin_memory = self.parts[-1].memory_after
        else:
            self._follow_branch()
            self._origin_memory = opening_memory(timeline, world)
        self._origin = world
        self.parts = []
        self._add_parts(steps.stop - 1, is_exact=True)

    def widen(self) -> None:
        """Let the window reach from the opening to the end, unless that would take too long."""
        timeline = self.history.timeline
        limit = self.opening + WIDEST_WINDOW
        if not self.opening <= timeline.step <= timeline.played_to <= limit:
            return
        if self.origin.step > self.opening:
            self._origin = None
            self._move_window(self.opening)
        self._add_parts(timeline.played_to)

    def _move_window(self, step: int) -> None:
        """Start again if a step is outside the known parts, or drop those far before it."""
        timeline = self.history.timeline
        first = self.opening if step >= self.opening else 0
        if self._is_outside_window(step, first):
            start = first if step - first <= WINDOW else step - WINDOW // 5
            self._origin = timeline.world_at(start)
            self._origin_memory = Memory()
            if start == self.opening:
                self._origin_memory = opening_memory(timeline, self._origin)
            self.parts = []
        elif len(self.parts) > WINDOW and self.parts[WINDOW // 2].last < step:
            self.parts = self.parts[WINDOW // 2 :]
            self._origin = self.parts[0].span.before

    def _is_outside_window(self, step: int, first: int) -> bool:
        """Whether a step needs a new window. No window starts before the step `first`."""
        if self._origin is None:
            return True
        is_before = step <= self._origin.step and self._origin.step > first
        return is_before or step > self.end.step + WINDOW

    def _add_parts(self, step: int, *, is_exact: bool = False) -> None:
        """Divide the recorded run into parts, up to the one that has a step, or exactly to it."""
        last = step if is_exact else self.history.timeline.played_to
        while (world := self.end).step < min(last, step):
            checkpoint("Building the timeline", world.step)
            memory = self.parts[-1].memory_after if self.parts else self._origin_memory
            part = self._build_part(world, last, memory)
            if self._continues_last_part(part.span):
                previous = self.parts.pop()
                steps = previous.span.steps + part.span.steps
                part = BeatPart(Span(previous.span.before, steps, part.span.after), previous.memory)
            self.parts.append(part)

    def _continues_last_part(self, span: Span) -> bool:
        """Whether a span is too slight for a part of its own, and may join the previous one."""
        if not self.parts or span.before.step in self._scripted_boundaries():
            return False
        only_measures = all(isinstance(step.decision, MeasureDatabase) for step in span.steps)
        if only_measures and span.before.setup.beginnings:  # real members do so at any time
            return True
        if only_closes_connections(span, hides_watchers=self.hides_watchers):
            return True
        if self._only_changes_settings(self.parts[-1].span):  # as a lecture does before a step
            return True
        return self._is_rest_of_command(span) or _is_brief_wait_of_program(span)

    @property
    def origin(self) -> World:
        """The world before the first part."""
        assert self._origin is not None, "call `update` first"
        return self._origin

    @property
    def end(self) -> World:
        """The world after the last part."""
        return self.parts[-1].span.after if self.parts else self.origin

    def has_left_scene(self, step: int) -> bool:
        """Whether the run has departed from the script by a step, and so misses some captions."""
        shared = self.storyboard
        written = self.history.storyboard
        return step > len(shared.decisions) and len(shared.captions) < len(written.captions)

    def recovering_member(self) -> int:
        """A member that has just restarted, or saved or received a snapshot; 0 if none has."""
        end = bisect_left(self.parts, self.history.timeline.step, key=lambda part: part.last) + 1
        for part in reversed(self.parts[max(0, end - RECOVERY_PARTS) : end]):
            for step in part.span.causes:
                if step.cause and step.cause.kind in RECOVERY_KINDS:
                    return step.cause.member
        return 0

    def unscripted_steps(self, since: int) -> Iterator[Step]:
        """The steps after `since`, up to the current one, that belong to no script."""
        since = max(since, len(self.storyboard.decisions))
        now = self.history.timeline.step
        for part in self.parts[bisect_right(self.parts, since, key=lambda part: part.last) :]:
            yield from (step for step in part.span.steps if since < step.number <= now)

    def _follow_branch(self) -> None:
        """Catch up with a timeline that has grown, or has switched to another branch."""
        timeline = self.history.timeline
        if timeline.branch == self._branch:
            known = max(0, self._length)
        else:
            self._drop_unshared_parts()
            known = 0
        self._branch = timeline.branch
        self._length = timeline.played_to
        decisions = map(timeline.decision, range(1, timeline.played_to + 1))
        self.storyboard = self.history.storyboard.for_run(decisions)
        self._background_until = self._last_named_request()
        self._read_clients_after(known)

    def _drop_unshared_parts(self) -> None:
        """Drop the parts of the previous branch that the timeline's current one does not share."""
        timeline = self.history.timeline
        is_known = any(branch.name == self._branch for branch in timeline.branches())
        shared = timeline.last_shared_step(self._branch) if is_known else -1
        self.parts = [part for part in self.parts if part.last <= shared]
        if self._origin and self._origin.step > shared:
            self._origin = None

    def _last_named_request(self) -> int:
        """The ID of the script's last request by a named client, capped where the run leaves it."""
        decisions = self.storyboard.decisions
        followed = [decision.request_id for decision in decisions if isinstance(decision, Submit)]
        last_named = max(self.history.storyboard.client_names, default=0)
        return min(last_named, max(followed, default=0))

    def _read_clients_after(self, known: int) -> None:
        """Record the client names and the typed lines in the steps after `known`."""
        timeline = self.history.timeline
        added = timeline.decisions_between(known, timeline.played_to)
        if not known:
            self._client_names = {}
        self._client_names |= {
            decision.request_id: decision.client
            for decision in added
            if isinstance(decision, Submit) and decision.client
        }
        if self._typed_lines or any(isinstance(decision, TypeLine) for decision in added):
            from learnetcd.stepping.prompt.follower import shell_through  # lazy: it needs `ctl`

            shell = shell_through(self.history, timeline.played_to)
            self._typed_lines = list(shell.line_steps)
            self._client_names |= shell.scheduler.client_names  # older recordings have no names

    def _typed_line_at(self, step: int) -> range | None:
        """The steps of the typed line that has caused a step, if one has."""
        after = bisect_right(self._typed_lines, step, key=lambda steps: steps.start)
        if after and step in self._typed_lines[after - 1]:
            return self._typed_lines[after - 1]
        return None

    def _only_changes_settings(self, span: Span) -> bool:
        """Whether a span changes settings that neither the script nor a typed line has named."""
        are_settings = all(isinstance(step.decision, ChangeSettings) for step in span.steps)
        return are_settings and self._is_free_play(span.after.step)

    def _is_rest_of_command(self, span: Span) -> bool:
        """Whether a span only finishes a typed line, whose effect should stay in the picture."""
        is_brief = span.after.now - span.before.now < BRIEF_MS
        is_typed = self._typed_line_at(span.after.step) is not None
        return is_brief and is_typed and self._is_mere_wait(span)

    def _is_mere_wait(self, span: Span) -> bool:
        """Whether nothing happens in a span. In a player, the end of a slow apply is something."""
        if self._shows_waits_in(span) and waits.has_slow_apply(span):
            return False
        return not any(step.cause for step in span.steps)

    def _shows_waits_in(self, span: Span) -> bool:
        """A script keeps its beats, even in a player."""
        return self.stops_at_waits and span.after.step > len(self.storyboard.decisions)

    def _scripted_boundaries(self) -> list[int]:
        """The steps at which written beats start and end, as far as the run follows the script."""
        captions = self.history.storyboard.captions
        shared = len(self.storyboard.decisions)
        steps = (step for caption in captions for step in (caption.first - 1, caption.last))
        return [step for step in steps if step <= shared]

    def _build_part(self, world: World, last: int, memory: Memory) -> BeatPart:
        """The part that starts at `world`, and ends by the step `last` and within its caption."""
        boundaries = self._scripted_boundaries()
        for line in self._typed_lines:
            boundaries += [line.start - 1, line.stop - 1]
        ahead = [step for step in boundaries if step > world.step]
        last = min([last, *ahead])
        recorded = map(self.history.timeline.decision, range(world.step + 1, last + 1))
        return BeatPart(recorded_span(world, recorded, shows_disks=self.shows_disks), memory)

    def _is_free_play(self, step: int) -> bool:
        """Whether neither the script nor a typed line has caused a step."""
        return step > len(self.storyboard.decisions) and not self._typed_line_at(step)


def _is_brief_wait_of_program(span: Span) -> bool:
    """Whether a program only waits for a moment, for example while a response travels."""
    if not span.after.clients.states or span.causes:
        return False
    is_brief = span.after.now - span.before.now < BRIEF_MS
    return is_brief and isinstance(span.steps[-1].decision, PassTime)
