"""Ready: the work that `poll()` returns for the host to perform.

    work = raft.poll()
    send     send these messages now
    save     make this durable, in order; then call raft.saved(save.batch)
    apply    apply these entries in order; then call raft.applied(last index)
    reads    serve each of these reads once its index is applied

The steps are separate because a member can crash between any two of them. Votes and acknowledgments
promise durability, so they appear in `send` only after `saved` has been called. Because the core
holds them back, no host can get this order wrong (Raft Figure 2: "updated on stable storage before
responding to RPCs").
"""

from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot
from learnetcd.etcd.raft.messages import Message
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Save:
    """A batch of state to write to disk, as a unit and in order."""

    batch: int
    """The batch number, starting at 1. `saved(n)` confirms batch n and all earlier ones."""

    hard_state: HardState | None
    """The term, vote and commit index, if any of them changed."""

    entries: tuple[Entry, ...]
    """Entries to append. They replace any stored entries at or after the first one's index."""

    snapshot: Snapshot | None
    """A snapshot from the leader. It must be saved before the hard state that refers to it."""

    must_sync: bool
    """Whether the batch needs an fsync before it counts as saved. A change to the commit index
    alone does not, because it can always be relearned."""

    commits_change: bool = False
    """Whether `hard_state` newly commits a membership change, so that it must be synced."""


@fast_dataclass(frozen=True, slots=True)
class ReadReady:
    """A read that can be served once this member has applied `read_index`."""

    context: int
    read_index: int


@fast_dataclass(frozen=True, slots=True)
class Ready:
    """All the work that the core has for its host."""

    send: tuple[Message, ...]
    save: Save | None
    apply: tuple[Entry, ...]
    reads: tuple[ReadReady, ...]
