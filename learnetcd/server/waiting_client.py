"""Waiting clients: what the member driver asks of a client that waits for answers.

    a request over HTTP or gRPC     replied(answer)      once
    a watch of the v2 store         replied(WAITING), notified(event, done), notified ...
    a watch of the v3 store         replied(WAITING), responded(response), responded ...
    a task of this process          `Question`: sleeps until it is answered

The driver calls these functions between two steps of the member. So they must not wait. If one
of them raises an exception, the driver cancels that request and calls `failed`; the member goes on.
"""

from __future__ import annotations

from collections.abc import Callable
from contextvars import ContextVar
from typing import Protocol, runtime_checkable

import trio

from learnetcd.core.member.request import Answer, Request
from learnetcd.core.store.event import Event
from learnetcd.core.wire.rpcpb.watch import WatchResponse
from learnetcd.server.failures import log_failed_request


class WaitingClient(Protocol):
    """A client that has sent a request to the member."""

    def replied(self, answer: Answer) -> None:
        """Take the answer."""

    def notified(self, event: Event | None, done: bool) -> None:
        """Take an event of a watch; `done` if it is the last one."""

    def failed(self, error: Exception) -> None:
        """Report a bug in one of the other methods, and fail the request."""


@runtime_checkable
class V3Watcher(WaitingClient, Protocol):
    """A client that watches keys of the v3 store."""

    def responded(self, response: WatchResponse) -> None:
        """Take events. The response has no `watch_id` yet; one that says `canceled` is the last."""


class Question:
    """A client within this process."""

    def __init__(self) -> None:
        """There is no answer yet."""
        self.answered = trio.Event()
        self.answer: Answer | None = None

    def replied(self, answer: Answer) -> None:
        """Wake the task that asked."""
        self.answer = answer
        self.answered.set()

    def notified(self, event: Event | None, done: bool) -> None:
        """Questions never watch."""
        raise AssertionError("a question is no watch")

    def failed(self, error: Exception) -> None:
        """Log a bug in the `replied` of a subclass."""
        log_failed_request(type(self).__name__, error)


def _tell_nobody(request_id: int, request: Request) -> None:
    """Nobody wants to know of this request."""


ON_QUESTION: ContextVar[Callable[[int, Request], object]] = ContextVar(
    "ON_QUESTION", default=_tell_nobody
)
"""Called with each request that a task is about to ask, and its id: a client may want them
explained, or a screen may show them."""
