# gets: An earlier number, such as
from learnetcd.client.v3 import get


def acquire(etcd, me):
    while True:
        lease = etcd.grant_lease(10)
        revision = etcd.txn(then=[get("lock")]).revision
        with suppress(RequestRejectedError):
            if etcd.compare_and_swap("lock", None, me, lease=lease):
                return lease, revision
        etcd.sleep(1)
