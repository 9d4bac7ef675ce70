"""Serving watch streams: when to poll the watchers of `watch`.

The member's loop never waits for a watcher's client, or one frozen client would stall every write.
It only fires an event. Each stream has its own task, which then polls and sends at its own pace.
"""

from collections.abc import AsyncIterable, Awaitable, Callable

import trio

from .api import Cancel, Notice, Progress, Watch
from .store import Store
from .watch import Stream

PROGRESS_SECONDS = 5
MAX_SAVED = 1000  # notices for one stream; a frozen client must not fill our memory

Requests = AsyncIterable[Watch | Cancel | Progress]
Send = Callable[[list[Notice]], Awaitable[None]]
"""Sends notices to a client. It must keep the order of its calls."""


class Streams:
    """One member's open watch streams."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self.changed = trio.Event()  # fires after each new revision
        self.saved: dict[Stream, list[Notice]] = {}  # what each must send before anything else

    async def serve(self, requests: Requests, send: Send) -> None:
        """Serve one stream until cancelled."""
        stream = Stream(self.store)
        self.saved[stream] = []
        try:
            async with trio.open_nursery() as nursery:
                nursery.start_soon(self.send_events, stream, send)
                nursery.start_soon(self.send_progress, stream, send)
                async for request in requests:
                    await send(self.take_saved(stream) + stream.handle(request))
        finally:
            del self.saved[stream]

    async def send_events(self, stream: Stream, send: Send) -> None:
        """Send each change as soon as the client can take it."""
        while True:
            changed = self.changed  # take it first, or we would miss a change during `send`
            await send(self.take_saved(stream) + stream.poll())
            await changed.wait()

    async def send_progress(self, stream: Stream, send: Send) -> None:
        """Tell idle watchers the revision, so that they can resume from it after a compaction."""
        while True:
            await trio.sleep(PROGRESS_SECONDS)
            await send(self.take_saved(stream) + stream.poll(report_progress=True))

    def wake(self) -> None:
        """Let every stream know that the store has a new revision."""
        self.changed.set()
        self.changed = trio.Event()

    def save_events(self) -> None:
        """Poll before a compaction, which may drop a change that no task has had time to see."""
        for stream, saved in self.saved.items():
            if len(saved) < MAX_SAVED:
                saved.extend(stream.poll())

    def take_saved(self, stream: Stream) -> list[Notice]:
        """Return a stream's saved notices, and forget them."""
        saved = self.saved[stream]
        self.saved[stream] = []
        return saved
