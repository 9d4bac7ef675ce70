"""Inputs: what can happen to a member, one class for each kind.

An input is a fact that a driver reports: a timer came due, a message arrived, the disk finished.
Each carries `at`, the member's own clock in milliseconds; nothing else in a member knows the time.
The list of a member's inputs is its whole history: fed again, they give the same effects.

Next page: `effects`.
"""

from __future__ import annotations

from learnetcd.core.member.request import Request
from learnetcd.core.member.v3_execution import Execution
from learnetcd.core.raft.messages import Message
from learnetcd.core.raft.rules import Rules
from learnetcd.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Timed:
    """What all inputs have."""

    at: int
    """The member's clock when it happened, in milliseconds; it never falls."""


@fast_dataclass(frozen=True, slots=True)
class TimerFired(Timed):
    """The member's next deadline has come: `Member.deadline()` said when that would be."""


@fast_dataclass(frozen=True, slots=True)
class MessageReceived(Timed):
    """A message from another member arrived."""

    message: Message


@fast_dataclass(frozen=True, slots=True)
class RequestSubmitted(Timed):
    """A client asks for something, and waits for the answer."""

    request_id: int
    """Chosen by the driver, unique in the whole run."""
    request: Request


@fast_dataclass(frozen=True, slots=True)
class RequestCancelled(Timed):
    """A client went away: it needs no answer any more."""

    request_id: int


@fast_dataclass(frozen=True, slots=True)
class WallClockRead(Timed):
    """The driver read a wall clock. Only times to live depend on it.

    The member adds its own clock to it from then on. A driver feeds this input first of all, and
    again when it finds the two clocks more than 100 ms apart.
    """

    wall_ms: int
    """Milliseconds since 1970."""


@fast_dataclass(frozen=True, slots=True)
class WalSynced(Timed):
    """Everything written up to and including `batch` survives a power cut now."""

    batch: int


@fast_dataclass(frozen=True, slots=True)
class SnapshotSaved(Timed):
    """The member's own snapshot at `index` is on disk."""

    index: int


@fast_dataclass(frozen=True, slots=True)
class DatabaseMeasured(Timed):
    """The database of the v3 store has this size on disk. Only its quota depends on it."""

    size: int
    """In bytes."""


@fast_dataclass(frozen=True, slots=True)
class ApplyDue(Timed):
    """The driver lets committed entries through to the store, up to and including `through`."""

    through: int
    prepared: Execution | None = None
    """One of these entries, if the driver has executed it in advance. It only saves time."""


@fast_dataclass(frozen=True, slots=True)
class PeerUnreachable(Timed):
    """The transport could not deliver to `member`."""

    member: int


@fast_dataclass(frozen=True, slots=True)
class SnapshotReported(Timed):
    """The transport is done with sending a snapshot to `member`."""

    member: int
    delivered: bool


@fast_dataclass(frozen=True, slots=True)
class CampaignAsked(Timed):
    """Stand for election now: what an election timer would do, without waiting for it."""


@fast_dataclass(frozen=True, slots=True)
class TransferAsked(Timed):
    """Hand leadership to `target`."""

    target: int


@fast_dataclass(frozen=True, slots=True)
class LeaderForgotten(Timed):
    """Forget the leader of this term, so that the member may vote."""


@fast_dataclass(frozen=True, slots=True)
class ElectionTimerSet(Timed):
    """A teacher sets the election timer: it fires after `ticks` ticks from now."""

    ticks: int


@fast_dataclass(frozen=True, slots=True)
class RulesChanged(Timed):
    """A teacher switches safety rules off or on again."""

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
    | ApplyDue
    | PeerUnreachable
    | SnapshotReported
    | CampaignAsked
    | TransferAsked
    | LeaderForgotten
    | ElectionTimerSet
    | RulesChanged
)
"""Any of them: a `match` over an input can be checked to forget none."""
