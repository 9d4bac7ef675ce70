"""Failover: which member the client tries next, and when it gives up.

    PUT  at m1   connection refused    -> m2: safe, because m1 never received the request
    PUT  at m1   timeout               -> OutcomeUnknownError: a retry could apply it twice
    GET  at m1   timeout, or a 503     -> m2: reads are safe to retry
    the caller cancels a request to m1 -> the next request goes to m2: m1 may be cut off

The client retries a read after any failure to respond, but retries a write only if no member could
have received it. It keeps using the member that last responded. If none responds, it cycles through
them until `timeout_s` has elapsed, so that a program can ride out the second or two that a leader
election takes. It fails immediately when waiting can't help, as with an untrusted certificate or a
web server that is not etcd.

Source: etcd 3.4 client/client.go (httpClusterClient). Differs: after any failure, etcd's client
retries a write on the next member unless it creates or deletes a key, so the write may be applied
twice. The Python client retries a write only if no member could have received it.
"""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, suppress
from functools import partial
from typing import Protocol

import trio

from learnetcd.client.results import (
    Change,
    ClientError,
    ClusterUnreachableError,
    NotEtcdError,
    parse_change,
)
from learnetcd.errors import OutcomeUnknownError
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.net.http_client import HandshakeError, NoResponseError, NotConnectedError

FORM_HEADERS = {"Content-Type": "application/x-www-form-urlencoded"}
RETRY_DELAY_S = 0.1
"""The delay before trying all members again after none has responded."""


class Body(Protocol):
    """A response body that is read incrementally."""

    async def read_chunk(self) -> bytes:
        """Return the next chunk, or b"" at the end of the body."""

    def send_eof(self) -> None:
        """Close only our side of the connection, which makes the member end a watch's body."""

    def close(self) -> None:
        """Tell the member that the rest of the body is not needed."""


class Transport(Protocol):
    """Delivers requests to members, over either sockets or a simulated network.

    All transport failures raise `NoResponseError`, or its subclass `NotConnectedError` if the
    member never received the request. Header names are lowercase.
    """

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes = b"",
    ) -> HttpResponse:
        """Send a request and read the entire response, subject to a timeout."""

    def stream(
        self, url: str, path: str, headers: Mapping[str, str]
    ) -> AbstractAsyncContextManager[tuple[HttpResponse, Body]]:
        """Send a long-running request, and provide the response head and a streaming body."""

    async def start_request(
        self, url: str, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> tuple[HttpResponse, Body]:
        """Like `stream`, but for any HTTP method. The caller must close the body."""

    def close(self) -> None:
        """Close all connections."""


class Members:
    """The members of a cluster, from a client's point of view."""

    def __init__(self, urls: Sequence[str], transport: Transport, timeout_s: float) -> None:
        """Record the members' URLs without sending any requests."""
        self.urls = tuple(urls)
        self.transport = transport
        self.timeout_s = timeout_s
        self._current = 0

    @property
    def current(self) -> str:
        """The URL of the member that will receive the next request."""
        return self.urls[self._current]

    def fail_over(self, url: str) -> None:
        """Switch from `url` to the next member, unless another request has already done so."""
        if self.current == url:
            self._current = (self._current + 1) % len(self.urls)

    async def request(self, method: str, path: str, body: bytes = b"") -> Change:
        """Send a request, retrying where that is safe. Raise a `ClientError` if it fails."""
        send_to = partial(self._request_change, method, path, body)
        return await self.try_members(send_to, self.timeout_s, idempotent=method == "GET")

    async def _request_change(self, method: str, path: str, body: bytes, url: str) -> Change:
        response = await self.transport.request(url, method, path, FORM_HEADERS, body)
        return parse_response(url, response)

    async def try_members[ResultT](
        self, send_to: Callable[[str], Awaitable[ResultT]], timeout_s: float, *, idempotent: bool
    ) -> ResultT:
        """Try each member in turn until one responds or the timeout expires.

        `idempotent` says whether it is safe for more than one member to receive the request.
        """
        require_trio()
        give_up_at = trio.current_time() + timeout_s
        unknown: OutcomeUnknownError | None = None
        while True:
            should_retry = False
            for _ in self.urls:
                url = self.current
                try:
                    return await try_member(url, send_to)
                except trio.Cancelled:
                    self.fail_over(url)  # the caller's next request tries another member
                    raise
                except (ClusterUnreachableError, OutcomeUnknownError) as error:
                    self.fail_over(url)
                    last_error: ClientError = error
                    if isinstance(error, OutcomeUnknownError):
                        if not idempotent:
                            raise
                        unknown = error
                    if _may_be_temporary(error):
                        should_retry = True
            if trio.current_time() >= give_up_at or not should_retry:
                raise unknown or last_error  # an earlier attempt may have taken effect
            await trio.sleep(RETRY_DELAY_S)


def _may_be_temporary(error: ClientError) -> bool:
    """Whether waiting might help. It can't fix a TLS handshake, or a server that is not etcd."""
    cause = error.__cause__ or error  # `try_member` wraps the transport's errors
    return not isinstance(cause, HandshakeError | NotEtcdError)


async def retry_through_outage[ResultT](attempt: Callable[[], Awaitable[ResultT]]) -> ResultT:
    """Repeat an idempotent action until the cluster responds."""
    while True:
        with suppress(OutcomeUnknownError, ClusterUnreachableError):
            return await attempt()
        await trio.sleep(RETRY_DELAY_S)


def require_trio() -> None:
    """Raise a helpful error if the caller is not running under trio."""
    if not trio.lowlevel.in_trio_run():
        raise RuntimeError(
            "learnetcd's client needs trio's event loop, but a notebook's `await` and "
            "`asyncio.run` use asyncio. Start your function with `trio.run(main)` instead of "
            "`await main()`; that works in a notebook, too."
        )


async def try_member[ResultT](url: str, send_to: Callable[[str], Awaitable[ResultT]]) -> ResultT:
    """Send a request to one member, converting transport failures to `ClientError`."""
    try:
        return await send_to(url)
    except NotConnectedError as error:
        raise ClusterUnreachableError(f"{url}: {error}") from error
    except NoResponseError as error:
        raise OutcomeUnknownError(f"{url}: {error}") from error


def parse_response(url: str, response: HttpResponse) -> Change:
    """Parse a response.

    Raise `RequestRejectedError` for an etcd error, or `OutcomeUnknownError` for a 5xx status.
    """
    if response.status >= 500:
        text = response.body.decode(errors="replace").strip()
        raise OutcomeUnknownError(f"{response.status}: {text}")
    try:
        return parse_change(response.body, etcd_index(response))
    except ValueError, KeyError, TypeError:
        text = response.body[:80].decode(errors="replace").strip()
        raise NotEtcdError(
            f"{url} does not serve etcd's v2 API: it responded with {response.status} {text!r}"
        ) from None


def etcd_index(response: HttpResponse) -> int:
    """Return the member's etcd index at the time of the response."""
    return int(dict(response.headers).get("x-etcd-index", 0))
