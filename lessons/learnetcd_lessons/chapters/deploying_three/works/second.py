"""As etcd does it: the list and the token make one number, and only the numbers are compared."""

from hashlib import sha1

from learnetcd_lessons.checks.configurations import Configuration


def cluster_id(host: Configuration) -> str:
    """The same for all hosts of one cluster."""
    return sha1(" ".join([*sorted(host.members), host.token]).encode()).hexdigest()


def works(host: Configuration, hosts: list[Configuration]) -> bool:
    """Whether this host gets into a cluster that takes writes; `hosts` are all that start."""
    ids = [cluster_id(one) for one in hosts]
    return ids.count(cluster_id(host)) >= len(host.members) // 2 + 1
