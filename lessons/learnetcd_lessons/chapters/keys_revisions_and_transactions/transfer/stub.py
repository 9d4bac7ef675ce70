"""An atomic transfer between two accounts."""

from learnetcd.client.v3 import Key, get, put  # noqa: F401  # you will need them
from learnetcd_lessons.checks.etcd_client import Etcd


def transfer(etcd: Etcd, me: str) -> bool:
    """Move 7 from `ann` to `ben` if Ann can afford it, and return whether she could."""
    raise NotImplementedError
