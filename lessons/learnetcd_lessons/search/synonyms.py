"""Operators' words and etcd's messages that the course words differently.

A query that contains one of the phrases on the right also searches for the words on the left. Add a
phrase only if the text itself cannot lead there. Scenes and the glossary have their own keywords.
"""

PHRASES = {
    # First questions
    "etcd in one hour": "overview, introduction, intro, basics, quickstart, beginner",
    "everyday commands": "cheat sheet, cheatsheet",
    "deploying a cluster": "install etcd, etcd installation, set up etcd, setup etcd",
    # Single words
    "authentication, users and roles": "auth, rbac, login, credentials, user name, invalid token",
    "backup, snapshot": "back up",
    "corruption checks": "inconsistent, inconsistency, different data, out of sync, hash mismatch",
    "database": "db",
    "defragmentation": "defrag",
    "etcd": "etcd2, etcd3",
    "free list": "freelist",
    "Kubernetes": "k8s, kube, k3s",
    "leader": "master",
    "leases": "keepalive, lease not found",
    "lock": "mutex",
    "member": "node",
    "metrics": "monitoring, grafana",
    "the handover": "which alerts, what alerts, alerting",
    "TLS certificate": "ssl, x509, cert, handshake",
    "transactions": "txn, compare and swap",
    "watch": "watcher",
    "upgrades": "downgrade, rolling update",
    # The Raft paper's names
    "term": "currentTerm",
    "votes must survive a crash": "votedFor",
    "commit index": "commitIndex, leaderCommit",
    "applied index": "lastApplied",
    "next index": "nextIndex",
    "match index": "matchIndex",
    "the consistency check, previous entry": "prevLogIndex, prevLogTerm",
    "up to date, last entry": "lastLogIndex, lastLogTerm",
    "RequestVote": "candidateId, voteGranted",
    "AppendEntries": "leaderId, AppendEntry",
    "InstallSnapshot, snapshot": "lastIncludedIndex, lastIncludedTerm",
    "joint consensus": "Cold new, C old, Cnew",
    "election timeout": "electionTimeout, broadcastTime, MTBF",
    # Exam questions
    "are these logs possible": (
        "valid log, log valid, legal log, logs happen, log occur, log configuration, "
        "table of logs, logs look like, impossible log"
    ),
    # Starting and recovering
    "when etcd won't start": (
        "not start, not starting, not restart, not come up, not boot, fail to start, start failed, "
        "fail to restart, restart failed, start failure, startup failed, unable to start, "
        "refuse to start, crashloop, crash loop, keeps restarting, power cut, power failure, "
        "power loss, power off, power outage, poweroff"
    ),
    "damaged files": "corrupt db, corrupt database, corrupt data, db corrupt, data corrupt",
    "recovering lost members": (
        "recover cluster, recover etcd, recover control plane, recover quorum, cluster recovery, "
        "lost two, lost majority, restore quorum, recover failure"
    ),
    "restoring a snapshot": "disaster recovery, accidentally deleted",
    "losing the quorum": "cluster down, lost quorum, quorum lost, no leader, two nodes down",
    # Deploying
    "cluster odd size": (
        "how many nodes, even number, odd number, two node, 2 node, two member, 2 member"
    ),
    "network partitions, the cost of more members": (
        "datacenter, data center, region, availability zone, two locations, two sites"
    ),
    "common mistakes, bootstrap": "already been bootstrapped, not join, not showing",
    "cluster identity": "cluster ID mismatch",
    "listen URLs and advertised URLs": (
        "connection refused, not connect, unable to connect, no route to host, remote access, "
        "dial tcp, localhost"
    ),
    "membership changes": (
        "add node, add member, add new, remove node, remove member, replace node, replace member, "
        "member add, member remove, scale up, scale down, reconfigure, member not found"
    ),
    "a new member counts immediately": "unhealthy cluster, not enough started members",
    # Running
    "NOSPACE": (
        "disk full, space exceeded, db size, database size, db large, db file, db growing, "
        "size growing, keeps growing, size increase, increase limit, shrink, reclaim, disk usage, "
        "disk space"
    ),
    "slow disk": (
        "slow fdatasync, sync duration, etcd slow, high latency, disk latency, iops, ssd, hdd"
    ),
    "slow disk, disruptive follower": (
        "leader keeps changing, frequent leader, leader frequently, frequent election, "
        "leader flapping, thrashing"
    ),
    "diagnosing the outage": "failed to send out heartbeat, took too long, overloaded",
    "slow clocks and fast clocks": "clock difference, clock drift, clock skew, ntp",
    "leader election": "msgvote, msgprevote, msgvoteresp, became candidate, new election",
    "the ReadIndex protocol, leader election": "leader changed",
    "when no response arrives": "context deadline exceeded, request timed out",
    "torn writes and corruption": "crc mismatch",
    # Clients
    "stale reads": "old data, old value, outdated",
    "lost update": "race condition",
    "the limits": "request is too large, larger than max, value size",
    "compacting the key history": "revision has been compacted",
    "when kubectl fails or hangs": "kubectl timeout, kubectl times out, readyz",
    "a list that overloads the apiserver": "get pods slow, kubectl slow, slow list",
    "the database is full": "objects fill, too many events, too many objects",
    "lost updates and resourceVersion": "object has been modified",
    "list and watch": "too old resource version",
    "a slow disk restarts the controllers": "leaderelection, failed to renew lease",
}

SYNONYMS = {phrase: words for words, phrases in PHRASES.items() for phrase in phrases.split(", ")}
