"""Claim a key by writing first.

This saves the reads when the key is free.
"""

from learnetcd import OutcomeUnknownError
from learnetcd_lessons.checks.etcd_client import Etcd


def claim(etcd: Etcd, me: str) -> bool:
    """Write first, and read only if the key exists."""
    try:
        if etcd.compare_and_swap("owner", None, me):
            return True
    except OutcomeUnknownError:
        return claim(etcd, me)  # if the write committed, the retry finds the key
    return etcd.get("owner") == me
