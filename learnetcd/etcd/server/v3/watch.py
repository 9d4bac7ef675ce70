"""The Watch service: one client stream multiplexes any number of watchers.

    > create a                  < created, watcher 0
    > create b to z, id 7       < created, watcher 7
                                < watcher 0: put a=1
    > cancel 7                  < canceled, watcher 7

To the member, each watcher is a separate request. Per-stream watch IDs exist only in this module.

**Slow clients.** Unsent responses are buffered here up to a limit, beyond which the watcher is
unregistered from the member. Once the buffer has drained, it registers again and catches up. A slow
client therefore delays no other client, uses little memory, and misses only events that were
compacted in the meantime.

**Progress.** A progress notification promises that all events up to its revision have been sent.
kube-apiserver serves consistent lists from its cache on the strength of that promise, so one is
sent only while its watchers are caught up, and never for a revision before a watcher's start.

**Access.** As in etcd, a watcher keeps its access until it ends. But a member that lags may grant
access that was revoked earlier, so it checks again before each response, until it has caught up.

Differs: a watcher that began without authentication is checked before every response. etcd goes on
sending it events after `auth enable`, even those of a member that admitted it only because it lags.

Source: etcd 3.4.31 etcdserver/api/v3rpc/watch.go; mvcc/watchable_store.go (a slow watcher becomes a
"victim", and then unsynced).
"""

import math
from collections import deque
from dataclasses import replace
from typing import assert_never

import trio

from learnetcd.etcd.api_v3.fragments import split_into_fragments
from learnetcd.etcd.api_v3.frames import REQUEST_OVERHEAD
from learnetcd.etcd.api_v3.outcomes import failure_status, unwrap_response
from learnetcd.etcd.api_v3.pieces import is_large
from learnetcd.etcd.api_v3.services import path_of
from learnetcd.etcd.duration import parse_duration
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import MemberResponse, Outcome
from learnetcd.etcd.server.failures import log_failed_request
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.pacing import yield_if_slice_expired
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.server.v3.callers import Authenticator, Client, catch_up
from learnetcd.etcd.server.v3.service import INTERNAL_ERROR
from learnetcd.etcd.store_v3.errors import EMPTY_WATCH
from learnetcd.etcd.wire.rpcpb.errors import COMPACTED, RpcError, Status
from learnetcd.etcd.wire.rpcpb.watch import (
    WatchCancelRequest,
    WatchCreateRequest,
    WatchProgressRequest,
    WatchRequest,
    WatchResponse,
)

MAX_UNSENT_RESPONSES = 128
"""The maximum number of responses buffered per stream."""
PROGRESS_S = 10 * 60
"""The interval between progress notifications, for idle watchers that request them."""
MIN_PROGRESS_S = 0.1
NO_WATCHER = -1
"""The watch ID of a response that concerns the whole stream, or a watcher that was rejected."""
DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream"
RECHECK_S = 0.01
"""How often a stream that owes a progress response checks whether its watchers have caught up."""
CATCH_UP_RETRY_S = 1


async def watch(
    driver: MemberDriver, callers: Authenticator, call: Call, progress_s: float = PROGRESS_S
) -> None:
    """Serve a stream, until the client leaves."""
    await WatchStream(driver, callers, call, progress_s).run()


def progress_interval_s(settings: Settings) -> float:
    """Read `--experimental-watch-progress-notify-interval`; 0 means the default."""
    seconds = parse_duration(settings.experimental_watch_progress_notify_interval) or 0
    return max(seconds, MIN_PROGRESS_S) if seconds > 0 else PROGRESS_S


def cancel_reason(status: Status) -> str:
    """Format the reason for rejecting a watcher as a Go error.

    Clients read it: a new token helps after `Unauthenticated`, but not after `PermissionDenied`.
    """
    if status == EMPTY_WATCH:
        return status.message
    code = status.code.name.title().replace("_", "")
    return f"rpc error: code = {code} desc = {status.message}"


class WatchStream:
    """The watchers of one stream."""

    def __init__(
        self, driver: MemberDriver, callers: Authenticator, call: Call, progress_s: float
    ) -> None:
        self._progress_s = progress_s
        self.driver = driver
        self._callers = callers
        self._call = call
        self._watchers: dict[int, Watcher] = {}
        self.paused: deque[Watcher] = deque()
        """Watchers that were unregistered from the member because the client is slow."""
        self._next_id = 0
        self._unsent: deque[WatchResponse] = deque()
        self._has_work = trio.Event()
        self._owes_progress = False
        """Whether a progress request is waiting for a watcher to catch up."""
        self._error: RpcError | None = None
        self._nursery: trio.Nursery

    async def run(self) -> None:
        """Process requests and send responses, even after the client finishes sending."""
        try:
            async with trio.open_nursery() as self._nursery:
                self._nursery.start_soon(self._receive_requests, self._nursery.cancel_scope)
                self._nursery.start_soon(self._keep_notifying_progress)
                await self._keep_sending()
        finally:
            with trio.CancelScope(shield=True):
                for watcher in list(self._watchers.values()):
                    watcher.unregister()
                    await yield_if_slice_expired()
        if self._error is not None:
            raise self._error

    # -- requests -----------------------------------------------------------------------------

    async def _receive_requests(self, stream: trio.CancelScope) -> None:
        try:
            async for request in self._call:
                assert isinstance(request, WatchRequest), f"unexpected request: {request}"
                await self._handle_request(request)
                await yield_if_slice_expired()
        except RpcError as error:
            self._error = error
            stream.cancel()

    async def _handle_request(self, request: WatchRequest) -> None:
        operation = request.create_request or request.cancel_request or request.progress_request
        match operation:
            case WatchCreateRequest():
                await self._create(operation)
            case WatchCancelRequest():
                self._cancel(operation.watch_id)
            case WatchProgressRequest():
                self._owes_progress = True
                self._wake()
            case None:
                pass  # etcd ignores it, too
            case _:
                assert_never(operation)

    async def _create(self, request: WatchCreateRequest) -> None:
        if request.start_revision < 0:
            self.reject(COMPACTED.message)  # etcd 3.4.38
            return
        watch_id = request.watch_id or self._allocate_id()
        if watch_id in self._watchers:
            self.reject(DUPLICATE_ID)
            return
        try:
            client = await self._callers.client(self._call)
        except RpcError as error:
            self.reject(cancel_reason(error.status))
            return
        watcher = self._watchers[watch_id] = Watcher(self, watch_id, request, client)
        watcher.register()
        if client.caller.name:  # if not, it was admitted without a check, and stays provisional
            self._nursery.start_soon(self._confirm_access, watcher)

    async def _confirm_access(self, watcher: Watcher) -> None:
        """Check a watcher's access for the last time, once this member has caught up."""
        while watcher.is_provisional and self._watchers.get(watcher.id) is watcher:
            try:
                await catch_up(self.driver)
            except RpcError:  # there is no quorum at present
                await trio.sleep(CATCH_UP_RETRY_S)
                continue
            if self._watchers.get(watcher.id) is watcher and watcher.check_access():
                watcher.is_provisional = False

    def _allocate_id(self) -> int:
        while self._next_id in self._watchers:
            self._next_id += 1
        watch_id = self._next_id
        self._next_id += 1
        return watch_id

    def reject(self, reason: str, watch_id: int = NO_WATCHER) -> None:
        """Reject a new watcher, or cancel an existing one that may not continue."""
        is_new = watch_id == NO_WATCHER
        self._send_stream_response(
            WatchResponse(watch_id=watch_id, created=is_new, canceled=True, cancel_reason=reason)
        )

    def _cancel(self, watch_id: int) -> None:
        watcher = self._watchers.pop(watch_id, None)
        if watcher is not None:
            watcher.unregister()
            self._send_stream_response(WatchResponse(watch_id=watch_id, canceled=True))

    def remove_watcher(self, watch_id: int) -> None:
        """A watcher has ended."""
        self._watchers.pop(watch_id, None)

    def fail(self, error: Exception) -> None:
        """End the stream after a bug: continuing could leave a gap in the events."""
        log_failed_request(path_of("Watch/Watch"), error)
        self._call.end(INTERNAL_ERROR)

    # -- responses ----------------------------------------------------------------------------

    @property
    def is_full(self) -> bool:
        """Whether the send buffer is full."""
        return len(self._unsent) >= MAX_UNSENT_RESPONSES

    def put(self, response: WatchResponse) -> None:
        """Queue a response."""
        self._unsent.append(response)
        self._wake()

    def _send_stream_response(self, response: WatchResponse) -> None:
        """Send a stream-level response once the member has supplied its header."""
        request = V3Request(WatchProgressRequest())  # its response has the current header
        sender = StreamResponseSender(self, response)
        self.driver.submit(self.driver.next_request_id(), request, sender)

    def queue_stream_response(self, response: WatchResponse) -> None:
        """Queue a stream-level response, unless it is a progress notification that is premature."""
        if response.canceled:
            self.put(response)
            return
        assert response.header is not None, "the member has supplied the header"
        watchers = self._addressed_watchers(response.watch_id)
        revision = response.header.revision
        if any(watcher.request.start_revision > revision for watcher in watchers):
            return
        # Check again: in a stepped member, the request for the header may have waited.
        if all(watcher.is_synced for watcher in watchers):
            self.put(response)
            return
        if response.watch_id == NO_WATCHER:
            self._owes_progress = True
        self._wake()

    def _addressed_watchers(self, watch_id: int) -> list[Watcher]:
        """Return the watchers that a progress notification with this ID speaks for."""
        if watch_id == NO_WATCHER:
            return list(self._watchers.values())
        if watch_id in self._watchers:
            return [self._watchers[watch_id]]
        return []

    def _wake(self) -> None:
        self._has_work.set()

    async def _keep_sending(self) -> None:
        while True:
            while self._unsent:
                await self._send(self._unsent.popleft())
                if self._unsent:
                    await yield_if_slice_expired()
            await self._resume_paused_watchers()
            if self._owes_progress and not self._unsent and self._has_caught_up():
                self._owes_progress = False
                self._send_stream_response(WatchResponse(watch_id=NO_WATCHER))
            if not self._unsent:
                self._has_work = trio.Event()
                timeout_s = RECHECK_S if self._owes_progress else math.inf
                with trio.move_on_after(timeout_s):
                    await self._has_work.wait()

    async def _resume_paused_watchers(self) -> None:
        while self.paused and not self.is_full:
            watcher = self.paused.popleft()
            if self._watchers.get(watcher.id) is watcher:  # if not, it was cancelled
                watcher.register()
                await yield_if_slice_expired()

    async def _send(self, response: WatchResponse) -> None:
        watcher = self._watchers.get(response.watch_id)
        parts = [response]
        if watcher is not None and watcher.request.fragment:
            limit = self.driver.member.config.max_request_bytes + REQUEST_OVERHEAD
            fragments = split_into_fragments(response, limit)  # lazy: `list` does the work
            if is_large(response):
                parts = await trio.to_thread.run_sync(lambda: list(fragments))
            else:
                parts = list(fragments)
        for part in parts:
            await self._call.send(part)

    def _has_caught_up(self) -> bool:
        """Whether all watchers have their events up to the current revision."""
        return all(watcher.is_synced for watcher in self._watchers.values())

    # -- progress -----------------------------------------------------------------------------

    async def _keep_notifying_progress(self) -> None:
        while True:
            await trio.sleep(self._progress_s)
            for watcher in list(self._watchers.values()):
                is_quiet = watcher.is_synced and not watcher.is_busy
                if is_quiet and watcher.request.progress_notify:
                    self._send_stream_response(WatchResponse(watch_id=watcher.id))
                watcher.is_busy = False
                await yield_if_slice_expired()


class Watcher:
    """One watcher of a stream."""

    def __init__(
        self, stream: WatchStream, watch_id: int, request: WatchCreateRequest, client: Client
    ) -> None:
        """Create the watcher. Call `register` to start it."""
        self.id = watch_id
        self.request = request
        self.is_busy = False
        """Whether it has had events since the last progress interval."""
        self.is_provisional = True
        """Whether its access rests on users and roles that may have been out of date."""
        self._stream = stream
        self._client = client
        self._caller = client.caller
        self._request_id = 0
        self._is_confirmed = False
        """Whether the client knows that it was created."""
        self._next_revision = request.start_revision
        """The first revision whose events it has not had."""

    @property
    def is_synced(self) -> bool:
        """Whether the member has passed on all its events up to the current revision."""
        driver = self._stream.driver
        is_registered = self._is_confirmed and driver.is_waiting(self._request_id)
        return is_registered and not driver.is_catching_up(self._request_id)

    def register(self) -> None:
        """Register with the member, resuming from the first event not yet received."""
        driver = self._stream.driver
        driver.meters.paused_watchers.discard(self._request_id)
        self._request_id = driver.next_request_id()
        request = replace(self.request, start_revision=self._next_revision)
        driver.submit(self._request_id, V3Request(request, self._caller), self)

    def unregister(self) -> None:
        """Unregister from the member."""
        driver = self._stream.driver
        driver.meters.paused_watchers.discard(self._request_id)
        driver.cancel(self._request_id)

    def check_access(self) -> bool:
        """Whether its client may still watch these keys. If not, the watcher is cancelled."""
        try:
            self._client.check_watch(self.request.key, self.request.range_end)
        except RpcError as error:
            self.unregister()
            self._reject(error.status)
            return False
        return True

    def _reject(self, status: Status) -> None:
        self._stream.remove_watcher(self.id)
        self._stream.reject(cancel_reason(status), self.id if self._is_confirmed else NO_WATCHER)

    def on_reply(self, reply: MemberResponse) -> None:
        """Handle the member's reply, which either accepts or rejects the watch."""
        if reply.outcome is not Outcome.WAITING:
            self._reject(failure_status(reply))
        elif not self._is_confirmed:
            self._is_confirmed = True
            created = unwrap_response(reply)
            assert isinstance(created, WatchResponse), f"{created} is not a watch response"
            assert created.header is not None, "a response without a header"
            if not self._next_revision:
                self._next_revision = created.header.revision + 1
            self._stream.put(replace(created, watch_id=self.id))

    def on_error(self, error: Exception) -> None:
        """End the whole stream."""
        self._stream.fail(error)

    def on_watch_response(self, response: WatchResponse) -> None:
        """Forward events, and unregister from the member if the client is not keeping up."""
        if self.is_provisional and not self.check_access():
            return
        self.is_busy = True
        self._stream.put(replace(response, watch_id=self.id))
        if response.canceled:
            self._stream.remove_watcher(self.id)
            return
        last = response.events[-1].kv
        assert last is not None, "an event has a key"
        self._next_revision = last.mod_revision + 1
        if self._stream.is_full:
            self._stream.paused.append(self)
            self.unregister()
            self._stream.driver.meters.paused_watchers.add(self._request_id)


class StreamResponseSender:
    """Adds the member's current header to a stream-level response, and sends it."""

    def __init__(self, stream: WatchStream, response: WatchResponse) -> None:
        """The response has no header yet."""
        self._stream = stream
        self._response = response

    def on_reply(self, reply: MemberResponse) -> None:
        """Send the response."""
        response = unwrap_response(reply)
        assert isinstance(response, WatchResponse), f"{response} has no revision"
        self._stream.queue_stream_response(replace(self._response, header=response.header))

    def on_error(self, error: Exception) -> None:
        """End the whole stream."""
        self._stream.fail(error)
