"""Claim a key."""

from learnetcd import OutcomeUnknownError  # noqa: F401  # you will need it
from learnetcd_lessons.checks.etcd_client import Etcd


def claim(etcd: Etcd, me: str) -> bool:
    """Take the key `owner` if it is free, and return whether `me` ends up as the owner."""
    raise NotImplementedError
