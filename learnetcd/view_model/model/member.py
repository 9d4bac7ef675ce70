"""A member as the views see it: its role, its timer, and a tile for each entry in view.

    S2  leader  term 1    [no-op] [x=1]

These are the member's own beliefs, which may be outdated. What only an observer knows has a field
of its own, such as `outdated` or `conflicts`.
"""

from typing import Literal

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.labels.entries import is_no_op
from learnetcd.view_model.model.kinds import MemberRole

NOT_STARTED = "not started"

EntryState = Literal["memory", "disk", "committed"]


@fast_dataclass(frozen=True, slots=True)
class Tile:
    """One entry in one member's log."""

    index: int
    term: int
    text: str
    """`x=1`, `no-op`, `add S4`. It contains user text, so views must escape it."""
    state: EntryState
    applied: bool = False
    conflicts: bool = False
    """It conflicts with a committed entry, so it will be overwritten unless the run is at risk."""
    was: str = ""
    """The text of the entry that this one replaced in this beat, or ever if it was committed."""
    is_forgotten: bool = False
    """Its member knew it to be committed before a restart, and has yet to learn that again."""

    @property
    def is_committed(self) -> bool:
        """Whether its member knows, or once knew, that it is committed."""
        return self.state == "committed" or self.is_forgotten

    @property
    def is_no_op(self) -> bool:
        """Whether it is the empty entry with which a leader begins its term."""
        return is_no_op(self.text)


@fast_dataclass(frozen=True, slots=True)
class Progress:
    """What a leader knows about another member's log (Raft Figure 2)."""

    member: int
    match_index: int
    next_index: int


@fast_dataclass(frozen=True, slots=True)
class Copies:
    """What a leader knows, from which the meter of any of its entries follows."""

    voters: tuple[tuple[str, tuple[int, ...]], ...]
    """The name and the members of each group whose majority it needs."""
    match_indexes: tuple[tuple[int, int], ...]
    """Each member, including the leader, with the last index at which its copy counts."""
    is_fixed: bool = False
    """The voters never change, so a commit without their majority is a mistake worth showing."""


@fast_dataclass(frozen=True, slots=True)
class Member:
    """One member. For a member that is down, the term and the log are those on its disk."""

    id: int
    name: str
    role: MemberRole = "down"
    term: int = 0
    up: bool = False
    paused: bool = False
    voted_for: int = 0
    """0 if it has not voted in this term."""
    timer: float | None = None
    """The remaining fraction of its election timeout; None if it has no election timer."""
    timer_ms: int | None = None
    log: tuple[Tile, ...] = ()
    """Its entries between the frame's `first_index` and `last_index`, and at its `diverges_at`."""
    last_index: int = 0
    commit_index: int = 0
    snapshot_index: int = 0
    """A snapshot replaces the entries up to this index; 0 without one."""
    timeout_ms: int = 0
    """The whole length of its election timer, which is random; 0 if it has none."""
    membership: str = ""
    """Shown instead of the role: "removed", "not added" or "outside" for a member that is not
    in the configuration, and `NOT_STARTED` for a listed member that has never run."""
    notes: tuple[str, ...] = ()
    """The lines of the label that the scene's author has given it."""
    was_term: int = 0
    """Its term before this beat, if the beat changed it."""
    was_leader: bool = False
    """It has stepped down or crashed as the leader in this beat."""
    progress: tuple[Progress, ...] = ()
    """Empty unless it leads."""
    has_led: bool = False
    """It has won the election of its current term, but no longer leads."""
    outdated: bool = False
    """It believes that it leads, but a later term has a leader."""
    heartbeat_ms: int | None = None
    """The time until a leader's next heartbeat, if that is known."""
    copies: Copies | None = None
    """None unless it leads."""
    is_new: bool = False
    """It has been down since the cluster was created. Unlike `NOT_STARTED`, it can be restarted."""
    reports_log: bool = True
    """False for an attached member whose entries are unknown."""
    alarms: tuple[str, ...] | None = ()
    """Those that an attached member reports; None if they are unknown."""
    may_be_learner: bool = False
    """True for an attached follower of which nobody reports whether it votes."""

    @property
    def marked_index(self) -> int:
        """The last entry that is drawn as committed. It survives a crash, until the restart."""
        return max((tile.index for tile in self.log if tile.state == "committed"), default=0)

    def tile_at(self, index: int) -> Tile | None:
        """Its entry with an index, if the frame has that."""
        return next((tile for tile in self.log if tile.index == index), None)

    @property
    def has_started(self) -> bool:
        """Whether it has ever run. Until then, it cannot be selected or restarted."""
        return self.membership != NOT_STARTED

    @property
    def status(self) -> str:
        """The word below its name."""
        if self.membership:
            return self.membership
        if not self.up:
            return NOT_STARTED if self.is_new else "crashed"
        if self.paused:
            return "paused"
        if self.role == "pre-candidate":
            return "pre-vote"
        return f"{self.role}?" if self.may_be_learner else self.role

    @property
    def term_wordings(self) -> tuple[str, ...]:
        """`term 1→2` if the beat has changed its term, and then `term 2`; empty if unknown."""
        if not (self.up or self.reports_log) or self.membership in ("unreachable", "not observed"):
            return ()
        change = [f"term {self.was_term}→{self.term}"] if self.was_term else []
        return *change, f"term {self.term}"

    @property
    def timer_note(self) -> str:
        """The words below its timer's bar, or in place of it."""
        if self.timer is None:
            return f"{self.status}: no timer"
        return "ran out, and was reset" if self.role == "candidate" else ""
