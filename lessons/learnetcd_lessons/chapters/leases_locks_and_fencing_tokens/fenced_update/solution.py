"""Save the prices under a v3 lock."""

from contextlib import suppress

from learnetcd import RequestRejectedError
from learnetcd.client.v3 import Key, put
from learnetcd_lessons.checks.etcd_client import Etcd


def fenced_update(etcd: Etcd, me: str) -> None:
    """Send the lock's revision with the write, and release the lock by revoking its lease."""
    lease, token = acquire(etcd, me)
    with suppress(RequestRejectedError):  # a later holder has saved
        etcd.save(me, token)
    with suppress(RequestRejectedError):  # the lease has already expired
        etcd.revoke_lease(lease)


def acquire(etcd: Etcd, me: str) -> tuple[int, int]:
    """Create the lock as soon as it is free, and return its lease and its fencing token."""
    while True:
        granted = etcd.grant_lease(10)  # a new one, because the last may have expired while waiting
        with suppress(RequestRejectedError):
            attempt = etcd.txn(
                when=[Key("lock").version == 0], then=[put("lock", me, lease=granted)]
            )
            if attempt.succeeded:
                return granted, attempt.revision
        etcd.sleep(1)
