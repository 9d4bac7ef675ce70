"""The handshake: what is agreed, and what becomes of one that fails, stops or is said again."""

import socket
import ssl
import struct
from contextlib import suppress
from functools import partial

import pytest
import trio

from learnetcd.etcd.api_v2.meters import Meters
from learnetcd.etcd.net import tls_errors
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.net.tls import Tls, TlsFiles
from learnetcd.etcd.server.v3.grpc_connection import GrpcConnection
from learnetcd.etcd.server.v3.service import Service
from tests.etcd.server.secured_server import (
    MUTUAL,
    TlsTestServer,
    client_names,
    file,
    files,
    with_tls_server,
)
from tests.support.certificates import client_context
from tests.support.waiting import TIMEOUT_S, eventually


@pytest.mark.parametrize(
    ("has_http2", "offered", "selected"),
    [
        (True, ["h2"], "h2"),
        (True, ["http/1.1", "h2"], "h2"),
        (True, ["http/1.1"], "http/1.1"),
        (False, ["h2", "http/1.1"], "http/1.1"),
        (False, ["h2"], None),
    ],
)
def test_http_2_is_preferred_on_ports_that_serve_it(has_http2, offered, selected):
    async def test(server: TlsTestServer) -> None:
        if has_http2:
            server.http.connect_http2 = partial(GrpcConnection, Service({}, Meters()))
        context = ssl.create_default_context(cafile=file("ca"))
        context.load_cert_chain(file("client"), file("client-key"))
        context.set_alpn_protocols(offered)
        stream = trio.SSLStream(await server.connect(), context, server_hostname="127.0.0.1")
        await stream.do_handshake()
        assert stream.selected_alpn_protocol() == selected
        stream.transport_stream.socket.close()

    with_tls_server(test, files(**MUTUAL))


@pytest.mark.parametrize("length", [1, 5, 60, 200])
def test_incomplete_handshake_times_out(length: int, monkeypatch):
    async def test(server: TlsTestServer) -> None:
        # Only this connection gets the short limit; the well-behaved client may be slow.
        with monkeypatch.context() as patch, trio.fail_after(TIMEOUT_S):
            patch.setattr("learnetcd.etcd.net.tls.HANDSHAKE_TIMEOUT_S", 0.2)
            async with await server.connect() as plain:
                await plain.send_all(client_hello()[:length])
                while await plain.receive_some():
                    pass

    with_tls_server(test, files(**MUTUAL))


def client_hello() -> bytes:
    """What a client says first."""
    outgoing = ssl.MemoryBIO()
    secured = client_context("client").wrap_bio(
        ssl.MemoryBIO(), outgoing, server_hostname="127.0.0.1"
    )
    with pytest.raises(ssl.SSLWantReadError):
        secured.do_handshake()
    return outgoing.read()


def test_a_client_that_leaves_before_the_handshake_does_no_harm():
    async def test(server: TlsTestServer) -> None:
        for _ in range(5):
            client = await server.connect()
            linger = struct.pack("ii", 1, 0)
            client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, linger)  # the end is a reset
            client.socket.close()

    with_tls_server(test, files(**MUTUAL))


def test_recorded_handshake_cannot_be_replayed():
    """The server's half is another one each time, so what fitted once fits no more."""
    sent: list[bytes] = []
    client_names.clear()

    async def test(server: TlsTestServer) -> None:
        async with await server.connect() as plain:
            incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
            secured = client_context("client").wrap_bio(
                incoming, outgoing, server_hostname="127.0.0.1"
            )
            is_done = False
            while not is_done:
                try:
                    secured.do_handshake()
                    secured.write(b"GET / HTTP/1.1\r\nHost: h\r\n\r\n")
                    is_done = True
                except ssl.SSLWantReadError:
                    pass
                sent.append(outgoing.read())
                await plain.send_all(sent[-1])
                incoming.write(await plain.receive_some())
            assert secured.read(1000).startswith(b"HTTP/1.1 200")
        async with await server.connect() as plain:
            with suppress(trio.BrokenResourceError):
                for chunk in sent:
                    await plain.send_all(chunk)
                while await plain.receive_some():
                    pass
        assert client_names == ["client"]

    with_tls_server(test, files(**MUTUAL))


@pytest.mark.parametrize("version", [ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3])
def test_tls_sessions_are_not_resumed(version: ssl.TLSVersion):
    tls_context = client_context("client")
    tls_context.minimum_version = tls_context.maximum_version = version

    def connect(port: int, session: ssl.SSLSession | None = None) -> ssl.SSLSocket:
        plain = socket.create_connection(("127.0.0.1", port), timeout=TIMEOUT_S)
        secured = tls_context.wrap_socket(plain, server_hostname="127.0.0.1", session=session)
        secured.sendall(b"GET / HTTP/1.1\r\nHost: h\r\n\r\n")
        assert secured.recv(100)
        return secured

    async def test(server: TlsTestServer) -> None:
        port = server.listener.getsockname()[1]
        first = await trio.to_thread.run_sync(connect, port)
        second = await trio.to_thread.run_sync(connect, port, first.session)
        assert not second.session_reused
        first.close()
        second.close()

    with_tls_server(test, files(**MUTUAL))


# -- why it failed ----------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("client_files", "reason"),
    [
        (TlsFiles(trusted_ca_file=file("ca")), "it presented no certificate"),
        (files("other", trusted_ca_file=file("ca")), "its certificate is not valid: "),
        (files("expired", trusted_ca_file=file("ca")), "certificate has expired"),
        (None, "it uses plain HTTP"),
    ],
)
def test_failed_handshake_is_logged_with_its_reason(client_files, reason, monkeypatch):
    warnings: list[str] = []
    monkeypatch.setattr(
        "learnetcd.etcd.server.server_log.warn_rarely",
        lambda message, **fields: warnings.append(f"{message}: {fields['reason']}"),
    )

    async def test(server: TlsTestServer) -> None:
        url = server.url if client_files else server.url.replace("https", "http")
        async with HttpClient(TIMEOUT_S, tls=Tls(client_files or files())) as client:
            with pytest.raises(NoResponseError):
                await client.request(url, "GET", "/")
        await eventually(lambda: warnings)
        assert reason in warnings[0]

    with_tls_server(test, files(**MUTUAL))


@pytest.mark.parametrize(
    ("constant", "message"),
    [
        ("TLSV1_ALERT_UNKNOWN_CA", "it does not trust our certificate: unknown ca"),
        ("SSLV3_ALERT_CERTIFICATE_EXPIRED", "it does not trust our certificate: certificate exp"),
        ("TLSV13_ALERT_CERTIFICATE_REQUIRED", "it requires a client certificate"),
        ("TLSV1_ALERT_INTERNAL_ERROR", "it rejected the handshake: internal error"),
        ("UNSUPPORTED_PROTOCOL", "its TLS version is too old"),
        ("NO_SHARED_CIPHER", "no shared cipher"),
    ],
)
def test_openssl_reasons_are_translated_to_readable_text(constant: str, message: str):
    ssl_error = ssl.SSLError(1, "[SSL] by OpenSSL")
    ssl_error.reason = constant
    assert tls_errors.handshake_failure_reason(ssl_error).startswith(message)
