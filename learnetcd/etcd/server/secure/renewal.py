"""`learnetcd certs --check` and `--renew`: find expired certificates, and sign them again.

    $ learnetcd certs pki --check
    pki/ca.pem      expires 2036-03-01 (in 3,285 days)
    pki/server.pem  EXPIRED 2027-03-03
    $ learnetcd certs pki --renew

A renewed certificate keeps its names and its key, and is signed by the same CA. Everyone who
trusted the old one therefore trusts the new one, and only one file changes.

Source: kubeadm's `certs check-expiration` and `certs renew all`, which also replaces the keys.
"""

from argparse import Namespace
from datetime import UTC, datetime, timedelta
from pathlib import Path

from cryptography import x509
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.serialization import Encoding

from learnetcd.errors import UserError
from learnetcd.etcd.server.secure.certificates import DAYS, SignedCertificate, load_authority

SUFFIXES = ("pem", "crt", "cert", "cer")
"""kubeadm uses `.crt`; `learnetcd certs` and cfssl use `.pem`."""


def load_certificates(folder: Path) -> dict[Path, x509.Certificate]:
    """Load each file that holds a certificate."""
    certificates = {}
    for path in sorted(path for suffix in SUFFIXES for path in folder.glob(f"*.{suffix}")):
        try:
            certificates[path] = x509.load_pem_x509_certificate(path.read_bytes())
        except OSError as error:
            raise UserError(f"Cannot read {path}: {error.strerror}.") from None
        except ValueError:
            continue  # a private key
    if not certificates:
        raise UserError(
            f"Found no certificates in {folder}. Expected files such as server.pem or server.crt."
        )
    return certificates


def renew(folder: Path, days: int = DAYS) -> None:
    """Give every certificate that the folder's CA signed a new expiry date, `days` from now."""
    if (folder / "ca.crt").exists() and not (folder / "ca.pem").exists():
        raise UserError(
            f"{folder} was not created by `learnetcd certs`, so --renew cannot sign with its CA. "
            "For kubeadm's certificates, run `kubeadm certs renew all`."
        )
    authority = load_authority(folder)
    now = datetime.now(UTC)
    if authority.certificate.not_valid_after_utc < now:
        raise UserError(
            f"{folder / 'ca.pem'} has expired, so nothing that it signs would be trusted. "
            "Create a new CA in another folder."
        )
    for path, old in load_certificates(folder).items():
        if old == authority.certificate or not is_signed_by(old, authority):
            continue
        _replace_file(path, _sign_again(old, authority, now, days))


def _sign_again(
    old: x509.Certificate, authority: SignedCertificate, now: datetime, days: int
) -> x509.Certificate:
    """Return a copy of a certificate that expires `days` from now."""
    expires = now + timedelta(days=days)  # in the past if `days` is negative
    begins = min(now, expires) - timedelta(days=1)  # for clocks that are behind
    builder = x509.CertificateBuilder(
        issuer_name=old.issuer,
        subject_name=old.subject,
        public_key=old.public_key(),
        serial_number=x509.random_serial_number(),
        extensions=list(old.extensions),
    )
    builder = builder.not_valid_before(begins).not_valid_after(expires)
    return builder.sign(authority.key, hashes.SHA256())


def _replace_file(path: Path, certificate: x509.Certificate) -> None:
    """Replace a certificate atomically, because a running server reads it at each handshake."""
    draft = path.with_suffix(".new")
    try:
        draft.write_bytes(certificate.public_bytes(Encoding.PEM))
        draft.replace(path)
    except OSError as error:
        raise UserError(f"Cannot write {path}: {error.strerror}.") from None


def is_signed_by(certificate: x509.Certificate, authority: SignedCertificate) -> bool:
    """Whether this CA issued the certificate."""
    try:
        certificate.verify_directly_issued_by(authority.certificate)
    except ValueError, TypeError, InvalidSignature:
        return False
    return True


def run(args: Namespace) -> int:
    """Renew the certificates if asked to, and print when each one expires."""
    if args.hosts or args.client:
        raise UserError("--check and --renew use existing certificates: omit --hosts and --client.")
    folder = Path(args.folder)
    now = datetime.now(UTC)
    if args.renew:
        renew(folder)
    certificates = load_certificates(folder)
    width = max(len(str(path)) for path in certificates)
    for path, certificate in certificates.items():
        expiry = _describe_expiry(certificate.not_valid_after_utc, now)
        print(f"{path!s:{width}}  {expiry}")
    return 0


def _describe_expiry(expires: datetime, now: datetime) -> str:
    if expires < now:
        return f"EXPIRED {expires:%Y-%m-%d}"
    days_left = round((expires - now) / timedelta(days=1))
    return f"expires {expires:%Y-%m-%d} (in {days_left:,} days)"
