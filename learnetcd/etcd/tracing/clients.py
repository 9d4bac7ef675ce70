"""Trace events about clients: their requests, responses and watches."""

from typing import ClassVar

from learnetcd.etcd.tracing.event import Name, TraceEvent, Work
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import count, member_name


@fast_dataclass(slots=True)
class RequestReceived(TraceEvent):
    """A client sent a request and is waiting for the response."""

    source: ClassVar[str] = "learnetcd.etcd.member.clients:submit"
    citation: ClassVar[str] = "Raft §8: client interaction"
    request_id: int
    request: object
    """An object that can describe itself. It is only converted to text when displayed."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} receives request {self.request_id} from a client: {self.request}."


@fast_dataclass(slots=True)
class ProposalHeld(TraceEvent):
    """A client's request cannot be proposed yet."""

    source: ClassVar[str] = "learnetcd.etcd.member.proposals:propose"
    work: ClassVar[Work] = ("hold_reason",)
    citation: ClassVar[str] = "etcd/raft node.go: no proposals without a leader; Thesis §10.2.2"
    request_id: int
    reason: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} cannot propose request {self.request_id} yet: {self.reason}."


@fast_dataclass(slots=True)
class ReadAnswerWaits(TraceEvent):
    """The read index is known, but this member has not yet applied that far."""

    source: ClassVar[str] = "learnetcd.etcd.member.clients:handle_read_index"
    citation: ClassVar[str] = "Thesis §6.4, step 4"
    request_id: int
    read_index: int
    applied_index: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return (
            f"{me} delays request {self.request_id} until it has applied entry "
            f"{self.read_index} (applied index: {self.applied_index})."
        )


@fast_dataclass(slots=True)
class RequestAnswered(TraceEvent):
    """A response was sent to a client."""

    source: ClassVar[str] = "learnetcd.etcd.member.clients:reply"
    work: ClassVar[Work] = ("read", "reply", "respond_if_waiting")
    citation: ClassVar[str] = "Raft §5.3: the result is returned once the entry is applied"
    request_id: int
    request: object
    answer: object
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} responds to request {self.request_id} ({self.request}): {self.answer}."


@fast_dataclass(slots=True)
class LocalReadAnswered(RequestAnswered):
    """A read was served from this member's local store, without contacting other members."""

    source: ClassVar[str] = "learnetcd.etcd.member.clients:submit"
    work: ClassVar[Work] = ("read", "reply")
    citation: ClassVar[str] = "etcd v2: a local read may be stale"


@fast_dataclass(slots=True)
class WatchBegan(TraceEvent):
    """A client started watching a key."""

    source: ClassVar[str] = "learnetcd.etcd.member.clients:watch"
    work: ClassVar[Work] = ("watchers.watch", "register_watcher")
    citation: ClassVar[str] = "etcd v2: wait=true"
    request_id: int
    request: object

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} registers watcher {self.request_id} ({self.request})."


@fast_dataclass(slots=True)
class WatcherTold(TraceEvent):
    """A watcher was notified of an event."""

    source: ClassVar[str] = "learnetcd.etcd.member.watches:notify_watcher"
    work: ClassVar[Work] = ("NotifyWatcher",)
    citation: ClassVar[str] = "etcd v2: a watch returns one event, unless it is a stream"
    request_id: int
    action: str
    key: str
    etcd_index: int
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return (
            f"{me} notifies watcher {self.request_id}: {self.action} {self.key} "
            f"at etcd index {self.etcd_index}."
        )


@fast_dataclass(slots=True)
class WatchLost(TraceEvent):
    """A watcher missed events that are no longer in the history."""

    source: ClassVar[str] = "learnetcd.etcd.member.watches:catch_up_watcher"
    citation: ClassVar[str] = "etcd v2: the last 1,000 events are kept; error 401"
    request_id: int
    since_index: int
    start_index: int
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return (
            f"{me} cancels watcher {self.request_id}: it needs etcd index {self.since_index}, "
            f"but the history starts at {self.start_index}."
        )


@fast_dataclass(slots=True)
class RequestForgotten(TraceEvent):
    """A client disconnected before its request was complete."""

    source: ClassVar[str] = "learnetcd.etcd.member.clients:cancel"
    citation: ClassVar[str] = "Raft §8: the request may still take effect"
    request_id: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} stops tracking request {self.request_id}: its client disconnected."


@fast_dataclass(slots=True)
class ExpiryProposed(TraceEvent):
    """The leader proposed its current time, so that keys can expire."""

    source: ClassVar[str] = "learnetcd.etcd.member.expiry:propose_if_due"
    citation: ClassVar[str] = "etcd: the leader proposes SYNC every 500 ms"
    deadlines: int
    """The number of keys that have a deadline."""
    aside: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        keys = count(self.deadlines, "key")
        return f"{me} proposes the current time, so that keys can expire ({keys} with a TTL)."


@fast_dataclass(slots=True)
class RequestTimedOut(TraceEvent):
    """A client's request timed out."""

    source: ClassVar[str] = "learnetcd.etcd.member.clients:expire"
    work: ClassVar[Work] = ("timeout_error", "Reply")
    citation: ClassVar[str] = "etcd: error 300, request timed out"
    request_id: int
    request: object
    waited_ms: int
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return (
            f"{me} gives up on request {self.request_id} ({self.request}) "
            f"after {self.waited_ms:,} ms: its outcome is unknown."
        )
