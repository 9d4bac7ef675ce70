"""Pacing: long jobs on the event loop take turns with heartbeats and with other clients.

    for piece in pieces:
        send(piece)
        await yield_if_slice_expired()

trio runs every ready task once before it looks at timers and sockets again. If 100 tasks each did
10 ms of work between their checkpoints, a heartbeat would wait a second. So all tasks that call
`yield_if_slice_expired` share one time slice. When it is used up, they queue for the next one.
"""

from __future__ import annotations

import time
from dataclasses import dataclass, field

import trio

SLICE_S = 0.005


@dataclass(slots=True)
class TimeSlice:
    """The slice that the paced tasks of one event loop share."""

    ends_at: float = 0.0
    queue: trio.Lock = field(default_factory=trio.Lock)


SLICE = trio.lowlevel.RunVar[TimeSlice | None]("time slice", default=None)


async def yield_if_slice_expired() -> None:
    """Return immediately if time remains in the slice; otherwise yield to the event loop."""
    current = SLICE.get()
    if current is None:
        current = TimeSlice()
        SLICE.set(current)
    if time.perf_counter() >= current.ends_at:
        async with current.queue:  # a fair lock: one waiting task proceeds in each round
            current.ends_at = time.perf_counter() + SLICE_S
    await trio.lowlevel.checkpoint_if_cancelled()
