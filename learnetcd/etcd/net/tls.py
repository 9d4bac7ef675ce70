"""TLS: encrypted connections between sides that have checked each other's certificates.

    the client connects                  and sends no request before it knows the server
    the server shows its certificate     signed by an authority that the client trusts, valid today,
                                         and issued for the host that the client wants
    the client shows its own             if the server demands one: signed by --trusted-ca-file
    both have a new key                  which encrypts everything that follows

A certificate is a name and a public key, signed by a certificate authority (CA); the private key
proves ownership. Members are each other's clients, so they use one certificate for both roles. Like
etcd, a member also checks that a peer's certificate matches its address.

Certificates can be rotated while the server runs, because the files are reread for each handshake.
While the new files are invalid, no new connections are accepted.

TLS 1.2 or newer is required. There is no session resumption, so every connection presents its
certificate.

Source: RFC 8446 (TLS 1.3), RFC 9110 §4.3.4 (which certificate is valid for a host); etcd 3.4
pkg/transport/listener.go, listener_tls.go.

Differs: the `--trusted-ca-file` is reread after each change; etcd reads it only at startup. A
certificate revocation list must also be signed by the CA, whereas etcd accepts any list.
"""

import socket
import ssl
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING, Any

import trio

from learnetcd.etcd.net.cipher_suites import restrict_ciphers
from learnetcd.etcd.net.tls_errors import certificate_error
from learnetcd.util.fast_dataclass import fast_dataclass

if TYPE_CHECKING:
    from _typeshed import ReadableBuffer as Buffer

CHUNK_BYTES = 1 << 16
HANDSHAKE_TIMEOUT_S = 10
"""The time limit for a handshake."""


@fast_dataclass(frozen=True, slots=True)
class TlsFiles:
    """The certificate and key files, and the requirements for the other side's certificate."""

    cert_file: str = ""
    key_file: str = ""
    trusted_ca_file: str = ""
    """The trusted CAs; "" for the system's."""
    crl_file: str = ""
    """A list of revoked certificates."""
    requires_client_cert: bool = False
    """Whether clients must present a certificate."""
    allowed_name: str = ""
    """The common name that the other side's certificate must have, if there is one."""
    allowed_host: str = ""
    """The host for which it must be issued, if there is one."""
    verifies_addresses: bool = False
    """Whether it must match the address of the client that presents it."""
    is_self_signed: bool = False
    """Whether our certificate is self-signed, so that neither side can verify the other."""
    cipher_suites: tuple[str, ...] = ()
    """The allowed suites, by their IANA names; empty for the defaults."""

    @property
    def names(self) -> tuple[str, ...]:
        """All files."""
        named = (self.cert_file, self.key_file, self.trusted_ca_file, self.crl_file)
        return tuple(name for name in named if name)


PeerCertificate = dict[str, Any]
"""A certificate in the form of Python's ssl module. Any: its values are nested in several ways."""


class UntrustedCertificateError(Exception):
    """The certificate is valid, but not accepted here. The message explains why."""


class SecuredSocket(socket.socket):
    """An encrypted connection with the interface of a plain, non-blocking one.

    Encryption is done in memory, so a request that arrives in one packet takes one read. On a
    socket, OpenSSL would read the length first and then the rest.
    """

    def __init__(self, plain: socket.socket, context: ssl.SSLContext, host: str = "") -> None:
        """Take over a plain connection; `host`: the server's name, if we are the client."""
        super().__init__(plain.family, plain.type, plain.proto, plain.detach())
        self.setblocking(False)
        self._incoming = ssl.MemoryBIO()
        self._outgoing = ssl.MemoryBIO()
        self._tls = context.wrap_bio(
            self._incoming, self._outgoing, server_side=not host, server_hostname=host or None
        )
        self._encrypted = b""
        """Encrypted bytes that the socket has not accepted yet."""
        self._unreported_bytes = 0
        """The number of plaintext bytes in them that `send` has not yet reported as sent."""
        self._may_have_more = True
        """Whether there may be bytes that are not decrypted yet."""
        self._peer_closed = False
        """Whether the other side has closed."""

    async def run_handshake(self) -> None:
        """Do the handshake, within its time limit."""
        with trio.move_on_after(HANDSHAKE_TIMEOUT_S) as scope:
            while not self._try_handshake():
                await trio.lowlevel.wait_readable(self)
                self._receive()
        if scope.cancelled_caught:
            raise TimeoutError(f"timed out after {HANDSHAKE_TIMEOUT_S} s")

    def _try_handshake(self) -> bool:
        try:
            self._tls.do_handshake()
        except ssl.SSLWantReadError:
            return False
        finally:
            self._flush()  # after a failure, this sends the reason
        return True

    def _receive(self) -> None:
        """Read the bytes that have arrived."""
        try:
            data = super().recv(CHUNK_BYTES)
        except BlockingIOError:
            return  # nothing has arrived
        if not data:
            raise ConnectionError("the connection closed during the handshake")
        self._incoming.write(data)

    def certificate(self) -> PeerCertificate:
        """The other side's certificate; empty if none was presented or verified."""
        return self._tls.getpeercert() or {}

    def recv(self, buflen: int = CHUNK_BYTES, flags: int = 0) -> bytes:
        """Read and decrypt, if a whole record has arrived."""
        if self._may_have_more:  # left from the last call, or from the handshake
            self._may_have_more = False
            if data := self._decrypt():
                return data
        data = super().recv(buflen, flags)
        if not data or self._peer_closed:  # RFC 8446 §6.1: data after close_notify is ignored
            return b""
        self._incoming.write(data)
        data = self._decrypt()
        if not data and not self._peer_closed:
            raise BlockingIOError
        return data

    def _decrypt(self) -> bytes:
        data = b""
        try:
            while record := self._tls.read(CHUNK_BYTES):
                data += record
                if not self._incoming.pending:
                    break
            # After close_notify, OpenSSL returns nothing and leaves its input unconsumed.
            self._peer_closed = not record
        except ssl.SSLWantReadError:
            pass  # the record is incomplete
        except ssl.SSLZeroReturnError:
            self._peer_closed = True
        if self._outgoing.pending:
            self._flush()
        return data

    def send(self, data: Buffer, flags: int = 0) -> int:
        """Send as much as the socket accepts. The caller must retry the rest unchanged."""
        if self._encrypted and not self._flush():
            raise BlockingIOError
        plain = bytes(data)  # the same object, if it is bytes already; so is a slice of all of it
        sent, self._unreported_bytes = self._unreported_bytes, 0
        while sent < len(plain):
            size = self._tls.write(plain[sent : sent + CHUNK_BYTES])
            if not self._flush():
                self._unreported_bytes = size
                break
            sent += size
        if not sent and plain:
            raise BlockingIOError
        return sent

    def _flush(self) -> bool:
        """Send encrypted bytes; return whether the connection took all of them."""
        encrypted = self._outgoing.read()
        if self._encrypted:
            encrypted = self._encrypted + encrypted
        try:
            taken = super().send(encrypted)
        except BlockingIOError:
            taken = 0
        self._encrypted = encrypted[taken:]
        return taken == len(encrypted)

    def shutdown(self, how: int) -> None:
        """Close our side at the TLS level first, since an attacker could forge a TCP close."""
        with suppress(OSError):
            self._tls.unwrap()
        with suppress(OSError):
            self._flush()
        super().shutdown(how)


@fast_dataclass(frozen=True, slots=True)
class Tls:
    """Our certificate and our requirements for the other side's, read at each handshake."""

    files: TlsFiles

    # -- as a server --------------------------------------------------------------------------

    async def handshake(self, connected: socket.socket, protocols: list[str]) -> SecuredSocket:
        """Do the handshake with a new client; `OSError` or `UntrustedCertificateError` if it fails.

        The first of `protocols` that the client also supports is chosen (ALPN, RFC 7301).
        """
        context = server_context(self.files)
        context.set_alpn_protocols(protocols)
        secured = SecuredSocket(connected, context)
        try:
            await secured.run_handshake()
            await self._verify_peer(secured)
        except BaseException:
            trio.lowlevel.notify_closing(secured)
            secured.close()
            raise
        return secured

    async def _verify_peer(self, secured: SecuredSocket) -> None:
        """Perform etcd's additional checks, which OpenSSL does not provide."""
        certificate = secured.certificate()
        self.check_names(certificate)
        if self.files.verifies_addresses:
            await check_address(certificate, secured.getpeername()[0])

    def check_names(self, certificate: PeerCertificate) -> None:
        """Reject a certificate that lacks the name required by the settings."""
        name = self.files.allowed_name
        host = self.files.allowed_host
        if name and common_name(certificate) != name:
            raise UntrustedCertificateError(
                f"the common name in its certificate is {common_name(certificate)!r}, not {name!r}"
            )
        if host and not is_issued_for(certificate, host):
            raise UntrustedCertificateError(f"its certificate is not valid for {host}")


# -- contexts ---------------------------------------------------------------------------------


def server_context(files: TlsFiles) -> ssl.SSLContext:
    """The context for accepted connections; `UnusableCertificateError` if a file is bad."""
    with translate_file_errors(files):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.minimum_version = ssl.TLSVersion.TLSv1_2
        restrict_ciphers(context, files.cipher_suites)
        context.options |= ssl.OP_NO_TICKET | ssl.OP_NO_RENEGOTIATION
        context.num_tickets = 0
        context.load_cert_chain(files.cert_file, files.key_file, reject_encrypted_key)
        # etcd 3.4 pkg/transport/listener.go, ServerConfig: a CA implies client certificates.
        if files.trusted_ca_file or files.requires_client_cert:
            context.verify_mode = ssl.CERT_REQUIRED
            load_authorities(context, files)
    return context


def client_context(files: TlsFiles) -> ssl.SSLContext:
    """The context for our own connections; `UnusableCertificateError` if a file is bad."""
    with translate_file_errors(files):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.minimum_version = ssl.TLSVersion.TLSv1_2
        restrict_ciphers(context, files.cipher_suites)
        if files.is_self_signed:
            context.check_hostname = False
            context.verify_mode = ssl.CERT_NONE
        else:
            load_authorities(context, files)
        if files.cert_file:
            context.load_cert_chain(files.cert_file, files.key_file, reject_encrypted_key)
    return context


@contextmanager
def translate_file_errors(files: TlsFiles) -> Iterator[None]:
    """Turn an error with the files into one that names the bad file."""
    try:
        yield
    except OSError as error:
        trusted = tuple(filter(None, (files.trusted_ca_file, files.crl_file)))
        raise certificate_error(error, files.cert_file, files.key_file, trusted) from error


def reject_encrypted_key() -> str:
    """Reject an encrypted key, since nobody is present to type its password at startup."""
    raise ssl.SSLError("there is no password")


def load_authorities(context: ssl.SSLContext, files: TlsFiles) -> None:
    """Trust the authorities that the files name. As in Go, an intermediate needs no root."""
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    if files.trusted_ca_file:
        context.load_verify_locations(files.trusted_ca_file)
    else:
        context.load_default_certs()
    if files.crl_file:
        context.load_verify_locations(files.crl_file)
        context.verify_flags |= ssl.VERIFY_CRL_CHECK_LEAF


# -- reading certificates ---------------------------------------------------------------------


def common_name(certificate: PeerCertificate) -> str:
    """The common name in a certificate."""
    for part in certificate.get("subject", ()):
        for name, value in part:
            if name == "commonName":
                return str(value)
    return ""


def certificate_hosts(certificate: PeerCertificate) -> tuple[list[str], list[str]]:
    """The addresses and the host names in a certificate."""
    named = certificate.get("subjectAltName", ())
    addresses = [str(value) for kind, value in named if kind == "IP Address"]
    return addresses, [str(value) for kind, value in named if kind == "DNS"]


def is_issued_for(certificate: PeerCertificate, host: str) -> bool:
    """Whether a certificate is issued for a host; `*.example.com` covers many."""
    addresses, names = certificate_hosts(certificate)
    return host in addresses or any(_matches_host(name.lower(), host.lower()) for name in names)


def _matches_host(name: str, host: str) -> bool:
    if name.startswith("*."):  # a wildcard matches exactly one label
        return name.split(".")[1:] == host.split(".")[1:]
    return name == host


def reverse_lookup(address: str) -> list[str]:
    """The host names of an address, from this machine or from the Domain Name System."""
    try:
        name, others, _ = socket.gethostbyaddr(address)
    except OSError:
        return []
    return [name, *others]


def covers(pattern: str, name: str) -> bool:
    """Whether a certificate name matches a host. Here `*` matches one or more labels."""
    return name.endswith(pattern[1:]) if pattern.startswith("*.") else name == pattern


async def check_address(certificate: PeerCertificate, address: str) -> None:
    """Reject a client whose address is not in its certificate (listener_tls.go, checkCertSAN).

    A name must resolve to the address, or the address to the name. Only the latter works for
    `*.example.com`.
    """
    addresses, names = certificate_hosts(certificate)
    if not addresses and not names:
        return
    if address in addresses:
        return
    for name in names:
        with suppress(OSError):
            results = await trio.socket.getaddrinfo(name, None)
            if address in {str(resolved[0]) for *_, resolved in results}:
                return
    client_names = await trio.to_thread.run_sync(reverse_lookup, address)
    if any(covers(name, client_name) for name in names for client_name in client_names):
        return
    hosts = ", ".join([*addresses, *names])
    raise UntrustedCertificateError(
        f"its certificate is valid for {hosts}, but it connected from {address}"
    )
