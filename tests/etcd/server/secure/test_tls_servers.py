"""Which servers a client or a member of ours believes; to others it sends nothing."""

import pytest
import trio

from learnetcd.etcd.net.http_client import HandshakeError, HttpClient, NotConnectedError
from learnetcd.etcd.net.tls import Tls, TlsFiles
from tests.etcd.server.secured_server import (
    TlsTestServer,
    file,
    files,
    running_tls_server,
    with_tls_server,
)
from tests.support.waiting import TIMEOUT_S


@pytest.mark.parametrize("certificate", ["other", "expired", "elsewhere", "client"])
def test_client_rejects_a_server_certificate_not_valid_for_the_host(certificate: str):
    async def run() -> None:
        async with running_tls_server(files(certificate)) as server:
            with pytest.raises(NotConnectedError, match="TLS handshake failed"):
                await server.get(TlsFiles(trusted_ca_file=file("ca")))

    trio.run(run)


@pytest.mark.parametrize(
    "requirements", [{"allowed_name": "alice"}, {"allowed_host": "infra9.example.com"}]
)
def test_member_rejects_a_server_without_the_required_name(requirements):
    async def run() -> None:
        async with running_tls_server(files("peer")) as server:
            with pytest.raises(HandshakeError, match="its certificate is "):
                await server.get(TlsFiles(trusted_ca_file=file("ca"), **requirements))

    trio.run(run)


def test_certificate_is_checked_against_the_url_not_the_route():
    async def run() -> None:
        async with running_tls_server(files("elsewhere")) as server:
            url = "https://infra9.example.com:2380"
            tls = Tls(TlsFiles(trusted_ca_file=file("ca")))
            async with HttpClient(TIMEOUT_S, [(url, server.url)], tls) as client:
                assert (await client.request(url, "GET", "/")).status == 200
                with pytest.raises(NotConnectedError):
                    await client.request(server.url, "GET", "/")

    trio.run(run)


def test_tls_handshake_with_a_plain_http_server_fails():
    async def run() -> None:
        async def respond_in_plain_http(stream: trio.SocketStream) -> None:
            await stream.receive_some()
            await stream.send_all(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")

        async with trio.open_nursery() as nursery:
            listeners = await nursery.start(trio.serve_tcp, respond_in_plain_http, 0)
            port = listeners[0].socket.getsockname()[1]
            async with HttpClient(
                TIMEOUT_S, tls=Tls(TlsFiles(trusted_ca_file=file("ca")))
            ) as client:
                with pytest.raises(NotConnectedError, match="TLS handshake failed"):
                    await client.request(f"https://127.0.0.1:{port}", "GET", "/")
            nursery.cancel_scope.cancel()

    trio.run(run)


@pytest.mark.parametrize("url", ["http://h:99999", "https://.h", f"http://{'x' * 70}:1"])
def test_a_bad_address_counts_as_a_member_that_is_down(url: str):
    """`member add x http://h:99999`, say: all members try to reach it from then on."""

    async def test(server: TlsTestServer) -> None:
        for routes in [(), [(url, server.url)]] if url == "https://.h" else [()]:
            async with HttpClient(TIMEOUT_S, routes) as client:
                with pytest.raises(NotConnectedError):
                    await client.request(url, "GET", "/version")

    with_tls_server(test, files())
