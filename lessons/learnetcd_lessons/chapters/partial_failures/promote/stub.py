"""Execute order 7 exactly once."""

from learnetcd import OutcomeUnknownError  # noqa: F401  # you will need it
from learnetcd.client.v3 import Key, get, put  # noqa: F401  # you will need them
from learnetcd_lessons.checks.etcd_client import Etcd


def promote(etcd: Etcd, me: str) -> None:
    """Set `primary` to `me`, and add one to `promotions`."""
    raise NotImplementedError
