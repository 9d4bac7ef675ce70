"""A learner's run, replayed and recorded for grading.

    run = Run.read(Path("2_split_vote.txt"))        scene commands, or a recording
    run.command_count                               6: the number of the learner's actions
    [timed.event.term for timed in run.events(BecameLeader)]
    run.recent_rejections()                         the rules that blocked progress
    run.checker.violations

Goals are evaluated on trace events and invariants, never on the commands themselves, so any route
to a goal counts.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.etcd.member.command import Expiry, decode_command
from learnetcd.etcd.tracing import TraceEvent
from learnetcd.etcd.tracing.elections import CandidateIgnored, VoteRefused
from learnetcd.etcd.tracing.replication import CommitHeldBack, EntryCommitted, ProposalDropped
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import (
    Campaign,
    Cancel,
    Decision,
    Note,
    PassTime,
    TypeLine,
)
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.language import conditions
from learnetcd.stepping.simulator.language.scene_commands import SceneCommand
from learnetcd.stepping.simulator.language.scene_file import Scene, parse
from learnetcd.stepping.simulator.language.scene_runner import SceneRunner, with_broken_rule
from learnetcd.stepping.simulator.recording import HEADER, Recording, make_recording
from learnetcd.stepping.simulator.sentences import event_sentence
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import read_text

REJECTION_EVENTS = (VoteRefused, CandidateIgnored, ProposalDropped, CommitHeldBack)
"""The trace events in which a rule rejected something."""
REJECTIONS_HEADING = "Raft's rules got in the way here:"
MAX_REJECTIONS = 3
MAX_NARRATION_LINES = 24
"""The most sentences that a reader can be expected to read individually."""
MAX_DECISIVE_LINES = 5
"""The most sentences used to explain why a prediction was wrong."""
ELECTION_MS = 200
"""Enough time for all votes in an election to arrive, at normal link speeds."""
WAITING_COMMANDS = ("elect ", "settle", "run until ")
"""The commands that fail if what they wait for never happens."""


@dataclass(frozen=True, slots=True)
class TimedEvent[Kind: TraceEvent]:
    """A trace event, with the step, time and member at which it occurred."""

    step: int
    at_ms: int
    member: int
    event: Kind

    def __str__(self) -> str:
        """Its sentence."""
        return event_sentence(self.event, self.member)


class CommandFailedError(UserError):
    """A command in a scene could not be completed."""

    def __init__(self, message: str, run: Run) -> None:
        """Keep the run up to the failure, which may already have reached the goal."""
        super().__init__(message)
        self.run = run


class Run:
    """A whole run, from its start to its end."""

    def __init__(self, setup: Setup, decisions: Iterable[Decision]) -> None:
        """Replay the decisions."""
        self.setup = setup
        self.decisions: tuple[Decision, ...] = ()
        self.checker = InvariantChecker()
        self.command_count = 0
        """The number of times the learner intervened."""
        self.remarks: tuple[str, ...] = ()
        """Notes about commands that had no effect."""
        self.printed = ""
        """What the commands of a file printed at the prompt."""
        self.scene: Scene | None = None
        """The scene whose commands produced the run, unless it was recorded."""
        self.start_step = 0
        """The step at which the learner took over. It is set before a goal is evaluated."""
        self.program_end_step = 0
        """The step at which a learner's client program returned its result, or was stopped."""
        self.stops = set[int]()
        """The places where the learner could have stopped, as numbers of decisions."""
        self._events: list[TimedEvent[TraceEvent]] = []
        self._pending_events: list[tuple[int, TraceEvent]] = []
        self.world = World(setup, tracer=self._trace, judge=self.checker)
        """The cluster, at the end."""
        self._record_pending_events()
        self.extend(decisions)

    def extend(self, decisions: Iterable[Decision]) -> None:
        """Continue the run."""
        before = len(self.decisions)
        self.decisions += tuple(decisions)
        for count, decision in enumerate(self.decisions[before:], before):
            if is_learner_action(self.world, decision):
                self.command_count += 1
                self.stops.add(count)
            self.world.decide(decision)
            self._record_pending_events()

    def _trace(self, member: int, event: TraceEvent) -> None:
        self._pending_events.append((member, event))

    def _record_pending_events(self) -> None:
        """Record the trace events of the last decision, with its step and its time."""
        for member, event in self._pending_events:
            self._events.append(TimedEvent(self.world.step, self.world.now, member, event))
        self._pending_events.clear()

    def events[Kind: TraceEvent](self, *kinds: type[Kind]) -> list[TimedEvent[Kind]]:
        """All trace events of some kinds, in order."""
        # Each one is rebuilt, so that the type checker knows its narrower type.
        return [
            TimedEvent(timed.step, timed.at_ms, timed.member, timed.event)
            for timed in self._events
            if isinstance(timed.event, kinds)
        ]

    def decisions_of_type[DecisionType: Decision](
        self, kind: type[DecisionType]
    ) -> list[DecisionType]:
        """All decisions of a kind, in order."""
        return [decision for decision in self.decisions if isinstance(decision, kind)]

    def narrate(self, after: int = 0) -> list[str]:
        """Describe the events after a step, one sentence per line, without asides or duplicates.

        For a long run, only landmarks are reported: elections, commits and responses to clients.
        Commits of the leader's clock are omitted, because at two per second they would drown out
        the rest.
        """
        return self._format_events(self._events_after(after), MAX_NARRATION_LINES)

    def narrate_decisive_events(self, after: int, decided_at: int) -> list[str]:
        """Return the last few sentences leading up to the deciding step.

        If there are no events up to that step, describe the end of the run instead.
        """
        later = self._events_after(after)
        events = [timed for timed in later if timed.step <= decided_at] or later
        final_events = [timed.event for timed in events if timed.step == events[-1].step]
        ends_with_landmark = any(event.landmark for event in final_events)
        # Above the limit, only landmarks remain. A low one would hide a deciding minor event.
        limit = MAX_DECISIVE_LINES if ends_with_landmark else MAX_NARRATION_LINES
        return self._format_events(events, limit)[-MAX_DECISIVE_LINES:]

    def _events_after(self, step: int) -> list[TimedEvent[TraceEvent]]:
        """Return the events after a step, without asides (minor remarks)."""
        return [timed for timed in self._events if timed.step > step and not timed.event.aside]

    def _format_events(self, events: list[TimedEvent[TraceEvent]], limit: int) -> list[str]:
        """Format events with timestamps, keeping only landmarks if there are more than `limit`."""
        if len({str(timed) for timed in events}) > limit:
            events = [
                timed
                for timed in events
                if timed.event.landmark and not self._is_clock_only_commit(timed.event)
            ]
        first_time = dict[str, int]()
        for timed in events:
            first_time.setdefault(str(timed), timed.at_ms)
        lines = [timestamped_line(at_ms, sentence) for sentence, at_ms in first_time.items()]
        return lines or ["Time passed, and nothing else happened."]

    def _is_clock_only_commit(self, event: TraceEvent) -> bool:
        """Whether an event commits nothing but the leader's clock, which drives key expiry."""
        if not isinstance(event, EntryCommitted) or self.checker.history is None:
            return False
        committed = self.checker.history.committed
        payloads = [committed[index].payload for index in range(event.first, event.last + 1)]
        return all(
            isinstance(payload, bytes) and isinstance(decode_command(payload), Expiry)
            for payload in payloads
        )

    def recent_rejections(self) -> list[str]:
        """Return the most recent rejections by rules, each with its reason."""
        last_time = {str(timed): timed.at_ms for timed in self.events(*REJECTION_EVENTS)}
        return [
            timestamped_line(at_ms, sentence)
            for sentence, at_ms in list(last_time.items())[-MAX_REJECTIONS:]
        ]

    def violated_invariants(self) -> tuple[str, ...]:
        """Return the names of the violated invariants, in order."""
        return tuple(violation.name for violation in self.checker.violations)

    def save(self, path: Path, title: str) -> None:
        """Save the run as a recording that the TUI can open."""
        path.write_text(make_recording(self.setup, self.decisions, title).text(), encoding="utf-8")

    @staticmethod
    def read(path: Path, hidden_rule: str = "") -> Run:
        """Read a recording or a file of commands; raise `UserError` if it cannot be run."""
        text = read_text(path, "run")
        if text.startswith(HEADER):
            recording = Recording.parse(text)
            return Run(recording.setup, recording.decisions)
        return Run.from_scene(parse(path.stem, text), hidden_rule)

    @staticmethod
    def from_scene(scene: Scene, hidden_rule: str = "") -> Run:
        """Run a scene's commands; if one fails, raise `CommandFailedError`, which names its line.

        `hidden_rule` is disabled even though the scene does not say so.
        """
        if hidden_rule:
            scene = with_broken_rule(scene, hidden_rule)
        runner = SceneRunner(scene.setup)
        remarks = []
        stops = set[int]()
        failure = ""
        numbered = [(0, command) for command in scene.start]  # the header's have no line number
        numbered += [(line.number, line.command) for line in scene.body if line.command is not None]
        for number, command in numbered:
            where = f"Line {number}, {command.text!r}"
            verb, _, member = command.text.partition(" ")
            if verb == "elect" and is_leader(runner.world, member):
                remarks.append(f"{where}, had no effect: {member} is already the leader.")
            try:
                runner.execute(command, scene.grain)
            except UserError as error:
                why = explain_lost_election(runner, member) if verb == "elect" else ""
                failure = f"{where}: {error}{why}"
                run_failed_command_partially(runner, command)
                break
            stops.add(len(runner.decisions))
        run = Run(scene.setup, runner.decisions)
        run.remarks = tuple(remarks)
        run.scene = scene
        run.stops |= stops
        if failure:
            raise CommandFailedError(failure, run)
        return run


def run_failed_command_partially(runner: SceneRunner, failed: SceneCommand) -> None:
    """Run the beginning of a command that failed because it would have waited forever."""
    if not failed.text.startswith(WAITING_COMMANDS):
        return
    verb, _, member_number = failed.text.partition(" S")
    with suppress(UserError):  # the member is down or paused
        if verb == "elect":
            runner.decide(Campaign(int(member_number)))
        for decision in due_decisions(runner.world, ELECTION_MS):
            runner.decide(decision)


def due_decisions(world: World, duration_ms: int) -> Iterator[Decision]:
    """Yield what happens by itself within some time. The caller must apply each decision."""
    end = world.now + duration_ms
    while True:
        due = next(iter(world.choices()), None)
        if due is None or due.at > end:
            return
        yield due.decision


def timestamped_line(at_ms: int, sentence: str) -> str:
    """Prefix a sentence with its time."""
    return f"{at_ms:>6,} ms  {sentence}"


def is_leader(world: World, member: str) -> bool:
    """Whether a member, such as `S1`, is a leader now."""
    return conditions.parse(f"{member} leads", world.member_ids).holds(world)


def explain_lost_election(runner: SceneRunner, member: str) -> str:
    """Explain how the other members respond when this one requests their votes."""
    number = int(member.removeprefix("S"))
    try:
        trial = Run(runner.world.setup, [*runner.decisions, Campaign(number)])
    except UserError:
        return ""  # it is dead or paused, as the error has said
    for decision in due_decisions(trial.world, ELECTION_MS):
        trial.extend([decision])
    rejections = trial.recent_rejections()
    return "\n".join(["", REJECTIONS_HEADING, *rejections]) if rejections else ""


def is_learner_action(world: World, decision: Decision) -> bool:
    """Whether a decision was the learner's, meaning that it would not have happened by itself.

    Typing a line doesn't count, but each request that the line sends does.
    """
    if isinstance(decision, PassTime | TypeLine):
        return False
    if isinstance(decision, Note) and decision.typed_command:
        return False
    if isinstance(decision, Cancel):
        record = world.clients.get(decision.request_id)
        if record and record.client:
            return False  # a named client, such as etcdctl, disconnects when it times out
    return not world_queries.is_automatic(world, decision)
