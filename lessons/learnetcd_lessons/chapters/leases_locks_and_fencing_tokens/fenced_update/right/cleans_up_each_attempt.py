"""Each attempt has a lease of its own, which is revoked whether or not the attempt succeeds."""

from contextlib import contextmanager, suppress

from learnetcd import RequestRejectedError
from learnetcd.client.v3 import Key, get, put


@contextmanager
def session(etcd):
    lease_id = etcd.grant_lease(10)
    with suppress(RequestRejectedError):
        yield lease_id
    with suppress(RequestRejectedError):
        etcd.revoke_lease(lease_id)


def fenced_update(etcd, me):
    while True:
        with session(etcd) as lease_id:
            etcd.txn(when=[Key("lock").mod_revision == 0], then=[put("lock", me, lease=lease_id)])
            holder = etcd.txn(then=[get("lock")]).results[0].pair
            if holder and holder.lease == lease_id:
                etcd.save(me, holder.create_revision)
                return
        etcd.sleep(1)
