"""The view state: the cluster and the user's selections, as drawn by every user interface.

View states are immutable, and each action produces a new one, so a view can be a pure function of
the view state.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import field
from enum import Enum

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.explain.subjects import Explanation
from learnetcd.stepping.session.views import (
    BranchView,
    Choice,
    ClusterView,
    InvariantView,
    LandmarkView,
    Narration,
)
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.target import Target


@fast_dataclass(frozen=True, slots=True)
class SourceExcerpt:
    """The code that produced the most recent event."""

    symbol: str
    code: Callable[[], CodeView] = field(compare=False)
    """Replays the event's step, so a view calls it only while it shows the code."""
    step: int = 0
    citation: str = ""
    """The part of the paper, or of etcd, that this event is based on."""


class ClusterMode(Enum):
    """Whether the displayed members are real or simulated."""

    SIMULATED = ""
    REAL = "● real members"
    PAST = "◌ simulated past"
    """A simulation of real members' history; actions here don't affect the members."""
    REPLAY = "◌ replay"
    """The recent events of attached servers."""


@fast_dataclass(frozen=True, slots=True)
class ViewState:
    """Everything that the TUI or a notebook displays."""

    view: ClusterView
    choices: tuple[Choice, ...] = ()
    narration: tuple[Narration, ...] = ()
    since: int = 0
    """The step before the last action; sentences after it are shown as new."""
    landmarks: tuple[LandmarkView, ...] = ()
    invariants: tuple[InvariantView, ...] = ()
    branches: tuple[BranchView, ...] = ()
    explanation: Explanation | None = None
    source: SourceExcerpt | None = None
    watched: str = ""
    """The watched expression and its current value."""
    member: int = 1
    """The selected member, which is the target of all member actions."""
    selected: Target | None = None
    """The selected target, which `?` explains."""
    cursor: int = 0
    """The selected row in the list of possible next steps."""
    running: bool = False
    speed: str = ""
    loading_progress: str = ""
    """How much of a long recording is available while the rest is loading."""
    notice: str = ""
    """The result of the last action, or the reason it failed."""

    def name_of(self, member: int) -> str:
        """Return a member's display name; real members have configured names."""
        names = (view.name for view in self.view.members if view.id == member)
        return next(names, member_name(member))
