# gets: Another client has written 'bern' since, which is a valid result
def read_own_write(etcd, me):
    etcd.put("primary", me)
    while etcd.get("primary", serializable=True) != me:
        pass
    return me
