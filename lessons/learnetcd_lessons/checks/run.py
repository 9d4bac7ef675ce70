"""Run: what a learner made happen, played again and recorded for the judge.

    run = Run.read(Path("2_split_vote.txt"))        acts in the language of scenes, or a recording
    run.acts                                        6: what the learner did; the rest followed
    [one.event.term for one in run.events(BecameLeader)]
    run.obstacles()                                 the rules that stood in the way
    run.judge.violations

Goals are read from the trace events and the invariants, never from the acts. So every route to a
goal counts.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Generic, TypeVar

from learnetcd.core.member.command import Expiry, decode_command
from learnetcd.core.tracing import TraceEvent
from learnetcd.core.tracing.elections import CandidateIgnored, VoteRefused
from learnetcd.core.tracing.replication import CommitHeldBack, EntryCommitted, ProposalDropped
from learnetcd.errors import UserError
from learnetcd.simulator import world_queries
from learnetcd.simulator.decisions import Campaign, Decision, PassTime
from learnetcd.simulator.invariants import Judge
from learnetcd.simulator.language import conditions
from learnetcd.simulator.language.scene_file import Scene, parse
from learnetcd.simulator.language.scene_runner import SceneRunner, with_broken_rule
from learnetcd.simulator.recording import HEADER, Recording
from learnetcd.simulator.sentences import event_sentence
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.timeline import Timeline
from learnetcd.simulator.world import World
from learnetcd.text import read_text

Kind = TypeVar("Kind", bound=TraceEvent)
Chosen = TypeVar("Chosen", bound=Decision)

REFUSALS = (VoteRefused, CandidateIgnored, ProposalDropped, CommitHeldBack)
"""Trace events in which a rule said no."""
MOST_OBSTACLES = 3
LONGEST_STORY = 24
"""Sentences that a reader still reads one by one."""
MOST_DECISIVE = 5
"""Sentences that say why a prediction was wrong."""
ELECTION_MS = 200
"""After this time all votes of an election have arrived, on links of the usual speed."""


@dataclass(frozen=True, slots=True)
class Happening(Generic[Kind]):
    """Something that happened: after which decision, at which member."""

    step: int
    at_ms: int
    member: int
    event: Kind

    def __str__(self) -> str:
        """Its sentence."""
        return event_sentence(self.event, self.member)


Told = Happening
"""Its old name, for programs that import it."""


class Run:
    """A whole run, from its start to its end."""

    def __init__(self, setup: Setup, decisions: Iterable[Decision]) -> None:
        """Play it."""
        self.setup = setup
        self.decisions = tuple(decisions)
        self.judge = Judge()
        self.acts = 0
        """How often the learner interfered."""
        self.remarks: tuple[str, ...] = ()
        """Acts that did nothing, in sentences."""
        self._happened: list[Happening[TraceEvent]] = []
        self._traced: list[tuple[int, TraceEvent]] = []
        self.world = World(setup, tracer=self._trace, judge=self.judge)
        """The cluster, at the end."""
        self._note()
        for decision in self.decisions:
            self.acts += is_an_act(self.world, decision)
            self.world.decide(decision)
            self._note()

    def _trace(self, member: int, event: TraceEvent) -> None:
        self._traced.append((member, event))

    def _note(self) -> None:
        """Record the trace events of the last decision, with its step and its time."""
        step, now = self.world.step, self.world.now
        self._happened += [Happening(step, now, member, event) for member, event in self._traced]
        self._traced.clear()

    def events(self, *kinds: type[Kind]) -> list[Happening[Kind]]:
        """All trace events of some kinds, in order."""
        found: list[Happening[Kind]] = []
        for one in self._happened:
            if isinstance(one.event, kinds):
                found.append(Happening(one.step, one.at_ms, one.member, one.event))
        return found

    told = events
    """The old name."""

    def decided(self, kind: type[Chosen]) -> list[Chosen]:
        """All decisions of a kind, in order."""
        return [decision for decision in self.decisions if isinstance(decision, kind)]

    def story(self, after: int = 0) -> list[str]:
        """What happened after a step, a sentence a line; without asides, each sentence once.

        Of a long run only the landmarks are told: elections, commits, answers to clients. Commits
        of the leader's time are left out: with two a second, they would bury the others.
        """
        return self._told(self._news(after, self.world.step), LONGEST_STORY)

    def decisive(self, after: int, decided_at: int) -> list[str]:
        """The end of the story up to the step that decided, in a few sentences.

        If nothing was told up to there, it is the end of the run.
        """
        news = self._news(after, decided_at) or self._news(after, self.world.step)
        by_landmark = any(one.event.landmark for one in news if one.step == news[-1].step)
        return self._told(news, MOST_DECISIVE if by_landmark else LONGEST_STORY)[-MOST_DECISIVE:]

    def _news(self, after: int, until: int) -> list[Happening[TraceEvent]]:
        """What happened in some steps, without asides."""
        return [one for one in self._happened if after < one.step <= until and not one.event.aside]

    def _told(self, happened: list[Happening[TraceEvent]], most: int) -> list[str]:
        """The sentences with their times; of more than `most`, those of landmarks."""
        if len({str(one) for one in happened}) > most:
            happened = [
                one for one in happened if one.event.landmark and not self._commits_time(one.event)
            ]
        first_time = dict[str, int]()
        for one in happened:
            first_time.setdefault(str(one), one.at_ms)
        lines = [line(at_ms, sentence) for sentence, at_ms in first_time.items()]
        return lines or ["Time passed, and nothing else happened."]

    def _commits_time(self, event: TraceEvent) -> bool:
        """Whether entries were committed that hold only the leader's time, by which keys expire."""
        if not isinstance(event, EntryCommitted) or self.judge.history is None:
            return False
        committed = self.judge.history.committed
        payloads = [committed[index].payload for index in range(event.first, event.last + 1)]
        return all(
            isinstance(payload, bytes) and isinstance(decode_command(payload), Expiry)
            for payload in payloads
        )

    def obstacles(self) -> list[str]:
        """The last rules that said no, each with its reason."""
        last_time = {str(one): one.at_ms for one in self.events(*REFUSALS)}
        return [line(at_ms, said) for said, at_ms in list(last_time.items())[-MOST_OBSTACLES:]]

    def violated(self) -> tuple[str, ...]:
        """The invariants that broke, by name, in order."""
        return tuple(violation.name for violation in self.judge.violations)

    def save(self, path: Path, title: str) -> None:
        """Write it to a file that the screen can open."""
        timeline = Timeline(self.setup)
        for decision in self.decisions:
            timeline.decide(decision)
        path.write_text(Recording.of(timeline, title).text(), encoding="utf-8")

    @staticmethod
    def read(path: Path, hidden_rule: str = "") -> Run:
        """Read a recording, or a text with acts; a `UserError` if it can't be played."""
        text = read_text(path, "run")
        if text.startswith(HEADER):
            recording = Recording.parse(text)
            return Run(recording.setup, recording.decisions)
        return Run.of(parse(path.stem, text), hidden_rule)

    @staticmethod
    def of(scene: Scene, hidden_rule: str = "") -> Run:
        """Play the acts of a scene; a `UserError` names the line of an act that can't be done.

        The hidden rule is off, though the scene does not say so.
        """
        if hidden_rule:
            scene = with_broken_rule(scene, hidden_rule)
        stage, remarks = SceneRunner(scene.setup), list[str]()
        numbered = [(0, act) for act in scene.start]
        numbered += [(one.number, one.act) for one in scene.body if one.act is not None]
        for number, act in numbered:
            verb, _, member = act.text.partition(" ")
            if verb == "elect" and leads(stage.world, member):
                remarks.append(f"Line {number}, {act.text!r}, did nothing: {member} leads already.")
            try:
                stage.do(act, scene.grain)
            except UserError as error:
                why = why_not_elected(stage, member) if verb == "elect" else ""
                raise UserError(f"Line {number}, {act.text!r}: {error}{why}") from None
        run = Run(scene.setup, stage.decisions)
        run.remarks = tuple(remarks)
        return run


def line(at_ms: int, sentence: str) -> str:
    """A sentence with its time."""
    return f"{at_ms:>6} ms  {sentence}"


def leads(world: World, member: str) -> bool:
    """Whether a member, such as `S1`, is a leader now."""
    return conditions.parse(f"{member} leads", world.member_ids).holds(world)


def why_not_elected(stage: SceneRunner, member: str) -> str:
    """The answers of the other members when this one asks for their votes."""
    number = int(member.removeprefix("S"))
    try:
        tried = Run(stage.world.setup, [*stage.decisions, Campaign(number)])
    except UserError:
        return ""  # it is dead or paused, as the error has said
    end = tried.world.now + ELECTION_MS
    decisions = [*tried.decisions]
    while (first := next(iter(tried.world.choices()), None)) is not None and first.at <= end:
        decisions.append(first.decision)
        tried.world.decide(first.decision)
    refusals = Run(stage.world.setup, decisions).obstacles()
    return "\n".join(["", "In the way stood:", *refusals]) if refusals else ""


def is_an_act(world: World, decision: Decision) -> bool:
    """Whether the learner did this: it would not have happened by itself."""
    return not (isinstance(decision, PassTime) or world_queries.happens_by_itself(world, decision))
