"""Failover: which member the client asks next, and when it gives up.

    PUT  at m1   connection refused    -> m2: m1 did not get the request, so this is safe
    PUT  at m1   no answer in time     -> Unknown: a second request could write twice
    GET  at m1   no answer, or a 503   -> m2: a second read does no harm
    the caller cancels a request to m1 -> the next request goes to m2: m1 may be cut off

The client repeats a read after any failure, and a write only if no member can have got it. It stays
with the member that answered last. While no member answers, it tries all of them again until
`timeout_s` has passed: an election takes a second or two, and a program should survive it. It does
not wait when waiting can't help: a wrong certificate, or a web server that is not an etcd.

Source: etcd 3.4 client/client.go (httpClusterClient). Differs: after any failure, the client of
etcd repeats a write at the next member, except for one that creates or deletes a key; so the write
may be done twice. The Python client repeats a write only if no member can have got it.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import AbstractAsyncContextManager
from functools import partial
from typing import Protocol, TypeVar

import trio

from learnetcd.client.answer import (
    Change,
    ClientError,
    NobodyAnswered,
    NotAnEtcd,
    Unknown,
    change_from,
)
from learnetcd.etcd.api.http import HttpResponse
from learnetcd.server.http.client import NoAnswer, NotAsked, NotBelieved

Answer = TypeVar("Answer")
FORM = {"Content-Type": "application/x-www-form-urlencoded"}
PAUSE_S = 0.1
"""The pause between two rounds in which no member answered."""


class Body(Protocol):
    """The body of a response, piece by piece."""

    async def piece(self) -> bytes:
        """Return the next piece; b"" at the end."""

    def close(self) -> None:
        """Let the member know that no more pieces are wanted."""


class Transport(Protocol):
    """How a request gets to a member: over sockets, or over a simulated network.

    Every failure on the way is a `NoAnswer`; it is a `NotAsked` if the member did not get the
    request. Names of headers are in lower case.
    """

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes = b"",
    ) -> HttpResponse:
        """Send a request and read the whole answer, within a time limit."""

    def opened(
        self, url: str, path: str, headers: Mapping[str, str]
    ) -> AbstractAsyncContextManager[tuple[HttpResponse, Body]]:
        """Send a request whose answer may take long: its head, and its body piece by piece."""

    async def begin(
        self, url: str, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> tuple[HttpResponse, Body]:
        """Do the same with any method, and let the caller close the body."""

    def close(self) -> None:
        """Close all connections."""


class Members:
    """The members of a cluster, from a client's point of view."""

    def __init__(self, urls: Sequence[str], transport: Transport, timeout_s: float) -> None:
        """Take their URLs; no request is sent yet."""
        self.urls = tuple(urls)
        self.transport = transport
        self.timeout_s = timeout_s
        self._first = 0

    @property
    def first(self) -> str:
        """The member that gets the next request."""
        return self.urls[self._first]

    def turn_away(self, url: str) -> None:
        """Prefer the next member, unless another request has moved on from this one already."""
        if self.first == url:
            self._first = (self._first + 1) % len(self.urls)

    async def ask(self, method: str, path: str, body: bytes = b"") -> Change:
        """Send a request until a member answers; raise a `ClientError` if none does."""
        ask_at = partial(self._change_at, method, path, body)
        return await self.answered(ask_at, self.timeout_s, may_repeat=method == "GET")

    async def _change_at(self, method: str, path: str, body: bytes, url: str) -> Change:
        return understood(url, await self.transport.request(url, method, path, FORM, body))

    async def answered(
        self, ask_at: Callable[[str], Awaitable[Answer]], timeout_s: float, *, may_repeat: bool
    ) -> Answer:
        """Ask one member after the other, until one answers or the time is over.

        `may_repeat`: whether it does no harm if two members get the request.
        """
        require_trio()
        give_up_at = trio.current_time() + timeout_s
        while True:
            may_become_better = False
            for _ in self.urls:
                url = self.first
                try:
                    return await answer_of(url, ask_at)
                except trio.Cancelled:
                    self.turn_away(url)  # the caller's next request tries another member
                    raise
                except (NobodyAnswered, Unknown) as error:
                    self.turn_away(url)
                    trouble: ClientError = error
                    if isinstance(error, Unknown) and not may_repeat:
                        raise
                    is_hopeless = isinstance(error.__cause__ or error, NotBelieved | NotAnEtcd)
                    may_become_better |= not is_hopeless
            if trio.current_time() >= give_up_at or not may_become_better:
                raise trouble
            await trio.sleep(PAUSE_S)


def require_trio() -> None:
    """Raise an error that explains what to do if another event loop runs the caller."""
    if not trio.lowlevel.in_trio_run():
        raise RuntimeError(
            "learnetcd's client needs trio's event loop, but a notebook's `await` and "
            "`asyncio.run` use asyncio. Start your function with `trio.run(main)` instead of "
            "`await main()`; that works in a notebook, too."
        )


async def answer_of(url: str, ask_at: Callable[[str], Awaitable[Answer]]) -> Answer:
    """Ask one member, and turn a failure on the way into a `ClientError`."""
    try:
        return await ask_at(url)
    except NotAsked as error:
        raise NobodyAnswered(f"{url}: {error}") from error
    except NoAnswer as error:
        raise Unknown(f"{url}: {error}") from error


def understood(url: str, answer: HttpResponse) -> Change:
    """Read an answer; `Refused` if the member refuses, `Unknown` if it failed (5xx)."""
    if answer.status >= 500:
        raise Unknown(f"{answer.status}: {answer.body.decode(errors='replace').strip()}")
    try:
        return change_from(answer.body, etcd_index(answer))
    except (ValueError, KeyError, TypeError):
        text = answer.body[:80].decode(errors="replace").strip()
        raise NotAnEtcd(
            f"{url} is no etcd with the v2 API: it answers {answer.status} {text!r}"
        ) from None


def etcd_index(answer: HttpResponse) -> int:
    """The etcd index of the member when it answered."""
    return int(dict(answer.headers).get("x-etcd-index", 0))
