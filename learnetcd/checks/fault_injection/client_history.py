"""The client history: a timestamped record of all requests, responses and watch events.

A request that gets no response, or an ambiguous one (5xx), remains open: it may have taken effect,
or may do so later. Only a refused connection proves that no member received it.

Every request writes a unique value. A value that is read therefore identifies the request that
wrote it, and a value that is set twice reveals a request that was applied twice.

Each response also includes the etcd index at which the request was applied, which gives its
position in the cluster's total order across all keys.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import partial
from time import time_ns
from typing import Any

import trio

from learnetcd.checks.fault_injection.ordered_response import OrderedResponse
from learnetcd.checks.fault_injection.v3.history import V3History
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.etcd.store_v2 import timestamp
from learnetcd.etcd.store_v2.errors import KEY_NOT_FOUND
from learnetcd.etcd.store_v2.history import CAPACITY
from learnetcd.etcd.store_v2.node import SECOND_NS
from learnetcd.stepping.simulator.histories.history import Operation
from learnetcd.util.key_model import SOME_VALUE, KeyResponse

Json = dict[str, Any]  # the JSON of a response
WRITES = (Method.PUT, Method.POST, Method.DELETE)
MAX_EVENTS_AHEAD = CAPACITY // 4
"""How many events clients may get ahead of the watchers. A watch chain receives one event per round
trip, so on a busy machine it can't keep up with twelve clients."""
REMOVALS = {"delete", "expire", "compareAndDelete"}


@dataclass(frozen=True, slots=True)
class ObservedEvent:
    """An event, taken from the response to a write or from a watch."""

    index: int
    """The etcd index at which it happened."""
    action: str
    key: str
    value: str | None
    """The new value of the key; None if the key is gone."""


def parse_event(event: Json) -> ObservedEvent:
    """Read an event from the JSON of a response."""
    node = event["node"]
    action = event["action"]
    value = None if action in REMOVALS else node.get("value", "")
    return ObservedEvent(node["modifiedIndex"], action, node["key"], value)


@dataclass(frozen=True, slots=True)
class V2Response(OrderedResponse):
    """A v2 API response."""

    request: KeyRequest
    done: ObservedEvent | None
    """The event of a successful write."""
    contents: frozenset[tuple[str, str]] | None
    """For a read: the key and all of its descendants, with their values."""
    deadline: float | None = None
    """The time at which the key expires, on the same clock as `called`."""


@dataclass(frozen=True, slots=True)
class Expiration:
    """The expiration of a key, as observed by a watcher."""

    key: str
    index: int
    modified_index: int
    """The index at which the key got its last deadline."""
    deadline: float
    seen_at: float
    """The time at which a watcher first saw the expiration."""


@dataclass(slots=True)
class ClientHistory:
    """Everything that clients and watchers observed during a run."""

    operations: dict[str, list[Operation]] = field(default_factory=dict)
    """The operations on each key that can be checked independently."""
    acknowledged: list[ObservedEvent] = field(default_factory=list)
    """The events of all acknowledged writes."""
    responses: list[V2Response] = field(default_factory=list)
    """All responses."""
    expired: dict[int, Expiration] = field(default_factory=dict)
    """The expired keys, by the index of the event."""
    watched: dict[str, list[ObservedEvent]] = field(default_factory=dict)
    """The events of each watch chain, in the order received."""
    streams: list[list[ObservedEvent]] = field(default_factory=list)
    """The events of each stream, until its connection ended."""
    is_closed: bool = False
    """Whether the clients should stop."""
    unknown_outcomes: int = 0
    """The number of requests with an unknown result."""
    v3: V3History = field(default_factory=V3History)
    """What clients and watchers of the v3 API saw."""

    @property
    def are_watchers_lagging(self) -> bool:
        """Whether clients must wait, because members retain only recent events for watchers."""
        if not self.acknowledged:
            return False
        slowest = min(map(_last_index, self.watched.values()), default=0)
        return self.acknowledged[-1].index > slowest + MAX_EVENTS_AHEAD

    def record_response(self, response: V2Response) -> None:
        """Record a response."""
        self.responses.append(response)
        if response.done is not None and not response.request.refresh:
            self.acknowledged.append(response.done)

    def record_operation(self, operation: Operation) -> None:
        """Record an operation on a key that can be checked independently."""
        self.operations.setdefault(operation.asked.key, []).append(operation)

    def record_event(self, event: Json) -> ObservedEvent:
        """Record a watch event."""
        observed = parse_event(event)
        if observed.action == "expire" and observed.index not in self.expired:
            before = event["prevNode"]
            deadline = deadline_of(before)
            now = trio.current_time()
            assert deadline is not None, f"an expired key had a deadline: {event}"
            self.expired[observed.index] = Expiration(
                observed.key, observed.index, before["modifiedIndex"], deadline, now
            )
        return observed


def _last_index(events: list[ObservedEvent]) -> int:
    return events[-1].index if events else 0


def parse_response(
    client: str, server: str, request: KeyRequest, called: float, response: HttpResponse, body: Json
) -> V2Response:
    """Parse a response at the moment it arrives."""
    headers = dict(response.headers)
    term = int(headers.get("x-raft-term", 0))
    build = partial(V2Response, client, server, called, trio.current_time(), request, term=term)
    if "errorCode" in body:
        is_empty_read = request.method is Method.GET and body["errorCode"] == KEY_NOT_FOUND
        contents = frozenset[tuple[str, str]]() if is_empty_read else None
        return build(index=body["index"], done=None, contents=contents)
    node = body["node"]
    index = int(headers["x-etcd-index"])
    if request.method is Method.GET:
        contents = frozenset((leaf["key"], leaf["value"]) for leaf in leaves(node))
        return build(index=index, done=None, contents=contents)
    event = parse_event(body)
    return build(index=event.index, done=event, contents=None, deadline=deadline_of(node))


def deadline_of(node: Json) -> float | None:
    """The time at which a key expires, on the clock of this program.

    Members use wall-clock time. This function converts it by reading both of the machine's clocks
    at the same moment, so the system time must not change during a run.
    """
    if "expiration" not in node:
        return None
    left_ns = timestamp.parse_ns(node["expiration"]) - time_ns()
    return trio.current_time() + left_ns / SECOND_NS


def leaves(node: Json) -> Iterator[Json]:
    """All keys that have a value in a response's node tree."""
    if node.get("dir"):
        for child in node.get("nodes", ()):
            yield from leaves(child)
    else:
        yield node


def to_key_response(body: Json) -> KeyResponse:
    """What a response reveals about the key."""
    if body.get("errorCode") == KEY_NOT_FOUND:
        return KeyResponse(done=False, found=None)
    if "errorCode" in body:
        return KeyResponse(done=False, found=SOME_VALUE)
    node = body.get("node") if body["action"] == "get" else body.get("prevNode")
    value = None if node is None else node["value"]
    return KeyResponse(done=True, found=value)
