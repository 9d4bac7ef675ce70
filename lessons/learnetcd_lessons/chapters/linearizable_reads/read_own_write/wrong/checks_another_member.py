# gets: when it answered request
def read_own_write(etcd, me):
    revision = etcd.put("primary", me)
    while etcd.txn(then=[get("primary", serializable=True)]).revision < revision:
        etcd.sleep(0.1)
    return etcd.get("primary", serializable=True)
