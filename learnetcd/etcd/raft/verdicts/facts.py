"""The inputs to each of Raft's decisions, as small immutable values.

A condition reads facts, and never the member itself. The TUI can therefore explain a decision after
the member has moved on, and ask what would have happened if one fact had been different.
"""

from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class VoteFacts:
    """The inputs to a voting decision."""

    candidate: int
    term: int
    """The term in which the candidate is requesting a vote."""
    pre_vote: bool
    current_term: int
    vote: int
    leader: int
    last_index: int
    last_term: int
    candidate_last_index: int
    candidate_last_term: int


@fast_dataclass(frozen=True, slots=True)
class MemoryFacts:
    """The inputs for deciding whether a restarted member is free to vote in its current term."""

    term: int
    vote_on_disk: int


@fast_dataclass(frozen=True, slots=True)
class AppendFacts:
    """The inputs to a follower's AppendEntries consistency check."""

    previous_index: int
    previous_term: int
    last_index: int
    """The follower's last index."""
    term_there: int | None
    """The follower's term at previous_index, or None if it has no entry there."""


@fast_dataclass(frozen=True, slots=True)
class TruncateFacts:
    """The inputs for deciding whether a follower truncates its log."""

    index: int
    own_term: int
    arriving_term: int


@fast_dataclass(frozen=True, slots=True)
class PromiseFacts:
    """The inputs for deciding whether a vote or an acknowledgment may be sent."""

    batch: int
    """The batch of writes that the promise depends on."""
    saved_batch: int
    """The last durable batch."""


@fast_dataclass(frozen=True, slots=True)
class CountSelfFacts:
    """The inputs for deciding whether a leader may count its own copy of an entry."""

    index: int
    durable_index: int


@fast_dataclass(frozen=True, slots=True)
class CommitFacts:
    """The inputs for deciding whether a leader may commit an entry."""

    index: int
    entry_term: int
    current_term: int
    copies: tuple[int, ...]
    """The members that have stored it durably, as far as the leader knows."""
    needed: int
    """The size of a quorum (of the larger half, in a joint configuration)."""
    quorum_index: int
    """The highest index that a quorum has stored durably."""


@fast_dataclass(frozen=True, slots=True)
class ChangeFacts:
    """The inputs for deciding whether a leader may append a membership change."""

    pending_index: int
    """The last entry that may be a membership change. The leader must have applied it."""
    applied_index: int
    joint: bool
    leaves_joint: bool


@fast_dataclass(frozen=True, slots=True)
class ReadFacts:
    """The inputs for deciding whether a leader may return a read index."""

    current_term: int
    commit_term: int
    """The term of the last entry that the leader knows to be committed."""
    confirmed: bool
    """Whether a quorum acknowledged a heartbeat that was sent after the read request arrived."""
    lease: bool = False
    """Whether the leader relied on its lease instead: a quorum responded within an election
    timeout."""
    answered: tuple[int, ...] = ()
    """The members that have acknowledged that heartbeat."""
    voters: tuple[int, ...] = ()


@fast_dataclass(frozen=True, slots=True)
class ExpiryFacts:
    """The inputs for deciding whether a member may remove expired keys."""

    by_entry: bool
    """Whether the current time comes from a log entry rather than from the member's own clock."""


@fast_dataclass(frozen=True, slots=True)
class RecordFacts:
    """The inputs for deciding whether a member accepts a record from its WAL."""

    sum_is_right: bool
    """Whether the data matches the record's checksum."""


@fast_dataclass(frozen=True, slots=True)
class BackendFacts:
    """The inputs for deciding whether a backend commit may save a consistent index."""

    index: int
    applied_index: int
    """The last entry whose effects are in the same transaction."""
