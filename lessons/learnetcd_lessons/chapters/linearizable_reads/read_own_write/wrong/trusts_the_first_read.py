# gets: returned 'rome' from a member that had not applied your write
def read_own_write(etcd, me):
    etcd.put("primary", me)
    etcd.sleep(1)
    return etcd.get("primary", serializable=True)
