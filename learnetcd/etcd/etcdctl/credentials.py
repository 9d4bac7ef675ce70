"""A client's credentials: user name, password and certificates.

    --username alice:secret                      the user; for `alice`, ctl asks for the password
    --ca-file ca.pem                             the authority that signed the members' certificates
    --cert-file alice.pem --key-file alice.key   the client certificate, for members that want one

Every request carries the password in a header, which anyone on the network can read unless the
endpoint uses `https`. With `https`, the member first presents its certificate, which must be signed
by a trusted authority, be currently valid, and match the endpoint's host.

Source: etcd 3.4 etcdctl/ctlv2/command/util.go (getTransport, getUsernamePassword); RFC 7617.
"""

import base64
import getpass
import socket
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.failures import CommandEnded, RequestError, plain_error
from learnetcd.util.text import text_to_bytes

if TYPE_CHECKING:
    import ssl
    from argparse import Namespace


def prompt_password(prompt: str) -> str:
    """Ask for a password at the terminal, or read the next line of stdin."""
    if sys.stdin.isatty():
        return getpass.getpass(prompt)
    print(prompt, end="")
    line = sys.stdin.readline().rstrip("\r\n")
    print()
    return line


def authorization(username: str) -> dict[str, str]:
    """Return the header for `alice:secret`; for `alice`, ask for the password first."""
    if not username:
        return {}
    if ":" not in username:
        username = f"{username}:{prompt_password('Password: ')}"
    encoded = base64.b64encode(text_to_bytes(username)).decode()
    return {"Authorization": f"Basic {encoded}"}


@dataclass(frozen=True)
class Certificates:
    """The certificate files of a client; "" for none."""

    ca_file: str = ""
    cert_file: str = ""
    key_file: str = ""
    verifies_server: bool = True
    """Whether to verify the server's certificate. If not, the server can be impersonated."""

    @cached_property
    def context(self) -> ssl.SSLContext:
        """The TLS context; the command ends if a file can't be used."""
        import ssl  # imported here: most commands don't need it

        if bool(self.cert_file) != bool(self.key_file):
            raise plain_error(
                "KeyFile and CertFile must both be present"
                f"[key: {self.key_file}, cert: {self.cert_file}]"
            )
        file_name = self.ca_file  # the one to blame if loading fails
        try:
            context = ssl.create_default_context(cafile=self.ca_file or None)
            context.minimum_version = ssl.TLSVersion.TLSv1_2
            # Like Go, accept an authority without key usages, as `openssl req -x509` makes it.
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            if not self.verifies_server:
                context.check_hostname = False
                context.verify_mode = ssl.CERT_NONE
            if self.cert_file:
                file_name = f"{self.cert_file} or {self.key_file}"
                context.load_cert_chain(self.cert_file, self.key_file)
        except ssl.SSLError as error:
            if error.reason == "KEY_VALUES_MISMATCH":
                raise plain_error("tls: private key does not match public key") from None
            if error.reason is None:  # OpenSSL says only "PEM lib"
                raise plain_error(f"tls: failed to find any PEM data in {file_name}") from None
            reason = humanize_constant(error.reason)
            raise plain_error(f"tls: cannot use {file_name}: {reason}") from None
        except OSError as error:
            reason = str(error.strerror).lower()
            raise plain_error(f"open {self._find_unreadable_file()}: {reason}") from None
        return context

    def _find_unreadable_file(self) -> str:
        """Return the first file that can't be opened, because `ssl` does not say which it was."""
        for file in (self.ca_file, self.cert_file, self.key_file):
            if is_unreadable(file):
                return file
        return ""

    def wrap_socket(self, connection: socket.socket, host: str) -> socket.socket:
        """Perform the TLS handshake and verify that the certificate matches the host."""
        return self.context.wrap_socket(connection, server_hostname=host)

    def curl_options(self) -> str:
        """Return the same files as options of curl."""
        files = {"cacert": self.ca_file, "cert": self.cert_file, "key": self.key_file}
        options = [f" --{name} {file}" for name, file in files.items() if file]
        if not self.verifies_server:
            options.append(" --insecure")
        return "".join(options)


def is_unreadable(file: str) -> bool:
    """Whether a file can't be opened."""
    if not file:
        return False
    try:
        with open(file, "rb"):
            return False
    except OSError:
        return True


def tls_error_text(error: Exception) -> RequestError | None:
    """Translate a TLS error into Go's approximate wording; return None for other errors."""
    import ssl

    match error:
        case ssl.SSLCertVerificationError(verify_code=18 | 19 | 20 | 21):
            # OpenSSL's codes for a self-signed certificate or an issuer that it cannot find.
            return RequestError("x509: certificate signed by unknown authority")
        case ssl.SSLCertVerificationError(verify_message=str(why)):
            return RequestError(f"x509: {why.rstrip('.')}")
        case ssl.SSLError(reason="WRONG_VERSION_NUMBER" | "HTTP_REQUEST" | "RECORD_LAYER_FAILURE"):
            return RequestError("http: server gave HTTP response to HTTPS client")
        case ssl.SSLEOFError() | ssl.SSLZeroReturnError():
            return RequestError("EOF")
        case ssl.SSLError(reason=str(reason)):
            _, _, alert_constant = reason.partition("_ALERT_")  # as in TLSV1_ALERT_UNKNOWN_CA
            alert = humanize_constant(alert_constant or reason)
            return RequestError(f"remote error: tls: {GO_ALERT_NAMES.get(alert, alert)}")
    return None


def humanize_constant(constant: str) -> str:
    """Turn a constant of OpenSSL into words."""
    return constant.lower().replace("_", " ")


GO_ALERT_NAMES = {
    "bad record mac": "bad record MAC",
    "certificate expired": "expired certificate",
    "certificate revoked": "revoked certificate",
    "certificate unknown": "unknown certificate",
    "decode error": "error decoding message",
    "decrypt error": "error decrypting message",
    "insufficient security": "insufficient security level",
    "protocol version": "protocol version not supported",
    "unknown ca": "unknown certificate authority",
}
"""etcdctl's names for TLS alerts, where they differ from the RFC (Go's crypto/tls, alert.go)."""


# -- for other commands that send requests ---------------------------------------------------------

FLAGS = ("ca_file", "cert_file", "key_file", "username")
"""The credential flags of `learnetcd ctl`, as argparse attribute names."""


def env_var_for_flag(name: str) -> str:
    """Return etcdctl's environment variable for a flag."""
    return f"ETCDCTL_{name.upper()}"


def credential_env_vars(overrides: Mapping[str, str], environ: Mapping[str, str]) -> dict[str, str]:
    """Return etcdctl's variables, overridden by the given flags; prompt for a missing password.

    Raises `UserError` if a certificate or key file is unusable.
    """
    merged = {**environ, **overrides}
    ca, cert, key, username = (merged.get(env_var_for_flag(name), "") for name in FLAGS)
    try:
        _ = Certificates(ca, cert, key).context  # loading the files checks them
    except CommandEnded as ended:
        raise UserError(f"{ended.text.strip()}.") from None
    if username and ":" not in username:
        merged[env_var_for_flag("username")] = f"{username}:{prompt_password('Password: ')}"
    return merged


def env_vars_from_args(args: Namespace) -> dict[str, str]:
    """Return the given flags, keyed by the names of etcdctl's environment variables."""
    return {env_var_for_flag(name): value for name in FLAGS if (value := getattr(args, name))}
