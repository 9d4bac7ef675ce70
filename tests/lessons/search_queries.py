"""Queries, each with the chapter and a part of the heading that must be its first result."""

from pathlib import Path

REPORTED = [
    (group, {int(number) for number in chapters.split()}, query)
    for line in Path(__file__).with_name("reported_queries.txt").read_text("utf-8").splitlines()
    if not line.startswith("#")
    for group, chapters, query in [line.split("|", 2)]
]

LOG_LINES = [
    (headings.split(","), query)
    for line in Path(__file__).with_name("reported_log_lines.txt").read_text("utf-8").splitlines()
    if not line.startswith("#")
    for headings, query in [line.split("|", 1)]
]

SLOW_REQUEST_LOG_LINE = (
    '{"level":"warn","ts":"2024-03-01T09:12:44.120Z","caller":"etcdserver/util.go:170",'
    '"msg":"apply request took too long","took":"212.4ms","expected-duration":"100ms",'
    '"prefix":"read-only range ","request":"key:\\"/registry/health\\" "}'
)

SECTIONS = {
    "install etcd": (13, "Deploying"),
    "odd number": (4, "odd"),
    "quorum loss": (4, "Losing the quorum"),
    "space exceeded": (19, "NOSPACE"),
    "took too long": (2, "outage"),
    "How many nodes do I need?": (4, "odd"),
    "lost quorum": (4, "Losing the quorum"),
    "race condition": (10, "lost update"),
    "monitoring": (19, "metrics"),
    "fencing": (15, "Fencing tokens"),
    "k8s": (20, "Kubernetes"),
    "kube": (20, "Kubernetes"),
    "Error: etcdserver: mvcc: database space exceeded": (19, "NOSPACE"),
    SLOW_REQUEST_LOG_LINE: (19, "Overloaded"),
    "rpc error: code = OutOfRange desc = etcdserver: mvcc: required revision has been compacted": (
        12,
        "Compacting",
    ),
    "etcdserver: request timed out": (5, "no response"),
    "etcdserver: no leader": (4, "Losing the quorum"),
    "context deadline exceeded": (5, "no response"),
    "x509: certificate has expired or is not yet valid": (19, "certificate"),
    "restore etcd kubeadm": (19, "Restoring etcd with kubeadm"),
    "kubeadm certificates expired": (19, "certificates with kubeadm"),
    "request sent was ignored due to cluster ID mismatch": (13, "mistakes"),
    "member 8e9e05c52164694d has already been bootstrapped": (13, "mistakes"),
    "etcdserver: requested lease not found": (15, "Leases"),
    "slow fdatasync": (19, "slow disk"),
    "walpb: crc mismatch": (19, "Damaged files"),
    "prober found high clock drift": (19, "Unreachable"),
    "the object has been modified; please apply your changes to the latest version": (
        20,
        "resourceVersion",
    ),
    "too old resource version: 1234 (5678)": (20, "watch"),
    "panic: invalid freelist page": (19, "Damaged files"),
    "panic: page 1938 already freed": (19, "Damaged files"),
    "listen tcp 127.0.0.1:2380: bind: address already in use": (19, "Startup errors"),
    "remote error: tls: bad certificate": (19, "Rejected"),
    "etcd won't start after a power cut": (19, "won't start"),
    "prevLogTerm": (7, "consistency check"),
    "votedFor": (3, "Votes must survive"),
    "etcd cannot start": (19, "won't start"),
    "lost two control plane nodes": (19, "Recovering"),
    "a list that overloads the apiserver": (19, "list that overloads"),
    "apiserver OOM when listing all pods": (19, "list that overloads"),
    "pagination limit continue": (19, "list that overloads"),
    "kubectl hangs": (19, "kubectl fails"),
    "readyz etcd failed": (19, "kubectl fails"),
    "namespace stuck in Terminating": (19, "kubectl fails"),
    "Timeout: Too large resource version: 812, current: 790": (19, "kubectl fails"),
    "stacked or external etcd": (19, "Kubernetes node"),
    "which alerts should I set": (19, "handover"),
}

OTHERS = {
    "split brain": ("glossary", "split brain"),
    "What is a term?": ("glossary", "term"),
    "nextIndex": ("glossary", "next index"),
    "leaderCommit": ("glossary", "commit index"),
    "what does lastLogTerm mean": ("glossary", "up to date"),
    "Cold,new": ("glossary", "joint consensus"),
    "cut-leader": ("scene", "cut-leader"),
    "figure 8": ("scene", "fig8"),
    "defragmen": ("glossary", "defragmentation"),
}
"""Queries whose first result is no section, with its kind and the start of its name."""

UNRELATED = {
    "etcd 启动失败": ["启动失败"],
    "postgres vacuum is slow": ["postgres", "vacuum"],
    "etcd helm chart values": ["helm", "chart"],
    "java.lang.NullPointerException at Foo.bar": ["java", "lang", "nullpointerexception"],
}
"""Queries that share words with the course but must find nothing, with their unknown words."""
