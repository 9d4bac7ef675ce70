# gets: Only a serializable read works without a quorum
def read_own_write(etcd, me):
    etcd.put("primary", me)
    return etcd.get("primary")
