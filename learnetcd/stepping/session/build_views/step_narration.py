"""One step in words: a sentence for each event, and its marks on the timeline.

    17   S2 starts an election for term 1 and sends RequestVote: its election timer expired.
    18   S2 completes an fsync and can now send any messages that waited for it.

Sentences are not stored. Members emit trace events and runs are replayable, so to narrate some
steps, this module replays just those steps with a tracer. The same steps always produce the same
sentences and the same event ids: (member, input number, event number within that input).

Outside actions, such as a partition, a dropped message or a crash, emit no trace events.
`simulator.sentences` describes those.
"""

from collections.abc import Iterator
from dataclasses import replace

from learnetcd.etcd.tracing import TraceEvent
from learnetcd.etcd.tracing.elections import BecameCandidate, BecameLeader
from learnetcd.etcd.tracing.replication import EntriesRemoved, EntryCommitted, SnapshotAccepted
from learnetcd.etcd.tracing.storage import KeysExpired, SnapshotSaved, StoreRestored
from learnetcd.stepping.session.views import LandmarkView, Narration
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import (
    Crash,
    Cut,
    Decision,
    FailDisk,
    Heal,
    HoldGate,
    LoseNext,
    OpenGate,
    Pause,
    Restart,
    Resume,
    SetProfile,
    SetRule,
    Skew,
    StartMember,
)
from learnetcd.stepping.simulator.disks.disk_faults import MemberStopped
from learnetcd.stepping.simulator.sentences import (
    arrival_sentence,
    event_sentence,
    intervention_sentence,
)
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass

VIOLATION_ID_BASE = 1000
"""The base event number for violations. No step has this many other events."""

FAULTS = (
    Crash,
    Restart,
    StartMember,
    Pause,
    Resume,
    HoldGate,
    OpenGate,
    Skew,
    Cut,
    Heal,
    SetRule,
    SetProfile,
    FailDisk,
    LoseNext,
)
"""The actions that are marked on the timeline."""


@fast_dataclass(frozen=True, slots=True)
class StepNarration:
    """One step in words."""

    sentences: tuple[Narration, ...]
    landmarks: tuple[LandmarkView, ...]
    events: tuple[tuple[int, TraceEvent], ...]
    """(member, trace event)."""
    cause: int
    """The step that caused this one, or 0 for an outside action."""


class StepNarrator:
    """Replays steps on a copy of the world, with a tracer."""

    def __init__(self, world: World) -> None:
        """Start from a copy of this state."""
        self.world = world.fork(tracer=self._record_event)
        self._events: list[tuple[int, TraceEvent]] = []

    def _record_event(self, member: int, event: TraceEvent) -> None:
        self._events.append((member, event))

    def find_landmarks(self, decision: Decision) -> StepNarration:
        """Execute one decision and return only its marks, which is much faster than `narrate`."""
        world = self.world
        self._events = []
        known_violations = len(world_queries.violations(world))
        action_text = intervention_sentence(world, decision) if isinstance(decision, FAULTS) else ""
        world.decide(decision)
        marks = tuple(self._landmarks(decision, action_text, known_violations))
        return StepNarration((), marks, tuple(self._events), world.cause)

    def narrate(self, decision: Decision) -> StepNarration:
        """Execute one decision and narrate it."""
        world = self.world
        inputs = {member: world.machine(member).inputs for member in world.member_ids}
        known_violations = len(world_queries.violations(world))
        action_text = intervention_sentence(world, decision)
        fallback_text = arrival_sentence(world, decision)
        narrated = self.find_landmarks(decision)
        sentences = []
        ordinals = dict.fromkeys(world.member_ids, 0)
        if action_text:
            sentences.append(self._narrate_outside(action_text))
        for member, event in narrated.events:
            ordinals[member] += 1
            event_id = (member, inputs.get(member, 0) + 1, ordinals[member])
            if isinstance(decision, Restart | StartMember):
                event_id = (0, world.step, ordinals[member])  # a start is not an input
            sentences.append(self._narrate_event(member, event, event_id))
        if not sentences:
            quiet = self._narrate_outside(fallback_text)
            sentences.append(replace(quiet, aside=True))
        sentences += self._narrate_violations(known_violations)
        return replace(narrated, sentences=tuple(sentences))

    def _narrate_outside(self, text: str, number: int = 0) -> Narration:
        """A sentence that comes from no member. Its ID has the step in place of an input number."""
        return Narration(
            step=self.world.step,
            at_ms=self.world.now,
            member=0,
            text=text,
            citation="",
            source="",
            landmark=False,
            event_id=(0, self.world.step, number),
        )

    def _narrate_event(
        self, member: int, event: TraceEvent, event_id: tuple[int, int, int]
    ) -> Narration:
        return Narration(
            step=self.world.step,
            at_ms=self.world.now,
            member=member,
            text=event_sentence(event, member),
            citation=event.citation,
            source=event.source,
            landmark=event.landmark,
            event_id=event_id,
            aside=event.aside,
        )

    def _narrate_violations(self, known_violations: int) -> Iterator[Narration]:
        """Yield a sentence for each violation that the invariant checker found in this step."""
        new = world_queries.violations(self.world)[known_violations:]
        for number, violation in enumerate(new, VIOLATION_ID_BASE):
            text = f"VIOLATED: {violation.title}: {violation}."
            yield replace(self._narrate_outside(text, number), landmark=True, is_violation=True)

    def _landmarks(
        self, decision: Decision, action_text: str, known_violations: int
    ) -> list[LandmarkView]:
        world = self.world

        def mark(kind: str, text: str) -> LandmarkView:
            return LandmarkView(world.step, world.now, kind, text)

        marks = []
        if isinstance(decision, FAULTS):
            kind = "disk" if isinstance(decision, FailDisk) else "fault"
            marks.append(mark(kind, action_text))
        for member, event in self._events:
            if event.landmark:
                marks.append(mark(landmark_kind(event), event_sentence(event, member)))
        for violation in world_queries.violations(world)[known_violations:]:
            marks.append(mark("violation", f"{violation.title}: {violation}"))
        return marks


def landmark_kind(event: TraceEvent) -> str:
    """The kind of mark for an event; empty for an event that is a stop but gets no mark."""
    match event:
        case BecameCandidate():
            return "election"
        case BecameLeader():
            return "leader"
        case EntryCommitted() | KeysExpired():
            return "commit"
        case EntriesRemoved() | SnapshotSaved() | SnapshotAccepted() | StoreRestored():
            return "disk"
        case MemberStopped():
            return "fault"
        case _:
            return ""
