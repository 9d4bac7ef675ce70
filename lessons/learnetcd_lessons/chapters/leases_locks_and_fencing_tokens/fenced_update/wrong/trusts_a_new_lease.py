# gets: requested lease not found
def acquire(etcd, me):
    while True:
        lease = etcd.grant_lease(10)
        if attempt := etcd.txn(
            when=[Key("lock").version == 0], then=[put("lock", me, lease=lease)]
        ):
            return lease, attempt.revision
        etcd.sleep(1)
