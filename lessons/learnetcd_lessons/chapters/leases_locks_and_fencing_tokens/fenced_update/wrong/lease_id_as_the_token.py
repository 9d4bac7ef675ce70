# gets: is a lease's ID
def fenced_update(etcd, me):
    lease, _ = acquire(etcd, me)
    with suppress(RequestRejectedError):
        etcd.save(me, lease)
    with suppress(RequestRejectedError):
        etcd.revoke_lease(lease)
