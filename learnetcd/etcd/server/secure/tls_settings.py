"""TLS settings: the certificates for clients and for other members, checked before the start.

    --listen-client-urls https://10.0.0.1:2379      so these are needed:
    --cert-file server.pem --key-file server-key.pem            or --auto-tls
    --client-cert-auth --trusted-ca-file ca.pem                 if clients must show one, too

A server that only appears to be secure is worse than none. The files are therefore loaded before
any client is accepted, and a bad file or conflicting settings abort startup with an error.

Source: etcd 3.4 embed/config.go, embed/etcd.go (configurePeerListeners, configureClientListeners).
"""

from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

from learnetcd.errors import UserError
from learnetcd.etcd.net.tls import TlsFiles, client_context, server_context
from learnetcd.etcd.net.tls_errors import WEAK_DIGEST, UnusableCertificateError
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.secure.tls_trial import rejection_reason


def prepare_tls(settings: Settings) -> Settings:
    """Create any self-signed certificates, check all files, and return the updated settings."""
    settings = with_auto_certificates(settings)
    client_files = client_tls_files(settings)
    check_tls_files(client_files, settings.listen_client_urls, prefix="")
    require_certificate(client_files, settings.listen_metrics_urls, port="metrics", prefix="")
    check_tls_files(peer_tls_files(settings), settings.listen_peer_urls, prefix="peer-")
    return settings


def client_tls_files(settings: Settings) -> TlsFiles:
    """The TLS files for clients."""
    return TlsFiles(
        settings.cert_file,
        settings.key_file,
        settings.trusted_ca_file,
        settings.client_crl_file,
        settings.client_cert_auth,
        allowed_host=settings.client_cert_allowed_hostname,
        is_self_signed=settings.auto_tls,
        cipher_suites=settings.cipher_suites,
    )


def peer_tls_files(settings: Settings) -> TlsFiles:
    """The TLS files for other members."""
    return TlsFiles(
        settings.peer_cert_file,
        settings.peer_key_file,
        settings.peer_trusted_ca_file,
        settings.peer_crl_file,
        settings.peer_client_cert_auth,
        settings.peer_cert_allowed_cn,
        settings.peer_cert_allowed_hostname,
        verifies_addresses=not settings.experimental_peer_skip_client_san_verification,
        is_self_signed=settings.peer_auto_tls,
        cipher_suites=settings.cipher_suites,
    )


# -- bad files --------------------------------------------------------------------------------


def require_certificate(files: TlsFiles, urls: tuple[str, ...], port: str, prefix: str) -> None:
    """Reject a TLS port without a certificate; `port` is `client`, `peer` or `metrics`."""
    if any(url.startswith(("https:", "unixs:")) for url in urls) and not files.cert_file:
        raise UserError(
            f"--listen-{port}-urls has an https URL, which needs --{prefix}cert-file and "
            f"--{prefix}key-file, or --{prefix}auto-tls."
        )


def check_tls_files(files: TlsFiles, urls: tuple[str, ...], prefix: str) -> None:
    """Reject bad files before startup. Their flags begin with `prefix`, which is "" or "peer-"."""
    purpose = "peer" if prefix else "client"
    require_certificate(files, urls, purpose, prefix)
    if bool(files.cert_file) != bool(files.key_file):
        raise UserError(f"--{prefix}cert-file and --{prefix}key-file must be set together.")
    if not files.names:
        return  # loading the system's CAs would double the startup time
    try:
        # Building a context loads the files, and raises if one is unusable.
        if files.cert_file:
            server_context(files)
            reject_weak_digests(files.cert_file)
            warn_if_unusable(files)
        client_context(files)
    except UnusableCertificateError as error:
        raise UserError(f"Cannot set up TLS: {error}.") from error


def reject_weak_digests(cert_file: str) -> None:
    """Reject a signature that no client accepts. Recent versions of OpenSSL load it anyway."""
    from cryptography import exceptions, x509  # slow to import, and only needed with TLS

    with suppress(ValueError, exceptions.UnsupportedAlgorithm):  # OpenSSL reads more formats
        for certificate in x509.load_pem_x509_certificates(Path(cert_file).read_bytes()):
            digest = certificate.signature_hash_algorithm
            is_root = certificate.issuer == certificate.subject  # nobody checks its signature
            if digest and digest.name in ("md5", "sha1") and not is_root:
                raise UnusableCertificateError(WEAK_DIGEST.format(certificate=cert_file))


def warn_if_unusable(files: TlsFiles) -> None:
    """Warn about a certificate that loads but that every client will reject."""
    if reason := rejection_reason(files.cert_file, files.key_file):
        server_log.warn(
            "clients will reject this certificate", certificate=files.cert_file, reason=reason
        )


# -- certificates of our own ------------------------------------------------------------------


def with_auto_certificates(settings: Settings) -> Settings:
    """Make the certificates of `--auto-tls` and `--peer-auto-tls`, unless they exist."""
    if not (settings.auto_tls or settings.peer_auto_tls):
        return settings
    from learnetcd.etcd.server.secure.certificates import make_self_signed  # few servers need it

    fixtures = Path(settings.data_dir) / "fixtures"
    if settings.auto_tls and not settings.cert_file:
        hosts = hosts_of(settings.listen_client_urls + settings.advertise_client_urls)
        cert, key = make_self_signed(fixtures / "client", hosts)
        settings = replace(settings, cert_file=cert, key_file=key)
    elif settings.auto_tls:
        settings = replace(settings, auto_tls=False)  # the operator's certificate comes first
    if settings.peer_auto_tls and not settings.peer_cert_file:
        urls = settings.listen_peer_urls + settings.initial_advertise_peer_urls
        cert, key = make_self_signed(fixtures / "peer", hosts_of(urls))
        settings = replace(settings, peer_cert_file=cert, peer_key_file=key)
    elif settings.peer_auto_tls:
        settings = replace(settings, peer_auto_tls=False)
    return settings


def hosts_of(urls: tuple[str, ...]) -> list[str]:
    """The distinct hosts in some URLs, sorted."""
    hosts = {urlsplit(url).hostname for url in urls}
    return sorted(host for host in hosts if host)
