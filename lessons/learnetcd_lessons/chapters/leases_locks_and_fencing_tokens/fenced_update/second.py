"""Save the prices under a v3 lock, with one lease for all attempts.

This is closer to etcd's own client, whose session keeps a single lease alive. Because that lease
may hold other keys, the lock is released by a conditional delete instead of a revocation.
"""

from contextlib import suppress

from learnetcd import RequestRejectedError
from learnetcd.client.v3 import Key, delete, put
from learnetcd_lessons.checks.etcd_client import Etcd


def fenced_update(etcd: Etcd, me: str) -> None:
    """Renew the lease while waiting, and delete the lock only if it is still this acquisition."""
    session = etcd.grant_lease(10)
    while not (created := try_lock(etcd, me, session)):
        etcd.sleep(1)
        if not etcd.keep_alive(session):
            session = etcd.grant_lease(10)
    with suppress(RequestRejectedError):
        etcd.save(me, created)
    etcd.txn(when=[Key("lock").create_revision == created], then=[delete("lock")])


def try_lock(etcd: Etcd, me: str, session: int) -> int:
    """Create the lock and return that revision, or 0 if it is taken or the lease has expired."""
    try:
        result = etcd.txn(
            when=[Key("lock").create_revision == 0], then=[put("lock", me, lease=session)]
        )
    except RequestRejectedError:
        return 0
    return result.revision if result else 0
