"""Right and wrong repairs of the two incidents on a kubeadm node."""

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session

RESTORE, CERTIFICATES = "on-call-kubeadm-restore", "on-call-kubeadm-certificates"
MANIFESTS, PKI = "/etc/kubernetes/manifests", "/etc/kubernetes/pki"
ETCD, BACKUP, NEW = f"{MANIFESTS}/etcd.yaml", "/opt/backup/etcd.db", "/var/lib/etcd-restored"
TLS = f"--cacert={PKI}/etcd/ca.crt --cert={PKI}/etcd/server.crt --key={PKI}/etcd/server.key"
BUMP = "--bump-revision 1000000000 --mark-compacted"
UNPACK = f"etcdutl snapshot restore {BACKUP} --data-dir {NEW}"
SET_VOLUME = f"sed -i 's#path: /var/lib/etcd$#path: {NEW}#' {ETCD}"
SET_FLAG = f"sed -i 's#--data-dir=.*#--data-dir={NEW}#' {ETCD}"


def play(name, lines, seed=1):
    """Type some lines, and return the session and what they printed."""
    session = Session.open(name, seed=seed)
    printed = Prompt(session).run("\n".join(lines))
    return session, "\n".join(line.text for line in printed if line.kind != "command")
