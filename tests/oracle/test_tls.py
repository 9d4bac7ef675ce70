"""TLS beside real etcds: one cluster of both, and the same people are let in, and kept out."""

import json
import socket
import ssl
from contextlib import closing, suppress
from urllib.error import HTTPError
from urllib.parse import urlencode, urlsplit
from urllib.request import HTTPSHandler, ProxyHandler, Request, build_opener

import pytest

from learnetcd.etcd.server.secure import certificates
from tests.support.certificates import SecureCluster, client_context, pki
from tests.support.processes import OURS, REAL
from tests.support.waiting import TIMEOUT_S, wait_until

BOTH = pytest.mark.parametrize("program", [OURS, REAL], ids=["ours", "theirs"])


@pytest.fixture
def single_member(program, tmp_path):
    secure = SecureCluster(tmp_path, [program])
    try:
        secure.wait_until_serving()
        yield secure
    finally:
        secure.stop()


def put(cluster: SecureCluster, number: int, key: str, value: str) -> None:
    url = f"{cluster.clients[number - 1]}/v2/keys{key}"
    form = urlencode({"value": value}).encode()
    with cluster.opener.open(Request(url, form, method="PUT"), timeout=TIMEOUT_S) as response:
        assert response.status in {200, 201}


def value(cluster: SecureCluster, number: int, key: str) -> str:
    with suppress(OSError):
        url = f"{cluster.clients[number - 1]}/v2/keys{key}"
        with cluster.opener.open(url, timeout=TIMEOUT_S) as response:
            return json.load(response)["node"]["value"]
    return ""


@pytest.mark.parametrize(
    "programs", [[OURS, REAL, REAL], [OURS, OURS, REAL]], ids=["one of ours", "two of ours"]
)
def test_members_of_both_kinds_are_one_cluster_over_tls(programs, tmp_path):
    cluster = SecureCluster(tmp_path, programs)
    try:
        cluster.wait_until_serving()
        for number in (1, 2, 3):
            put(cluster, number, f"/by{number}", str(number))
        for reader in (1, 2, 3):
            for number in (1, 2, 3):
                wait_until(
                    lambda reader=reader, number=number: (
                        value(cluster, reader, f"/by{number}") == str(number)
                    ),
                    lambda: "".join(cluster.server_log(number) for number in (1, 2, 3)),
                )
    finally:
        cluster.stop()


# -- who is let in --------------------------------------------------------------------------------

INVALID_CERTIFICATES = ["", "other", "expired", "server-only"]


def is_accepted(
    url: str, certificate: str, path: str, version: ssl.TLSVersion | None = None
) -> bool:
    """Whether a client with this certificate gets an answer."""
    parts = urlsplit(url)
    tls_context = client_context(certificate)
    if version is not None:
        tls_context.minimum_version = tls_context.maximum_version = version
    with socket.create_connection((parts.hostname, parts.port), timeout=TIMEOUT_S) as plain:
        try:
            with tls_context.wrap_socket(plain, server_hostname="127.0.0.1") as secured:
                secured.sendall(f"GET {path} HTTP/1.1\r\nHost: h\r\n\r\n".encode())
                return secured.recv(100).startswith(b"HTTP/1.1 ")
        except OSError:
            return False


@BOTH
def test_clients_are_authenticated_by_certificate(single_member):
    url = single_member.clients[0]
    assert is_accepted(url, "client", "/version")
    assert is_accepted(url, "alice", "/version")
    assert is_accepted(url, "elsewhere", "/version")  # nobody looks where a client comes from
    assert [
        certificate
        for certificate in INVALID_CERTIFICATES
        if is_accepted(url, certificate, "/version")
    ] == []
    for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
        assert is_accepted(url, "client", "/version", version)


@BOTH
def test_peers_are_authenticated_by_certificate_and_address(single_member):
    url = single_member.peers[0]
    assert is_accepted(url, "peer", "/version")
    assert [
        certificate
        for certificate in [*INVALID_CERTIFICATES, "elsewhere"]
        if is_accepted(url, certificate, "/version")
    ] == []


@BOTH
@pytest.mark.filterwarnings("ignore:ssl.TLSVersion.TLSv1_1 is deprecated")
def test_tls_older_than_1_2_is_rejected(single_member):
    for url in (single_member.clients[0], single_member.peers[0]):
        assert not is_accepted(url, "peer", "/version", ssl.TLSVersion.TLSv1_1)


@BOTH
@pytest.mark.parametrize(
    "sent",
    [
        b"GET /version HTTP/1.1\r\nHost: h\r\n\r\n",
        b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03" + b"\x00" * 60,
        b"\x16\x03\x01",
        b"\x15\x03\x01\x00\x02\x02\x28",
        b"\x00" * 300,
    ],
    ids=["http", "half a hello", "three bytes", "an alert", "zeros"],
)
def test_invalid_handshake_gets_no_response_and_server_keeps_running(single_member, sent):
    for url in (single_member.clients[0], single_member.peers[0]):
        parts = urlsplit(url)
        with closing(
            socket.create_connection((parts.hostname, parts.port), timeout=TIMEOUT_S)
        ) as plain:
            plain.sendall(sent)
            plain.shutdown(socket.SHUT_WR)
            received = b""
            with suppress(OSError):
                while chunk := plain.recv(1000):
                    received += chunk
            assert b"HTTP/1.1 200" not in received
    assert is_accepted(single_member.clients[0], "client", "/version")


def request_status(
    cluster: SecureCluster, certificate: str, method: str, path: str, payload: object = None
) -> int:
    """The status for a client with this certificate and without a user name."""
    client = build_opener(ProxyHandler({}), HTTPSHandler(context=client_context(certificate)))
    body = None if payload is None else json.dumps(payload).encode()
    request = Request(cluster.clients[0] + path, body, method=method)
    request.add_header("Content-Type", "application/json")
    try:
        with client.open(request, timeout=TIMEOUT_S) as response:
            return response.status
    except HTTPError as error:
        with error:
            return error.code


@BOTH
def test_certificate_authenticates_like_a_name_and_password(single_member):
    for name, roles in (("root", []), ("alice", ["clerk"])):
        payload = {"user": name, "password": "x", "roles": roles}
        assert request_status(
            single_member, "client", "PUT", f"/v2/auth/users/{name}", payload
        ) in {200, 201}
    kv = {"kv": {"read": ["/pub/*"], "write": []}}
    for role, permissions in (("clerk", kv), ("guest", {})):
        payload = {"role": role, "permissions": permissions}
        assert (
            request_status(single_member, "client", "PUT", f"/v2/auth/roles/{role}", payload) == 201
        )
    assert request_status(single_member, "client", "PUT", "/v2/auth/enable") == 200
    statuses = [
        request_status(single_member, certificate, method, path)
        for certificate in ("root", "alice", "elsewhere", "client")
        for method, path in (
            ("GET", "/v2/keys/pub/x"),
            ("PUT", "/v2/keys/pub/x"),
            ("GET", "/v2/keys/other"),
            ("GET", "/v2/auth/users"),
            ("DELETE", "/v2/members/123"),
        )
    ]
    assert statuses == [
        *[404, 201, 404, 200, 404],  # root
        *[200, 401, 401, 401, 401],  # alice
        *[200, 200, 404, 200, 404],  # root, by another certificate
        *[401, 401, 401, 401, 401],  # nobody has the name "client"
    ]


@BOTH
def test_replaced_certificate_is_used_from_the_next_handshake(program, tmp_path):
    folder = tmp_path / "pki"
    certificates.make_certificates(folder)
    files = certificates.server_flags(folder)
    secure = SecureCluster(tmp_path, [program], *files)
    secure.opener.close()
    try:
        url = secure.clients[0]
        before = wait_until(lambda: server_certificate(url))
        new_folder = tmp_path / "again"
        certificates.make_certificates(new_folder)
        for name in ("server.pem", "server-key.pem"):
            (new_folder / name).replace(folder / name)
        assert server_certificate(url) not in {None, before}
    finally:
        secure.stop()


def server_certificate(url: str) -> str | None:
    """Which certificate a server shows."""
    parts = urlsplit(url)
    tls_context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls_context.check_hostname = False
    tls_context.verify_mode = ssl.CERT_NONE
    with (
        suppress(OSError),
        socket.create_connection((parts.hostname, parts.port), timeout=TIMEOUT_S) as plain,
        tls_context.wrap_socket(plain) as secured,
    ):
        return (secured.getpeercert(binary_form=True) or b"").hex()
    return None


def test_test_pki_contains_all_certificates_used():
    names = ["ca", "server", "peer", "client", "other", "expired", "elsewhere", "alice"]
    assert [name for name in names if not (pki() / f"{name}.pem").exists()] == []
