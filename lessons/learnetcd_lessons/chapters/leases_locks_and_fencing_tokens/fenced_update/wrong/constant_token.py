# gets: the storage rejected your token 1, although oak
def fenced_update(etcd, me):
    lease, _ = acquire(etcd, me)
    with suppress(RequestRejectedError):
        etcd.save(me, 1)
    with suppress(RequestRejectedError):
        etcd.revoke_lease(lease)
