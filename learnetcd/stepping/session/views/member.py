"""The view of one member: its role and timer, log, disk and stores.

Logs are not copied. Instead, a `MemberView` provides a function that returns a range of entries,
because a display shows about twenty and a log may have a million.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from enum import Enum

from learnetcd.stepping.session.views.keyspace import KeyspaceView
from learnetcd.stepping.session.views.pieces import PieceView
from learnetcd.stepping.session.views.v3_store import V3StoreView
from learnetcd.view_model.labels.label import NO_LABEL, PackedLabel, unpack_label


class Mark(Enum):
    """The progress of an entry at one member, in four stages that are easily confused."""

    STORED = "stored"
    """Appended to the log, but not yet guaranteed to be on disk."""
    DURABLE = "durable"
    """Survives a crash of this member."""
    COMMITTED = "committed"
    """This member knows that a quorum holds it: it will never be removed."""
    APPLIED = "applied"
    """Applied to the store, so clients that read from this member see it."""


@dataclass(frozen=True, slots=True)
class EntryView:
    """One entry in one member's log."""

    index: int
    term: int
    text: str
    """Short: `x=1`, `no-op`, `+S4`, `-x`."""
    mark: Mark
    conflicts: bool
    """A different entry is committed there, or before it: this one will be removed."""
    changed: bool
    """It is new, or its mark moved, in the last step."""
    packed_label: PackedLabel = field(default=NO_LABEL, repr=False)

    @property
    def label(self) -> str:
        """The `Label` on its tile: `x=1`, `add S4`."""
        return unpack_label(self.packed_label)


@dataclass(frozen=True, slots=True)
class TimerView:
    """The timer of a member that fires next."""

    kind: str
    """"election" or "heartbeat"."""
    fires_in_ms: int
    """From now, on the cluster's clock; 0 when it is due."""
    full_ms: int
    """The timer's full duration, for drawing a progress bar."""
    fires_in_ticks: int


@dataclass(frozen=True, slots=True)
class PeerView:
    """A leader's progress record of another member."""

    member: int
    next_index: int
    match_index: int
    mode: str
    """"probe", "replicate" or "snapshot"."""
    paused: bool
    inflight: int


@dataclass(frozen=True, slots=True)
class LogPosition:
    """The entry in a record, or the last one that a snapshot covers."""

    index: int
    term: int
    command: str | None = None
    """None for a snapshot."""


@dataclass(frozen=True, slots=True)
class RecordView:
    """One record of a member's write-ahead log."""

    text: str
    """`entry 4@2 z=4`, `term 2 vote S1 commit 3`, `snapshot 100@2`."""
    synced: bool
    number: int = 0
    """Its place in the log, counted from 1."""
    data: bytes = b""
    """Its bytes in the file."""
    pieces: Callable[[], tuple[PieceView, ...]] = field(default=tuple, compare=False)
    """The same bytes, field by field."""
    offset: int | None = None
    """Its offset in the file, if there is a file."""
    packed_label: PackedLabel = field(default=NO_LABEL, repr=False)
    position: LogPosition | None = None

    @property
    def label(self) -> str:
        """A shorter form of its text, if it has one: `z=4`, `term 2, vote S1`."""
        return unpack_label(self.packed_label)


@dataclass(frozen=True, slots=True)
class FileView:
    """One file of a member's data directory."""

    name: str
    about: str
    """`records 1 to 12`, `64,000,000 bytes, of which 1,240 are written`."""


@dataclass(frozen=True, slots=True)
class TaskView:
    """One task of a real member."""

    name: str
    depth: int
    """Its depth in the tree of tasks."""
    waits_for: str
    """`an event`, `a socket: something to read`."""
    where: str
    """`group_commit.py:61`."""
    line: str
    """The source line at which it waits."""


@dataclass(frozen=True, slots=True)
class WorkView:
    """The tasks of a real member. A simulated member is a function and has none."""

    tasks: tuple[TaskView, ...]
    """A tree, from the top."""
    gates: tuple[tuple[str, str], ...]
    """Each input that `hold_gate` blocks, as (its kind, the input)."""


@dataclass(frozen=True, slots=True)
class MemberView:
    """One member."""

    id: int
    name: str
    alive: bool
    paused: bool
    role: str
    """"follower", "pre-candidate", "candidate", "leader", or "down"."""
    term: int
    vote: int
    leader: int
    timer: TimerView | None
    votes: tuple[tuple[int, bool | None], ...]
    """A candidate's tally: (voter, True if granted, False if rejected, None if no response)."""
    votes_needed: int
    peers: tuple[PeerView, ...]
    """A leader's progress for each peer, sorted by member. Empty for other roles."""
    first_index: int
    last_index: int
    last_term: int
    durable_index: int
    commit_index: int
    applied_index: int
    snapshot_index: int
    configuration: str
    learner: bool
    unsynced_records: int
    changed: frozenset[str]
    """The names of the fields of this view that changed in the last step."""
    clock_rate: int
    """The clock's speed in thousandths of real time. 1000 is accurate."""
    own_parts: tuple[str, ...]
    """The parts of it that run the student's code."""
    entries: Callable[[int, int], tuple[EntryView, ...]]
    """entries(first, last): the entries of this range that the log holds."""
    records: Callable[[int], tuple[RecordView, ...]]
    """records(n): the last n records of the disk, oldest first."""
    after_crash: Callable[[], str]
    """What a crash now would leave: `term 2, vote S1, x=1 y=2`."""
    keyspace: Callable[[int], KeyspaceView]
    """keyspace(n): the key space at this member, up to n keys, watchers and events."""
    files: Callable[[], tuple[FileView, ...]] = field(default=tuple, compare=False)
    """The files of its log, and its snapshots."""
    work: Callable[[], WorkView] = field(default=lambda: WorkView((), ()), compare=False)
    """Its tasks, if it is a real member."""
    v3_store: Callable[[int], V3StoreView] = field(default=lambda _: V3StoreView(), compare=False)
    """v3_store(n): the store of the v3 interface there, up to n keys, leases and watchers."""
    absence: str = ""
    """Why an attached member's present state is unknown, such as "unreachable" or "removed"."""
    reports_log: bool = True
    """False if its entries, its disk and its timers are unknown, as those of an attached etcd."""
    alarms: tuple[str, ...] | None = ()
    """The alarms that an attached member reports, such as "NOSPACE"; None if they are unknown."""
    store_note: str = ""
    """Why some or all of an attached member's keys are not listed."""
    may_be_learner: bool = False
    """True for an attached follower of which nobody reports whether it votes."""
    cluster_label: str = ""
    """Which cluster an attached member is in, such as "cluster 2", if there are several."""

    @property
    def reports_applied_index(self) -> bool:
        """An attached etcd reports it only through its JSON gateway."""
        return self.reports_log or self.applied_index > 0 or not self.commit_index
