"""Credentials: the certificate, user name and password that a client presents.

    Credentials(ca_file="ca.pem")                                    the authority that it trusts
    Credentials(cert_file="alice.pem", key_file="alice-key.pem")     its own certificate
    Credentials(username="alice", password="secret")                 for v2 auth

The fields are named after etcdctl's flags. Certificates apply to the connection. The password is
sent with every request, and anyone on the network path can read it unless the URL uses `https`.

Source: RFC 7617 (basic authentication); etcd 3.4 etcdctl/ctlv2/command/util.go.
"""

import os
from base64 import b64encode
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from learnetcd.errors import UserError
from learnetcd.etcd.net.tls import TlsFiles


@dataclass(frozen=True, slots=True)
class Credentials:
    """The identity of a program, and the authority that it trusts; "" for what is not needed."""

    ca_file: str = ""
    """The authority that must have signed the server's certificate; "" for those of this
    machine."""
    cert_file: str = ""
    key_file: str = ""
    username: str = ""
    password: str = field(default="", repr=False)
    verifies_server: bool = True
    """If not, the server can be impersonated."""

    @property
    def files(self) -> TlsFiles:
        """The files for the TLS handshake."""
        return TlsFiles(
            self.cert_file, self.key_file, self.ca_file, is_self_signed=not self.verifies_server
        )

    @property
    def certificates(self) -> Credentials:
        """A copy without the user, for an API that authenticates users differently."""
        return replace(self, username="", password="")

    @property
    def headers(self) -> dict[str, str]:
        """The headers for each request."""
        if not self.username:
            return {}
        encoded = b64encode(os.fsencode(f"{self.username}:{self.password}")).decode()
        return {"Authorization": f"Basic {encoded}"}


def credentials_from_environment(environ: Mapping[str, str]) -> Credentials:
    """The credentials in etcdctl's variables (ETCDCTL_CA_FILE ...)."""
    username, colon, password = environ.get("ETCDCTL_USERNAME", "").partition(":")
    if username and not colon:
        raise UserError("ETCDCTL_USERNAME: expected NAME:PASSWORD, but the password is missing.")
    ca = environ.get("ETCDCTL_CA_FILE", "")
    cert = environ.get("ETCDCTL_CERT_FILE", "")
    key = environ.get("ETCDCTL_KEY_FILE", "")
    return Credentials(ca, cert, key, username, password)
