"""Wait with a watch, read the token from the key, and skip the save if the lock is gone."""

from contextlib import suppress

from learnetcd import RequestRejectedError
from learnetcd.client.v3 import Key, delete, get


def fenced_update(etcd, me):
    while True:
        watch = etcd.watch("lock")
        lease = etcd.grant_lease(10)
        with suppress(RequestRejectedError):
            if etcd.compare_and_swap("lock", None, me, lease=lease):
                break
            while not watch.changes:
                etcd.sleep(0.5)
        watch.cancel()
    watch.cancel()
    holder = etcd.txn(then=[get("lock")]).results[0].pair
    if holder and holder.lease == lease:
        with suppress(RequestRejectedError):
            etcd.save(me, holder.mod_revision)
    etcd.txn(when=[Key("lock").value == me], then=[delete("lock")])
