"""`learnetcd certs`: a certificate authority for a class, and the certificates that it signs.

    $ learnetcd certs pki --hosts infra0.example.com,10.0.0.1
    pki/ca.pem          the authority: every member and client trusts its signature
    pki/ca-key.pem      signs new certificates: keep it on a machine without members
    pki/server.pem      members show it to clients
    pki/peer.pem        members show it to each other, on both sides of a connection
    pki/client.pem      for a client: with accounts on, it is the user `client`, or a guest
    ...-key.pem         the private key of each: only its owner may read it

    $ learnetcd certs pki --client alice --client root      now or later
    pki/alice.pem       for the user alice, who needs no password with it

    learnetcd serve --cert-file pki/server.pem --key-file pki/server-key.pem \
        --client-cert-auth --trusted-ca-file pki/ca.pem ...
    learnetcd etcdctl --cacert pki/ca.pem --cert pki/client.pem --key pki/client-key.pem ...

A certificate is a public key and a name, signed by a certificate authority (CA). The CA's own
certificate is self-signed, so a program must be told to trust it with `--ca-file` or
`--trusted-ca-file`.

These certificates are valid for a year and are meant for teaching. A production CA needs more
protection, such as keeping its key offline.

Source: RFC 5280; etcd 3.4 pkg/transport/listener.go, SelfCert, for `--auto-tls`.
"""

import os
import re
from argparse import Namespace
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address
from pathlib import Path
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.etcd.net.tls import TlsFiles
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.platforms import shell_command

# Each function imports `cryptography` itself, because it is slow to load, and a browser lacks it.
if TYPE_CHECKING:
    from cryptography import x509
    from cryptography.hazmat.primitives.asymmetric.ec import EllipticCurvePrivateKey

DAYS = 365
AUTHORITY_DAYS = 10 * DAYS
"""A CA outlives its certificates, so that it can renew them."""
LOOPBACK_HOSTS = ("localhost", "127.0.0.1", "::1")
"""The loopback names and addresses."""
MAX_HOST_LENGTH = 253
LABEL = "[a-zA-Z0-9_]([a-zA-Z0-9_-]{0,61}[a-zA-Z0-9_])?"
HOST = re.compile(rf"(\*\.)?({LABEL}\.)*(?![0-9]+$){LABEL}")
"""A host name (RFC 1123 §2.1). Its last label is not numeric, which would make it an address. The
first label may be a wildcard (RFC 6125 §6.4.3).
"""

USER = re.compile(r"[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,63}")
"""A user name that can be a file name, too (RFC 5280: at most 64 characters)."""
RESERVED_NAMES = ("ca", "server", "peer", "client")


@fast_dataclass(frozen=True, slots=True)
class SignedCertificate:
    """A certificate and its key."""

    certificate: x509.Certificate
    key: EllipticCurvePrivateKey

    def write(self, folder: Path, name: str) -> list[Path]:
        """Write both files; an existing file is not overwritten."""
        from cryptography.hazmat.primitives import serialization

        pem = serialization.Encoding.PEM
        key = self.key.private_bytes(
            pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        return [
            write_new_file(folder / f"{name}.pem", self.certificate.public_bytes(pem), 0o644),
            write_new_file(folder / f"{name}-key.pem", key, 0o600),
        ]


def write_new_file(path: Path, text: bytes, mode: int) -> Path:
    """Write a new file with these permissions."""
    try:
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode)
    except FileExistsError:
        raise UserError(already_exists_message(path)) from None
    except OSError as error:
        raise UserError(f"Cannot write {path}: {error.strerror}.") from None
    with open(descriptor, "wb") as file:
        file.write(text)
    return path


def already_exists_message(path: Path) -> str:
    """Build the error message for a file that already exists."""
    return f"{path} already exists. Choose another folder for new certificates."


def make_certificates(
    folder: Path, hosts: Sequence[str] = (), users: Sequence[str] = ()
) -> list[Path]:
    """Create a CA and a certificate for each purpose, or add users to an existing CA."""
    for host in hosts:
        validate_host(host)
    for user in users:
        validate_user(user)
    certificates = {}
    if users and not hosts and (folder / "ca.pem").exists():
        authority = load_authority(folder)
    else:
        all_hosts = (*LOOPBACK_HOSTS, *hosts)
        authority = make_authority("learnetcd test CA", AUTHORITY_DAYS)
        certificates = {
            "ca": authority,
            "server": make_certificate("server", authority, all_hosts, uses=("server",)),
            "peer": make_certificate("peer", authority, all_hosts, uses=("server", "client")),
            "client": make_certificate("client", authority, uses=("client",)),
        }
    for user in users:
        certificates[user] = make_certificate(user, authority, uses=("client",))
    return _write_all(folder, certificates)


def _write_all(folder: Path, certificates: dict[str, SignedCertificate]) -> list[Path]:
    """Write certificates and keys under their names, or nothing if any of the files exists."""
    # Never mix two authorities in one folder: their certificates would not fit together.
    for name in certificates:
        for path in (folder / f"{name}.pem", folder / f"{name}-key.pem"):
            if path.exists():
                raise UserError(already_exists_message(path))
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise UserError(f"Cannot create {folder}: {error.strerror}.") from None
    written: list[Path] = []
    for name, signed in certificates.items():
        written += signed.write(folder, name)
    return written


def validate_host(text: str) -> None:
    """Reject a string that is neither an IP address nor a host name."""
    with suppress(ValueError):
        ip_address(text)
        return
    if len(text) > MAX_HOST_LENGTH or not HOST.fullmatch(text):
        raise UserError(f"--hosts: expected a host name or an IP address, not {text!r}.")


def validate_user(name: str) -> None:
    """Reject a user name that cannot be used as a file name."""
    if not USER.fullmatch(name) or name in RESERVED_NAMES or name.endswith("-key"):
        raise UserError(
            f"--client: {name!r} cannot be used, because the files are named after the user. Use "
            "only letters, digits, '.', '_' and '-', and avoid the names "
            f"{', '.join(RESERVED_NAMES)}."
        )


def load_authority(folder: Path) -> SignedCertificate:
    """Load the authority of a folder, to sign more certificates."""
    from cryptography import x509
    from cryptography.hazmat.primitives.asymmetric.ec import EllipticCurvePrivateKey
    from cryptography.hazmat.primitives.serialization import load_pem_private_key

    cert_file = folder / "ca.pem"
    key_file = folder / "ca-key.pem"
    try:
        key = load_pem_private_key(key_file.read_bytes(), password=None)
        if isinstance(key, EllipticCurvePrivateKey):
            certificate = x509.load_pem_x509_certificate(cert_file.read_bytes())
            return SignedCertificate(certificate, key)
    except OSError as error:
        raise UserError(f"Cannot read {error.filename}: {error.strerror}.") from None
    except ValueError, TypeError:
        pass
    raise UserError(f"{cert_file} and {key_file} are not a CA created by `learnetcd certs`.")


def make_authority(name: str, days: int = DAYS) -> SignedCertificate:
    """Create a CA with a self-signed certificate."""
    return make_certificate(name, authority=None, days=days)


def make_certificate(
    name: str,
    authority: SignedCertificate | None,
    hosts: Sequence[str] = (),
    uses: Sequence[str] = (),
    days: int = DAYS,
) -> SignedCertificate:
    """Make a certificate signed by `authority`, or a self-signed CA certificate if that is None.

    `uses` may contain "server" and "client". With negative `days`, it has already expired.
    """
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import ec
    from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

    key = ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])
    issuer = authority.certificate.subject if authority else subject
    signer = authority.key if authority else key
    now = datetime.now(UTC)
    builder = (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - timedelta(days=abs(days) + 1))  # for clocks that are behind
        .not_valid_after(now + timedelta(days=days))
        .add_extension(x509.BasicConstraints(ca=authority is None, path_length=None), critical=True)
        .add_extension(key_usage(is_authority=authority is None), critical=True)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        .add_extension(
            x509.AuthorityKeyIdentifier.from_issuer_public_key(signer.public_key()), critical=False
        )
    )
    usage_oids = {
        "server": ExtendedKeyUsageOID.SERVER_AUTH,
        "client": ExtendedKeyUsageOID.CLIENT_AUTH,
    }
    if uses:
        extended = x509.ExtendedKeyUsage([usage_oids[use] for use in uses])
        builder = builder.add_extension(extended, critical=False)
    if hosts:
        names = x509.SubjectAlternativeName([general_name(host) for host in dict.fromkeys(hosts)])
        builder = builder.add_extension(names, critical=False)
    return SignedCertificate(builder.sign(signer, hashes.SHA256()), key)


def general_name(host: str) -> x509.GeneralName:
    """A host as a certificate names it: by address or by name."""
    from cryptography import x509

    try:
        return x509.IPAddress(ip_address(host))
    except ValueError:
        pass
    return x509.DNSName(host)


def key_usage(*, is_authority: bool) -> x509.KeyUsage:
    """What a key may be used for."""
    from cryptography import x509

    return x509.KeyUsage(
        digital_signature=True,
        key_cert_sign=is_authority,
        crl_sign=is_authority,
        content_commitment=False,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        encipher_only=False,
        decipher_only=False,
    )


# -- --auto-tls -------------------------------------------------------------------------------


def make_self_signed(folder: Path, hosts: Sequence[str]) -> tuple[str, str]:
    """Create a self-signed certificate if needed, and return the certificate and key paths."""
    files = str(folder / "cert.pem"), str(folder / "cert-key.pem")
    if all(map(os.path.exists, files)):
        return files
    folder.mkdir(parents=True, exist_ok=True)
    own = make_certificate("learnetcd", authority=None, hosts=hosts, uses=("server", "client"))
    own.write(folder, "cert")
    return files


# -- the command ------------------------------------------------------------------------------


def run(args: Namespace) -> int:
    """Make the certificates, and print the flags that use them."""
    if getattr(args, "check", False) or getattr(args, "renew", False):
        from learnetcd.etcd.server.secure import renewal  # it imports the library

        return renewal.run(args)
    folder = Path(args.folder)
    hosts = [host.strip() for host in args.hosts.split(",") if host.strip()]
    users = list(dict.fromkeys(args.client))
    written = make_certificates(folder, hosts, users)
    for path in written:
        print(path)
    if folder / "server.pem" in written:
        print(f"\nfor a member with https URLs:\n{format_flags(server_flags(folder))}")
    for user in users or ["client"]:
        flags = format_flags(v3_client_flags(folder, user))
        audience = user if users else "clients"
        print(f"\nfor {audience}, with etcdctl:\n{flags}")
        print(f"\nthe same for the v2 API:\n{format_flags(client_flags(folder, user))}")
    return 0


def server_flags(folder: Path) -> tuple[str, ...]:
    """The flags that make `learnetcd serve` or etcd require certificates."""
    return (
        f"--cert-file={folder / 'server.pem'}",
        f"--key-file={folder / 'server-key.pem'}",
        "--client-cert-auth",
        f"--trusted-ca-file={folder / 'ca.pem'}",
        f"--peer-cert-file={folder / 'peer.pem'}",
        f"--peer-key-file={folder / 'peer-key.pem'}",
        "--peer-client-cert-auth",
        f"--peer-trusted-ca-file={folder / 'ca.pem'}",
    )


def client_flags(folder: Path, user: str = "client") -> tuple[str, ...]:
    """The flags that make `learnetcd ctl` or etcdctl present a certificate."""
    return (
        f"--ca-file={folder / 'ca.pem'}",
        f"--cert-file={folder / f'{user}.pem'}",
        f"--key-file={folder / f'{user}-key.pem'}",
    )


def v3_client_flags(folder: Path, user: str = "client") -> tuple[str, ...]:
    """The equivalent flags for etcdctl's v3 API."""
    return (
        f"--cacert={folder / 'ca.pem'}",
        f"--cert={folder / f'{user}.pem'}",
        f"--key={folder / f'{user}-key.pem'}",
    )


def curl_flags(folder: Path) -> tuple[str, ...]:
    """The equivalent flags for curl, which needs each value as a separate argument."""
    return tuple(arg for flag in v3_client_flags(folder) for arg in flag.split("=", 1))


def client_files(folder: Path) -> TlsFiles:
    """The files with which our own HTTP client presents the `client` certificate."""
    return TlsFiles(
        str(folder / "client.pem"), str(folder / "client-key.pem"), str(folder / "ca.pem")
    )


def format_flags(flags: Sequence[str]) -> str:
    """Format flags one per line, with shell line continuations."""
    return " \\\n".join(f"  {shell_command(flag)}" for flag in flags)
