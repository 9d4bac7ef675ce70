# gets: A later number, such as
from learnetcd.client.v3 import get


def fenced_update(etcd, me):
    lease, _ = acquire(etcd, me)
    with suppress(RequestRejectedError):
        etcd.save(me, etcd.txn(then=[get("lock")]).revision)
    with suppress(RequestRejectedError):
        etcd.revoke_lease(lease)
