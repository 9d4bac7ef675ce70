"""The graph of what clients see: the latest writes of the run's steady load (`simulator.load`).

`widgets/player/client_graph.js` draws it.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal

from learnetcd.stepping.simulator import load
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World


@dataclass(frozen=True, slots=True)
class Write:
    """One write. Times are on the cluster's clock."""

    sent_ms: int
    latency_ms: int
    """The time until its response, or until now if it is pending."""
    outcome: Literal["done", "pending", "failed"]


@dataclass(frozen=True, slots=True)
class Mark:
    """Something that happened, such as `S2 leads`."""

    at_ms: int
    text: str


@dataclass(frozen=True, slots=True)
class ClientGraph:
    """The writes and marks of the `span_ms` that end at `now_ms`, oldest first."""

    span_ms: int
    now_ms: int
    writes: tuple[Write, ...]
    marks: tuple[Mark, ...]


def client_graph(world: World, span_ms: int, marks: Iterable[Mark] = ()) -> ClientGraph:
    """The graph of a world's last `span_ms`."""
    since_ms = world.now - span_ms
    writes = tuple(_write(record, world.now) for record in load.writes(world, since_ms))
    visible = tuple(mark for mark in marks if since_ms <= mark.at_ms <= world.now)
    return ClientGraph(span_ms, world.now, writes, visible)


def _write(record: ClientRecord, now_ms: int) -> Write:
    if record.answer is None:
        return Write(record.asked_at, now_ms - record.asked_at, "pending")
    latency_ms = record.answered_at - record.asked_at
    if record.outcome == "done":
        return Write(record.asked_at, latency_ms, "done")
    return Write(record.asked_at, latency_ms, "failed")
