"""`kubeadm certs` and `openssl x509`, with the output of the real programs."""

from typing import TYPE_CHECKING

from learnetcd.stepping.prompt.cluster.kubectl_output import table
from learnetcd.stepping.prompt.kubeadm import pki
from learnetcd.stepping.prompt.kubeadm.clients import take_flag
from learnetcd.stepping.prompt.kubeadm.pki import AUTHORITIES, DAY_MS, LEAVES, YEAR_MS
from learnetcd.stepping.prompt.shell.arguments import UsageError
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.prompt.shell.utilities import format_time
from learnetcd.util.shell.syntax import UnsupportedError

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.kubeadm.node import Node

KUBEADM = "It has `certs check-expiration`, and `certs renew` with `all` or a certificate's name."
OPENSSL = "Type `openssl x509 -noout -in FILE`, with -dates, -enddate, -subject, -issuer or -text."
RENEWED = (
    "\nDone renewing certificates. You must restart the kube-apiserver, kube-controller-manager, "
    "kube-scheduler and etcd, so that they can use the new certificates.\n"
)


def kubeadm(node: Node, context: Context, arguments: list[str]) -> Steps[int]:
    """Check or renew the certificates."""
    match arguments:
        case ["certs", "check-expiration"]:
            context.stdout.write(_expiration_tables(node))
        case ["certs", "renew", "all"]:
            for entry in LEAVES.values():
                yield from _renew(node, context, entry)
            context.stdout.write(RENEWED)
        case ["certs", "renew", name] if name in LEAVES:
            yield from _renew(node, context, LEAVES[name])
        case _ if not arguments or any(word in ("-h", "--help", "help") for word in arguments):
            context.stdout.write(f"{KUBEADM}\n")
        case _:
            raise UnsupportedError(f"`kubeadm {' '.join(arguments)}`", KUBEADM)
    return 0


def _expiration_tables(node: Node) -> str:
    """Format both tables, without the real column EXTERNALLY MANAGED, which is too wide here."""
    leaves = [["CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "AUTHORITY"]]
    for name, entry in LEAVES.items():
        leaves.append(_expiration_row(node, name, entry))
    authorities = [["AUTHORITY", "EXPIRES", "RESIDUAL TIME"]]
    for name, entry in AUTHORITIES.items():
        *row, _issuer = _expiration_row(node, name, entry)
        authorities.append(row)
    return f"{table(leaves)}\n{table(authorities)}"


def _expiration_row(node: Node, name: str, entry: pki.Entry) -> list[str]:
    certificate = pki.find(node.kubelet.read, entry)
    if certificate is None:
        return [f"!MISSING! {name}", "", "", ""]
    left_ms = certificate.not_after - node.kubelet.wall_ms - 1  # so a new one shows 364d, not 1y
    if left_ms >= YEAR_MS:
        left = f"{left_ms // YEAR_MS}y"
    elif left_ms > 0:
        left = f"{left_ms // DAY_MS}d"
    else:
        left = "<invalid>"
    return [name, format_time(certificate.not_after, "%b %d, %Y %H:%M UTC"), left, entry.authority]


def _renew(node: Node, context: Context, entry: pki.Entry) -> Steps[None]:
    read = node.kubelet.read
    path = AUTHORITIES[entry.authority].path
    if not pki.find(read, entry):
        context.stdout.write(f"MISSING! {entry.purpose}\n")
        return
    try:
        _, authority = pki.load(read, authority="", certificate=path, key=pki.key_path(path))
    except pki.TlsError as error:
        raise UsageError(f"failed to load the CA {entry.authority}: {error}", exit_code=1) from None
    assert authority is not None
    tree = context.tree()
    for path, text in pki.issue(entry, authority, node.kubelet.wall_ms).items():
        tree.open(path).write(text)
    yield from tree.commit()
    context.stdout.write(f"{entry.purpose} renewed\n")


def openssl(node: Node, context: Context, arguments: list[str]) -> Steps[int]:
    """Print some fields of a certificate."""
    name = take_flag(arguments, "-in")
    if arguments[:1] != ["x509"] or (not name and context.stdin.is_terminal):
        raise UnsupportedError("this form of `openssl`", OPENSSL)
    if name:
        text = node.read(context, name)
    else:
        text = yield from context.stdin.read_all()
    try:
        certificate = pki.parse(text or "")
    except pki.TlsError:
        raise UsageError(
            f"Could not read certificate from {name or '<stdin>'}", exit_code=1
        ) from None
    fields = _fields(certificate)
    options = arguments[1:]
    for option in options:
        if option not in fields:
            raise UnsupportedError(f"`openssl x509 {option}`", OPENSSL)
    context.stdout.write("".join(fields[option] for option in options))
    if "-noout" not in options:
        context.stdout.write(certificate.text)
    return 0


def _fields(certificate: pki.Certificate) -> dict[str, str]:
    """What each option of `openssl x509` prints."""
    subject = f"CN = {certificate.subject}"
    issuer = f"CN = {certificate.issuer}"
    start = format_time(certificate.not_before, "%b %e %T %Y GMT")
    end = format_time(certificate.not_after, "%b %e %T %Y GMT")
    return {
        "-noout": "",
        "-subject": f"subject={subject}\n",
        "-issuer": f"issuer={issuer}\n",
        "-startdate": f"notBefore={start}\n",
        "-enddate": f"notAfter={end}\n",
        "-dates": f"notBefore={start}\nnotAfter={end}\n",
        "-text": f"Certificate:\n    Data:\n        Issuer: {issuer}\n        Validity\n"
        f"            Not Before: {start}\n            Not After : {end}\n"
        f"        Subject: {subject}\n",
    }
