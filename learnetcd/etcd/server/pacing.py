"""Pacing: long jobs on the event loop take turns with heartbeats and with other clients.

    for piece in pieces:
        send(piece)
        await yield_if_slice_expired()

trio runs every ready task once before it looks at timers and sockets again. If 100 tasks each did
10 ms of work between their checkpoints, a heartbeat would wait a second. So all tasks that call
`yield_if_slice_expired` share one time slice. When it is used up, they queue for the next one.
"""

import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field

import trio

SLICE_S = 0.005
CANCELLATIONS_PER_ROUND = 25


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


class CancellationQueue:
    """Cancels calls a few at a time.

    A cancelled task unwinds in the next round of the event loop, without asking for a time slice.
    If 10,000 watchers left at once, that round would outlast an election timeout.
    """

    def __init__(self) -> None:
        self._waiting: deque[Callable[[], None]] = deque()
        self._idle = trio.lowlevel.ParkingLot()

    def add(self, cancel: Callable[[], None]) -> None:
        """Call this function when it is its turn."""
        self._waiting.append(cancel)
        self._idle.unpark()

    async def run(self) -> None:
        """Run until cancelled."""
        while True:
            if not self._waiting:
                await self._idle.park()
            for _ in range(min(len(self._waiting), CANCELLATIONS_PER_ROUND)):
                cancel = self._waiting.popleft()
                cancel()
            await trio.lowlevel.checkpoint()
