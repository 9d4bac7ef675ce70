# gets: may be below an earlier holder's
def fenced_update(etcd, me):
    while True:
        lease = etcd.grant_lease(10)
        token = etcd.txn().revision + 1
        with suppress(RequestRejectedError):
            if etcd.txn(when=[Key("lock").version == 0], then=[put("lock", me, lease=lease)]):
                break
        etcd.sleep(1)
    with suppress(RequestRejectedError):
        etcd.save(me, token)
    with suppress(RequestRejectedError):
        etcd.revoke_lease(lease)
