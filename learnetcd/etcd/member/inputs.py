"""Inputs: the events that a driver reports to a member.

An input is a fact: a timer fired, a message arrived, or a disk write finished. Each carries `at`,
the member's clock in milliseconds, which is the member's only source of time. A member's inputs are
its complete history, and replaying them produces the same effects.
"""

from learnetcd.etcd.member.api_v3.v3_execution import Execution
from learnetcd.etcd.member.request import Request
from learnetcd.etcd.raft.messages import Message
from learnetcd.etcd.raft.rules import Rules
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Timed:
    """The base class of all inputs."""

    at: int
    """When the input occurred, in milliseconds on the member's monotonic clock."""


@fast_dataclass(frozen=True, slots=True)
class TimerFired(Timed):
    """The time returned by `Member.deadline()` has arrived."""


@fast_dataclass(frozen=True, slots=True)
class MessageReceived(Timed):
    """A message from another member arrived."""

    message: Message


@fast_dataclass(frozen=True, slots=True)
class RequestSubmitted(Timed):
    """A client sent a request and is waiting for the response."""

    request_id: int
    """Chosen by the driver, unique in the whole run."""
    request: Request


@fast_dataclass(frozen=True, slots=True)
class RequestCancelled(Timed):
    """A client disconnected and no longer needs a response."""

    request_id: int


@fast_dataclass(frozen=True, slots=True)
class WallClockRead(Timed):
    """The driver read the wall clock, which is used only for TTLs.

    From then on, the member derives wall time from its own clock. A driver sends this input first,
    and again whenever the two clocks drift more than 100 ms apart.
    """

    wall_ms: int
    """Milliseconds since 1970."""


@fast_dataclass(frozen=True, slots=True)
class WalSynced(Timed):
    """Everything written up to and including `batch` is now durable."""

    batch: int


@fast_dataclass(frozen=True, slots=True)
class SnapshotSaved(Timed):
    """The member's own snapshot at `index` is on disk."""

    index: int


@fast_dataclass(frozen=True, slots=True)
class BackendLocked(Timed):
    """A slow backend commit took or released the store's locks. Only the simulator has these."""

    is_locked: bool


@fast_dataclass(frozen=True, slots=True)
class DatabaseMeasured(Timed):
    """The driver measured the v3 database's size on disk, which is used only for the quota."""

    size: int
    """In bytes."""


@fast_dataclass(frozen=True, slots=True)
class ApplyDue(Timed):
    """The driver allows committed entries up to and including `through` to be applied."""

    through: int
    prepared: Execution | None = None
    """One of these entries, if the driver executed it in advance. Purely an optimization."""


@fast_dataclass(frozen=True, slots=True)
class PeerUnreachable(Timed):
    """The transport could not deliver to `member`."""

    member: int


@fast_dataclass(frozen=True, slots=True)
class SnapshotReported(Timed):
    """The transport has finished sending a snapshot to `member`, successfully or not."""

    member: int
    delivered: bool


@fast_dataclass(frozen=True, slots=True)
class CampaignAsked(Timed):
    """Start an election now, without waiting for the election timeout."""


@fast_dataclass(frozen=True, slots=True)
class TransferAsked(Timed):
    """Transfer leadership to `target`."""

    target: int


@fast_dataclass(frozen=True, slots=True)
class LeaderForgotten(Timed):
    """Forget the leader of this term, so that the member may vote."""


@fast_dataclass(frozen=True, slots=True)
class NoOpAsked(Timed):
    """Append the no-op entry that a leader of the paper's Raft omits. Used for teaching."""


@fast_dataclass(frozen=True, slots=True)
class ElectionTimerSet(Timed):
    """Set the election timer to fire `ticks` ticks from now. Used for teaching."""

    ticks: int


@fast_dataclass(frozen=True, slots=True)
class RulesChanged(Timed):
    """Disable or re-enable safety rules. Used for teaching."""

    rules: Rules


Input = (
    TimerFired
    | MessageReceived
    | RequestSubmitted
    | RequestCancelled
    | WallClockRead
    | WalSynced
    | SnapshotSaved
    | DatabaseMeasured
    | BackendLocked
    | ApplyDue
    | PeerUnreachable
    | SnapshotReported
    | CampaignAsked
    | TransferAsked
    | LeaderForgotten
    | NoOpAsked
    | ElectionTimerSet
    | RulesChanged
)
"""Any input. A type checker can verify that a `match` over this union is exhaustive."""
