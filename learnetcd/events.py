"""The events of a run, for a cluster's `on`, `run_until` and `trace`.

    rejected = cluster.run_until(events.VoteRejected)
    rejected.member, rejected.candidate         # where it happened, and to whom
    print(rejected)                             # S3 rejects S2's RequestVote: ...

An event is immutable, but the members, requests and messages in it show their current state.
"""

from dataclasses import dataclass, field, fields
from typing import TYPE_CHECKING, Any, ClassVar, NamedTuple

import learnetcd
from learnetcd.errors import unknown_name_error
from learnetcd.hooks.common.request import CommonRequest
from learnetcd.hooks.entry import Entry
from learnetcd.hooks.literals import Kind, Status
from learnetcd.hooks.wrong_attributes import no_attribute_error
from learnetcd.util.text import printable

if TYPE_CHECKING:
    from learnetcd.etcd.tracing import TraceEvent
else:
    TraceEvent = object  # for `typing.get_type_hints`, without loading the full edition

# `dataclass` does not evaluate an alias, so these do not load the full edition either.
type Member = learnetcd.Member
type Message = learnetcd.Message
type Request = learnetcd.Request[Any]

__all__ = [
    "AppendRejected",
    "BecameLeader",
    "CommitLearned",
    "ElectionStarted",
    "EntryAppended",
    "EntryApplied",
    "EntryCommitted",
    "Event",
    "HttpRequestReceived",
    "InvariantViolated",
    "KeyChanged",
    "LeaderLearned",
    "LeaseExpired",
    "LeaseGranted",
    "LeaseRevoked",
    "LinkCut",
    "LinkHealed",
    "LogCompacted",
    "LogTruncated",
    "MemberCrashed",
    "MemberPaused",
    "MemberRestarted",
    "MemberResumed",
    "MembershipChanged",
    "MessageDelivered",
    "MessageDropped",
    "MessageSent",
    "ProposalForwarded",
    "ReadConfirmed",
    "RequestCompleted",
    "RequestReceived",
    "SnapshotInstalled",
    "SnapshotSent",
    "SnapshotTaken",
    "SteppedDown",
    "StoreCompacted",
    "TermChanged",
    "TransactionCompared",
    "VoteGranted",
    "VoteRejected",
    "WalSynced",
    "WalWritten",
    "WatchNotified",
]


class Origin(NamedTuple):
    """What describes an event that has no trace event of its own."""

    template: str
    """The sentence, with the names of the event's fields in braces."""
    source: str


@dataclass(frozen=True, slots=True, repr=False)
class Event:
    """Something that happened at one member, in one step."""

    component: ClassVar[str]
    """The part of etcd: `http`, `api`, `raft`, `wal`, `store`, `snapshot`, `network` or `fault`."""

    time_ms: int
    step: int
    """The number of its step, starting at 1. One step can have several events."""
    member: Member
    """Where it happened."""
    _origin: TraceEvent | Origin = field(compare=False)

    @property
    def name(self) -> str:
        """The name of its class."""
        return type(self).__name__

    @property
    def sentence(self) -> str:
        """A description for people, whose wording may change between releases."""
        if isinstance(self._origin, Origin):
            return printable(self._origin.template.format(**self._values()))
        # lazy: the tiny edition's events need none of the simulator
        from learnetcd.stepping.simulator.sentences import event_sentence

        return event_sentence(self._origin, self.member._id)

    @property
    def source(self) -> str:
        """The function that caused it, as `module:name`."""
        return self._origin.source

    def as_dict(self) -> dict[str, Any]:
        """Return its name under `event`, its fields, component and sentence, as plain values."""
        values = {name: _plain(value) for name, value in self._values().items()}
        return {
            "event": self.name,
            **values,
            "component": self.component,
            "sentence": self.sentence,
        }

    def _values(self) -> dict[str, object]:
        """Return the public fields by name. Only `_origin` is excluded from comparisons."""
        return {item.name: getattr(self, item.name) for item in fields(self) if item.compare}

    def __str__(self) -> str:
        return self.sentence

    def __repr__(self) -> str:
        values = [f"{name}={_plain(value)!r}" for name, value in self._values().items()]
        return f"{self.name}({', '.join(values)})"

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise no_attribute_error(self, name)


def _plain(value: object) -> object:
    """Convert a field's value to strings, numbers and lists."""
    match value:
        case Entry():
            return value.command
        case CommonRequest():
            return f"{value.name} {value.command}"
        case tuple():
            return [_plain(item) for item in value]
        case str() | int() | float() | None:
            return value
        case _:  # a member of either edition, or a message
            return str(value)


# --- requests -------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True, repr=False)
class HttpRequestReceived(Event):
    """The server of a real or a tiny member gets a client's HTTP or gRPC request."""

    component = "http"
    method: str
    path: str
    request: Request


@dataclass(frozen=True, slots=True, repr=False)
class RequestReceived(Event):
    """A member receives a client's request."""

    component = "api"
    request: Request


@dataclass(frozen=True, slots=True, repr=False)
class ProposalForwarded(Event):
    """A follower forwards a write to its leader."""

    component = "raft"
    leader: Member


@dataclass(frozen=True, slots=True, repr=False)
class ReadConfirmed(Event):
    """A leader confirms that a linearizable read may be served at an index."""

    component = "raft"
    index: int


@dataclass(frozen=True, slots=True, repr=False)
class WatchNotified(Event):
    """A member sends changes to a watch."""

    component = "api"
    request: Request


@dataclass(frozen=True, slots=True, repr=False)
class RequestCompleted(Event):
    """A request is done, with a result or without one."""

    component = "api"
    request: Request
    status: Status
    latency_ms: int


# --- elections ------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True, repr=False)
class TermChanged(Event):
    """A member enters a later term."""

    component = "raft"
    term: int


@dataclass(frozen=True, slots=True, repr=False)
class ElectionStarted(Event):
    """A member becomes a candidate, or starts a pre-vote."""

    component = "raft"
    term: int
    pre_vote: bool


@dataclass(frozen=True, slots=True, repr=False)
class VoteGranted(Event):
    """A member votes for another one."""

    component = "raft"
    candidate: Member
    term: int
    pre_vote: bool
    reason: str


@dataclass(frozen=True, slots=True, repr=False)
class VoteRejected(Event):
    """A member has voted for another candidate, or finds this one's log behind."""

    component = "raft"
    candidate: Member
    term: int
    pre_vote: bool
    reason: str


@dataclass(frozen=True, slots=True, repr=False)
class BecameLeader(Event):
    """A candidate wins its election."""

    component = "raft"
    term: int
    voters: tuple[Member, ...]
    """The members whose votes it has counted, including itself."""


@dataclass(frozen=True, slots=True, repr=False)
class LeaderLearned(Event):
    """A member learns who leads its term."""

    component = "raft"
    leader: Member
    term: int


@dataclass(frozen=True, slots=True, repr=False)
class SteppedDown(Event):
    """The leader of a term becomes a follower."""

    component = "raft"
    term: int
    """The term that it led."""
    reason: str


# --- replication ----------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True, repr=False)
class EntryAppended(Event):
    """A leader or a follower adds an entry to its log, in memory."""

    component = "raft"
    index: int
    term: int
    """The entry's term."""
    entry: Entry


@dataclass(frozen=True, slots=True, repr=False)
class AppendRejected(Event):
    """A follower rejects entries because it lacks the one before them."""

    component = "raft"
    leader: Member
    previous_index: int
    reason: str


@dataclass(frozen=True, slots=True, repr=False)
class LogTruncated(Event):
    """A follower removes entries that conflict with its leader's."""

    component = "raft"
    first_index: int
    last_index: int


@dataclass(frozen=True, slots=True, repr=False)
class EntryCommitted(Event):
    """A leader's commit index passes an entry. A later leader's may pass it again."""

    component = "raft"
    index: int
    term: int
    """The entry's term."""
    entry: Entry


@dataclass(frozen=True, slots=True, repr=False)
class CommitLearned(Event):
    """A follower learns that the log is committed up to an index."""

    component = "raft"
    index: int


@dataclass(frozen=True, slots=True, repr=False)
class MembershipChanged(Event):
    """A member applies a membership change."""

    component = "raft"
    voters: tuple[Member, ...]
    learners: tuple[Member, ...]


# --- the WAL --------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True, repr=False)
class WalWritten(Event):
    """A member writes entries, or only its term and vote. They are not durable yet."""

    component = "wal"
    entries: tuple[Entry, ...]
    needs_sync: bool
    """False if only the commit index has changed."""


@dataclass(frozen=True, slots=True, repr=False)
class WalSynced(Event):
    """An fsync completes, and the log is durable up to an index."""

    component = "wal"
    index: int


# --- the store ------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True, repr=False)
class EntryApplied(Event):
    """A member applies a committed entry, also when it replays its log."""

    component = "store"
    index: int
    term: int
    """The entry's term."""
    entry: Entry


@dataclass(frozen=True, slots=True, repr=False)
class KeyChanged(Event):
    """A key changes in a member's store. A deleted key's value is `None`."""

    component = "store"
    key: str
    value: str | None
    revision: int


@dataclass(frozen=True, slots=True, repr=False)
class TransactionCompared(Event):
    """A member executes a transaction. `results` says which of its comparisons hold."""

    component = "store"
    results: tuple[bool, ...]
    succeeded: bool


@dataclass(frozen=True, slots=True, repr=False)
class StoreCompacted(Event):
    """A member discards the history before a revision."""

    component = "store"
    revision: int


@dataclass(frozen=True, slots=True, repr=False)
class LeaseGranted(Event):
    """A member adds a lease to its store."""

    component = "store"
    lease: int
    ttl_s: int


@dataclass(frozen=True, slots=True, repr=False)
class LeaseExpired(Event):
    """The leader finds that a lease has run out, and proposes to revoke it."""

    component = "store"
    lease: int


@dataclass(frozen=True, slots=True, repr=False)
class LeaseRevoked(Event):
    """A member removes a lease, and deletes its keys."""

    component = "store"
    lease: int
    keys: tuple[str, ...]


# --- snapshots ------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True, repr=False)
class SnapshotTaken(Event):
    """A member starts to save a snapshot of its own store."""

    component = "snapshot"
    index: int


@dataclass(frozen=True, slots=True, repr=False)
class LogCompacted(Event):
    """A member discards the entries before an index."""

    component = "snapshot"
    first_index: int


@dataclass(frozen=True, slots=True, repr=False)
class SnapshotSent(Event):
    """A leader sends a snapshot to a follower that needs compacted entries."""

    component = "snapshot"
    follower: Member
    index: int


@dataclass(frozen=True, slots=True, repr=False)
class SnapshotInstalled(Event):
    """A follower replaces its store with the leader's snapshot."""

    component = "snapshot"
    index: int


# --- messages -------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True, repr=False)
class MessageSent(Event):
    """A member puts a message in flight."""

    component = "network"
    kind: Kind
    """The message's type, such as `AppendEntries`."""
    sender: Member
    receiver: Member
    message: Message


@dataclass(frozen=True, slots=True, repr=False)
class MessageDelivered(Event):
    """A member receives a message."""

    component = "network"
    kind: Kind
    """The message's type, such as `AppendEntries`."""
    sender: Member
    receiver: Member
    message: Message


@dataclass(frozen=True, slots=True, repr=False)
class MessageDropped(Event):
    """A message to this member is lost."""

    component = "network"
    kind: Kind
    """The message's type, such as `AppendEntries`."""
    sender: Member
    receiver: Member
    message: Message


# --- faults ---------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True, repr=False)
class MemberCrashed(Event):
    """A member loses power, or stops on an error."""

    component = "fault"


@dataclass(frozen=True, slots=True, repr=False)
class MemberRestarted(Event):
    """A member starts from its disk, which is empty if the member is new."""

    component = "fault"
    snapshot_index: int
    last_index: int


@dataclass(frozen=True, slots=True, repr=False)
class MemberPaused(Event):
    """A member's process freezes."""

    component = "fault"


@dataclass(frozen=True, slots=True, repr=False)
class MemberResumed(Event):
    """A paused member continues."""

    component = "fault"


@dataclass(frozen=True, slots=True, repr=False)
class LinkCut(Event):
    """A member's messages no longer reach a peer."""

    component = "fault"
    peer: Member


@dataclass(frozen=True, slots=True, repr=False)
class LinkHealed(Event):
    """A member's messages reach a peer again."""

    component = "fault"
    peer: Member


@dataclass(frozen=True, slots=True, repr=False)
class InvariantViolated(Event):
    """A member's step breaks an invariant for the first time."""

    component = "fault"
    invariant: str
    """Its name, such as `election safety`."""
    reason: str


def __dir__() -> list[str]:
    return __all__


if not TYPE_CHECKING:

    def __getattr__(name: str) -> object:
        # The empty `name` keeps Python from adding a suggestion of its own.
        raise AttributeError(str(unknown_name_error("event", name, __all__)), name="")
