"""The client history: all requests with their answers, and all events of watchers, with times.

A request without an answer, or with an unclear one (5xx), stays open: it may have been done, or be
done later. Only a refused connection proves that no member got the request.

Each value is written by one request only. So a value that is read says which request was done; and
if a value is set twice, a request was done twice.

Each answer also has the etcd index at which the request was done. That is its place among all
requests of the cluster, for any key.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from time import time_ns
from typing import Any

import trio

from learnetcd.core.member.request import KeyRequest, Method
from learnetcd.core.store import timestamp
from learnetcd.core.store.errors import KEY_NOT_FOUND
from learnetcd.core.store.history import CAPACITY
from learnetcd.core.store.node import SECOND_NS
from learnetcd.etcd.api.http import HttpResponse
from learnetcd.simulator.histories.history import SOME_VALUE, Operation, Reply
from learnetcd.verification.fault_injection.placed import Placed
from learnetcd.verification.fault_injection.v3.history import V3History

Json = dict[str, Any]  # the JSON of an answer
WRITES = (Method.PUT, Method.POST, Method.DELETE)
MOST_AHEAD = CAPACITY // 4
"""Clients may be so many events ahead of the watchers. A chain gets one event in each round trip,
so on a busy machine it is slower than twelve clients."""
REMOVALS = {"delete", "expire", "compareAndDelete"}


@dataclass(frozen=True, slots=True)
class Seen:
    """One event, from the answer to the writer or from a watch."""

    index: int
    """The etcd index at which it happened."""
    action: str
    key: str
    value: str | None
    """The new value of the key; None if the key is gone."""


def seen_of(event: Json) -> Seen:
    """Read an event from the JSON of an answer."""
    node, action = event["node"], event["action"]
    value = None if action in REMOVALS else node.get("value", "")
    return Seen(node["modifiedIndex"], action, node["key"], value)


@dataclass(frozen=True, slots=True)
class Heard(Placed):
    """An answer of the v2 API."""

    asked: KeyRequest
    done: Seen | None
    """The event of a successful write."""
    held: frozenset[tuple[str, str]] | None
    """Of a read: the key and all keys below it, with their values."""
    deadline: float | None = None
    """The time at which the key expires, on the same clock as `called`."""


@dataclass(frozen=True, slots=True)
class Expired:
    """The expiry of a key, from the event of a watcher."""

    key: str
    index: int
    modified_index: int
    """The index at which the key got its last deadline."""
    deadline: float
    seen: float
    """The time of the first event about it."""


@dataclass(slots=True)
class ClientHistory:
    """All that clients and watchers saw in a run."""

    operations: dict[str, list[Operation]] = field(default_factory=dict)
    """The operations on each key that can be judged alone."""
    acknowledged: list[Seen] = field(default_factory=list)
    """The events of all acknowledged writes."""
    heard: list[Heard] = field(default_factory=list)
    """All answers."""
    expired: dict[int, Expired] = field(default_factory=dict)
    """The expired keys, by the index of the event."""
    watched: dict[str, list[Seen]] = field(default_factory=dict)
    """The events of each chain of watches, in its order."""
    streams: list[list[Seen]] = field(default_factory=list)
    """The events of each stream, until its connection ended."""
    is_closed: bool = False
    """Whether the clients should stop."""
    open_ends: int = 0
    """The number of requests with an unknown result."""
    v3: V3History = field(default_factory=V3History)
    """What clients and watchers of the v3 API saw."""

    @property
    def is_far_ahead(self) -> bool:
        """Whether clients must wait: members keep only the last events for slow watchers."""
        reached = min((seen[-1].index if seen else 0 for seen in self.watched.values()), default=0)
        return bool(self.acknowledged) and self.acknowledged[-1].index > reached + MOST_AHEAD

    def answered(self, heard: Heard) -> None:
        """Note an answer."""
        self.heard.append(heard)
        if heard.done is not None and not heard.asked.refresh:
            self.acknowledged.append(heard.done)

    def enter(self, operation: Operation) -> None:
        """Note an operation on a key that can be judged alone."""
        self.operations.setdefault(operation.asked.key, []).append(operation)

    def saw(self, event: Json) -> Seen:
        """Note an event of a watcher."""
        seen = seen_of(event)
        if seen.action == "expire" and seen.index not in self.expired:
            before = event["prevNode"]
            deadline, now = deadline_of(before), trio.current_time()
            assert deadline is not None, f"an expired key had a deadline: {event}"
            self.expired[seen.index] = Expired(
                seen.key, seen.index, before["modifiedIndex"], deadline, now
            )
        return seen


def heard_in(
    client: str, server: str, asked: KeyRequest, called: float, answer: HttpResponse, said: Json
) -> Heard:
    """Read an answer at the time at which it came."""
    headers = dict(answer.headers)
    term = int(headers.get("x-raft-term", 0))
    now = trio.current_time()
    if "errorCode" in said:
        held = frozenset[tuple[str, str]]() if said["errorCode"] == KEY_NOT_FOUND else None
        held = held if asked.method is Method.GET else None
        return Heard(client, server, called, now, asked, said["index"], term, None, held)
    node, index = said["node"], int(headers["x-etcd-index"])
    if asked.method is Method.GET:
        held = frozenset((leaf["key"], leaf["value"]) for leaf in leaves(node))
        return Heard(client, server, called, now, asked, index, term, None, held)
    done, deadline = seen_of(said), deadline_of(node)
    return Heard(client, server, called, now, asked, done.index, term, done, None, deadline)


def deadline_of(node: Json) -> float | None:
    """The time at which a key expires, on the clock of this program.

    Members use the time of day. This function converts it, with both clocks of the machine read at
    the same moment. So the time of day must not be changed during a run.
    """
    if "expiration" not in node:
        return None
    left_ns = timestamp.read(node["expiration"]) - time_ns()
    return trio.current_time() + left_ns / SECOND_NS


def leaves(node: Json) -> Iterator[Json]:
    """All keys with a value, of a tree in an answer."""
    if node.get("dir"):
        for inner in node.get("nodes", ()):
            yield from leaves(inner)
    else:
        yield node


def told_by(body: Json) -> Reply:
    """What an answer says about the key."""
    if "errorCode" in body:
        return Reply(False, None if body["errorCode"] == KEY_NOT_FOUND else SOME_VALUE)
    node = body.get("node") if body["action"] == "get" else body.get("prevNode")
    return Reply(True, None if node is None else node["value"])
