"""Views of a run: its narration, its timeline marks, and diagrams that span several steps."""

from dataclasses import dataclass, field

from learnetcd.view_model.labels.label import NO_LABEL, PackedLabel, unpack_label


@dataclass(frozen=True, slots=True)
class Narration:
    """One sentence about one trace event."""

    step: int
    at_ms: int
    member: int
    """The member that it is about, or 0 for an outside event, such as a partition."""
    text: str
    citation: str
    """Where the rule comes from: `Raft §5.2`."""
    source: str
    """The symbol in learnetcd's code that implements it."""
    landmark: bool
    """Whether it is a major event, such as an election or a commit."""
    event_id: tuple[int, int, int]
    """(member, input number, ordinal)."""
    aside: bool = False
    """Whether this sentence is among the first to omit when space is short."""
    is_violation: bool = False
    """Whether it reports a violated invariant."""


@dataclass(frozen=True, slots=True)
class LandmarkView:
    """A mark on the timeline."""

    step: int
    at_ms: int
    kind: str
    """One of: branch, question, disk, commit, election, leaderless, leader, fault, violation."""
    text: str


@dataclass(frozen=True, slots=True)
class MessageView:
    """A message, from when it was sent to when it arrived or was dropped."""

    link: tuple[int, int]
    number: int
    copy_number: int
    """0 for the message itself, 1 for its first copy, and so on."""
    label: str
    """In a word or two: `vote granted`, `match 4`."""
    text: str
    """`AppendEntries t2 after 3@2 [z=4] commit 2`."""
    sent_step: int
    sent_ms: int
    ended_step: int
    """The step in which it arrived or was dropped, or 0 while it is in flight."""
    ended_ms: int
    fate: str
    """"delivered", "lost" or "on its way"."""
    packed_label: PackedLabel = field(default=NO_LABEL, repr=False, compare=False)

    @property
    def label_with_parts(self) -> str:
        """Its `label` as a `Label`, which a picture can shorten."""
        return unpack_label(self.packed_label) or self.label


@dataclass(frozen=True, slots=True)
class StretchView:
    """The role and term of a member, from one step until its next stretch begins."""

    member: int
    first_step: int
    """The step that began it; for what held before the span, the step before the span."""
    role: str
    """As in `MemberView`, or "paused"."""
    term: int


@dataclass(frozen=True, slots=True)
class MarkerView:
    """A label in a picture of several steps, in two or three words."""

    step: int
    member: int
    """The member that it labels, or 0 for the whole cluster, as for a partition or a violation."""
    kind: str
    """"role", "commit", "client", "fault" or "violation"."""
    text: str
    """`L t2`, `commit 4`, `c1 put x=1`, `crash`, `cut 1|23`."""
    packed_label: PackedLabel = field(default=NO_LABEL, repr=False, compare=False)

    @property
    def text_with_parts(self) -> str:
        """Its `text` as a `Label`, which a picture can shorten."""
        return unpack_label(self.packed_label) or self.text


@dataclass(frozen=True, slots=True)
class StepView:
    """One step: its time, its member and its cause."""

    step: int
    at_ms: int
    member: int
    """The member that took the step, or 0 if the step concerns no single member."""
    cause: int
    """The step that caused this one, or 0 for an outside action."""


@dataclass(frozen=True, slots=True)
class CauseView:
    """One step in the graph of causes."""

    step: int
    at_ms: int
    member: int
    """The member that took the step, or 0 if the step concerns no single member."""
    how: str
    """Its input: `message`, `timer`, `disk`, ... """
    sentences: tuple[str, ...]
    follows: int
    """The step that sent the message, requested the sync, and so on; 0 for an outside action."""
    counts: tuple[int, ...]
    """The steps in which the member got the votes or acknowledgements that it counted here."""


@dataclass(frozen=True, slots=True)
class SpanView:
    """A range of consecutive steps, for display as one diagram."""

    title: str
    members: tuple[int, ...]
    began_ms: int
    """On the cluster's clock, before its first step."""
    steps: tuple[StepView, ...]
    stretches: tuple[StretchView, ...]
    messages: tuple[MessageView, ...]
    """All messages that were in flight at any point in the span, in sending order."""
    signs: tuple[MarkerView, ...]
    """The labels for role changes, commits, clients, faults and violations."""
    sentences: tuple[Narration, ...]

    @property
    def first(self) -> int:
        """Its first step."""
        return self.steps[0].step

    @property
    def last(self) -> int:
        """Its last step."""
        return self.steps[-1].step


@dataclass(frozen=True, slots=True, eq=False)
class Briefing:
    """What the prompt says about an exercise. Each attempt has its own."""

    welcome: str
    task: str
    hints: tuple[str, ...]
    opening_step: int
    """The step at which the learner takes over."""
