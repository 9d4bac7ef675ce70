# gets: a member at that revision or a later one has applied it
def read_own_write(etcd, me):
    revision = etcd.put("primary", me)
    while True:
        response = etcd.txn(then=[get("primary", serializable=True)])
        if response.revision == revision or response.results[0].pair.mod_revision > revision:
            return response.results[0].value
