"""Save the prices under a v3 lock."""

from learnetcd import RequestRejectedError  # noqa: F401  # you will need it
from learnetcd.client.v3 import Key, delete, get, put  # noqa: F401  # you will need some
from learnetcd_lessons.checks.etcd_client import Etcd


def fenced_update(etcd: Etcd, me: str) -> None:
    """Acquire the lock, save the prices with a fencing token, and release the lock."""
    raise NotImplementedError
