"""Read-your-writes consistency with serializable reads."""

from learnetcd import RequestRejectedError  # noqa: F401  # you may need it
from learnetcd.client.v3 import get  # noqa: F401  # you may need it
from learnetcd_lessons.checks.etcd_client import Etcd


def read_own_write(etcd: Etcd, me: str) -> str | None:
    """Set `primary` to `me`, and return a value of that key that is at least as new."""
    raise NotImplementedError
