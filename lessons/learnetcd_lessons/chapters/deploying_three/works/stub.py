"""Which hosts get into a cluster that works, by me."""

from learnetcd_lessons.checks.configurations import Configuration


def works(host: Configuration, hosts: list[Configuration]) -> bool:
    """Whether this host gets into a cluster that takes writes; `hosts` are all that start."""
    raise NotImplementedError
