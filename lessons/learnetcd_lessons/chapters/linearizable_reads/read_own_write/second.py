"""Read-your-writes consistency, by reading at the revision of the write.

A member that lags rejects the read, so the program compares nothing. Unlike the first solution, it
never sees a later value, and it would fail if that revision were compacted (chapter 12).
"""

from contextlib import suppress

from learnetcd import RequestRejectedError
from learnetcd_lessons.checks.etcd_client import Etcd


def read_own_write(etcd: Etcd, me: str) -> str | None:
    """Retry until a member has the revision of the write."""
    revision = etcd.put("primary", me)
    while True:
        with suppress(RequestRejectedError):
            return etcd.get("primary", serializable=True, revision=revision)
