"""Simulated clients: their requests and the responses they receive.

    c1   put /x 1 at S2     sent at 100 ms     done      at 142 ms
    c2   put /x 2 at S2     sent at 180 ms     unknown   at 210 ms: S2 crashed
    c3   get /x   at S1     sent at 250 ms     pending
    c4   watch /x at S1     sent at 260 ms     waiting   notified: set /x 3

"Unknown" means that the connection broke or the request timed out. The write may have taken effect,
may take effect later, or may never do so. Only a refused connection proves that nothing happened.

Records are stored in request order, and request ids increase (except in a live run). Lookups can
therefore use binary search, and a fork shares all but the last few records.

Left out: retries, which are up to the code that drives the world (see `calls`).
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import ClassVar, Literal, TypeAlias

from learnetcd.etcd.member.effects import NotifyV3Watcher, NotifyWatcher, Reply
from learnetcd.etcd.member.request import (
    MemberResponse,
    Outcome,
    Request,
    V3MemberResponse,
    WatchRequest,
)
from learnetcd.etcd.raft.chunks import Chunks
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.tracing.event import Name, TraceEvent
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import member_name

Delivery: TypeAlias = Reply | NotifyWatcher | NotifyV3Watcher
"""What a member sends to a client."""


@fast_dataclass(frozen=True, slots=True)
class ClientRecord:
    """A client request and its outcome."""

    request_id: int
    member: int
    request: Request
    asked_at: int
    asked_in: int
    """The step in which the request was sent."""
    answer: MemberResponse | None = None
    """None while the request is pending; UNKNOWN if the member crashed or timed out."""
    answered_at: int = 0
    answered_in: int = 0
    notices: tuple[Event | WatchResponse, ...] = ()
    """The events a watcher has received since its initial WAITING response, in order."""
    watches: bool = False
    """Whether the watch is still open."""
    client: str = ""
    """The sender's name, if it has one."""

    @property
    def outcome(self) -> str:
        """The request's status as a single word. Watches have three additional statuses.

        `watching` means that the watch is still waiting for events, and `told` that it received its
        event. `ended` means that it closed without one, which is how a stream always ends.
        """
        if self.answer is None:
            return "pending"
        if self.answer.outcome is not Outcome.WAITING:
            outcome: str = self.answer.outcome.value
            return outcome
        if self.watches:
            return "watching"
        is_one_shot = isinstance(self.request, WatchRequest) and not self.request.stream
        return "told" if self.notices and is_one_shot else "ended"

    @property
    def is_connection_refused(self) -> bool:
        """Whether the member was down, so that the request never reached it."""
        answer = self.answer
        if answer is None or isinstance(answer, V3MemberResponse):
            return False
        return answer.outcome is Outcome.REFUSED and answer.error is None

    @property
    def is_open(self) -> bool:
        """Whether the client still waits for the response, or for further events."""
        return self.answer is None or self.watches

    def has_news(self, received: int) -> bool:
        """Whether a watch has more events than its client has received, or has ended."""
        return len(self.notices) > received or not self.watches


@fast_dataclass(frozen=True, slots=True)
class ClientState:
    """The faults of a named client (see `client_faults`)."""

    status: Literal["running", "paused", "crashed"] = "running"
    crashes: int = 0
    """How many clients of this name have crashed."""
    cut_to: frozenset[int] = frozenset()
    """The members that its requests do not reach."""
    cut_from: frozenset[int] = frozenset()
    """The members whose responses do not reach it."""

    @property
    def cuts(self) -> frozenset[int]:
        """The members to which its link is cut in either direction."""
        return self.cut_to | self.cut_from

    def can_send(self, member: int) -> bool:
        """Whether a request would reach a member now."""
        return self.status == "running" and member not in self.cut_to

    def can_receive(self, member: int) -> bool:
        """Whether a member's response would reach the client now."""
        return self.status == "running" and member not in self.cut_from


@fast_dataclass(slots=True)
class RequestQueued(TraceEvent):
    """A request has reached a server whose member cannot handle it, or not yet."""

    source: ClassVar[str] = "learnetcd.stepping.simulator.server.routing:receive"
    citation: ClassVar[str] = "etcd 3.4 etcdserver/v3_server.go"
    request_id: int
    reason: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        """Say why the request waits."""
        return f"Request {self.request_id} reaches {me}, which {self.reason}."


class Clients(Mapping[int, ClientRecord]):
    """All requests in a run, keyed by request id, in the order they were sent."""

    __slots__ = (
        "_pending",
        "_records",
        "_watching",
        "queued",
        "states",
        "unread",
        "withheld",
        "writers",
    )

    def __init__(self) -> None:
        self._records: Chunks[ClientRecord] = Chunks()
        self._pending: dict[int, int] = {}  # request id -> position in `_records`
        self._watching: dict[int, int] = {}  # likewise, for open watches
        self.queued: dict[int, ClientRecord] = {}
        """The pending requests that a server holds or has forwarded (see `routing`)."""
        self.unread: dict[int, ClientRecord] = {}
        """The abandoned requests that a member will still read (see `silence`). Only replaced."""
        self.states: dict[str, ClientState] = {}
        """The clients of programs, by name. Forks share it, so it is only replaced."""
        self.withheld: tuple[Delivery, ...] = ()
        """What those clients cannot receive yet, in the order in which it was sent."""
        self.writers: dict[int, int] = {}
        """Once there are such clients: request IDs by the revision they created. Also shared."""

    def __getitem__(self, request_id: int) -> ClientRecord:
        low, high = self._records.start, self._records.end
        while low < high:
            middle = (low + high) // 2
            record = self._records[middle]
            if record.request_id == request_id:
                return record
            if record.request_id < request_id:
                low = middle + 1
            else:
                high = middle
        # In a live run, a member may admit a waiting request after later ones.
        for record in self._records:
            if record.request_id == request_id:
                return record
        raise KeyError(request_id)

    def __iter__(self) -> Iterator[int]:
        return (record.request_id for record in self._records)

    def __len__(self) -> int:
        return len(self._records)

    @property
    def last_id(self) -> int:
        """The id of the latest request. In a simulated run, the next id must be higher."""
        records = self._records
        return records[records.end - 1].request_id if len(records) else 0

    @property
    def pending(self) -> tuple[int, ...]:
        """The ids of the requests that are awaiting a response, oldest first."""
        return tuple(self._pending)

    @property
    def watching(self) -> tuple[int, ...]:
        """The ids of the watches that are still open."""
        return tuple(self._watching)

    def is_open(self, request_id: int) -> bool:
        """Whether a request is pending, or is an open watch."""
        return request_id in self._pending or request_id in self._watching

    def state_of(self, client: str) -> ClientState:
        """The faults of a client. Only that of a program can have any."""
        return self.states.get(client) or ClientState()

    def is_blocked(self, request_id: int) -> bool:
        """Whether a request is open, but its client cannot receive anything from its member."""
        if not self.states or not self.is_open(request_id):
            return False
        record = self[request_id]
        return not self.state_of(record.client).can_receive(record.member)

    def open_ids(self) -> tuple[int, ...]:
        """The ids of the pending requests and the open watches."""
        return (*self._pending, *self._watching)

    def latest(self, count: int) -> list[ClientRecord]:
        """Return the latest `count` requests, oldest first."""
        records = self._records
        return records.slice(max(records.start, records.end - count), records.end)

    def add(self, record: ClientRecord) -> None:
        """Add a request."""
        self._pending[record.request_id] = self._records.end
        self._records.append(record)

    def enqueue(self, record: ClientRecord) -> None:
        """Add a pending request to `queued`."""
        self.queued[record.request_id] = record

    def dequeue(self, request_id: int) -> None:
        """Remove a request from `queued`, if it is there."""
        self.queued.pop(request_id, None)

    def record_response(self, request_id: int, answer: MemberResponse, now: int, step: int) -> None:
        """Record the response to a request, unless it already has one."""
        position = self._pending.pop(request_id, None)
        if position is not None:
            self.dequeue(request_id)
            is_watching = answer.outcome is Outcome.WAITING
            record = self._records[position]
            self._records[position] = ClientRecord(
                request_id,
                record.member,
                record.request,
                record.asked_at,
                record.asked_in,
                answer,
                answered_at=now,
                answered_in=step,
                watches=is_watching,
                client=record.client,
            )
            if is_watching:
                self._watching[request_id] = position

    def notify(self, request_id: int, event: Event | WatchResponse | None, *, done: bool) -> None:
        """Send events to a watcher, unless its connection is gone."""
        position = self._watching.get(request_id)
        if position is None:
            return
        record = self._records[position]
        notifications = record.notices if event is None else (*record.notices, event)
        self._records[position] = replace(record, notices=notifications, watches=not done)
        if done:
            del self._watching[request_id]

    def abandon(self, request_id: int, now: int, step: int) -> None:
        """Stop waiting for a request. The cluster may still execute it."""
        self.record_response(request_id, MemberResponse(Outcome.UNKNOWN), now, step)
        self.notify(request_id, None, done=True)

    def disconnect(self, member: int, now: int, step: int) -> None:
        """Close the connections to a crashed member. Its pending requests end as unknown."""
        self.unread = {
            key: record for key, record in self.unread.items() if record.member != member
        }
        for request_id, position in [*self._pending.items(), *self._watching.items()]:
            if self._records[position].member == member:
                self.abandon(request_id, now, step)

    def forget(self, before_ms: int) -> None:
        """Discard the requests that were sent before a time, up to the first one still open."""
        records = self._records
        # The latest request stays too, because `last_id` reads it.
        first_needed = min((*self._pending.values(), *self._watching.values(), records.end - 1))
        while records.start < first_needed and records[records.start].asked_at < before_ms:
            records.drop_before(records.start + 1)

    def fork(self) -> Clients:
        """Return a cheap copy."""
        copy = Clients.__new__(Clients)
        copy._records = self._records.fork()
        copy._pending = self._pending.copy()
        copy._watching = self._watching.copy()
        copy.queued = self.queued.copy()
        copy.unread = self.unread
        copy.states = self.states
        copy.withheld = self.withheld
        copy.writers = self.writers
        return copy
