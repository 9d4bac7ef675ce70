"""The subject of the tabs: one beat of a run, one member, and the user's selection."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cached_property

from learnetcd.code_view import CodeView
from learnetcd.controller.controller import Controller
from learnetcd.controller.target import Target
from learnetcd.core.tracing import member_name
from learnetcd.session.explain.subjects import Explanation
from learnetcd.session.real.read_only import ReadableSession
from learnetcd.session.views import ClusterView, MemberView
from learnetcd.stage.model import StageView
from learnetcd.stage.run import Beats, Topic


@dataclass(frozen=True)
class Subject:
    """What the tabs describe. It caches what it looks up, so make a new one after each change."""

    run: Beats
    view: StageView
    member: int
    """The member whose store, disk and parts are shown."""
    controller: Controller | None
    """None for a run without a session, such as a film or the tiny edition."""
    explanation: Explanation | None = None
    """The explanation of the selection, which replaces the beat's reason."""
    details: Callable[[Topic, int], Sequence[str]] | None = None
    """What a run without a session knows about a member."""

    @cached_property
    def code(self) -> CodeView:
        """The lines that ran in the beat. Finding them replays a step."""
        return self.run.code(self.view.beat)

    @property
    def selected(self) -> Target | None:
        """The user's selection."""
        return self.controller.selected if self.controller else None

    def selected_index(self, kind: str) -> int:
        """The number of the selected entry, event or revision; 0 if the selection is not one."""
        return self.selected.index if self.selected and self.selected.kind == kind else 0

    def lines_about(self, topic: Topic) -> Sequence[str]:
        """What a run without a session says about the member's store, disk or tasks."""
        return self.details(topic, self.member) if self.details else ()

    def name_of(self, member: int) -> str:
        """A member's name, which is configured for real members."""
        names = (other.name for other in self.view.beat.after.members if other.id == member)
        return next(names, member_name(member))

    # -- only with a controller --------------------------------------------------------------------

    @property
    def session(self) -> ReadableSession:
        """The controller's session."""
        assert self.controller is not None
        return self.controller.session

    @cached_property
    def cluster(self) -> ClusterView:
        """The whole cluster."""
        return self.session.view()

    @property
    def member_view(self) -> MemberView:
        """The member, or the first one if it does not exist at this step."""
        members = self.cluster.members
        return next((member for member in members if member.id == self.member), members[0])
