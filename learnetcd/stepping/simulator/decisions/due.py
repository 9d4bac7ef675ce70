"""Decisions that become due as time passes, without outside intervention."""

from learnetcd.stepping.simulator.decisions.decision import Decision, MessageDecision
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Deliver(MessageDecision):
    """A message arrives, or is dropped if its link is cut or its receiver is down."""

    form = "deliver S{sender}>S{receiver} {number}[.{copy}]"


@fast_dataclass(frozen=True, slots=True)
class Drop(MessageDecision):
    """A message is lost."""

    form = "drop S{sender}>S{receiver} {number}[.{copy}]"


@fast_dataclass(frozen=True, slots=True)
class FireTimer(Decision):
    """A member's earliest deadline expires: an election, heartbeat or request timeout."""

    form = "timer S{member}"
    member: int


@fast_dataclass(frozen=True, slots=True)
class Sync(Decision):
    """The current sync completes, making everything written before it began durable."""

    form = "sync S{member}[ {batch}]"
    member: int
    batch: int = 0
    """In a live run, the last batch synced. 0 means whatever the current sync covers."""


@fast_dataclass(frozen=True, slots=True)
class FinishBackendCommit(Decision):
    """A backend commit that takes time ends, and releases the store's locks."""

    form = "finish-backend-commit S{member}"
    member: int


@fast_dataclass(frozen=True, slots=True)
class KeepSnapshot(Decision):
    """The disk finishes saving the oldest snapshot that the member itself took."""

    form = "snapshot S{member}"
    member: int


@fast_dataclass(frozen=True, slots=True)
class ApplyCommitted(Decision):
    """Committed entries are applied to the member's store, and clients get their responses."""

    form = "apply S{member}[ {through}]"
    member: int
    through: int = 0
    """In a live run, the last entry to apply. 0 means all pending entries."""


@fast_dataclass(frozen=True, slots=True)
class Report(Decision):
    """A member's transport reports the outcome of the oldest snapshot sent to `peer`."""

    form = "report S{member} S{peer}"
    member: int
    peer: int


@fast_dataclass(frozen=True, slots=True)
class Dispatch(Decision):
    """A member takes a request that was queued at its own server or a follower's (see `server`)."""

    form = "dispatch S{member} c{request_id}"
    member: int
    request_id: int


@fast_dataclass(frozen=True, slots=True)
class Expire(Decision):
    """A request that is queued at a member's server times out."""

    form = "expire S{member} c{request_id}"
    member: int
    request_id: int


@fast_dataclass(frozen=True, slots=True)
class PassTime(Decision):
    """The cluster's clock advances to `ms`, and nothing else happens."""

    form = "until {ms}"
    ms: int
