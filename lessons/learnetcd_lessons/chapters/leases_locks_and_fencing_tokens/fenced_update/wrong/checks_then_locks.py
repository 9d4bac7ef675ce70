# gets: your program overwrote the lock while another client held it.
def acquire(etcd, me):
    while True:
        lease = etcd.grant_lease(10)
        with suppress(RequestRejectedError):
            if etcd.get("lock") is None:
                return lease, etcd.put("lock", me, lease=lease)
        etcd.sleep(1)
