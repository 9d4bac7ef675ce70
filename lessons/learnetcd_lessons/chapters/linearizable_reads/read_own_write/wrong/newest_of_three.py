# gets: only the lagging member is up
def read_own_write(etcd, me):
    etcd.put("primary", me)
    responses = [etcd.txn(then=[get("primary", serializable=True)]) for _ in range(3)]
    return max(responses, key=lambda response: response.revision).results[0].value
