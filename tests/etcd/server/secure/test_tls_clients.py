"""Which clients and members a server lets in, by their certificates.

tests/oracle/test_tls.py compares the same cases with etcd.
"""

from contextlib import nullcontext
from pathlib import Path

import pytest
import trio

from learnetcd.etcd.net import tls
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.net.tls import Tls, TlsFiles, UntrustedCertificateError, is_issued_for
from tests.etcd.server.secured_server import (
    MUTUAL,
    TlsTestServer,
    file,
    files,
    running_tls_server,
    with_tls_server,
)
from tests.support.certificates import client_context, revocation_list
from tests.support.waiting import TIMEOUT_S


def test_a_certificate_names_its_client():
    async def test(server: TlsTestServer) -> None:
        assert await server.get() == "client0"
        alice = files("alice", trusted_ca_file=file("ca"))
        assert await server.get(alice) == "alice0"

    with_tls_server(test, files(**MUTUAL))


def test_no_client_certificate_is_requested_unless_required():
    async def test(server: TlsTestServer) -> None:
        assert await server.get(TlsFiles(trusted_ca_file=file("ca"))) == "0"

    with_tls_server(test, files())


@pytest.mark.parametrize("certificate", ["", "other", "expired", "server-only"])
def test_client_without_a_valid_certificate_gets_no_response(certificate: str):
    async def test(server: TlsTestServer) -> None:
        plain = await server.connect()
        secured = trio.SSLStream(plain, client_context(certificate), server_hostname="127.0.0.1")
        with pytest.raises(trio.BrokenResourceError):
            await handshake_and_request(secured)
        plain.socket.close()
        assert not server.http.connections

    with_tls_server(test, files(**MUTUAL))


async def handshake_and_request(secured: trio.SSLStream[trio.SocketStream]) -> bytes:
    """What a client is told; in TLS 1.3 it may take itself for welcome until it asks."""
    await secured.do_handshake()
    await secured.send_all(b"GET / HTTP/1.1\r\nHost: h\r\n\r\n")
    return bytes(await secured.receive_some())


def test_revoked_certificate_is_rejected(tmp_path: Path):
    crl = tmp_path / "crl.pem"
    crl.write_bytes(revocation_list("alice"))

    async def test(server: TlsTestServer) -> None:
        with pytest.raises(Exception, match=r"revoked|closed|alert|reset|ALERT"):
            await server.get(files("alice", trusted_ca_file=file("ca")))

    with_tls_server(test, files(**MUTUAL, crl_file=str(crl)))


# -- the right name ---------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("requirements", "certificate", "is_accepted"),
    [
        ({"allowed_name": "client"}, "client", True),
        ({"allowed_name": "client"}, "alice", False),
        ({"allowed_host": "infra9.example.com"}, "elsewhere", True),
        ({"allowed_host": "infra9.example.com"}, "peer", False),
        ({"verifies_addresses": True}, "peer", True),
        ({"verifies_addresses": True}, "client", True),
        ({"verifies_addresses": True}, "elsewhere", False),
    ],
)
def test_certificate_must_match_the_allowed_name_or_host(requirements, certificate, is_accepted):
    async def run() -> None:
        async with running_tls_server(files(**MUTUAL, **requirements)) as server:
            tls = Tls(files(certificate, trusted_ca_file=file("ca")))
            async with HttpClient(TIMEOUT_S, tls=tls) as client:
                try:
                    response = await client.request(server.url, "GET", "/")
                except Exception:
                    assert not is_accepted
                else:
                    assert is_accepted
                    assert response.status == 200

    trio.run(run)


@pytest.mark.parametrize(
    ("names", "reverse_name", "matches"),
    [
        (["*.example.com"], "infra0.example.com", True),
        (["*.example.com"], "infra0.east.example.com", True),
        (["*.example.com"], "example.com", False),
        (["*.example.com"], "infra0.example.org", False),
        (["*.example.com", "infra0.invalid"], "infra0.invalid", True),
        (["*.example.com"], None, False),
    ],
)
def test_peer_address_may_match_a_wildcard_by_reverse_lookup(
    monkeypatch, names, reverse_name, matches
):
    """A star leads to no address, so a certificate for all members is looked up the other way."""

    def names_of(address: str) -> list[str]:
        return [reverse_name] if reverse_name and address == "10.0.0.1" else []

    async def no_address(*_: object) -> list[object]:
        raise OSError("a test asks no name server")

    monkeypatch.setattr(tls, "reverse_lookup", names_of)
    monkeypatch.setattr(trio.socket, "getaddrinfo", no_address)
    certificate = {"subjectAltName": [("DNS", name) for name in names]}
    with (
        nullcontext()
        if matches
        else pytest.raises(UntrustedCertificateError, match=r"it connected from 10\.0\.0\.1")
    ):
        trio.run(tls.check_address, certificate, "10.0.0.1")


@pytest.mark.parametrize(
    ("names", "host", "matches"),
    [
        ((("DNS", "a.example.com"),), "A.example.com", True),
        ((("DNS", "*.example.com"),), "a.example.com", True),
        ((("DNS", "*.example.com"),), "a.b.example.com", False),
        ((("DNS", "*.example.com"),), "example.com", False),
        ((("IP Address", "10.0.0.1"),), "10.0.0.1", True),
        ((), "", False),
    ],
)
def test_certificate_host_matching(names, host: str, matches: bool):
    assert is_issued_for({"subjectAltName": names}, host) is matches
