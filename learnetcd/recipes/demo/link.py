"""A demo program's connection to a real cluster, which imitates the faults."""

from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass

import trio

from learnetcd.client.failover import Body
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.net.http_client import NoResponseError, NotConnectedError
from learnetcd.recipes.demo.access import Access


class Link:
    """A `Connection`, and the transport of its client."""

    def __init__(self, urls: Sequence[str], access: Access) -> None:
        self._running = trio.Event()
        """Set while the program is not paused."""
        self._running.set()
        self._is_cut = False
        self._transport = access.transport()
        self.client = access.client(urls, self)

    def pause(self) -> None:
        """Hold back all requests and responses."""
        self._running = trio.Event()

    def resume(self) -> None:
        """Let them pass again."""
        self._running.set()

    def cut(self) -> None:
        """Fail all requests and responses."""
        self._is_cut = True

    def heal(self) -> None:
        """Let them succeed again."""
        self._is_cut = False

    def crash(self) -> None:
        """Keep the program's last requests from reaching the cluster."""
        self.cut()

    def record(self, text: str) -> None:
        """Do nothing: only a simulated run is recorded."""

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes = b"",
    ) -> HttpResponse:
        """Send a request, unless the connection is cut."""
        await self._before_send(url)
        response = await self._transport.request(url, method, path, headers, body)
        await self._after_receive()
        return response

    @asynccontextmanager
    async def stream(
        self, url: str, path: str, headers: Mapping[str, str]
    ) -> AsyncIterator[tuple[HttpResponse, Body]]:
        """Send a long-running request, unless the connection is cut."""
        await self._before_send(url)
        async with self._transport.stream(url, path, headers) as (head, body):
            yield head, DelayedBody(body, self._after_receive)

    async def start_request(
        self, url: str, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> tuple[HttpResponse, Body]:
        """Like `stream`, but for any HTTP method. The caller must close the body."""
        await self._before_send(url)
        head, rest = await self._transport.start_request(url, method, path, headers, body)
        return head, DelayedBody(rest, self._after_receive)

    async def _before_send(self, url: str) -> None:
        await self._running.wait()
        if self._is_cut:
            raise NotConnectedError(f"cannot connect to {url}")

    async def _after_receive(self) -> None:
        await self._running.wait()
        if self._is_cut:
            raise NoResponseError("the connection was lost")

    def close(self) -> None:
        """Close all connections."""
        self._transport.close()


@dataclass(frozen=True, slots=True)
class DelayedBody:
    """A response body that is held back while the program is paused."""

    body: Body
    after_receive: Callable[[], Awaitable[None]]

    async def read_chunk(self) -> bytes:
        """Return the next chunk, once the program is running."""
        chunk = await self.body.read_chunk()
        await self.after_receive()
        return chunk

    def send_eof(self) -> None:
        """Close our side of the underlying connection."""
        self.body.send_eof()

    def close(self) -> None:
        """Close the underlying body."""
        self.body.close()
