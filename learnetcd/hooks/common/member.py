"""The attributes that a member has in both editions."""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping
from typing import Literal, NamedTuple, Self, TypeAlias

from learnetcd.hooks import arguments
from learnetcd.hooks.entry import Entry

Role: TypeAlias = Literal["leader", "follower", "candidate", "pre-candidate", "learner", "down"]


class ElectionState(NamedTuple):
    """What a member knows about its term. Members are given by their IDs, and 0 means none."""

    term: int
    voted_for: int
    leader: int = 0
    voters: Iterable[int] = ()


class Indexes(NamedTuple):
    """A member's positions in its log, and its store's revision."""

    last: int
    durable: int
    snapshot: int
    commit: int = 0
    applied: int = 0
    revision: int = 0


class Progress(NamedTuple):
    """What a leader knows about one member's log."""

    next_index: int
    match_index: int


class CommonMember(ABC):
    """A member, which prints as its name, and is equal to that name."""

    __slots__ = ()

    @property
    @abstractmethod
    def name(self) -> str:
        """`S1`, `S2` and so on."""

    @property
    def running(self) -> bool:
        """Whether it is neither crashed nor paused."""
        return not self.crashed and not self.paused

    @property
    @abstractmethod
    def paused(self) -> bool:
        """Whether its process is frozen."""

    @property
    def crashed(self) -> bool:
        """Whether it is down."""
        return self.role == "down"

    # -- elections --------------------------------------------------------------------------------

    @property
    @abstractmethod
    def role(self) -> Role:
        """Its role in Raft, or `down`."""

    @property
    def is_leader(self) -> bool:
        """Whether it believes that it leads. In a partition, several members can."""
        return self.role == "leader"

    @property
    def term(self) -> int:
        """The latest term that it has seen."""
        return self._election().term

    @property
    def voted_for(self) -> Self | None:
        """The candidate that has its vote in that term."""
        candidate = self._election().voted_for
        return self._peer(candidate) if candidate else None

    @property
    def leader(self) -> Self | None:
        """The member that it believes to be the leader."""
        leader = self._election().leader
        return self._peer(leader) if leader else None

    @property
    def voters(self) -> list[Self]:
        """The voters of the configuration that it has applied. Empty while it is down."""
        return [self._peer(voter) for voter in self._election().voters]

    # -- the log and the store --------------------------------------------------------------------

    @property
    def log(self) -> list[Entry]:
        """A copy of the entries that it has not compacted. At first, `log[0].index` is 1."""
        return self._entries(1, self.last_index)

    def entry(self, index: int) -> Entry | None:
        """Return the entry with this Raft index, or None if it is missing or compacted."""
        index = arguments.whole_number("A Raft index", index, low=1)
        return next(iter(self._entries(index, index)), None)

    @property
    def last_index(self) -> int:
        """The index of its last entry, or 0 if it has never had one."""
        return self._indexes().last

    @property
    def durable_index(self) -> int:
        """The last index for which its disk has confirmed an fsync."""
        return self._indexes().durable

    @property
    def commit_index(self) -> int:
        """The last index that it knows to be committed. 0 while it is down."""
        return self._indexes().commit

    @property
    def applied_index(self) -> int:
        """The last index that it has applied to its store. 0 while it is down."""
        return self._indexes().applied

    @property
    def snapshot_index(self) -> int:
        """The last index that its latest snapshot covers, or 0 if it has none."""
        return self._indexes().snapshot

    @property
    def next_index(self) -> dict[Self, int]:
        """The entry that a leader will send to each member next. Empty in other roles."""
        return {self._peer(peer): known.next_index for peer, known in self._progress().items()}

    @property
    def match_index(self) -> dict[Self, int]:
        """The last entry that a leader knows each member to have. Empty in other roles."""
        return {self._peer(peer): known.match_index for peer, known in self._progress().items()}

    @property
    def store(self) -> dict[str, str]:
        """A copy of the keys and values that it has applied. Empty while it is down."""
        return {} if self.crashed else self._copy_store()

    @property
    def revision(self) -> int:
        """The revision of its store, which starts at 1, or at 0 in v2. 0 while it is down."""
        return self._indexes().revision

    # -- what each edition supplies ---------------------------------------------------------------

    @abstractmethod
    def _peer(self, member_id: int) -> Self: ...

    @abstractmethod
    def _election(self) -> ElectionState: ...

    @abstractmethod
    def _indexes(self) -> Indexes: ...

    @abstractmethod
    def _entries(self, first: int, last: int) -> list[Entry]:
        """Those of these entries that its log has."""

    @abstractmethod
    def _progress(self) -> Mapping[int, Progress]: ...

    @abstractmethod
    def _copy_store(self) -> dict[str, str]: ...

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, CommonMember | str):
            return NotImplemented
        return self.name == str(other)

    def __lt__(self, other: CommonMember) -> bool:
        return self.name < str(other)

    def __hash__(self) -> int:
        return hash(self.name)

    def __format__(self, specification: str) -> str:
        return format(self.name, specification)

    def __str__(self) -> str:
        return self.name

    def __repr__(self) -> str:
        return f"<Member {self.name}>"
