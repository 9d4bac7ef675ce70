"""Read-your-writes consistency with serializable reads."""

from learnetcd.client.v3 import get
from learnetcd_lessons.checks.etcd_client import Etcd


def read_own_write(etcd: Etcd, me: str) -> str | None:
    """Skip responses from members that have not reached the revision of the write."""
    written_at = etcd.put("primary", me)
    while True:
        response = etcd.txn(then=[get("primary", serializable=True)])
        if response.revision >= written_at:
            return response.results[0].value
