"""Which hosts get into a cluster that works."""

from learnetcd_lessons.checks.configurations import Configuration


def works(host: Configuration, hosts: list[Configuration]) -> bool:
    """Whether this host gets into a cluster that takes writes; `hosts` are all that start."""
    same = [
        one for one in hosts if set(one.members) == set(host.members) and one.token == host.token
    ]
    return 2 * len(same) > len(host.members)
