"""Read-only sessions: running servers, watched like any cluster, but neither stepped nor rewound.

    Session            a cluster of ours: step it, rewind it, break it, ask it why
    AttachedSession    servers that run by themselves: watch them, or hold them at a gate
    AttachedReplay     what those servers told so far: go back and forth in it

Views depend on what the three have in common, a `ReadableSession`. To undo, to break something or
to ask why takes a `Session`: `full()` returns it, and raises a `UserError` where there is none.

    session.view()               all three
    session.full().crash(2)      "These servers run by themselves: watch them, or hold them ..."
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import NoReturn, Protocol

from learnetcd.errors import UserError
from learnetcd.session.lock import RLock, locked
from learnetcd.session.navigation import Reached
from learnetcd.session.real.remote_events import RemoteEvents
from learnetcd.session.session import Grain, Session
from learnetcd.session.views import (
    BranchView,
    Choice,
    ClientView,
    ClusterView,
    InvariantView,
    LandmarkView,
    MemberView,
    Narration,
    RuleView,
)
from learnetcd.simulator.decisions import Decision


class ReadableSession(Protocol):
    """Any session: what it shows, and how its reader goes on and back."""

    @property
    def is_live(self) -> bool:
        """Whether its members are real ones."""

    @property
    def greeting(self) -> str:
        """What a user should know first."""

    @property
    def invitation(self) -> tuple[str, ...]:
        """Lines for another terminal that ask its members something."""

    @property
    def unsaved(self) -> bool:
        """Whether leaving it would lose something."""

    @property
    def missing(self) -> str:
        """Why it shows less than its recording holds; empty if it shows all."""

    def full(self) -> Session:
        """The same session with undo, faults and *why*; a `UserError` if it is read-only."""

    def past(self) -> ReadableSession:
        """The run so far, as a session that can go back."""

    def close(self) -> None:
        """Release its sockets, threads and files."""

    # -- what it shows --------------------------------------------------------------------------

    def has_news(self) -> bool:
        """Whether something arrived from outside that the last `view` does not show."""

    def take_news(self) -> bool:
        """Whether something arrived from outside since the last call."""

    def view(self) -> ClusterView:
        """The whole cluster, now."""

    def state_lines(self) -> tuple[str, ...]:
        """The cluster in one line a member."""

    def choices(self) -> tuple[Choice, ...]:
        """What can happen next."""

    def narration(self, first_step: int, last_step: int) -> tuple[Narration, ...]:
        """The story of some steps."""

    def landmarks(self) -> tuple[LandmarkView, ...]:
        """The marks of the timeline."""

    def invariants(self) -> tuple[InvariantView, ...]:
        """The invariants, with their violations in this run."""

    def rules(self) -> tuple[RuleView, ...]:
        """The safety rules that can be switched off."""

    def branches(self) -> tuple[BranchView, ...]:
        """All branches."""

    def script(self) -> tuple[str, ...]:
        """The acts of the scene that is open."""

    # -- going on and back ----------------------------------------------------------------------

    def forward(self, grain: Grain) -> None:
        """Go on by one press of a key."""

    def next_change(self) -> Reached:
        """Go on to the next change of a member, and say what changed."""

    def choose(self, choice: Choice | Decision) -> None:
        """Let exactly this happen next."""

    def advance(self, ms: int) -> None:
        """Let it run for so many milliseconds."""

    def back(self, grain: Grain) -> None:
        """Go back to the stop before."""

    def seek(self, step: int) -> None:
        """Go to any step."""

    def hold_gate(self, member: int, gate: str) -> None:
        """Let one kind of input wait at a member's gate."""

    def open_gate(self, member: int, gate: str) -> None:
        """Let the waiting inputs in."""


@dataclass(frozen=True, slots=True)
class Look:
    """The status of all servers at one moment."""

    step: int
    """After this sentence of the story."""
    members: tuple[MemberView, ...]
    clients: tuple[ClientView, ...]


class ReadOnlySession:
    """The common part of both sessions over running servers: their last status, and their story."""

    why_read_only: str
    """Why it can't be stepped like a `Session`, and what the user can do instead."""

    is_live = False
    missing = ""
    invitation: tuple[str, ...] = ()
    unsaved = False
    """There is nothing that could be saved."""

    def __init__(self, events: RemoteEvents) -> None:
        """Start with the events that the servers have sent so far."""
        self.lock = RLock()
        self._events = events

    def full(self) -> NoReturn:
        """Refuse: no simulated cluster stands behind it."""
        raise UserError(self.why_read_only)

    def close(self) -> None:
        """Nothing to release."""

    def has_news(self) -> bool:
        """Nothing comes from outside."""
        return False

    def take_news(self) -> bool:
        """Whether something arrived from outside since the last call."""
        return self.has_news()

    def _picture(self, look: Look, now_ms: int) -> ClusterView:
        """The cluster as its servers reported it then."""
        return ClusterView(
            scene="attached",
            profile="their own",
            seed=0,
            now_ms=now_ms,
            step=look.step,
            length=self._events.length,
            branch="now",
            members=look.members,
            packets=(),
            clients=look.clients,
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
        """The events of the servers, in words."""
        return self._events.between(first_step, last_step)

    @locked
    def landmarks(self) -> tuple[LandmarkView, ...]:
        """The marks of the timeline."""
        return self._events.landmarks()

    def invariants(self) -> tuple[InvariantView, ...]:
        """None: an invariant is about the whole cluster, and a server reports only its own part."""
        return ()

    def rules(self) -> tuple[RuleView, ...]:
        """None: no server can switch a rule off."""
        return ()

    def branches(self) -> tuple[BranchView, ...]:
        """There is one history."""
        return (BranchView("now", "", 0, self._events.length, current=True),)

    def script(self) -> tuple[str, ...]:
        """None: running servers are no scene."""
        return ()


def seen_line(member: MemberView) -> str:
    """A member in one line, with the end of its log."""
    log = member.entries(member.last_index - 4, member.last_index)
    shown = f"[{' '.join(f'{entry.text}@{entry.term}' for entry in log)}]" if log else ""
    words = (member.name, member.role, f"t{member.term}", f"c{member.commit_index}")
    return f"{' '.join(words)} a{member.applied_index} {shown}".rstrip()
