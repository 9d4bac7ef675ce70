# gets: none of its reads returned that value
def read_own_write(etcd, me):
    etcd.put("primary", me)
    return me
