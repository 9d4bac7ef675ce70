"""The files that TLS needs: looked at before the start, and read again while the server runs."""

import ssl
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import trio
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509.oid import NameOID

from learnetcd.errors import UserError
from learnetcd.etcd.net import tls_errors
from learnetcd.etcd.net.http_client import NoResponseError
from learnetcd.etcd.net.tls import TlsFiles, client_context
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.secure import certificates, tls_settings
from learnetcd.etcd.server.secure.certificates import (
    SignedCertificate,
    make_authority,
    make_certificate,
)
from tests.etcd.server.secured_server import (
    TlsTestServer,
    file,
    files,
    running_tls_server,
    with_tls_server,
)


@pytest.mark.parametrize(
    ("settings", "message"),
    [
        (
            {"listen_client_urls": ("https://127.0.0.1:1",)},
            "--listen-client-urls has an https URL, which needs --cert-file and --key-file",
        ),
        (
            {"listen_peer_urls": ("https://127.0.0.1:1",)},
            "--listen-peer-urls has an https URL, which needs --peer-cert-file and --peer-key-file",
        ),
        ({"cert_file": file("server")}, "--cert-file and --key-file must be set together"),
        ({"trusted_ca_file": "/no/ca"}, "cannot read /no/ca: No such file or directory."),
        (
            {"cert_file": file("server"), "key_file": file("client-key")},
            f"the key in {file('client-key')} does not match the certificate in {file('server')}.",
        ),
        ({"peer_trusted_ca_file": __file__}, f"{__file__} contains no certificate."),
        (
            {"cert_file": file("server-key"), "key_file": file("server-key")},
            f"{file('server-key')} contains no certificate.",
        ),
        (
            {"cert_file": file("server"), "key_file": file("server")},
            f"{file('server')} contains no usable key.",
        ),
    ],
    ids=[
        "none for clients",
        "none for members",
        "no key",
        "no authority",
        "another's key",
        "no authority's",
        "a key as certificate",
        "a certificate as key",
    ],  # not by their paths: those are others in each process that looks for tests
)
def test_unusable_tls_files_prevent_the_start_with_a_clear_error(settings, message: str):
    with pytest.raises(UserError) as raised:
        tls_settings.prepare_tls(Settings(**settings))
    assert message in str(raised.value)


def test_der_certificate_is_rejected_with_a_pem_hint(tmp_path: Path):
    der = tmp_path / "server.der"
    der.write_bytes(ssl.PEM_cert_to_DER_cert(Path(file("server")).read_text()))
    with pytest.raises(UserError, match=r"server\.der is in DER format; expected PEM"):
        tls_settings.prepare_tls(Settings(cert_file=str(der), key_file=file("server-key")))


def test_encrypted_key_is_rejected_without_a_prompt(tmp_path: Path):
    from cryptography.hazmat.primitives import serialization

    key = serialization.load_pem_private_key(Path(file("server-key")).read_bytes(), None)
    locked = tmp_path / "locked.pem"
    locked.write_bytes(
        key.private_bytes(
            serialization.Encoding.PEM,
            serialization.PrivateFormat.PKCS8,
            serialization.BestAvailableEncryption(b"secret"),
        )
    )
    with pytest.raises(UserError, match="is encrypted with a password"):
        tls_settings.prepare_tls(Settings(cert_file=file("server"), key_file=str(locked)))


def test_auto_tls_certificate_is_generated_once(tmp_path: Path):
    settings = Settings(data_dir=str(tmp_path), auto_tls=True, peer_auto_tls=True)
    secured = tls_settings.prepare_tls(settings)
    assert Path(secured.cert_file).parent == tmp_path / "fixtures" / "client"
    assert Path(secured.peer_key_file).parent == tmp_path / "fixtures" / "peer"
    before = Path(secured.cert_file).read_bytes()
    assert tls_settings.prepare_tls(settings) == secured
    assert Path(secured.cert_file).read_bytes() == before

    async def test(server: TlsTestServer) -> None:
        assert await server.get(tls_settings.peer_tls_files(secured)) == "0"

    async def run() -> None:
        async with running_tls_server(tls_settings.client_tls_files(secured)) as server:
            await test(server)

    trio.run(run)


# -- exchanged while the server runs ----------------------------------------------------------


def test_replaced_files_are_used_from_the_next_handshake(tmp_path: Path):
    authority = make_authority("for a test")
    authority.write(tmp_path, "ca")

    def replace_certificate(name: str) -> None:
        for old in ("server.pem", "server-key.pem"):
            (tmp_path / old).unlink(missing_ok=True)
        make_certificate(name, authority, certificates.LOOPBACK_HOSTS).write(tmp_path, "server")

    async def run() -> None:
        replace_certificate("first")
        paths = [str(tmp_path / name) for name in ("server.pem", "server-key.pem", "ca.pem")]
        async with running_tls_server(TlsFiles(*paths[:2])) as server:
            assert await server_common_name(server, paths[2]) == "first"
            replace_certificate("second")
            assert await server_common_name(server, paths[2]) == "second"
            (tmp_path / "server-key.pem").write_text("no key")
            with pytest.raises((trio.BrokenResourceError, OSError)):
                await server_common_name(server, paths[2])
            replace_certificate("third")
            assert await server_common_name(server, paths[2]) == "third"

    trio.run(run)


async def server_common_name(server: TlsTestServer, authority: str) -> str:
    tls_context = ssl.create_default_context(cafile=authority)
    secured = trio.SSLStream(await server.connect(), tls_context, server_hostname="127.0.0.1")
    try:
        await secured.do_handshake()
        found = secured.getpeercert()
        return str(found["subject"][0][0][1])
    finally:
        secured.transport_stream.socket.close()


def test_reload_of_mismatched_or_missing_key_logs_a_warning(tmp_path: Path, monkeypatch):
    reasons: list[str] = []
    monkeypatch.setattr(
        "learnetcd.etcd.server.server_log.warn_rarely",
        lambda message, **fields: reasons.append(fields["reason"]),
    )
    key = tmp_path / "key.pem"
    matching, other = (Path(file(f"{name}-key")).read_bytes() for name in ("server", "peer"))
    key.write_bytes(matching)

    async def test(server: TlsTestServer) -> None:
        key.write_bytes(other)
        with pytest.raises(NoResponseError):
            await server.get(files(trusted_ca_file=file("ca")))
        assert reasons == [f"the key in {key} does not match the certificate in {file('server')}"]
        key.unlink()
        with pytest.raises(NoResponseError):
            await server.get(files(trusted_ca_file=file("ca")))
        assert reasons[1:] == [f"cannot read {key}: No such file or directory"]
        key.write_bytes(matching)

    with_tls_server(test, TlsFiles(file("server"), str(key)))


# -- certificates that others would refuse ----------------------------------------------------


SHA_256, SHA_1 = bytes.fromhex("2a864886f70d01010b"), bytes.fromhex("2a864886f70d010105")
"""How a certificate says by what an RSA key has signed it (RFC 8017, appendix C)."""


def write_pair(
    folder: Path,
    bits: int = 2048,
    signature_oid: bytes = SHA_256,
    days: int = 1,
    curve: ec.EllipticCurve | None = None,
) -> None:
    """Write `own.pem` and its key (RSA without a curve), signed by the authority in `rsa.pem`."""
    signer = rsa.generate_private_key(65537, 2048)
    own_key = ec.generate_private_key(curve) if curve else rsa.generate_private_key(65537, bits)
    names = [
        x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, common_name)])
        for common_name in ("own", "rsa")
    ]
    now = datetime.now(UTC)
    for subject, key in zip(names, (own_key, signer), strict=True):
        certificate = (
            x509.CertificateBuilder()
            .subject_name(subject)
            .issuer_name(names[1])
            .public_key(key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(now - timedelta(days=9))
            .not_valid_after(now + timedelta(days=days))
            .add_extension(x509.BasicConstraints(key is signer, None), critical=True)
            .sign(signer, hashes.SHA256())
        )
        # The library refuses to sign with SHA-1. What a certificate says of it is looked at first.
        der = certificate.public_bytes(Encoding.DER).replace(SHA_256, signature_oid)
        name = subject.rfc4514_string().removeprefix("CN=")
        SignedCertificate(x509.load_der_x509_certificate(der), key).write(folder, name)  # type: ignore[arg-type]


WEAK = {
    "signed with SHA-1": (
        {"signature_oid": SHA_1},
        "Cannot set up TLS: the certificate in {}/own.pem is signed with SHA-1 or "
        "another weak digest; SHA-256 or stronger is required.",
        "it is signed with SHA-1 or another weak digest",
    ),
    "a short key": (
        {"bits": 1024},
        "Cannot set up TLS: the key in {}/own-key.pem is too short: an RSA key needs 2048 bits, an "
        "EC key 224.",
        "its key is too short",
    ),
}


@pytest.mark.parametrize("kind", WEAK)
def test_weak_certificate_is_rejected_with_the_reason(kind: str, tmp_path: Path):
    """Differs: etcd serves both."""
    options, message, _ = WEAK[kind]
    write_pair(tmp_path, **options)
    tls_files = {"cert_file": f"{tmp_path}/own.pem", "key_file": f"{tmp_path}/own-key.pem"}
    with pytest.raises(UserError) as raised:
        tls_settings.prepare_tls(Settings(**tls_files))
    assert str(raised.value) == message.format(tmp_path)


@pytest.mark.parametrize(
    ("options", "reasons"),
    [
        ({}, []),
        ({"days": -1}, ["certificate has expired"]),
        ({"curve": ec.SECP224R1()}, ["no cipher suite supports its key type"]),
    ],
    ids=["a good one", "an expired one", "a rare curve"],
)
def test_server_warns_of_a_certificate_that_clients_will_reject(
    options: dict[str, Any], reasons: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    warnings: list[str] = []
    monkeypatch.setattr(
        "learnetcd.etcd.server.server_log.warn",
        lambda _, **fields: warnings.append(fields["reason"]),
    )
    write_pair(tmp_path, **options)
    tls_files = {"cert_file": f"{tmp_path}/own.pem", "key_file": f"{tmp_path}/own-key.pem"}
    tls_settings.prepare_tls(Settings(**tls_files))
    assert warnings == reasons


@pytest.mark.parametrize("kind", WEAK)
def test_weak_remote_certificate_is_rejected_with_the_reason(kind: str, tmp_path: Path):
    options, _, cause = WEAK[kind]
    write_pair(tmp_path, **options)
    theirs = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    theirs.set_ciphers("DEFAULT:@SECLEVEL=0")  # what etcd would not look at
    theirs.load_cert_chain(tmp_path / "own.pem", tmp_path / "own-key.pem")
    to_us, to_them = ssl.MemoryBIO(), ssl.MemoryBIO()
    server = theirs.wrap_bio(to_them, to_us, server_side=True)
    ours = client_context(TlsFiles(trusted_ca_file=f"{tmp_path}/rsa.pem"))
    client = ours.wrap_bio(to_us, to_them, server_hostname="127.0.0.1")
    for side in (client, server):
        with pytest.raises(ssl.SSLWantReadError):
            side.do_handshake()
    with pytest.raises(ssl.SSLCertVerificationError) as raised:
        client.do_handshake()
    assert (
        tls_errors.handshake_failure_reason(raised.value)
        == f"its certificate is not valid: {cause}"
    )


def test_key_of_another_type_does_not_match(tmp_path: Path):
    write_pair(tmp_path)
    with pytest.raises(
        UserError, match=r"own-key\.pem does not match the certificate in .*server\."
    ):
        tls_settings.prepare_tls(
            Settings(cert_file=file("server"), key_file=f"{tmp_path}/own-key.pem")
        )
