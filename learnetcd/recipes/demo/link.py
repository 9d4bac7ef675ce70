"""A demo program's connection to a real cluster, which imitates the faults."""

from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass

from learnetcd.client.failover import Body
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.net.http_client import NoResponseError, NotConnectedError
from learnetcd.recipes.demo.access import Access


class Link:
    """A `Connection`, and the transport of its client."""

    def __init__(self, urls: Sequence[str], access: Access) -> None:
        self._is_cut = False
        self._transport = access.transport()
        self.client = access.client(urls, self)

    def disturb(self, verb: str) -> None:
        """Fail all requests and responses during a cut, and the cleanup of a killed program."""
        if verb in ("cut", "kill", "heal"):
            self._is_cut = verb != "heal"

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes = b"",
    ) -> HttpResponse:
        """Send a request, unless the connection is cut."""
        self._before_send(url)
        response = await self._transport.request(url, method, path, headers, body)
        self._after_receive()
        return response

    @asynccontextmanager
    async def stream(
        self, url: str, path: str, headers: Mapping[str, str]
    ) -> AsyncIterator[tuple[HttpResponse, Body]]:
        """Send a long-running request, unless the connection is cut."""
        self._before_send(url)
        async with self._transport.stream(url, path, headers) as (head, body):
            yield head, CuttableBody(body, self._after_receive)

    async def start_request(
        self, url: str, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> tuple[HttpResponse, Body]:
        """Like `stream`, but for any HTTP method. The caller must close the body."""
        self._before_send(url)
        head, rest = await self._transport.start_request(url, method, path, headers, body)
        return head, CuttableBody(rest, self._after_receive)

    def _before_send(self, url: str) -> None:
        if self._is_cut:
            raise NotConnectedError(f"cannot connect to {url}")

    def _after_receive(self) -> None:
        if self._is_cut:
            raise NoResponseError("the connection was lost")

    def close(self) -> None:
        """Close all connections."""
        self._transport.close()


@dataclass(frozen=True, slots=True)
class CuttableBody:
    """A response body that fails while the connection is cut."""

    body: Body
    after_receive: Callable[[], None]

    async def read_chunk(self) -> bytes:
        """Return the next chunk."""
        chunk = await self.body.read_chunk()
        self.after_receive()
        return chunk

    def send_eof(self) -> None:
        """Close our side of the underlying connection."""
        self.body.send_eof()

    def close(self) -> None:
        """Close the underlying body."""
        self.body.close()
