# gets: was rejected: etcdserver: requested lease not found
def fenced_update(etcd, me):
    lease = etcd.grant_lease(10)
    while True:
        with suppress(RequestRejectedError):
            attempt = etcd.txn(when=[Key("lock").version == 0], then=[put("lock", me, lease=lease)])
            if attempt.succeeded:
                etcd.save(me, attempt.revision)
                etcd.revoke_lease(lease)
                return
        etcd.sleep(1)
