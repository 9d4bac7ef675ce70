"""Read-only sessions: running servers that can be observed, but not stepped or rewound.

    Session            a cluster that we control: step it, rewind it, inject faults, ask why
    AttachedSession    independently running servers: observe them, or hold them at a gate
    AttachedReplay     what those servers have reported so far: step back and forth through it

Views depend only on `ReadableSession`, the interface that all three share. Undo, fault injection
and explanations require a `Session`, which `full()` returns; on a read-only session it raises
`UserError`.
"""

from typing import NoReturn, Protocol

from learnetcd.errors import UserError
from learnetcd.stepping.session.capabilities import Capability, Unsupported
from learnetcd.stepping.session.free_run import RunOutcome
from learnetcd.stepping.session.lock import RLock, locked
from learnetcd.stepping.session.real.hidden_values import without_values
from learnetcd.stepping.session.real.remote_events import RemoteEvents
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.session.views import (
    BranchView,
    Choice,
    ClusterView,
    InvariantView,
    LandmarkView,
    MemberView,
    Narration,
    RuleView,
)
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.statelines import NO_OP


class ReadableSession(Protocol):
    """The interface of every session: inspecting the cluster, and stepping forward and back."""

    lock: RLock

    @property
    def is_live(self) -> bool:
        """Whether the members are real servers."""

    @property
    def unsupported(self) -> Unsupported:
        """The capabilities that this kind of session lacks, each with the reason."""

    @property
    def welcome_message(self) -> str:
        """The introductory message for the user."""

    @property
    def example_commands(self) -> tuple[str, ...]:
        """Example commands that send requests to the members from another terminal."""

    @property
    def unsaved(self) -> bool:
        """Whether closing the session would lose unsaved work."""

    @property
    def missing(self) -> str:
        """Why part of the recording is not shown; empty if all of it is."""

    def full(self) -> Session:
        """Return this session with undo, faults and *why*; raise `UserError` if it is read-only."""

    def past(self) -> ReadableSession:
        """Return the run so far as a session that can be rewound."""

    def close(self) -> None:
        """Release the session's sockets, threads and files."""

    # -- inspecting -----------------------------------------------------------------------------

    def has_updates(self) -> bool:
        """Whether there are external updates that the last `view` does not reflect."""

    def poll_updates(self) -> bool:
        """Whether there have been external updates since the last call."""

    def view(self) -> ClusterView:
        """Return the current view of the whole cluster."""

    def state_lines(self) -> tuple[str, ...]:
        """Summarize the cluster, one line per member."""

    def choices(self) -> tuple[Choice, ...]:
        """What can happen next."""

    def narration(self, first_step: int, last_step: int) -> tuple[Narration, ...]:
        """Return the trace sentences for a range of steps."""

    def landmarks(self) -> tuple[LandmarkView, ...]:
        """Return the landmarks on the timeline."""

    def invariants(self) -> tuple[InvariantView, ...]:
        """The invariants, with their violations in this run."""

    def rules(self) -> tuple[RuleView, ...]:
        """The safety rules that can be switched off."""

    def branches(self) -> tuple[BranchView, ...]:
        """All branches."""

    def script(self) -> tuple[str, ...]:
        """Return the commands of the open scene."""

    # -- stepping -------------------------------------------------------------------------------

    def forward(self, grain: StepSize) -> None:
        """Step forward once, by the given step size."""

    def next_change(self) -> RunOutcome:
        """Run until a member's state changes, and report the change."""

    def choose(self, choice: Choice | Decision) -> None:
        """Make this choice the next step."""

    def advance(self, ms: int) -> None:
        """Run for `ms` milliseconds."""

    def back(self, grain: StepSize) -> None:
        """Go back to the previous stop."""

    def seek(self, step: int) -> None:
        """Go to any step."""

    def hold_gate(self, member: int, gate: str) -> None:
        """Hold one kind of input at a member's gate."""

    def open_gate(self, member: int, gate: str) -> None:
        """Open a gate, admitting the inputs that are waiting there."""


class ReadOnlySession:
    """The base class for sessions over running servers; it holds their trace events."""

    read_only_reason: str
    """Why this session can't be stepped like a `Session`, and what the user can do instead."""

    is_live = False
    hint = ""
    """What the user should know, or could do next."""
    missing = ""
    example_commands: tuple[str, ...] = ()
    unsaved = False
    """There is never anything to save."""

    def __init__(self, events: RemoteEvents, *, shows_values: bool) -> None:
        """Start with the events that the servers have sent so far."""
        self.lock = RLock()
        self.shows_values = shows_values
        """Whether the user has asked for the values of a real etcd."""
        self._set_events(events)

    @locked
    def show_values(self, *, is_shown: bool) -> None:
        """Show or hide a real etcd's values, also in the earlier steps."""
        self.shows_values = is_shown
        self._set_events(self._reported_events)

    def _set_events(self, events: RemoteEvents) -> None:
        self._reported_events = events
        self.events = events if self.shows_values else without_values(events)

    @property
    def unsupported(self) -> Unsupported:
        """A replay can be stepped and rewound. Running servers can only be let through a gate."""
        lacking = [Capability.CONTROL, Capability.SIMULATE, Capability.PROMPT]
        if self.is_live:
            lacking += [Capability.PLAY, Capability.REWIND]
        if self.is_live and not any(self.held_gates().values()):
            lacking.append(Capability.STEP)
        return dict.fromkeys(lacking, self.read_only_reason)

    def full(self) -> NoReturn:
        """Raise `UserError`, because this session has no simulated cluster."""
        raise UserError(self.read_only_reason)

    def close(self) -> None:
        """Do nothing, because there are no resources to release."""

    def has_updates(self) -> bool:
        """Return False: by default, there are no external updates."""
        return False

    def poll_updates(self) -> bool:
        """Whether there have been external updates since the last call."""
        return self.has_updates()

    @locked
    def view(self) -> ClusterView:
        """The cluster after the last step."""
        return self.view_at(self.events.length)

    def view_at(self, number: int) -> ClusterView:
        """The cluster after a step."""
        step = self.events.at(number)
        return ClusterView(
            scene="attached",
            profile="",
            seed=0,
            now_ms=step.narration.at_ms,
            step=step.number,
            length=self.events.length,
            branch="now",
            members=step.members,
            packets=(),
            clients=step.clients,
            cuts=(),
            walls="",
            broken_rules=(),
            safe=0,
            invariants=0,
            violated=(),
            is_part=True,
        )

    @locked
    def narration(self, first_step: int, last_step: int) -> tuple[Narration, ...]:
        """Return the servers' trace sentences for a range of steps."""
        return self.events.between(first_step, last_step)

    @locked
    def landmarks(self) -> tuple[LandmarkView, ...]:
        """Return the landmarks on the timeline."""
        return self.events.landmarks()

    def held_gates(self) -> dict[int, list[str]]:
        """Return nothing: by default, no member can be held."""
        return {}

    def invariants(self) -> tuple[InvariantView, ...]:
        """Return nothing: invariants span the cluster, but a server reports only its own state."""
        return ()

    def rules(self) -> tuple[RuleView, ...]:
        """Return nothing: a real server's rules can't be disabled."""
        return ()

    def branches(self) -> tuple[BranchView, ...]:
        """Return the only branch."""
        return (BranchView("now", parent="", parts_at=0, length=self.events.length, current=True),)

    def script(self) -> tuple[str, ...]:
        """Return nothing: running servers have no scene."""
        return ()


def status_line(member: MemberView) -> str:
    """Summarize a member and its last five entries: `S1 leader t2 c1 a1 [x=1@2]`."""
    if not member.alive:
        return f"{member.name} {member.absence}"
    log = member.entries(member.last_index - 4, member.last_index)
    labels = []
    for entry in log:
        text = NO_OP if entry.text == "no-op" else entry.text
        labels.append(f"{text}@{entry.term}")
    log_text = f"[{' '.join(labels)}]" if log else ""
    applied = member.applied_index if member.reports_applied_index else "?"
    progress = f"t{member.term} c{member.commit_index} a{applied}"
    role = "learner" if member.learner else member.role
    if member.may_be_learner:
        role += "?"
    words = [member.name, role, progress, log_text, *(member.alarms or ()), member.cluster_label]
    return " ".join(filter(None, words))
