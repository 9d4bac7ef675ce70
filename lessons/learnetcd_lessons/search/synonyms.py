"""Everyday words and etcd's messages that the course words differently.

A query that contains a phrase on the left also searches for the words on the right. Add a line only
if the text itself cannot lead there. The scenes and the glossary have keywords of their own.
"""

SYNONYMS = {
    # Everyday words
    "add a node": "membership changes",
    "back up": "backup, snapshot",
    "cluster down": "losing the quorum",
    "defrag": "defragmentation",
    "disaster recovery": "restoring a snapshot",
    "disk full": "NOSPACE",
    "even number": "odd size",
    "how many nodes": "cluster odd size",
    "k8s": "Kubernetes",
    "kube": "Kubernetes",
    "leader keeps changing": "slow disk, disruptive follower",
    "lost quorum": "losing the quorum",
    "master": "leader",
    "monitoring": "metrics",
    "mutex": "lock",
    "node": "member",
    "odd number": "odd size",
    "old data": "stale reads",
    "old value": "stale reads",
    "quorum lost": "losing the quorum",
    "race condition": "lost update",
    "remove a node": "membership changes",
    "ssl": "TLS certificate",
    # etcd's errors, and the lines of its log
    "already been bootstrapped": "common mistakes, bootstrap",
    "clock difference": "slow clocks and fast clocks",
    "clock drift": "slow clocks and fast clocks",
    "cluster ID mismatch": "cluster identity",
    "context deadline exceeded": "when no response arrives",
    "crc mismatch": "torn writes and corruption",
    "failed to send out heartbeat": "diagnosing the outage",
    "leader changed": "the ReadIndex protocol, leader election",
    "lease not found": "leases",
    "object has been modified": "lost updates and resourceVersion",
    "request is too large": "the limits",
    "request timed out": "when no response arrives",
    "revision has been compacted": "compacting the key history",
    "no leader": "losing the quorum",
    "slow fdatasync": "slow disk",
    "space exceeded": "NOSPACE",
    "too old resource version": "list and watch",
    "took too long": "diagnosing the outage",
    "unhealthy cluster": "a new member counts immediately",
    "x509": "certificate",
}
