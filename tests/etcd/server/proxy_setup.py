"""Two members as a proxy sees them, the proxy before them, and its client."""

import json
import socket
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

import trio
import trio.testing

from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.server.http.connection import Connection
from learnetcd.etcd.server.http.responder import Stream
from learnetcd.etcd.server.http.server import HttpServer, listen
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.v2proxy.director import Director
from learnetcd.etcd.server.v2proxy.proxy import Proxy
from tests.support.waiting import TIMEOUT_S

FLOOD_BYTES = 12 << 20
"""More than the sockets on the way take if the client does not read."""


class FakeEndpoint:
    """A member as a proxy sees it: it answers with its name, and remembers its requests."""

    def __init__(self, nursery: trio.Nursery, name: str) -> None:
        self.name = name
        self.requests: list[HttpRequest] = []
        self.client_urls: list[str] | None = None
        """What it names when it is asked for the members; by default itself."""
        self.client_gone = trio.Event()
        """Set when the client of an endless answer went away."""
        self.streams: list[Connection] = []
        """The clients of an endless answer."""
        self.listener = listen("127.0.0.1", 0)
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        self.server = HttpServer(self.handle, None)
        self.server.connect = self.accept
        self.accepted = 0
        nursery.start_soon(self.server.run, [self.listener])

    def accept(self, server: HttpServer, connected: socket.socket) -> Connection:
        self.accepted += 1
        return Connection(server, connected)

    def handle(self, request: HttpRequest) -> HttpResponse | Stream:
        if request.path == "/members":
            urls = [self.url] if self.client_urls is None else self.client_urls
            members = [{"id": 1, "peerURLs": [self.url], "clientURLs": urls}]
            headers = (("X-Etcd-Cluster-ID", "1"),)
            return HttpResponse(200, headers, json.dumps(members).encode())
        self.requests.append(request)
        match request.path:
            case "/endless":
                head = HttpResponse(200, (("X-Etcd-Index", "7"),))
                return Stream(head, self.streams.append, lambda client: self.client_gone.set())
            case "/flood":
                return Stream(HttpResponse(200, ()), flood, lambda client: None)
            case "/silent":
                return Stream(None, lambda client: None, lambda client: None)
            case "/cut":
                return Stream(None, lambda client: client.close(), lambda client: None)
        headers = (("Content-Type", "text/x"), ("Keep-Alive", "timeout=5"), ("X-Etcd-Index", "7"))
        return HttpResponse(200, headers, f"{self.name} heard {request.path}".encode())

    def end(self) -> None:
        """As if its machine had gone."""
        trio.lowlevel.notify_closing(self.listener)
        self.listener.close()
        for connection in list(self.server.connections):
            connection.close()


def flood(client: Connection) -> None:
    client.write(b"x" * FLOOD_BYTES)
    client.finish()


class ProxySetup:
    """Two members, a proxy before them, and its client."""

    def __init__(self, nursery: trio.Nursery, folder: Path, **overrides: Any) -> None:
        self.members = [FakeEndpoint(nursery, name) for name in ("one", "two")]
        urls = [member.url for member in self.members]
        for member in self.members:
            member.client_urls = urls
        self.settings = Settings(data_dir=str(folder / "data"), **({"proxy": "on"} | overrides))
        self.nursery = nursery
        self.client = HttpClient(TIMEOUT_S)
        self.director: Director
        self.url = ""

    async def start(self) -> None:
        self.director = Director(self.settings, [member.url for member in self.members])
        (Path(self.settings.data_dir) / "proxy").mkdir(parents=True)
        await self.director.refresh()
        self.listener = listen("127.0.0.1", 0)
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        self.proxy = Proxy(self.settings, self.director, [self.listener])
        self.nursery.start_soon(self.proxy.server.run, [self.listener])

    def close(self) -> None:
        self.client.close()
        self.proxy.close()
        self.listener.close()
        for member in self.members:
            member.listener.close()

    async def request(
        self, method: str, path: str, headers: dict[str, str] | None = None, body: bytes = b""
    ) -> HttpResponse:
        return await self.client.request(self.url, method, path, headers, body)

    def first(self) -> FakeEndpoint:
        """The member that the proxy asks first."""
        url = self.director.endpoints()[0]
        return next(member for member in self.members if member.url == url)

    def second(self) -> FakeEndpoint:
        return next(member for member in self.members if member is not self.first())


def with_proxy(
    folder: Path, test: Callable[[ProxySetup], Awaitable[None]], **overrides: Any
) -> None:
    """Give a test such a world, and take it down afterwards."""

    async def main() -> None:
        with trio.fail_after(TIMEOUT_S):
            async with trio.open_nursery() as nursery:
                setup = ProxySetup(nursery, folder, **overrides)
                try:
                    await setup.start()
                    await test(setup)
                finally:
                    setup.close()
                nursery.cancel_scope.cancel()

    trio.run(main)


async def send_and_read_until(address: tuple[str, int], data: bytes, end: bytes) -> bytes:
    """Say something, and listen until this is heard."""
    received = b""
    async with await trio.open_tcp_stream(*address) as stream:
        await stream.send_all(data)
        while end not in received:
            received += await stream.receive_some()
    return received
