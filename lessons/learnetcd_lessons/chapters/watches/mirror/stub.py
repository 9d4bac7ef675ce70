"""A cache that is kept current by a watch."""

from learnetcd import OutcomeUnknownError, RequestRejectedError  # noqa: F401
from learnetcd.client.v3 import get  # noqa: F401  # you will need it
from learnetcd_lessons.checks.etcd_client import Etcd


def mirror(etcd: Etcd, me: str) -> dict[str, str]:
    """Track the keys under `web/`, and return them once `web/end` is among them."""
    raise NotImplementedError
