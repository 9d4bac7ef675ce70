"""What is said through TLS arrives whole, however slowly or in pieces."""

import socket
import ssl
from contextlib import closing, suppress

from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.net.tls import SecuredSocket, Tls, server_context
from tests.etcd.server.secured_server import (
    LARGE,
    MUTUAL,
    TlsTestServer,
    file,
    files,
    with_tls_server,
)
from tests.support.certificates import client_context
from tests.support.waiting import TIMEOUT_S


def test_large_bodies_pass_both_ways_on_one_reused_connection():
    async def test(server: TlsTestServer) -> None:
        tls = Tls(files("client", trusted_ca_file=file("ca")))
        async with HttpClient(TIMEOUT_S, tls=tls) as client:
            for _ in range(3):
                response = await client.request(server.url, "PUT", "/large", {}, b"y" * LARGE)
                assert response.body == b"x" * LARGE + b"%d" % LARGE
            assert len(server.http.connections) == 1

    with_tls_server(test, files(**MUTUAL))


class TlsPair:
    """A client of the library's, and a secured socket of ours, with the bytes between them."""

    def __init__(self) -> None:
        ours, self.theirs = socket.socketpair()
        self.theirs.setblocking(False)
        self.secured = SecuredSocket(ours, server_context(files()))
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self.client = client_context().wrap_bio(
            self.incoming, self.outgoing, server_hostname="127.0.0.1"
        )
        is_done = False
        while not is_done:
            with suppress(ssl.SSLWantReadError):
                self.client.do_handshake()
                is_done = True
            self.theirs.send(self.outgoing.read())
            self.secured._receive()
            self.secured._try_handshake()
            self.read_some()

    def read_some(self) -> bytes:
        """What the client reads of what has come."""
        with suppress(BlockingIOError):
            self.incoming.write(self.theirs.recv(1 << 16))
        read = b""
        with suppress(ssl.SSLWantReadError):
            while chunk := self.client.read(1 << 16):
                read += chunk
        return read

    def close(self) -> None:
        self.secured.close()
        self.theirs.close()


@given(st.lists(st.binary(min_size=1, max_size=300), max_size=5), st.integers(1, 50))
def test_data_arrives_intact_however_it_is_fragmented(messages: list[bytes], cut: int):
    with closing(TlsPair()) as wire:
        for message in messages:
            wire.client.write(message)
        sent, received = wire.outgoing.read(), b""
        for offset in range(0, len(sent), cut):
            wire.theirs.send(sent[offset : offset + cut])
            with suppress(BlockingIOError):
                received += wire.secured.recv()
        assert received == b"".join(messages)


def test_slow_reader_receives_all_data_exactly_once():
    data = b"".join(b"%08d" % number for number in range(200_000))
    with closing(TlsPair()) as wire:
        remaining, received = data, b""
        while remaining or len(received) < len(data):
            with suppress(BlockingIOError):
                remaining = remaining[wire.secured.send(remaining) :] if remaining else remaining
            received += wire.read_some()
        assert received == data
