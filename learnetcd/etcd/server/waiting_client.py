"""Waiting clients: the callbacks through which the member driver delivers responses.

    a request over HTTP or gRPC     on_reply(answer)      once
    a watch of the v2 store         on_reply(WAITING), on_event(event, done), on_event ...
    a watch of the v3 store         on_reply(WAITING), on_watch_response(response), ...
    a task of this process          `LocalClient`: sleeps until it is answered

The driver calls these methods between steps of the member, so they must not block. If one raises an
exception, the driver cancels that request and calls `on_error`, and the member keeps running.
"""

from collections.abc import Callable
from contextvars import ContextVar
from typing import Protocol

import trio

from learnetcd.etcd.member.request import MemberResponse, Request
from learnetcd.etcd.server.failures import log_failed_request
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse


class WaitingClient(Protocol):
    """A client that has sent a request to the member."""

    def on_reply(self, reply: MemberResponse) -> None:
        """Receive the response."""

    def on_error(self, error: Exception) -> None:
        """Report a bug in one of the other methods, and fail the request."""


class V2Watcher(WaitingClient, Protocol):
    """A client that watches keys of the v2 store."""

    def on_event(self, event: Event | None, done: bool) -> None:
        """Receive a watch event. `done` is true for the last one."""


class V3Watcher(WaitingClient, Protocol):
    """A client that watches keys of the v3 store."""

    def on_watch_response(self, response: WatchResponse) -> None:
        """Receive events. The response has no `watch_id` yet, and is the last if `canceled`."""


class LocalClient:
    """A client within this process."""

    def __init__(self) -> None:
        self.has_response = trio.Event()
        self.response: MemberResponse | None = None

    def on_reply(self, reply: MemberResponse) -> None:
        """Wake the task that asked."""
        self.response = reply
        self.has_response.set()

    def on_error(self, error: Exception) -> None:
        """Log a bug in the `on_reply` of a subclass."""
        log_failed_request(type(self).__name__, error)


LOCAL_CLIENT_HOOK: ContextVar[Callable[[int, Request], object]] = ContextVar(
    "LOCAL_CLIENT_HOOK", default=lambda request_id, request: None
)
"""Called with the ID and request each time a task is about to submit one, so that it can be
explained to a client or shown in the TUI.
"""
