"""The messages that members exchange, with one class for each type.

    RequestVote        -> RequestVoteReply       vote for me                       Raft §5.2
    RequestPreVote     -> RequestPreVoteReply    would you vote for me?            Thesis §9.6
    AppendEntries      -> AppendEntriesReply     append these entries              Raft §5.3
    Heartbeat          -> HeartbeatReply         I am still the leader             Raft §5.2
    InstallSnapshot    -> AppendEntriesReply     replace your log with this        Raft §7
    TimeoutNow                                   start an election now             Thesis §3.10
    ForwardProposal, ForwardTransfer             a follower forwards a request
    ForwardRead        -> ForwardReadReply       a follower needs a read index     Thesis §6.4

Every message carries a sender, a receiver and the sender's term. Forwarded requests are the
exception: their term is 0, because they play no part in elections.

Differs: in the paper, a heartbeat is an empty AppendEntries. As in etcd, ours is a separate message
with no consistency check, so it is small and can be acknowledged immediately. In exchange, its
commit index must never exceed the last entry that the receiver is known to have.
"""

from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import Entry, Snapshot
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Message:
    """The fields common to all messages."""

    sender: int
    receiver: int
    term: int
    """The sender's term, or the term that a pre-candidate is asking about."""


@fast_dataclass(frozen=True, slots=True)
class RequestVote(Message):
    """A candidate requests a vote in `term`."""

    last_index: int
    """The index of the candidate's last entry. Its log must be as up to date as the voter's."""
    last_term: int
    """The term of that entry, which is compared before the index."""
    transfer: bool = False
    """The current leader requested this election, so voters disregard its lease."""


@fast_dataclass(frozen=True, slots=True)
class RequestVoteReply(Message):
    """The response to RequestVote. A granted vote is sent only after it is on disk."""

    granted: bool


@fast_dataclass(frozen=True, slots=True)
class RequestPreVote(Message):
    """Asks whether the receiver would vote in `term`, the sender's next one. No term changes."""

    last_index: int
    last_term: int
    transfer: bool = False


@fast_dataclass(frozen=True, slots=True)
class RequestPreVoteReply(Message):
    """A granted pre-vote echoes the requested term; a rejection carries the voter's own."""

    granted: bool


@fast_dataclass(frozen=True, slots=True)
class AppendEntries(Message):
    """Asks a follower to append entries, provided that it has the entry preceding them."""

    previous_index: int
    previous_term: int
    entries: tuple[Entry, ...]
    """Consecutive entries starting at previous_index + 1. Empty in a probe or a commit update."""
    commit_index: int
    """The leader's commit index. The receiver caps it at the last entry in this message."""


@fast_dataclass(frozen=True, slots=True)
class AppendEntriesReply(Message):
    """Acknowledges entries up to an index, or rejects them with a hint for the next attempt."""

    index: int
    """If accepted, the follower's log durably matches the leader's up to this index. If rejected,
    this is the previous_index that did not match."""
    rejected: bool = False
    hint_index: int = 0
    """If rejected, the highest index at which the follower's log could match the leader's."""
    hint_term: int = 0
    """If rejected, the follower's term at hint_index."""


@fast_dataclass(frozen=True, slots=True)
class Heartbeat(Message):
    """The leader asserts that it is still the leader."""

    commit_index: int
    """Never higher than the last entry that the receiver is known to have."""
    read_round: int = 0
    """The round of leadership confirmation that the response counts toward, or 0 for none."""


@fast_dataclass(frozen=True, slots=True)
class HeartbeatReply(Message):
    """Acknowledges a heartbeat."""

    read_round: int = 0


@fast_dataclass(frozen=True, slots=True)
class InstallSnapshot(Message):
    """Sent instead of entries that the leader has already compacted."""

    snapshot: Snapshot


@fast_dataclass(frozen=True, slots=True)
class TimeoutNow(Message):
    """Tells an up-to-date follower to start an election immediately."""


@fast_dataclass(frozen=True, slots=True)
class ForwardProposal(Message):
    """A follower forwards proposals to its leader."""

    payloads: tuple[bytes | ConfigChange, ...]


@fast_dataclass(frozen=True, slots=True)
class ForwardTransfer(Message):
    """A follower forwards a request to transfer leadership to `target`."""

    target: int


@fast_dataclass(frozen=True, slots=True)
class ForwardRead(Message):
    """A follower asks its leader for a read index."""

    context: int
    """The follower's identifier for this read."""


@fast_dataclass(frozen=True, slots=True)
class ForwardReadReply(Message):
    """The follower may serve the read from its own store once it has applied `read_index`."""

    context: int
    read_index: int
