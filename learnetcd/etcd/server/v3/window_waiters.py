"""The responses on one HTTP/2 connection that wait for the client's flow control windows.

    its stream's window is closed      it waits alone, until an update names that stream
    only the connection's is closed    it queues, and the first in the queue goes next

A response that has had its turn wakes the next one if some of the connection's window is left. An
update therefore costs the same however many responses are stalled.
"""

from collections import OrderedDict

import trio

from learnetcd.etcd.api_v3.http2 import Http2

CONNECTION = 0
"""The stream ID that stands for the whole connection."""


class WindowWaiters:
    """The waiting responses, by stream ID. A stream has one writer at a time."""

    def __init__(self, http2: Http2) -> None:
        self._http2 = http2
        self._wakeups: dict[int, trio.Event] = {}
        self._queue: OrderedDict[int, None] = OrderedDict()
        """Those whose own window is open. A plain dict gets slow at finding its first key."""

    async def wait(self, stream_id: int) -> None:
        """Wait until both windows are open. After its turn, the caller must call `wake_next`."""
        try:
            while not (self._is_open(stream_id) and self._is_open(CONNECTION)):
                wakeup = self._wakeups[stream_id] = trio.Event()
                self.on_window_changed(stream_id)  # joins the queue if its own window is open
                await wakeup.wait()
        finally:
            self._wakeups.pop(stream_id, None)
            self._queue.pop(stream_id, None)

    def on_window_changed(self, stream_id: int | None) -> None:
        """Handle a change to the window of a stream, the connection (0) or all streams (None)."""
        stream_ids = self._wakeups if stream_id is None else (stream_id,)
        for changed in stream_ids:
            if changed in self._wakeups and self._is_open(changed):
                self._queue[changed] = None  # if it is already queued, it keeps its place
            else:
                self._queue.pop(changed, None)
        self.wake_next()

    def wake_next(self) -> None:
        """Wake the first response in the queue, if it can send."""
        if self._queue and self._is_open(CONNECTION):
            first = next(iter(self._queue))
            self._wakeups[first].set()

    def _is_open(self, stream_id: int) -> bool:
        return self._http2.send_window(stream_id) > 0
