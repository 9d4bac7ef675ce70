"""kubeadm's certificates, keys and kubeconfig files, and the checks of a TLS handshake.

There is no cryptography: a certificate is a name, an issuer and two dates, in a PEM envelope.

Source: kubeadm cmd/kubeadm/app/phases/certs/certlist.go; Go's crypto/tls, for the errors.
"""

import re
from base64 import b64decode, b64encode
from collections.abc import Callable
from typing import NamedTuple

from learnetcd.stepping.prompt.kubeadm.manifest import ADDRESS, NODE
from learnetcd.stepping.prompt.shell.utilities import format_time

KUBERNETES = "/etc/kubernetes"
PKI = "/etc/kubernetes/pki"
KUBECONFIG = "/root/.kube/config"
DAY_MS = 86_400_000
YEAR_MS = 365 * DAY_MS
EMBEDDED = "certificate embedded in the kubeconfig file for the"

Read = Callable[[str], str | None]
"""The text of a file, or None if there is none."""


class TlsError(Exception):
    """A file cannot be loaded, or a handshake fails. The message is Go's."""


class Certificate(NamedTuple):
    """A simulated certificate, whose dates are in milliseconds since 1970."""

    subject: str
    issuer: str
    not_before: int
    not_after: int

    @property
    def key(self) -> str:
        """The text of the matching key. A renewal replaces both files."""
        return _pem("RSA PRIVATE KEY", f"{self.subject} {self.not_before}")

    @property
    def text(self) -> str:
        """The text of its file."""
        return _pem("CERTIFICATE", " ".join(map(str, self)))


class Credentials(NamedTuple):
    """What one side of a connection trusts, and what it presents."""

    authority: Certificate | None
    certificate: Certificate | None


class Entry(NamedTuple):
    """A certificate that kubeadm manages."""

    path: str
    subject: str
    authority: str
    purpose: str = ""


AUTHORITIES = {
    "ca": Entry(f"{PKI}/ca.crt", "kubernetes", "ca"),
    "etcd-ca": Entry(f"{PKI}/etcd/ca.crt", "etcd-ca", "etcd-ca"),
    "front-proxy-ca": Entry(f"{PKI}/front-proxy-ca.crt", "front-proxy-ca", "front-proxy-ca"),
}
LEAVES = {
    "admin.conf": Entry(
        f"{KUBERNETES}/admin.conf",
        "kubernetes-admin",
        "ca",
        f"{EMBEDDED} admin to use and for kubeadm itself",
    ),
    "apiserver": Entry(
        f"{PKI}/apiserver.crt", "kube-apiserver", "ca", "certificate for serving the Kubernetes API"
    ),
    "apiserver-etcd-client": Entry(
        f"{PKI}/apiserver-etcd-client.crt",
        "kube-apiserver-etcd-client",
        "etcd-ca",
        "certificate the apiserver uses to access etcd",
    ),
    "apiserver-kubelet-client": Entry(
        f"{PKI}/apiserver-kubelet-client.crt",
        "kube-apiserver-kubelet-client",
        "ca",
        "certificate for the API server to connect to kubelet",
    ),
    "controller-manager.conf": Entry(
        f"{KUBERNETES}/controller-manager.conf",
        "system:kube-controller-manager",
        "ca",
        f"{EMBEDDED} controller manager to use",
    ),
    "etcd-healthcheck-client": Entry(
        f"{PKI}/etcd/healthcheck-client.crt",
        "kube-etcd-healthcheck-client",
        "etcd-ca",
        "certificate for liveness probes to healthcheck etcd",
    ),
    "etcd-peer": Entry(
        f"{PKI}/etcd/peer.crt",
        NODE,
        "etcd-ca",
        "certificate for etcd nodes to communicate with each other",
    ),
    "etcd-server": Entry(f"{PKI}/etcd/server.crt", NODE, "etcd-ca", "certificate for serving etcd"),
    "front-proxy-client": Entry(
        f"{PKI}/front-proxy-client.crt",
        "front-proxy-client",
        "front-proxy-ca",
        "certificate for the front proxy client",
    ),
    "scheduler.conf": Entry(
        f"{KUBERNETES}/scheduler.conf",
        "system:kube-scheduler",
        "ca",
        f"{EMBEDDED} scheduler manager to use",
    ),
    "super-admin.conf": Entry(
        f"{KUBERNETES}/super-admin.conf", "kubernetes-super-admin", "ca", f"{EMBEDDED} super-admin"
    ),
}
CONFIG = """\
apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: {authority}
    server: https://{address}:6443
  name: kubernetes
contexts:
- context:
    cluster: kubernetes
    user: {user}
  name: {user}@kubernetes
current-context: {user}@kubernetes
kind: Config
users:
- name: {user}
  user:
    client-certificate-data: {certificate}
    client-key-data: {key}
"""


def _encode(text: str) -> str:
    return b64encode(text.encode()).decode()


def _decode(text: str) -> str:
    try:
        return b64decode(text).decode()
    except ValueError:
        return ""


def _pem(kind: str, text: str) -> str:
    return f"-----BEGIN {kind}-----\n{_encode(text)}\n-----END {kind}-----\n"


def parse(text: str) -> Certificate:
    """Read a certificate, or raise `TlsError`."""
    envelope = re.search(r"BEGIN CERTIFICATE-+\s+(\S+)", text)
    body = _decode(envelope[1]) if envelope else ""
    fields = re.fullmatch(r"(\S+) (\S+) (\d{13}) (\d{13})", body)
    if fields is None:
        raise TlsError("tls: failed to find any PEM data in certificate input")
    subject, issuer, not_before, not_after = fields.groups()
    return Certificate(subject, issuer, int(not_before), int(not_after))


def issue(entry: Entry, authority: Certificate, now_ms: int) -> dict[str, str]:
    """The files of a new certificate, which is valid for a year."""
    leaf = Certificate(entry.subject, authority.subject, now_ms, now_ms + YEAR_MS)
    if entry.path.endswith(".crt"):
        return {entry.path: leaf.text, key_path(entry.path): leaf.key}
    data = {"authority": authority.text, "certificate": leaf.text, "key": leaf.key}
    encoded = {name: _encode(text) for name, text in data.items()}
    return {entry.path: CONFIG.format(address=ADDRESS, user=entry.subject, **encoded)}


def key_path(path: str) -> str:
    """Where the key of a certificate is."""
    return f"{path.removesuffix('.crt')}.key"


def create(now_ms: int) -> dict[str, str]:
    """The files that `kubeadm init` writes, and the administrator's copy of admin.conf."""
    texts = {
        f"{PKI}/sa.key": _pem("RSA PRIVATE KEY", "sa"),
        f"{PKI}/sa.pub": _pem("PUBLIC KEY", "sa"),
    }
    for name, root in AUTHORITIES.items():
        authority = Certificate(root.subject, root.subject, now_ms, now_ms + 10 * YEAR_MS)
        texts[root.path] = authority.text
        texts[key_path(root.path)] = authority.key
        for leaf in LEAVES.values():
            if leaf.authority == name:
                texts |= issue(leaf, authority, now_ms)
    return texts | {KUBECONFIG: texts[LEAVES["admin.conf"].path]}


def require(read: Read, path: str) -> str:
    """The text of a file, or else raise `TlsError`."""
    if (text := read(path)) is None:
        raise TlsError(f"open {path}: no such file or directory")
    return text


def load(read: Read, authority: str, certificate: str, key: str) -> Credentials:
    """Read the files that a program's flags name. It may lack some of the flags."""
    if bool(certificate) != bool(key):
        raise TlsError("KeyFile and CertFile must both be present")
    own = parse(require(read, certificate)) if certificate else None
    if own and require(read, key) != own.key:
        raise TlsError("tls: private key does not match public key")
    trusted = parse(require(read, authority)) if authority else None
    return Credentials(trusted, own)


def load_kubeconfig(read: Read, path: str) -> Credentials:
    """Read the certificates that are embedded in a kubeconfig file."""
    data = dict(re.findall(r"(\S+)-data: (\S+)", require(read, path)))
    names = ("certificate-authority", "client-certificate", "client-key")
    return load(lambda name: _decode(data.get(name, "")), *names)


def find(read: Read, entry: Entry) -> Certificate | None:
    """A certificate that kubeadm manages, unless it is missing or unreadable."""
    try:
        if entry.path.endswith(".conf"):
            return load_kubeconfig(read, entry.path).certificate
        return parse(require(read, entry.path))
    except TlsError:
        return None


def verify(certificate: Certificate | None, authority: Certificate | None, now_ms: int) -> str:
    """Why one side rejects the other's certificate, or ""."""
    if certificate and now_ms > certificate.not_after:
        now = format_time(now_ms, "%FT%TZ")
        end = format_time(certificate.not_after, "%FT%TZ")
        return (
            f"x509: certificate has expired or is not yet valid: current time {now} is after {end}"
        )
    is_root = is_issued_by(authority, authority)
    if not (is_root and is_issued_by(certificate, authority)):
        return "x509: certificate signed by unknown authority"
    return ""


def is_issued_by(certificate: Certificate | None, authority: Certificate | None) -> bool:
    """Whether both exist, and the certificate names the authority as its issuer."""
    if certificate is None or authority is None:
        return False
    return certificate.issuer == authority.subject
