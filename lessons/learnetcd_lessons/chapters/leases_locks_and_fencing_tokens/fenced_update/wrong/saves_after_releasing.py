# gets: your program saved after it had released the lock.
def fenced_update(etcd, me):
    lease, token = acquire(etcd, me)
    with suppress(RequestRejectedError):
        etcd.revoke_lease(lease)
    with suppress(RequestRejectedError):
        etcd.save(me, token)
