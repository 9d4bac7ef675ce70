"""Member watches: a request handler waits for changes of some keys.

    events = await wait_for_events(driver, b"db/7a", b"", revision=6, caller=root)

The handler becomes an ordinary watcher of the member until the first events arrive, so writes to
other keys never wake it. Between two calls nothing is buffered: the next call reads what it has
missed from the store's history.
"""

import trio

from learnetcd.etcd.api_v3.outcomes import failure_status
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import MemberResponse, Outcome
from learnetcd.etcd.server.failures import log_failed_request
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.v3.service import INTERNAL_ERROR
from learnetcd.etcd.store_v3.account_rules import Caller
from learnetcd.etcd.wire.rpcpb.errors import RpcError, Status
from learnetcd.etcd.wire.rpcpb.values import Event
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchResponse


async def wait_for_events(
    driver: MemberDriver, key: bytes, range_end: bytes, revision: int, caller: Caller
) -> list[Event]:
    """Wait for the next events after a revision. An empty list means that they were compacted."""
    watcher = EventCollector(revision)
    request_id = driver.next_request_id()
    # Not from `revision + 1`: if an older etcd compacted there, its snapshot lacks the deletions.
    request = WatchCreateRequest(key, range_end, start_revision=revision)
    driver.submit(request_id, V3Request(request, caller), watcher)
    try:
        await watcher.done.wait()
    finally:
        driver.cancel(request_id)
    if watcher.rejected is not None:
        raise RpcError(watcher.rejected)
    return watcher.events


class EventCollector:
    """A watcher that collects events after a revision until its handler wakes up."""

    def __init__(self, revision: int) -> None:
        """Ignore events up to this revision."""
        self.done = trio.Event()
        self.events: list[Event] = []
        self.rejected: Status | None = None
        self._revision = revision

    def on_reply(self, reply: MemberResponse) -> None:
        """Note whether the member has rejected the watch."""
        if reply.outcome is not Outcome.WAITING:
            self.rejected = failure_status(reply)
            self.done.set()

    def on_watch_response(self, response: WatchResponse) -> None:
        """Keep new events, and wake the handler."""
        self.events += [
            event
            for event in response.events
            if event.kv and event.kv.mod_revision > self._revision
        ]
        if self.events or response.canceled:
            self.done.set()

    def on_error(self, error: Exception) -> None:
        """Fail the handler's call."""
        log_failed_request(type(self).__name__, error)
        self.rejected = INTERNAL_ERROR
        self.done.set()
