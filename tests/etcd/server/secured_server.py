"""A server that speaks TLS alone, and a client that asks it."""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager

import trio

from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.net.tls import Tls, TlsFiles
from learnetcd.etcd.server.http.server import HttpServer, as_tls_listener, listen
from tests.support.certificates import pki
from tests.support.waiting import TIMEOUT_S

LARGE = 3 << 20


def file(name: str) -> str:
    return str(pki() / f"{name}.pem")


def files(name: str = "server", **options: object) -> TlsFiles:
    return TlsFiles(file(name), file(f"{name}-key"), **options)


MUTUAL = {"trusted_ca_file": file("ca")}


client_names: list[str] = []
"""The names of the clients so far."""


def handle(request: HttpRequest) -> HttpResponse:
    """Answer with the name of the client; `/large` repeats it many times."""
    client_names.append(request.certificate_name)
    body = b"x" * LARGE if request.path == "/large" else request.certificate_name.encode()
    return HttpResponse(200, (), body + b"%d" % len(request.body))


class TlsTestServer:
    """A server that speaks TLS alone."""

    def __init__(self, nursery: trio.Nursery, tls_files: TlsFiles) -> None:
        self.http = HttpServer(handle, None, 10 << 20, Tls(tls_files))  # type: ignore[arg-type]
        self.listener = as_tls_listener(listen("127.0.0.1", 0))
        self.url = f"https://127.0.0.1:{self.listener.getsockname()[1]}"
        nursery.start_soon(self.http.run, [self.listener])

    async def get(
        self, client_files: TlsFiles | None = None, path: str = "/", **options: object
    ) -> str:
        tls_files = client_files or files("client", trusted_ca_file=file("ca"))
        async with HttpClient(TIMEOUT_S, tls=Tls(tls_files)) as client:
            return (await client.request(self.url, "GET", path, **options)).body.decode()

    async def connect(self) -> trio.SocketStream:
        return await trio.open_tcp_stream(*self.listener.getsockname())


@asynccontextmanager
async def running_tls_server(tls_files: TlsFiles) -> AsyncIterator[TlsTestServer]:
    async with trio.open_nursery() as nursery:
        server = TlsTestServer(nursery, tls_files)
        try:
            with trio.fail_after(TIMEOUT_S):
                yield server
        finally:
            nursery.cancel_scope.cancel()
            server.listener.close()


def with_tls_server(test: Callable[[TlsTestServer], Awaitable[None]], tls_files: TlsFiles) -> None:
    async def run() -> None:
        async with running_tls_server(tls_files) as server:
            await test(server)
            assert await server.get() != "", "it still serves valid clients"

    trio.run(run)
