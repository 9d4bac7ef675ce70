"""Watches that deliver every change to a range of v3 keys, in order and without gaps.

    after revision 41, at m1    ... /jobs/7 put at 45, deleted at 52
                                m1 is killed
    after revision 52, at m2    ... /jobs/8 put at 53

A watch is a single streaming call. Because the request includes a start revision, the watch can
resume on another member after a failure.

Compaction (`compact`) discards old revisions. If a watch needs one of those to resume, it raises
`HistoryCompactedError`, and the program must read the keys again.

A member that is partitioned from the cluster receives no changes, and ends the call after several
seconds without a leader. A frozen or dead member may never end the call, so the watch probes its
member after 10 s of silence.

Source: etcd 3.4 clientv3/watch.go.
"""

from collections import deque
from contextlib import suppress
from copy import copy
from math import inf
from typing import Self

import trio

from learnetcd.client.results import RequestRejectedError
from learnetcd.client.v3.calls import Caller, Stream
from learnetcd.client.v3.results import Change, Pair, RevisionCompactedError, error_for_status
from learnetcd.etcd.wire.rpcpb.errors import COMPACTED, Code, Status
from learnetcd.etcd.wire.rpcpb.values import Event, EventType
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchRequest, WatchResponse

IDLE_TIMEOUT_S = 10.0
"""How long a member may be silent before the watch probes it."""


class Watch:
    """An async iterator of changes.

    Raises `HistoryCompactedError` if any of them have been compacted.
    """

    def __init__(
        self, caller: Caller, key_range: tuple[bytes, bytes], after: int, previous: bool
    ) -> None:
        """Watch these keys for changes after the revision `after`."""
        self.after = after
        """The revision up to which all changes have been received."""
        self._caller = caller
        # A copy, so that cancelling a watch leaves other requests with their member.
        self._members = copy(caller.members)
        self._key_range = key_range
        self._previous = previous
        self._changes: deque[Change] = deque()
        self._stream: Stream[WatchResponse] | None = None
        self._probe_at = inf
        """When to probe a silent member. It outlasts a caller's own, shorter timeouts."""
        self._trio_token: trio.lowlevel.TrioToken
        """Set along with the stream, so that `__del__` can reach trio from any thread."""

    def __aiter__(self) -> Self:
        """Iterate over the changes indefinitely."""
        return self

    async def __anext__(self) -> Change:
        """Wait for the next change. If cancelled, iteration can resume without losing events."""
        while not self._changes:
            response = await self._members.try_members(self._receive_from, inf, idempotent=True)
            self._handle_response(response)
        return self._changes.popleft()

    def close(self) -> None:
        """Close the watch's stream. Requesting another change reopens it."""
        if self._stream is not None:
            self._stream.close()
            self._stream = None

    def __del__(self) -> None:
        """Close a watch that was abandoned, for example by breaking out of a loop.

        Python can call this at any point, so the connection is closed slightly later.
        """
        if self._stream is not None:
            with suppress(trio.RunFinishedError):  # the client has closed it by then
                self._trio_token.run_sync_soon(self._stream.close)

    async def _receive_from(self, url: str) -> WatchResponse:
        """Wait for a response on the open stream, or open one to this member first."""
        if self._stream is None:
            self._trio_token = trio.lowlevel.current_trio_token()
            key, range_end = self._key_range
            request = WatchCreateRequest(
                key, range_end, self.after + 1, progress_notify=True, prev_kv=self._previous
            )
            self._stream = await self._caller.open_stream(
                url, "watch", WatchRequest(request), WatchResponse
            )
            self._postpone_probe()
        try:
            return await self._next_response(self._stream)
        except Exception:
            self.close()
            self._caller.members.fail_over(url)  # the client's next request would fail there too
            raise

    async def _next_response(self, stream: Stream[WatchResponse]) -> WatchResponse:
        """Wait for anything but the confirmation that the watch exists."""
        while True:
            with trio.move_on_at(self._probe_at) as quiet:
                response = await stream.next()
            if quiet.cancelled_caught:
                await self._probe(stream.url)
                continue
            self._postpone_probe()
            if response.canceled or not response.created:
                return response
            if self.after == -1 and response.header:
                # To etcd, revision 0 means "now". Resuming at a later "now" would leave a gap.
                self.after = response.header.revision

    async def _probe(self, url: str) -> None:
        """Raise if the member does not respond, so that the watch fails over."""
        try:
            await self._members.transport.request(url, "GET", "/version")
        except trio.Cancelled:
            # A caller that polls cancels every probe before it can time out.
            if trio.current_time() > self._probe_at + IDLE_TIMEOUT_S:
                self.close()
            raise
        self._postpone_probe()

    def _postpone_probe(self) -> None:
        self._probe_at = trio.current_time() + IDLE_TIMEOUT_S

    def _handle_response(self, response: WatchResponse) -> None:
        if response.canceled:
            self.close()
            raise cancellation_error(response, self.after)
        self._changes += [to_change(event) for event in response.events]
        if response.events:
            self.after = self._changes[-1].pair.mod_revision
        elif response.header:
            # No other events so far. A member that lags reports a revision that we have passed.
            self.after = max(self.after, response.header.revision)


def to_change(event: Event) -> Change:
    """Convert a protocol event to a `Change`."""
    assert event.kv is not None, "an event without a key"
    previous = Pair.of(event.prev_kv) if event.prev_kv else None
    return Change(Pair.of(event.kv), previous, event.type is EventType.DELETE)


def cancellation_error(response: WatchResponse, after: int) -> RequestRejectedError:
    """Return the exception for a watch that the member canceled."""
    if response.compact_revision:
        return RevisionCompactedError(
            f"the history before revision {response.compact_revision} has been compacted, but "
            f"this watch needs all changes after {after}: read the keys again",
            COMPACTED,
        )
    # "rpc error: code = PermissionDenied desc = etcdserver: permission denied"
    _, _, message = response.cancel_reason.rpartition("desc = ")
    return error_for_status(Status(Code.CANCELED, message))
