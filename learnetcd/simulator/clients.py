"""The clients: their requests, and the answers.

    c1   put /x 1 at S2     asked at 100 ms     done      at 142 ms
    c2   put /x 2 at S2     asked at 180 ms     unknown   at 210 ms: S2 died
    c3   get /x   at S1     asked at 250 ms     pending
    c4   watch /x at S1     asked at 260 ms     waiting   told: set /x 3

"Unknown" means: the connection broke or the request timed out. The write may have happened, may
still happen, or never will. Only a refused connection proves that nothing happened.

Records are kept in the order of the requests, and request ids grow (except in a live run): so a
binary search finds a record, and a fork shares all but the last few.

Left out: retries. The caller that drives the world decides about them.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from learnetcd.core.member.request import Answer, Outcome, Request, WatchRequest
from learnetcd.core.raft.chunks import Chunks
from learnetcd.core.store.event import Event
from learnetcd.core.wire.rpcpb.watch import WatchResponse
from learnetcd.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class ClientRecord:
    """A request of a client and what became of it."""

    request_id: int
    member: int
    request: Request
    asked_at: int
    asked_in: int
    """The step."""
    answer: Answer | None = None
    """None while it is pending; UNKNOWN when the member died or gave up."""
    answered_at: int = 0
    answered_in: int = 0
    notices: tuple[Event | WatchResponse, ...] = ()
    """The events that a watcher got, in this order, after the answer that it has to wait."""
    watches: bool = False
    """Whether it may get more events."""

    @property
    def outcome(self) -> str:
        """The state of the request in a word; a watch has three words of its own.

        `watching`: it still waits for events. `told`: it got its event. `ended`: the watch ended
        without one; a stream always ends so.
        """
        if self.answer is None:
            return "pending"
        if self.answer.outcome is not Outcome.WAITING:
            told: str = self.answer.outcome.value
            return told
        if self.watches:
            return "watching"
        tells_once = isinstance(self.request, WatchRequest) and not self.request.stream
        return "told" if self.notices and tells_once else "ended"


class Clients(Mapping[int, ClientRecord]):
    """All requests of a run, by request id, in the order in which they were asked."""

    __slots__ = ("_pending", "_records", "_watching")

    def __init__(self) -> None:
        """Begin without requests."""
        self._records: Chunks[ClientRecord] = Chunks()
        self._pending: dict[int, int] = {}  # where the pending ones are, by request id
        self._watching: dict[int, int] = {}  # and where the watchers are

    def __getitem__(self, request_id: int) -> ClientRecord:
        low, high = self._records.start, self._records.end
        while low < high:
            middle = (low + high) // 2
            record = self._records[middle]
            if record.request_id == request_id:
                return record
            low, high = (middle + 1, high) if record.request_id < request_id else (low, middle)
        # A live member may accept a waiting client after others that came later.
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
        """The id of the last request: in a simulated run the next one must be higher."""
        records = self._records
        return records[records.end - 1].request_id if len(records) else 0

    @property
    def pending(self) -> tuple[int, ...]:
        """The ids of the requests without an answer, oldest first."""
        return tuple(self._pending)

    @property
    def watching(self) -> tuple[int, ...]:
        """The ids of the watches that may get more events."""
        return tuple(self._watching)

    def latest(self, count: int) -> list[ClientRecord]:
        """List the last requests, the oldest of them first."""
        records = self._records
        return records.slice(max(records.start, records.end - count), records.end)

    def ask(self, record: ClientRecord) -> None:
        """Add a request."""
        self._pending[record.request_id] = self._records.end
        self._records.append(record)

    def answer(self, request_id: int, answer: Answer, now: int, step: int) -> None:
        """Answer a client, unless it has its answer already."""
        place = self._pending.pop(request_id, None)
        if place is not None:
            watches = answer.outcome is Outcome.WAITING
            asked = self._records[place]
            self._records[place] = ClientRecord(
                request_id,
                asked.member,
                asked.request,
                asked.asked_at,
                asked.asked_in,
                answer,
                answered_at=now,
                answered_in=step,
                watches=watches,
            )
            if watches:
                self._watching[request_id] = place

    def notify(self, request_id: int, event: Event | WatchResponse | None, *, done: bool) -> None:
        """Send events to a watcher, unless its connection is gone."""
        place = self._watching.get(request_id)
        if place is None:
            return
        record = self._records[place]
        told = record.notices if event is None else (*record.notices, event)
        self._records[place] = replace(record, notices=told, watches=not done)
        if done:
            del self._watching[request_id]

    def leave(self, request_id: int, now: int, step: int) -> None:
        """A client stops waiting: its request may still be carried out."""
        self.answer(request_id, Answer(Outcome.UNKNOWN), now, step)
        self.notify(request_id, None, done=True)

    def disconnect(self, member: int, now: int, step: int) -> None:
        """Break the connections to a member that died: its pending requests end as unknown."""
        for request_id, place in [*self._pending.items(), *self._watching.items()]:
            if self._records[place].member == member:
                self.leave(request_id, now, step)

    def fork(self) -> Clients:
        """Copy it for next to nothing."""
        copy = Clients.__new__(Clients)
        copy._records = self._records.fork()
        copy._pending = self._pending.copy()
        copy._watching = self._watching.copy()
        return copy
