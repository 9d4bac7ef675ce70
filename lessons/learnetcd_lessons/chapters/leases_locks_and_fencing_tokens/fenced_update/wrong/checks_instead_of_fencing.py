# gets: your program overwrote them, without a token.
def fenced_update(etcd, me):
    lease, _ = acquire(etcd, me)
    if etcd.get("lock") == me:
        etcd.save(me)
    with suppress(RequestRejectedError):
        etcd.revoke_lease(lease)
