"""Read the old value first, compare the key's own revision, and wait longer after each attempt."""

from learnetcd.client.v3 import get


def read_own_write(etcd, me):
    etcd.get("primary", serializable=True)
    revision = etcd.put("primary", me)
    delay = 0.1
    while True:
        pair = etcd.txn(then=[get("primary", serializable=True)]).results[0].pair
        if pair.mod_revision >= revision:
            return pair.value
        etcd.sleep(delay)
        delay *= 2
