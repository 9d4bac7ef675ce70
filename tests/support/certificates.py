"""Certificates for tests, made once a session, and servers that want them."""

import ssl
import subprocess
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from functools import cache, partial
from pathlib import Path
from tempfile import mkdtemp
from urllib.request import HTTPSHandler, OpenerDirector, ProxyHandler, build_opener

from learnetcd.etcd.server.secure import certificates
from learnetcd.etcd.server.secure.certificates import (
    SignedCertificate,
    make_authority,
    make_certificate,
)
from tests.support.openers import CloseErrors
from tests.support.processes import FAST_PASSWORDS, environment, free_ports, url_of
from tests.support.waiting import TIMEOUT_S, wait_until


@cache
def pki() -> Path:
    """A folder with what `learnetcd certs` makes, and with what must be of no use.

    `other` is signed by another authority, `expired` was good until a day ago, `elsewhere` is made
    out to another host, `root` and `alice` to users; `ca` has signed all but `other`.
    """
    folder = Path(mkdtemp(prefix="learnetcd-pki-"))
    certificates.make_certificates(folder)
    authority, both = authority_in(folder), ("server", "client")
    other = make_authority("somebody else")
    other.write(folder, "other-ca")
    for name, signed in {
        "other": make_certificate("root", other, certificates.LOOPBACK_HOSTS, both),
        "expired": make_certificate("root", authority, certificates.LOOPBACK_HOSTS, both, days=-1),
        "elsewhere": make_certificate("root", authority, ("infra9.example.com", "10.9.8.7"), both),
        "root": make_certificate("root", authority, (), ("client",)),
        "alice": make_certificate("alice", authority, (), ("client",)),
        "server-only": make_certificate(
            "server", authority, certificates.LOOPBACK_HOSTS, ("server",)
        ),
    }.items():
        signed.write(folder, name)
    return folder


def authority_in(folder: Path) -> SignedCertificate:
    from cryptography import x509
    from cryptography.hazmat.primitives.serialization import load_pem_private_key

    certificate = x509.load_pem_x509_certificate((folder / "ca.pem").read_bytes())
    key = load_pem_private_key((folder / "ca-key.pem").read_bytes(), None)
    return SignedCertificate(certificate, key)  # type: ignore[arg-type]


def revocation_list(*names: str) -> bytes:
    """What `ca` says about certificates that count no more."""
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization

    authority, now = authority_in(pki()), datetime.now(UTC)
    builder = (
        x509.CertificateRevocationListBuilder()
        .issuer_name(authority.certificate.subject)
        .last_update(now - timedelta(days=1))
        .next_update(now + timedelta(days=1))
    )
    for name in names:
        certificate = x509.load_pem_x509_certificate((pki() / f"{name}.pem").read_bytes())
        revoked = x509.RevokedCertificateBuilder().serial_number(certificate.serial_number)
        builder = builder.add_revoked_certificate(revoked.revocation_date(now).build())
    return builder.sign(authority.key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)


def client_context(cert_name: str = "", authority: str = "ca") -> ssl.SSLContext:
    """For a client that shows this certificate, or none."""
    ssl_context = ssl.create_default_context(cafile=str(pki() / f"{authority}.pem"))
    if cert_name:
        ssl_context.load_cert_chain(
            str(pki() / f"{cert_name}.pem"), str(pki() / f"{cert_name}-key.pem")
        )
    return ssl_context


def opener() -> OpenerDirector:
    return build_opener(
        ProxyHandler({}), CloseErrors, HTTPSHandler(context=client_context("client"))
    )


class SecureCluster:
    """Members n1, n2 ..., that refuse clients without a certificate."""

    def __init__(
        self,
        folder: Path,
        programs: Sequence[Sequence[str]],
        *extra_flags: str,
        peers: str = "https",
    ) -> None:
        """Start a member by each of the programs; `peers`: how they talk to each other."""
        self.folder = folder
        ports = free_ports(2 * len(programs))
        self.clients = [url_of(port).replace("http:", "https:") for port in ports[::2]]
        self.peers = [url_of(port).replace("http:", f"{peers}:") for port in ports[1::2]]
        self.opener = opener()
        self.processes: list[subprocess.Popen[bytes]] = []
        initial_cluster = ",".join(f"n{number}={url}" for number, url in enumerate(self.peers, 1))
        for number, (program, client, peer) in enumerate(
            zip(programs, self.clients, self.peers, strict=True), 1
        ):
            flags = (
                f"--name=n{number}",
                f"--data-dir={folder / f'n{number}'}",
                f"--listen-client-urls={client}",
                f"--advertise-client-urls={client}",
                f"--listen-peer-urls={peer}",
                f"--initial-advertise-peer-urls={peer}",
                f"--initial-cluster={initial_cluster}",
                FAST_PASSWORDS,
            )
            self.start(
                f"n{number}", (*program, *flags, *certificates.server_flags(pki()), *extra_flags)
            )

    def start(self, name: str, command: Sequence[str]) -> None:
        with (self.folder / f"{name}.journal").open("wb") as log_file:
            self.processes.append(
                subprocess.Popen(command, stdout=log_file, stderr=log_file, env=environment())
            )

    def server_log(self, number: int) -> str:
        return (self.folder / f"n{number}.journal").read_text(encoding="utf-8")

    def wait_until_serving(self) -> None:
        for number, url in enumerate(self.clients, 1):
            wait_until(partial(self._is_healthy, url), partial(self.server_log, number))

    def _is_healthy(self, url: str) -> bool:
        with suppress(OSError), self.opener.open(f"{url}/health", timeout=TIMEOUT_S):
            return True
        return False

    def stop(self) -> None:
        for process in self.processes:
            process.kill()
            process.wait(TIMEOUT_S)
