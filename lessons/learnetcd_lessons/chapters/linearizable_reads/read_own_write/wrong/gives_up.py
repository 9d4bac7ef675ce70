# gets: for a long time: your program returned 'rome'
def read_own_write(etcd, me):
    revision = etcd.put("primary", me)
    for _ in range(20):
        response = etcd.txn(then=[get("primary", serializable=True)])
        if response.revision >= revision:
            break
    return response.results[0].value
