"""Effects: the actions that a member asks its driver to perform.

`Member.step(input)` returns a list of effects. The driver performs them in order and reports the
results as further inputs. A driver is essentially a `match` over these few classes.

    WriteWal, SyncWal(batch)   -> WalSynced(batch)       written is not yet durable
    SaveSnapshot               -> SnapshotSaved(index)   only for the member's own snapshots
    Apply(through)             -> ApplyDue(through)      committed is not yet applied
    SendMessage                -> nothing
    Reply, NotifyWatcher,      -> RequestCancelled, if the client goes away while it waits
        NotifyV3Watcher
    LearnToken, ForgetTokens   -> nothing

A driver may merge several syncs and confirm only the highest batch (group commit).
"""

from learnetcd.etcd.member.request import MemberResponse
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot
from learnetcd.etcd.raft.messages import Message
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class WriteWal:
    """Append these records to the write-ahead log, in this order: entries, then hard state."""

    entries: tuple[Entry, ...]
    hard_state: HardState | None
    barrier: bool = False
    """Whether the hard state must reach the disk before any later entry. Otherwise, writes that
    share a sync may be merged, with only their last hard state at the end."""


@fast_dataclass(frozen=True, slots=True)
class SyncWal:
    """Make everything written so far durable, then report `WalSynced(batch)`."""

    batch: int


@fast_dataclass(frozen=True, slots=True)
class SaveSnapshot:
    """Save a snapshot (file first, then its marker in the write-ahead log).

    If `own` is true, the member took the snapshot itself and expects `SnapshotSaved`. Otherwise the
    snapshot came from the leader. It then belongs to the batch whose `SyncWal` follows, and must be
    durable before that batch is.

    `snapshot.v3` is the v3 store. Its changes to the database (`etcd.store_v3.buckets`) must
    be durable before the snapshot is considered saved.
    """

    snapshot: Snapshot
    own: bool


@fast_dataclass(frozen=True, slots=True)
class SendMessage:
    """Send a message without waiting. Delivery is not guaranteed."""

    message: Message


@fast_dataclass(frozen=True, slots=True)
class Apply:
    """Entries up to `through` are committed and durable here. Apply them with `ApplyDue`."""

    through: int


@fast_dataclass(frozen=True, slots=True)
class Reply:
    """Respond to the client that is waiting for `request_id`."""

    request_id: int
    answer: MemberResponse


@fast_dataclass(frozen=True, slots=True)
class NotifyWatcher:
    """Notify a watcher of an event. The watcher has already received a `WAITING` reply."""

    request_id: int
    event: Event | None
    """None if the watcher missed events that are no longer in the history. The watch then ends as
    if it had timed out, and a client that resumes from its last index gets error 401.
    """
    done: bool
    """Whether this is the last event. A one-shot watch gets one event; a stream gets many."""


@fast_dataclass(frozen=True, slots=True)
class NotifyV3Watcher:
    """Notify a v3 watcher. The watcher has already received a `WAITING` reply."""

    request_id: int
    response: WatchResponse
    """Complete except for `watch_id`, which is per stream and is added by the driver."""
    done: bool
    """Whether the watch ends here because the revision it needs has been compacted."""


@fast_dataclass(frozen=True, slots=True)
class LearnToken:
    """Accept this token for the user, until it expires from disuse."""

    token: str
    user: str


@fast_dataclass(frozen=True, slots=True)
class ForgetTokens:
    """Invalidate existing tokens."""

    user: str | None
    """The user whose tokens are invalidated, or None for all users."""


Effect = (
    WriteWal
    | SyncWal
    | SaveSnapshot
    | SendMessage
    | Apply
    | Reply
    | NotifyWatcher
    | NotifyV3Watcher
    | LearnToken
    | ForgetTokens
)
"""Any effect. A driver's `match` can end in `assert_never` to check that it is exhaustive."""
