# gets: for a long time: your program ended without ever acquiring the lock.
def fenced_update(etcd, me):
    for _ in range(30):
        lease = etcd.grant_lease(10)
        with suppress(RequestRejectedError):
            attempt = etcd.txn(when=[Key("lock").version == 0], then=[put("lock", me, lease=lease)])
            if attempt.succeeded:
                etcd.save(me, attempt.revision)
                etcd.revoke_lease(lease)
                return
        etcd.sleep(1)
