"""Claim a key."""

from contextlib import suppress

from learnetcd import OutcomeUnknownError
from learnetcd_lessons.checks.etcd_client import Etcd


def claim(etcd: Etcd, me: str) -> bool:
    """Retry until the key exists. Its value then shows who won, even if a response was lost."""
    while (owner := etcd.get("owner")) is None:
        with suppress(OutcomeUnknownError):  # the next read shows what happened
            etcd.compare_and_swap("owner", None, me)
    return owner == me
