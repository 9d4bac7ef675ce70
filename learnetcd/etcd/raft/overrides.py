"""Overrides: a student's functions, which a member calls instead of its own.

    Overrides()                                the member uses only its own code
    Overrides(advance_commit=theirs)           the student's function decides what is committed

A member receives them in its configuration. `learnetcd.student_code` builds them from the
plain functions that a student writes. A member that serves real clients has none, unless it was
started with `learnetcd serve --impl`, so it takes no branch that begins with `if exercise :=`.
"""

from collections.abc import Callable, Mapping
from dataclasses import fields
from typing import TYPE_CHECKING, Any

from learnetcd.etcd.raft.entry import Entry, StoredState
from learnetcd.etcd.raft.verdicts.facts import ChangeFacts, ReadFacts, VoteFacts
from learnetcd.etcd.tracing import Rule
from learnetcd.util.fast_dataclass import fast_dataclass

if TYPE_CHECKING:
    from learnetcd.etcd.raft.log import RaftLog
    from learnetcd.etcd.raft.messages import AppendEntries
    from learnetcd.etcd.raft.raft import Raft


State = tuple[int, int, int]
"""Term, vote and commit index."""


@fast_dataclass(frozen=True, slots=True)
class Wal:
    """A student's write-ahead log."""

    must_sync: Callable[[State, State, tuple[Entry, ...]], bool]
    """Replaces `learnetcd.etcd.raft.send_after_sync:must_sync`."""
    disk: Callable[[StoredState], Any]
    """Creates a simulated disk from the initial state. Its type is defined outside this package."""


@fast_dataclass(frozen=True, slots=True)
class Overrides:
    """A student's functions. None means that the member uses its own."""

    grant_vote: Rule[VoteFacts] | None = None
    """Decides votes, but not pre-votes."""
    append_entries: Callable[[Raft, AppendEntries], None] | None = None
    advance_commit: Callable[[Raft], bool] | None = None
    quorum: Callable[[int], int] | None = None
    """Replaces `learnetcd.etcd.raft.quorum:majority`."""
    commit_index: Callable[[tuple[int, ...], Mapping[int, int]], int] | None = None
    """Replaces `learnetcd.etcd.raft.quorum:committed_index`."""
    serve_read: Rule[ReadFacts] | None = None
    start_change: Rule[ChangeFacts] | None = None
    compact: Callable[[RaftLog, int], None] | None = None
    """Replaces `learnetcd.etcd.raft.log:RaftLog.compact`."""
    apply: Callable[..., Any] | None = None
    """Replaces `learnetcd.etcd.member.execution:result_of`, whose types are in another package."""
    wal: Wal | None = None

    @property
    def names(self) -> tuple[str, ...]:
        """The names of the overridden functions."""
        return tuple(field.name for field in fields(self) if getattr(self, field.name) is not None)


NO_OVERRIDES = Overrides()
"""No overrides: the member uses only its own code."""
